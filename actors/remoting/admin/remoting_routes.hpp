/// The HTTP routes for remote actors. Docs: reference/routes.md.
#pragma once

#include <memory>
#include <vector>

#include "actors/cluster/extension/admin_route.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"

namespace caf_gossip {

class remoting;

/// `wire` is null with `gossip.actors-enabled=false`.
[[nodiscard]] std::vector<admin_route> remoting_routes(const shared_gossiper& state,
                                                       std::shared_ptr<remoting> wire);

} // namespace caf_gossip
