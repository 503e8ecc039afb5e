#include "caf_gossip/entities/placement/replica_choice.hpp"

#include <algorithm>
#include <utility>

namespace caf_gossip {

std::vector<std::size_t> choose_replicas(std::vector<replica_candidate> candidates,
                                         std::string_view owner_zone, std::size_t count) {
  std::vector<std::string_view> zones_with_copy{owner_zone};
  const auto rank = [&](const replica_candidate& candidate) {
    return std::pair{-std::ranges::count(zones_with_copy, candidate.zone), candidate.weight};
  };
  std::vector<std::size_t> result;
  while (result.size() < count && !candidates.empty()) {
    const auto best = std::ranges::max_element(candidates, {}, rank);
    result.push_back(best->index);
    zones_with_copy.push_back(best->zone);
    candidates.erase(best);
  }
  return result;
}

} // namespace caf_gossip
