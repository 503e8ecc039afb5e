/// Remembers the zone and the roles of members, because a dead member has no record any more.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/membership/lost_members.hpp"

namespace caf_gossip {

struct member_labels {
  std::string zone;
  std::vector<std::string> roles;
};

/// Thread-safe; its mutex is a leaf.
///
/// Invariant: `order_` has each key of `labels_` once, and at most `members_max` keys.
class label_history {
public:
  /// The member that was seen first is forgotten first.
  static constexpr std::size_t members_max = lost_members::remembered_max;

  void remember(const node_id& member, member_labels labels);
  /// Returns empty labels for an unknown member.
  [[nodiscard]] member_labels of(const node_id& member) const;

private:
  mutable std::mutex mutex_;
  std::map<node_id, member_labels> labels_;
  std::deque<node_id> order_;
};

} // namespace caf_gossip
