#include "simulator/placement_costs.hpp"

#include <chrono>
#include <utility>

#include "simulator/entity_hosts.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

std::vector<placement_cost> measure_placement(simulator& nodes, entity_hosts& hosts,
                                              std::size_t requests) {
  const auto take_traffic = [&] {
    hosts.settle_down();
    nodes.run_for(1s); // New replicas are announced while their shards already run.
    return std::exchange(hosts.traffic, {});
  };
  std::vector<placement_cost> costs{{"start", take_traffic()}};
  hosts.run(1ms, 1ms);
  costs.push_back({"first request", take_traffic()});
  hosts.run(1ms * static_cast<duration::rep>(requests), 1ms);
  take_traffic();
  hosts.join();
  costs.push_back({"join", take_traffic()});
  hosts.kill(hosts.any());
  costs.push_back({"kill", take_traffic()});
  hosts.leave(hosts.any());
  costs.push_back({"leave", take_traffic()});
  return costs;
}

} // namespace caf_gossip::test
