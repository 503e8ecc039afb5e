#include "caf_gossip/entities/placement/replica_choice.hpp"

#include <algorithm>
#include <tuple>

namespace caf_gossip {

std::vector<std::size_t> choose_replicas(std::vector<replica_candidate> candidates,
                                         failure_domains owner, std::size_t count) {
  std::vector<failure_domains> copies{owner};
  const auto rank = [&](const replica_candidate& candidate) {
    const auto& [zone, machine] = candidate.domains;
    return std::tuple{-std::ranges::count(copies, zone, &failure_domains::zone),
                      -std::ranges::count(copies, machine, &failure_domains::machine),
                      candidate.weight};
  };
  std::vector<std::size_t> result;
  while (result.size() < count && !candidates.empty()) {
    const auto best = std::ranges::max_element(candidates, {}, rank);
    result.push_back(best->index);
    copies.push_back(best->domains);
    candidates.erase(best);
  }
  return result;
}

} // namespace caf_gossip
