/// Connects the actor factories of a configuration to the `actor_counter`.
#pragma once

#include <set>
#include <string>

#include <caf/fwd.hpp>

namespace caf_gossip {

/// Lets the actors that are spawned by name in systems of this configuration be counted, all but
/// the factory `except`. Harmless when repeated. A system without the module counts nothing.
void count_spawns_by_name(caf::actor_system_config& cfg, const std::set<std::string>& except);

} // namespace caf_gossip
