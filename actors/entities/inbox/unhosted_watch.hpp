/// Finds the durable messages to entity types that no member hosts.
///
/// One region for each database polls it, and gossips the result under `caf.unhosted`: a
/// `stats_response`. Nothing is published while there are no such messages.
#pragma once

#include <functional>
#include <vector>

#include "actors/entities/inspection/inspection_jobs.hpp"
#include "caf_gossip/entities/census.hpp"

namespace caf_gossip {
class state_access;
} // namespace caf_gossip

namespace caf_gossip::detail {

/// Is this region elected among the write-through types of its database?
[[nodiscard]] bool is_database_reporter(shard_region& region);

/// Counts and gossips the messages if this region is elected, and otherwise withdraws its report.
/// The store must offer an `inbox_admin`. Only the handlers of the region's manager call it.
void report_unhosted_types(shard_region& region, inspection_jobs& jobs, std::function<void()> done);

/// Returns the backlog of each type without a host. `member` is the host that has measured it.
[[nodiscard]] std::vector<entity_census> published_unhosted_types(const state_access& node);

} // namespace caf_gossip::detail
