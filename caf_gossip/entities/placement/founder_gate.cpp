#include "caf_gossip/entities/placement/founder_gate.hpp"

#include <algorithm>

#include "caf_gossip/membership/members/vote.hpp"

namespace caf_gossip::detail {

bool founder_gate::may_claim(const membership_snapshot& membership, bool awaits_bootstrap,
                             const std::vector<placement_member>& living, time_point now) {
  const auto& members = membership.members;
  if (awaits_bootstrap) {
    waited_until_ = now;
    if (std::ranges::none_of(members,
                             [](const auto& member) { return vote_of(member.rec).has_value(); })) {
      founders_.emplace();
      for (const auto& member : members)
        founders_->insert(member.rec.id);
    }
    return false;
  }
  if (!founders_)
    return true;
  const auto survivors = std::ranges::count_if(members, [this](const auto& member) {
    return is_active(member.rec.status) && !founders_->contains(member.rec.id);
  });
  const auto reachable = std::ranges::count_if(
      living, [this](const auto& entry) { return !founders_->contains(entry.member.id); });
  // Another founder may have met the survivors first, and its vote can arrive before their records.
  const auto hides_survivors = [&](const member_view& member) {
    const auto cast = vote_of(member.rec);
    return cast && cast->seats > members.size() && is_active(member.rec.status)
           && std::ranges::none_of(
               living, [&](const auto& entry) { return entry.member.id == member.rec.id; });
  };
  if ((reachable < survivors || std::ranges::any_of(members, hides_survivors))
      && now < waited_until_ + (reachable > 0 ? limit_without_all : limit_without_any))
    return false;
  founders_.reset();
  return true;
}

} // namespace caf_gossip::detail
