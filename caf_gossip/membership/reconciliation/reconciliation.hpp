/// Makes two rosters that differ equal again (anti-entropy).
///
/// Every message carries the sender's roster hash. When the hash of a peer stays different for
/// `reconciliation-delay`, this node compares its roster with that peer's, one peer at a time. It
/// sends sums of ranges of id hashes and splits those that differ until they are small enough to be
/// listed (base/gossip/hash_ranges.hpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "caf_gossip/base/envelope.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/gossip/hash_ranges.hpp"
#include "caf_gossip/membership/members/member_table.hpp"
#include "caf_gossip/membership/message.hpp"
#include "caf_gossip/membership/node/node_context.hpp"

namespace caf_gossip {

/// A range with at most so many own members is listed, not split.
inline constexpr std::size_t listed_members_max = 16;
/// After so many steps a range holds one id hash.
inline constexpr std::size_t range_steps_max = 17;
/// Ranges in one message.
inline constexpr std::size_t ranges_max = 4096;

/// Returns what sums up the record hashes of the active members in a range.
[[nodiscard]] range_sum sums_of(const member_table& table);

/// Returns what to ask next about ranges that differ. Ranges that do not fit into the message are
/// listed, however large they are.
[[nodiscard]] range_step next_step(const member_table& table, std::vector<hash_range> different);

/// Returns the active records in the ranges as digest entries, sorted. No ranges: all.
[[nodiscard]] std::vector<digest_entry> digest_of(const member_table& table,
                                                  const std::vector<hash_range>& scope);

/// What a listing of the other side's records in `scope` shows.
struct roster_difference {
  /// Records that the other side lacks or has otherwise.
  shared_records records;
  /// Id hashes of records that this side lacks or has otherwise.
  std::vector<std::uint64_t> wanted;
};
/// `bytes_max` bounds the records, in estimated bytes; at least one is returned if any differs.
/// What does not fit shows in the next comparison.
[[nodiscard]] roster_difference compare_with(const member_table& table,
                                             const std::vector<digest_entry>& theirs,
                                             const std::vector<hash_range>& scope,
                                             std::size_t bytes_max);

class reconciliation final : public protocol {
public:
  explicit reconciliation(node_context& node) : node_(node) {}

  void clear() override;

  // -- inputs ---------------------------------------------------------------------------------

  void changed(const member_change& what) override;

  /// A peer reported its roster hash. Returns whether it is this node's.
  bool reported(const node_id& peer, std::uint64_t hash);

  /// The peer sent a record that contradicts one of this node's: compares with it at once.
  void conflicting(const node_id& peer);

  /// Begins a comparison if one is due.
  void tick();

  /// Answers what a member asks about this node's roster.
  void handle(const envelope& head, const range_request& what);
  void handle(const envelope& head, const sync_request& what);
  /// Goes on with the comparison. Errors: invalid_state when nobody waits for this answer.
  expected<void> handle(const envelope& head, const range_response& what);
  /// Ends the comparison: sends the peer what it lacks. To be called after the records of the
  /// answer were applied. Errors: as above, see `awaits`.
  void finish(const envelope& head, const sync_response& what);
  /// A request could not be delivered, or was not answered. Without effect for other requests.
  void failed(std::uint64_t correlation);

  // -- queries --------------------------------------------------------------------------------

  /// Is the message an answer to the open request? Errors: invalid_state.
  [[nodiscard]] expected<void> awaits(const envelope& head) const;
  [[nodiscard]] bool is_active() const { return open_ && !open_->is_overdue; }
  [[nodiscard]] time_point next_deadline() const override;

private:
  /// A peer whose roster hash was different.
  struct difference {
    node_id peer;
    time_point since{};
    time_point due = never;
  };

  struct comparison {
    node_id peer;
    /// Another comparison may begin then.
    time_point deadline = never;
    /// The deadline has passed, or the peer has left. A late answer is still of use.
    bool is_overdue = false;
    /// Correlation id of the open request; 0 = none is open.
    std::uint64_t request = 0;
    std::size_t steps = 0;
    /// Small ranges that differ. They are listed together, after all of them have been found.
    std::vector<hash_range> scope;
  };

  void ask_about(const member_ref& peer, const std::vector<hash_range>& different);

  node_context& node_;
  std::optional<difference> difference_;
  std::optional<comparison> open_;
};

} // namespace caf_gossip
