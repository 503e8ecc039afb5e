/// Calls the store of a singleton on a thread of its own.
#pragma once

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

namespace caf_gossip {

/// Spawns an actor that runs each `directory_call` in order, and may block.
[[nodiscard]] caf::actor spawn_storage_worker(caf::actor_system& sys);

} // namespace caf_gossip
