/// Merges the reports of the hosts into one view of the cluster, as JSON.
///
/// Each result lists under "missing" the hosts that it does not cover.
#pragma once

#include <cstddef>
#include <map>

#include <nlohmann/json_fwd.hpp>

#include "actors/entities/inspection/host_survey.hpp"

namespace caf_gossip {

[[nodiscard]] nlohmann::json missing_json(const std::map<node_id, error>& missing);

/// For each type: rates, latencies, and the first `limit` entities of each ranking.
[[nodiscard]] nlohmann::json top_json(const survey<host_report>& reports, std::size_t limit);
[[nodiscard]] nlohmann::json parked_json(const survey<host_report>& reports);
[[nodiscard]] nlohmann::json resumed_json(const survey<change_count>& counts);

[[nodiscard]] nlohmann::json host_status_json(const node_id& host, const host_status& status);
[[nodiscard]] nlohmann::json host_status_json(const survey<host_status>& hosts);

} // namespace caf_gossip
