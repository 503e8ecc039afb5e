#include "caf_gossip/tables/loading.hpp"

#include <algorithm>

namespace caf_gossip::data {

std::optional<std::string> load_obstacle(const load_census& census, std::size_t members_min) {
  if (census.unpulled > 0)
    return "it is pulling rows from other members";
  if (census.silent > 0)
    return std::to_string(census.silent) + " of the members have not responded";
  // Journals know the cluster's size better than the settings, which a scale-down outdates. But a
  // node that was cut off has also recorded a single replica.
  if (census.remembered > 0)
    members_min = std::min<std::size_t>(members_min, 2);
  if (census.members < members_min)
    return "the cluster has " + std::to_string(census.members) + " of the "
           + std::to_string(members_min) + " expected members";
  if (census.remembered == 0 && census.is_damaged)
    return "its journal is damaged, and no other member has its rows; start such a member, restore "
           "the file, or force the load";
  if (census.remembered == 0 && census.inaccessible > 0)
    return "other members have a journal of it that is not open, or a table of another kind";
  // A majority would not suffice: any replica may have outlived the others, and accepted writes.
  if (census.replicas < census.remembered)
    return "only " + std::to_string(census.replicas) + " of its "
           + std::to_string(census.remembered)
           + " replicas have returned; start or replace the others, or force the load";
  return std::nullopt;
}

} // namespace caf_gossip::data
