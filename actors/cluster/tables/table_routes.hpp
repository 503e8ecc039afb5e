/// The HTTP routes of replicated tables. Docs: reference/routes.md.
#pragma once

#include <vector>

#include "actors/cluster/extension/admin_route.hpp"
#include "actors/cluster/tables/table_registry.hpp"

namespace caf_gossip {

/// The registry must outlive the routes.
[[nodiscard]] std::vector<admin_route> table_routes(table_registry& registry);

} // namespace caf_gossip
