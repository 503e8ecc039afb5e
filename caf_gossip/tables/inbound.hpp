/// Receives the writes of other replicas: applies pushes in order, and pulls what is missing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/tables/replica_context.hpp"
#include "caf_gossip/tables/row_rules.hpp"

namespace caf_gossip::data {

/// At most one pull runs at a time. Its pages are staged, and change the table only together.
class inbound {
public:
  explicit inbound(replica_context& context) : context_(context) {}

  void on_status(const peer& sender, const status& msg);
  void on_push(const peer& sender, push&& batch);
  void on_page(const peer& sender, page msg);
  void on_refusal(const peer& sender, const pull_refusal& msg);
  /// The peer has written `id`, so this replica pulls unless that write arrives soon.
  void expect(const peer& sender, dot id);
  void forget(const node_id& id);
  /// The table has lost its vector, or the node its incarnation, so no earlier pull counts.
  void restart();
  /// No earlier pull counts, but the pushes stay.
  void forget_pulls();
  /// Starts or abandons a pull. With `needs_all`, it pulls from each source once for each version
  /// of the table's entry. Returns when to call it again.
  [[nodiscard]] time_point run(bool needs_all);

  /// An equal digest counts as a pull. With a version, the peer must have known that one.
  [[nodiscard]] bool has_pulled(const member_ref& member,
                                std::optional<std::uint64_t> version = std::nullopt) const;
  [[nodiscard]] bool has_pulled_from_loaded() const { return has_pulled_from_loaded_; }
  /// See `replica_context::is_authority`.
  [[nodiscard]] bool has_pulled_from_authority() const { return has_pulled_from_authority_; }
  /// The result refers to this object until its next input.
  [[nodiscard]] settled_writes settled() const;
  /// Returns the peers whose last pull was rejected because they have dropped unexpired rows.
  [[nodiscard]] std::vector<node_id> early_expirers() const;
  [[nodiscard]] std::uint64_t lag() const;

private:
  struct source {
    /// The pushes that cannot be applied yet, by the number before their first write.
    std::map<std::uint64_t, push> early;
    /// The peer's latest known write. `early` has only pushes of that writer.
    dot latest;
    /// When to pull because `latest` is still missing.
    time_point gap_due = never;
    bool has_other_digest = false;
    /// The version that the peer knew at the last pull.
    std::optional<std::uint64_t> pulled_version;
    /// The part of the own vector that the peer had at the last pull, and its time of day.
    version_vector shared;
    unix_time shared_at{};
    bool has_lacked_room = false;
    bool has_expired_early = false;
    time_point retry_at{};
  };
  struct transfer {
    member_ref responder;
    std::uint64_t id = 0;
    version_vector requested;
    /// The responder's `latest` at the time of the request.
    dot latest;
    time_point deadline{};
    /// The responder when it copied the pages.
    peer origin{};
    unix_time origin_wall{};
    std::vector<delta> pages{};
    dot last_row{};
    std::size_t staged_bytes = 0;
    /// Estimates the traffic other than rows.
    std::size_t overhead_bytes = 0;
  };

  [[nodiscard]] time_point pull_due(const peer& other, const source& from, bool needs_all) const;
  void start_pull(const peer& responder);
  [[nodiscard]] bool stage(page msg);
  void finish_pull(const peer& responder);
  /// Returns false if the pull has failed, or has to be repeated.
  [[nodiscard]] bool apply_pull(const peer& responder);
  void note_pull(const peer& origin, version_vector shared, unix_time wall);
  void abandon_pull();
  void apply_early_pushes();
  void drop_early_pushes(source& from);
  bool count(source& from, const expected<std::size_t>& duplicates);

  replica_context& context_;
  std::map<node_id, source> sources_;
  std::size_t early_bytes_ = 0;
  std::optional<transfer> pull_;
  bool has_pulled_from_loaded_ = false;
  bool has_pulled_from_authority_ = false;
  /// The next pull asks for the whole table.
  bool needs_whole_table_ = false;
  /// No pull starts earlier merely because digests differ.
  time_point repair_at_{};
  /// No pull at all starts earlier.
  time_point resume_at_{};
};

} // namespace caf_gossip::data
