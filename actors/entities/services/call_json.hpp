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
                                        const std::vector<entity_census>& unhosted);
/// Sets `next_attempt_ms` in the result of `calls_json`, from one owner's response.
void add_next_attempts_to_queues(nlohmann::json& calls, const attempts_response& owner);
/// Sets `running` and `next_attempt_ms` in these messages of one type.
void add_next_attempts_to_calls(nlohmann::json& messages, const survey<attempts_response>& hosts);
/// Returns further fields of an entity.
[[nodiscard]] nlohmann::json waits_json(const expected<detail::entity_waits>& waits);

} // namespace caf_gossip
