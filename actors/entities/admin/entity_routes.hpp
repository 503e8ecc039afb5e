/// The HTTP routes for entities and their hosts. Docs: reference/routes.md.
#pragma once

#include <vector>

#include <caf/fwd.hpp>

#include "actors/cluster/extension/admin_route.hpp"

namespace caf_gossip {

class entity_types;

/// Destroying the routes cancels a purge that they have started, and waits for it.
[[nodiscard]] std::vector<admin_route> entity_routes(caf::actor_system& sys,
                                                     const entity_types& types);

} // namespace caf_gossip
