/// What the admin endpoint says about open calls, as JSON.
#pragma once

#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "actors/entities/inspection/host_survey.hpp"
#include "actors/entities/messages/inbox_messages.hpp"
#include "caf_gossip/entities/census.hpp"

namespace caf_gossip {

/// One row for each queue, including the services among the types without a host.
[[nodiscard]] nlohmann::json calls_json(const survey<calls_response>& hosts,
                                        const std::vector<entity_stats>& unhosted);
/// Returns further fields of an entity.
[[nodiscard]] nlohmann::json waits_json(const expected<detail::entity_waits>& waits);

} // namespace caf_gossip
