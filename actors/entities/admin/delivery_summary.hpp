/// Adds up what the hosts of an entity type report about its durable messages.
#pragma once

#include <string>
#include <vector>

#include "actors/entities/region/published_stats.hpp"
#include "caf_gossip/entities/census.hpp"

namespace caf_gossip::detail {

/// Sets only the fields about durable messages.
[[nodiscard]] entity_stats total_backlog(const std::vector<entity_stats>& hosts,
                                         const std::string& type);

/// The counts, the age of the oldest waiting message and the rate, as the end of a finding.
[[nodiscard]] std::string backlog_figures(const entity_stats& backlog);

/// Keeps one finding for each type and `delivery_cause`, and appends the figures of the type. Other
/// findings stay separate.
[[nodiscard]] std::vector<finding> summarize_deliveries(const std::vector<finding>& published,
                                                        const std::vector<entity_stats>& hosts);

} // namespace caf_gossip::detail
