#include "caf_gossip/membership/voting/holder_census.hpp"

#include <algorithm>
#include <unordered_set>
#include <vector>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip::detail {

holder_census::holder_census(const voting_view& members, const voter_configuration& committed,
                             const process_ends& ends)
    : members_(members), ends_(ends) {
  by_id_.reserve(members.size());
  for (const auto& member : members)
    by_id_.emplace(member.second.id, &member);
  for (const auto& [address, seat] : committed.voters)
    if (seat.marks.is_disk_lost)
      lost_disks_.insert(seat.memory);
}

const voting_view::value_type* holder_census::find(const node_id& id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? nullptr : found->second;
}

holder_fate holder_census::fate_of(const holder& listed) const {
  if (const auto* namesake = find(listed.id); namesake != nullptr && namesake->second.claim) {
    const auto& claim = *namesake->second.claim;
    return (listed.is_durable ? claim.memory : claim.process) == listed.token ? holder_fate::present
                                                                              : holder_fate::ended;
  }
  if (listed.is_gone)
    return holder_fate::ended;
  // A disk can return at another address.
  if (listed.is_durable)
    return lost_disks_.contains(listed.token) ? holder_fate::presumed_ended : holder_fate::absent;
  if (const auto successor = members_.find(listed.address); successor != members_.end())
    return successor->second.claim ? holder_fate::ended : holder_fate::absent;
  const auto known = ends_.find(listed.address);
  return known == ends_.end() ? holder_fate::absent : known->second;
}

void holder_census::describe(const voter_configuration& established,
                             std::span<const voter_configuration* const> later,
                             seat_view& view) const {
  std::unordered_set<std::string_view> seated;
  for (const auto& [address, seat] : established.voters)
    seated.insert(seat.id);
  const auto views_of = [&](const std::vector<holder>& holders) {
    std::vector<holder_view> result;
    result.reserve(holders.size());
    for (const auto& listed : holders) {
      const auto fate = fate_of(listed);
      member_ref who{listed.id, 0, listed.address};
      if (const auto* member = fate == holder_fate::present ? find(listed.id) : nullptr)
        who = {listed.id, member->second.incarnation, member->first};
      result.push_back({std::move(who), listed.is_durable, fate == holder_fate::ended,
                        seated.contains(listed.id), listed.is_durable && listed.is_gone});
    }
    return result;
  };
  const auto view_of = [&](const holding& entry) {
    return holding_view{entry.version, mix(established.origin, entry.founded),
                        views_of(entry.holders)};
  };
  const auto all_holders = [](const holding& entry, const auto& satisfies) {
    return std::ranges::all_of(entry.holders, satisfies)
           && std::ranges::all_of(entry.former, satisfies);
  };
  for (const auto& [name, entry] : established.data().tables)
    if (!all_holders(entry, [this](const holder& listed) {
          return !listed.is_durable && fate_of(listed) == holder_fate::ended;
        }))
      view.tables.emplace(name, view_of(entry)).first->second.former = views_of(entry.former);
  const auto may_run_elsewhere = [this](const holder& listed) {
    const auto fate = fate_of(listed);
    return fate == holder_fate::absent || fate == holder_fate::presumed_ended;
  };
  for (const auto& [name, entry] : established.data().types) {
    if (all_holders(entry, [this](const holder& listed) { return has_ended(listed); }))
      continue;
    auto& type = view.types.emplace(name, view_of(entry)).first->second;
    type.has_absent_holder = std::ranges::any_of(entry.holders, may_run_elsewhere);
    for (const auto* set : later)
      if (const auto next = set->data().types.find(name); next != set->data().types.end())
        type.has_absent_holder |= std::ranges::any_of(next->second.holders, may_run_elsewhere);
  }
}

} // namespace caf_gossip::detail
