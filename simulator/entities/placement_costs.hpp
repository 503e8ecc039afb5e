/// Measures what each change of the hosts costs the whole cluster.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "simulator/entities/control_traffic.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

class entity_hosts;

struct placement_cost {
  std::string event;
  control_traffic traffic;
};

/// The hosts must have just started. The events are that start, a first request, a join, a kill and
/// a leave. `requests` create states before the join, and are not counted.
[[nodiscard]] std::vector<placement_cost> measure_placement(simulator& nodes, entity_hosts& hosts,
                                                            std::size_t requests);

} // namespace caf_gossip::test
