/// Describes the requests that an entity waits for, and the callers that wait for the entity.
#pragma once

#include <functional>
#include <string>

#include "actors/entities/messages/inbox_messages.hpp"
#include "caf_gossip/entities/open_calls.hpp"

namespace caf_gossip::detail {

/// Lists up to `open_calls::described_max` of each. `tokens` includes those in items.
[[nodiscard]] entity_waits
describe_waits(const open_calls& calls, const token_map& tokens,
               const std::function<std::string(const row_id&)>& print_id);

} // namespace caf_gossip::detail
