#include "simulator/entities/placement_costs.hpp"

#include <chrono>
#include <utility>

#include "simulator/entities/entity_hosts.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

/// Longer than the delays of `placement_pace` together.
constexpr duration quiet_period = 4s;

/// All shards can run while hosts still postpone claims, and announcements of replicas or deputies.
void run_until_quiet(simulator& nodes, entity_hosts& hosts) {
  auto messages = hosts.traffic.messages;
  auto quiet_since = nodes.now();
  const auto is_quiet = [&] {
    if (std::exchange(messages, hosts.traffic.messages) != hosts.traffic.messages)
      quiet_since = nodes.now();
    return nodes.now() - quiet_since >= quiet_period;
  };
  if (!nodes.run_until(is_quiet, 2min))
    hosts.report("the control messages do not end");
}

} // namespace

std::vector<placement_cost> measure_placement(simulator& nodes, entity_hosts& hosts,
                                              std::size_t requests) {
  const auto take_traffic = [&] {
    hosts.settle_down();
    run_until_quiet(nodes, hosts);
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
