/// Makes one finding of all that hosts and types report about one cause.
#pragma once

#include <vector>

#include "actors/cluster/extension/finding.hpp"
#include "caf_gossip/entities/census.hpp"

namespace caf_gossip::detail {

/// Findings are one if they have one type and cause, or no cause and one text. The result keeps
/// their order. A text with hosts then starts with its types and hosts, and a text about durable
/// messages ends with their figures from `hosts`.
[[nodiscard]] std::vector<finding> merge_findings(const std::vector<finding>& findings,
                                                  const std::vector<entity_census>& hosts);

} // namespace caf_gossip::detail
