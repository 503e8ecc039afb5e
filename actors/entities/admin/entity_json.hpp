/// What the admin endpoint says about entities, as JSON.
#pragma once

#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "actors/entities/messages/entity_messages.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entity_inspection.hpp"

namespace caf_gossip {

[[nodiscard]] nlohmann::json entity_hosts_json(const std::vector<entity_census>& hosts);
/// These two take ids as text.
[[nodiscard]] nlohmann::json entity_page_json(const entity_key_page& page);
[[nodiscard]] nlohmann::json entity_info_json(const entity_selector& entity,
                                              const entity_info& info,
                                              const json_response& state = {});

} // namespace caf_gossip
