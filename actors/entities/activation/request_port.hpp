/// The shell of durable requests and reply tokens. `durable_calls.hpp` has the decisions.
#pragma once

namespace caf_gossip {

class entity_activation;

/// For a prepared turn that deletes the entity. Call it without a lock.
void refuse_open_tokens(entity_activation& activation);

} // namespace caf_gossip
