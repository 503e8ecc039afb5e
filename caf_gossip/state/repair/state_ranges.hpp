/// Compares stores by sums over ranges of places (base/gossip/hash_ranges.hpp).
///
/// A place consists of 16 bits of the owner and 48 bits of the key, so the entries of one member
/// lie together. An entry adds the same number to a sum as to the state hash: equal hashes prove
/// that all sums are equal. A tombstone adds nothing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "caf_gossip/base/gossip/hash_ranges.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/store/state_store.hpp"

namespace caf_gossip {

/// Asks a peer which of the entries above its watermark it lacks, without sending their values.
struct state_offer {
  struct listed_entry {
    std::uint64_t place = 0;
    std::uint64_t arrival = 0;
  };

  /// Tombstones and heartbeats travel whole, because digests cannot stand for them. The other
  /// entries are in the question, each in a range of its own. Without these there is no question.
  gossip_request request;
  /// The entries of the question, in the order of their arrival.
  std::vector<listed_entry> listed;
  /// The watermark of a peer that wants none of them.
  std::uint64_t up_to = 0;
  /// Further entries had no room.
  bool has_rest = false;

  [[nodiscard]] bool empty() const { return listed.empty() && request.state.members.empty(); }
};

namespace detail {
/// The first scope of each question of `host_entry_repair`. A node of 0.8.0 also sends it with the
/// sums of a large delta, until that node has seen a summary.
inline constexpr hash_range round_scope{0, 0, 0};
} // namespace detail

/// Is this the question of a `state_offer`, or one with `round_scope`, and not a step of a
/// comparison?
[[nodiscard]] bool is_offer(const state_question& question);

/// A view of one store. It must not be used after the store has changed. For members that lie in a
/// range as a whole it uses their stored sums, so the cost of a wide range follows the number of
/// members. It hashes the entries of a member that lies in a range partly, but only once for all
/// ranges.
class state_ranges {
public:
  explicit state_ranges(const state_store& store) : store_(store) {}

  /// Returns the sum and the number of the live entries in a range.
  [[nodiscard]] range_content content_of(const hash_range& range) const;
  [[nodiscard]] range_sum sums() const;
  /// Returns the live entries in the ranges, sorted by place.
  [[nodiscard]] std::vector<entry_digest> list(const std::vector<hash_range>& scope) const;

  /// Answers a question. Adds the entries that the asking side lacks, or has in an older version,
  /// to `to`. It looks at no further entries of a range when one does not fit, so that a short
  /// question cannot make it walk through a large store. Such ranges are among those that differ.
  [[nodiscard]] state_findings compare(const state_question& theirs, delta_builder& to) const;

  /// Returns the places of the entries here that replace an entry of `remote`: newer versions,
  /// tombstones included, and newer writes to the key of its map.
  [[nodiscard]] std::vector<std::uint64_t> newer_than(const gossip_state& remote) const;

  /// Adds the entries at these places. Returns the places whose entries did not fit.
  std::vector<std::uint64_t> add(const std::vector<std::uint64_t>& places, delta_builder& to) const;

  /// Offers the oldest entries that the peer may lack, at most `state_question::ranges_max` of
  /// them by digest.
  [[nodiscard]] state_offer offer(const delta_target& target, const delta_limits& limits) const;

private:
  using item = state_store::item;

  struct placed {
    std::uint64_t place = 0;
    const item* what = nullptr;
    /// The number that it adds to the sums; 0 for a tombstone.
    std::uint64_t sum = 0;
  };

  static std::uint64_t place_of(const item& what);
  static bool is_newer(const item& what, const entry_digest* theirs);
  static bool is_older(const item* what, const entry_digest& theirs);

  template <class Visit>
  bool visit_owners(const hash_range& range, const Visit& visit) const;
  template <class Visit>
  bool visit(const hash_range& range, const Visit& visit) const;
  [[nodiscard]] std::span<const placed> cut(const state_store::member& owner,
                                            const hash_range& range) const;
  bool compare(const hash_range& range, std::span<const entry_digest> theirs, delta_builder& to,
               std::vector<std::uint64_t>& wanted) const;
  [[nodiscard]] const item* ending(const state_store::member& owner, const std::string& key,
                                   const gossip_key_value& theirs) const;

  const state_store& store_;
  /// The entries of members that ranges have cut, sorted by place.
  mutable std::map<const state_store::member*, std::vector<placed>> cut_;
};

} // namespace caf_gossip
