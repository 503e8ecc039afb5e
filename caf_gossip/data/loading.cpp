#include "caf_gossip/data/loading.hpp"

#include <algorithm>

namespace caf_gossip::data {

namespace {

/// A majority of the replicas has each write that a majority has stored. But the replicas may have
/// stopped one by one, and those that remember fewer replicas may have accepted later writes. So
/// each remembered number needs its majority among the replicas that remember no more than that.
std::optional<std::string> missing_disks(const load_census& census) {
  auto sizes = census.remembered;
  std::ranges::sort(sizes);
  // Once all replicas are back, no further disk can be expected.
  if (sizes.empty() || census.replicas >= sizes.back())
    return std::nullopt;
  for (const auto size : sizes) {
    const auto returned =
        static_cast<std::size_t>(std::ranges::upper_bound(sizes, size) - sizes.begin());
    if (2 * returned <= size)
      return "only " + std::to_string(returned) + " of its " + (size < sizes.back() ? "last " : "")
             + std::to_string(size)
             + " replicas have returned with their rows; start the others, or force the load";
  }
  return std::nullopt;
}

} // namespace

std::optional<std::string> load_obstacle(const load_census& census, std::size_t members_min) {
  if (census.unpulled > 0)
    return "it is pulling rows from other members";
  if (census.silent > 0)
    return std::to_string(census.silent) + " of the members have not responded";
  // Journals know the cluster's size better than the settings, which a scale-down outdates. But a
  // node that was cut off has also recorded a single replica.
  if (!census.remembered.empty())
    members_min = std::min<std::size_t>(members_min, 2);
  if (census.members < members_min)
    return "the cluster has " + std::to_string(census.members) + " of the "
           + std::to_string(members_min) + " expected members";
  if (census.remembered.empty() && census.is_damaged)
    return "its journal is damaged, and no other member has its rows; start such a member, restore "
           "the file, or force the load";
  if (census.remembered.empty() && census.inaccessible > 0)
    return "other members have a journal of it that is not open, or a table of another kind";
  return missing_disks(census);
}

} // namespace caf_gossip::data
