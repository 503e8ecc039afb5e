#include "caf_gossip/membership/lost_members.hpp"

#include <algorithm>

namespace caf_gossip {

void lost_members::learn(const member_status_changed& what) {
  if (what.to != member_status::up && !is_final(what.to))
    return;
  const bool was_lost = give_up(what.member.id, what.stamp.observed_at);
  const auto covers = [&](const auto& entry) {
    return entry.first == what.member.id && entry.second >= what.member.incarnation;
  };
  if (what.to == member_status::dead && std::ranges::none_of(given_up_, covers))
    deaths_.push_back(what);
  if (deaths_.size() > remembered_max)
    deaths_.pop_front();
  if (what.to != member_status::up)
    return;
  const auto had_address = [&](const auto& death) {
    return death.member.address == what.member.address;
  };
  const auto replaced =
      std::erase_if(deaths_, had_address)
      + std::erase_if(replaced_, [&](const auto& item) { return had_address(item.second); });
  const bool has_come = what.from.value_or(member_status::joining) == member_status::joining;
  const bool is_new = meet(what.member.id) && has_come && !was_lost && replaced == 0;
  if (!is_new || deaths_.empty())
    return;
  replaced_.emplace(++replacements_, deaths_.front());
  deaths_.pop_front();
  if (replaced_.size() > remembered_max)
    replaced_.erase(replaced_.begin());
}

bool lost_members::give_up(const node_id& who, unix_time at) {
  while (!deaths_.empty() && deaths_.front().stamp.observed_at < at - told_for_)
    deaths_.pop_front();
  return std::erase_if(deaths_, [&](const auto& one) { return one.member.id == who; })
             + std::erase_if(replaced_,
                             [&](const auto& item) { return item.second.member.id == who; })
         > 0;
}

bool lost_members::give_up_remotely(const node_id& id, std::uint64_t incarnation) {
  given_up_.emplace_back(id, incarnation);
  if (given_up_.size() > remembered_max)
    given_up_.pop_front();
  const auto is_covered = [&](const auto& death) {
    return death.member.id == id && death.member.incarnation <= incarnation;
  };
  std::erase_if(replaced_, [&](const auto& item) { return is_covered(item.second); });
  return std::erase_if(deaths_, is_covered) > 0;
}

bool lost_members::meet(const node_id& who) {
  if (!known_.insert(who).second)
    return false;
  known_in_order_.push_back(who);
  if (known_.size() > remembered_max) {
    known_.erase(known_in_order_.front());
    known_in_order_.pop_front();
  }
  return true;
}

std::vector<member_status_changed> lost_members::all(const membership_snapshot& now,
                                                     unix_time at) const {
  std::vector<member_status_changed> result;
  for (const auto& one : deaths_) {
    const auto has_its_place = [&](const member_view& member) {
      return member.rec.id == one.member.id || member.rec.address == one.member.address;
    };
    if (one.stamp.observed_at >= at - told_for_ && std::ranges::none_of(now.members, has_its_place))
      result.push_back(one);
  }
  return result;
}

std::vector<member_status_changed> lost_members::replaced_after(std::uint64_t count,
                                                                unix_time at) const {
  std::vector<member_status_changed> result;
  for (auto item = replaced_.upper_bound(count); item != replaced_.end(); ++item)
    if (item->second.stamp.observed_at >= at - told_for_)
      result.push_back(item->second);
  return result;
}

} // namespace caf_gossip
