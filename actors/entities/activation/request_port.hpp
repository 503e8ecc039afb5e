/// The shell of durable requests and reply tokens. `durable_calls.hpp` has the decisions.
#pragma once

#include <string_view>

namespace caf_gossip {

class entity_activation;

/// For a prepared turn: refuses the tokens of a deleted entity, or reports the dropped tokens.
/// Call it without a lock.
void conclude_tokens(entity_activation& activation);
/// For a message that needs no handler: refuses the dropped token that it dismisses, if any.
void refuse_dismissed_token(entity_activation& activation, std::string_view payload);

} // namespace caf_gossip
