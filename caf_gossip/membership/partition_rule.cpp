#include "caf_gossip/membership/partition_rule.hpp"

#include <algorithm>
#include <utility>

namespace caf_gossip {

partition_policy policy_of(const config& cfg, bool needs_majority) {
  const auto* name = std::find(partition_names.begin(), partition_names.end(), cfg.in_partition);
  return needs_majority ? partition_policy::majority
                        : static_cast<partition_policy>(name - partition_names.begin());
}

std::string_view why_stopped(partition_policy policy) {
  return policy == partition_policy::oldest
             ? "this node is alone, or does not reach the oldest member"
             : "this node does not reach the majority of the members";
}

bool partition_rule::may_go_on(const membership_snapshot& roster, time_point now) {
  if (policy_ == partition_policy::everybody)
    return true;
  if (now >= same_since_ + agreed_after && is_right_side())
    agreed_ = members_;
  std::map<node_id, std::uint64_t> members;
  for (const auto& one : roster.members) {
    if (is_active(one.rec.status))
      members.emplace(one.rec.id, one.rec.incarnation);
    else if (one.rec.status == member_status::leaving)
      left(one.rec.id);
  }
  if (members != members_) {
    members_ = std::move(members);
    same_since_ = now;
  }
  // Whoever is taken in again by strangers has missed how the cluster went on.
  const bool is_back =
      roster.joined
      && std::exchange(joined_as_, roster.self.incarnation) != roster.self.incarnation;
  if (roster.mode == node_mode::stopped || (is_back && 2 * here() <= members_.size()))
    agreed_.clear();
  if (!is_right_side())
    return false;
  // Whoever joins this side belongs to the cluster at once.
  for (const auto& [id, incarnation] : members_)
    agreed_.insert_or_assign(id, incarnation);
  return !roster.is_isolated;
}

void partition_rule::left(const node_id& who) {
  agreed_.erase(who);
  members_.erase(who);
}

std::size_t partition_rule::here() const {
  return static_cast<std::size_t>(
      std::count_if(agreed_.begin(), agreed_.end(),
                    [this](const auto& one) { return members_.contains(one.first); }));
}

bool partition_rule::is_right_side() const {
  const auto count = here();
  const auto all = agreed_.size();
  if (count == all)
    return true;
  if (policy_ == partition_policy::majority)
    return 2 * count > all || (2 * count == all && members_.contains(agreed_.begin()->first));
  const auto oldest =
      std::min_element(agreed_.begin(), agreed_.end(),
                       [](const auto& x, const auto& y) { return x.second < y.second; });
  return members_.contains(oldest->first) ? count > 1 || all == 2 : count > 1 && count + 1 == all;
}

} // namespace caf_gossip
