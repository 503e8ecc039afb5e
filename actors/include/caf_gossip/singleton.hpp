/// An actor that runs once in the whole cluster, for `singleton` (actor_access.hpp).
#pragma once

#include <chrono>
#include <functional>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/routing.hpp"

namespace caf_gossip {

/// Spawns the actor. It is called on the node that runs it, in an actor of this library, and again
/// after the actor has ended.
using singleton_factory = std::function<caf::actor(caf::actor_system&)>;

struct singleton_options {
  /// The next member starts its actor when the last one has been gone for this long, and when the
  /// members that offer the actor have been the same for this long.
  std::chrono::milliseconds settle{500};
  /// As the setting `in-partition=majority`, for this actor alone.
  bool needs_majority = false;
  /// What happens to messages while the actor runs nowhere.
  routing_limits waiting{};
};

} // namespace caf_gossip
