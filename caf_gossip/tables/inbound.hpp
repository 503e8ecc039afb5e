/// Receives the writes of other replicas: applies pushes in order, and pulls what is missing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/tables/replica_context.hpp"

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
  /// Starts or abandons a pull. Returns when to call it again.
  [[nodiscard]] time_point run();

  [[nodiscard]] bool has_pulled(const node_id& id) const;
  /// Tells whether a pull from a loaded replica has completed.
  [[nodiscard]] bool is_caught_up() const { return is_caught_up_; }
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
    bool is_pulled = false;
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
    bool is_from_loaded = false;
    std::vector<delta> pages{};
    dot last_row{};
    std::size_t staged_bytes = 0;
    /// Estimates the traffic other than rows.
    std::size_t overhead_bytes = 0;
  };

  [[nodiscard]] time_point pull_due(const peer& other, const source& from) const;
  void start_pull(const peer& responder);
  [[nodiscard]] bool stage(page msg);
  void finish_pull(const peer& responder);
  void abandon_pull();
  void apply_early_pushes();
  void drop_early_pushes(source& from);
  bool count(const expected<std::size_t>& duplicates);

  replica_context& context_;
  std::map<node_id, source> sources_;
  std::size_t early_bytes_ = 0;
  std::optional<transfer> pull_;
  bool is_caught_up_ = false;
  /// No pull starts earlier merely because digests differ.
  time_point repair_at_{};
  /// No pull at all starts earlier.
  time_point resume_at_{};
};

} // namespace caf_gossip::data
