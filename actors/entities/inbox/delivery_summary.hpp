/// Adds up what the hosts of an entity type report about its durable messages.
#pragma once

#include <string>
#include <vector>

#include "caf_gossip/entities/census.hpp"

namespace caf_gossip::detail {

/// Sets only the fields about durable messages.
[[nodiscard]] entity_census total_backlog(const std::vector<entity_census>& hosts,
                                          const std::string& type);

/// The counts, the age of the oldest waiting message and the rate, separated by commas.
[[nodiscard]] std::string backlog_figures(const entity_census& backlog);

} // namespace caf_gossip::detail
