/// The Prometheus metrics of replicated tables.
#pragma once

#include <string>

#include "actors/cluster/tables/table_network.hpp"
#include "actors/cluster/tables/table_registry.hpp"

namespace caf_gossip {

/// Appends nothing for a node without tables.
void write_table_metrics(std::string& text, const table_registry& registry,
                         const table_traffic& traffic);

} // namespace caf_gossip
