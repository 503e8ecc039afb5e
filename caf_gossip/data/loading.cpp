#include "caf_gossip/data/loading.hpp"

#include <algorithm>

namespace caf_gossip::data {

std::optional<std::string> load_obstacle(const load_census& census, std::size_t members_min) {
  if (census.unpulled > 0)
    return "it is pulling rows from other members";
  if (census.silent > 0)
    return std::to_string(census.silent) + " of the members have not responded";
  // Journals know the cluster's size better than the settings, which a scale-down outdates. But a
  // node that was cut off has also recorded a single replica.
  if (census.restored > 0)
    members_min = std::min<std::size_t>(members_min, 2);
  if (census.members < members_min)
    return "the cluster has " + std::to_string(census.members) + " of the "
           + std::to_string(members_min) + " expected members";
  if (census.restored == 0 && census.is_damaged)
    return "its journal is damaged, and no other member has its rows; start such a member, restore "
           "the file, or force the load";
  if (census.restored == 0 && census.inaccessible > 0)
    return "other members have a journal of it that is not open, or a table of another kind";
  // A majority of the disks has each write that a majority has stored. Once all replicas are back,
  // no further disk can be expected.
  if (2 * census.restored <= census.remembered && census.replicas < census.remembered)
    return "only " + std::to_string(census.restored) + " of its "
           + std::to_string(census.remembered)
           + " replicas have returned with their rows; start the others, or force the load";
  return std::nullopt;
}

} // namespace caf_gossip::data
