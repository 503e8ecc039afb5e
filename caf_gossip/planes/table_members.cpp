#include "caf_gossip/planes/table_members.hpp"

#include "caf_gossip/membership/partition_rule.hpp"

namespace caf_gossip::detail {

table_members table_members_of(const membership_snapshot& membership) {
  table_members result{membership.self};
  for (const auto& member : membership.members) {
    const auto& rec = member.rec;
    const auto tables = rec.attrs.find(tables_attribute);
    if (rec.id == membership.self.id || rec.status == member_status::leaving
        || tables == rec.attrs.end())
      continue;
    result.peers.push_back(ref_of(rec));
    if (tables->second.empty())
      result.old_peers.insert(rec.id);
  }
  if (membership.seats && membership.seats->incarnation == membership.self.incarnation)
    result.seats = membership.seats;
  if (!result.seats || result.seats->is_stopped)
    result.why_stopped = why_nothing_starts(membership);
  return result;
}

} // namespace caf_gossip::detail
