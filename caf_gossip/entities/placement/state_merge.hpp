/// Which of two states of an entity survives when a shard has had two owners.
#pragma once

#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip {

/// Moves `source` into `target`. A state always replaces its ancestors. If two states have
/// diverged, a state that was started empty after a gap loses; otherwise the later owner wins.
/// Returns whether acknowledged changes were dropped.
[[nodiscard]] bool merge_states(entity_states& target, entity_states source);

} // namespace caf_gossip
