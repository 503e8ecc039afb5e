/// Makes one attempt of an open call: passes it to the service's provider or to the retrier, and
/// returns its outcome to the core.
#pragma once

#include "caf_gossip/entities/entity_action.hpp"

namespace caf_gossip {

class shard_region;

/// Only for the region's executor.
void start_call_attempt(shard_region& region, entity_action::start_call call);

} // namespace caf_gossip
