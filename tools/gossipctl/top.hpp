/// The command of gossipctl that shows the load of each entity type, and its top entities.
#pragma once

#include "tools/gossipctl/client.hpp"
#include "tools/gossipctl/entities.hpp"

namespace caf_gossip::tools {

/// An empty type means all types. Throws what `node::ask` throws.
void show_top(const node& at, const entity_arguments& arguments);

} // namespace caf_gossip::tools
