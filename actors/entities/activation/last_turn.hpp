/// Sends `entity_ends` to an activation that is passivated, and finds the state that it leaves.
#pragma once

#include <optional>
#include <string>

#include "caf_gossip/entities.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"

namespace caf_gossip {

class shard_region;

struct last_turn {
  turn_end end = turn_end::stopped;
  /// An error if the handler has thrown.
  serialized_state state{};
};

/// `before` is the present state, if it can be serialized. What a catch-all handler does with
/// `entity_ends` has no effect on the result.
[[nodiscard]] last_turn take_last_turn(entity_body& body, entity_turn& turn, shard_region& region,
                                       const std::string& key,
                                       const std::optional<typed_bytes>& before);

} // namespace caf_gossip
