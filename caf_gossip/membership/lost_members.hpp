/// Which members have died, and nobody has replaced them yet?
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip {

/// A death is over when the member is back or removed, when another one has its address, or when it
/// is older than `told_for`. A new member counts as the replacement of one dead member. It may be a
/// scale-up instead, so such a death is kept for `replaced_after`.
class lost_members {
public:
  /// Of deaths, of members given up elsewhere, and of the names of those that have been members.
  /// The oldest ones make room.
  static constexpr std::size_t remembered_max = 16'384;

  explicit lost_members(std::chrono::milliseconds told_for) : told_for_(told_for) {}

  void learn(const member_status_changed& what);
  /// An operator says that the member is gone for good. Returns whether it was lost.
  bool give_up(const node_id& who, unix_time at);
  /// The same, said on another node, about `incarnation` and earlier ones. It may arrive before the
  /// death does. Returns whether the member was lost.
  bool give_up_remotely(const node_id& id, std::uint64_t incarnation);

  /// Returns the deaths, the oldest first. `now` may be ahead of the events.
  [[nodiscard]] std::vector<member_status_changed> all(const membership_snapshot& now,
                                                       unix_time at) const;

  /// Counts the deaths that a new member has replaced.
  [[nodiscard]] std::uint64_t replacements() const { return replacements_; }
  /// Returns those after the first `count` that are not over.
  [[nodiscard]] std::vector<member_status_changed> replaced_after(std::uint64_t count,
                                                                  unix_time at) const;

private:
  /// Returns whether it has never been a member.
  bool meet(const node_id& who);

  const std::chrono::milliseconds told_for_;
  std::deque<member_status_changed> deaths_;
  /// By the value of `replacements_` after each.
  std::map<std::uint64_t, member_status_changed> replaced_;
  std::uint64_t replacements_ = 0;
  std::deque<std::pair<node_id, std::uint64_t>> given_up_;
  std::set<node_id> known_;
  std::deque<node_id> known_in_order_;
};

} // namespace caf_gossip
