/// Spawns the actors of the library whose handlers may block.
#pragma once

#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/spawn_options.hpp>

#include "seam/runtime.hpp"

namespace caf_gossip {

/// Does the system run on CAF's test scheduler, with its virtual clock?
[[nodiscard]] inline bool is_deterministic(const caf::actor_system& sys) {
  return compat::has_policy(sys, "testing");
}

/// `Class` is the actor's class, or empty if the first argument is its function. The actor gets a
/// thread of its own, except on CAF's test clock, which is not thread-safe.
template <class... Class, class... Arguments>
auto spawn_blocking(caf::actor_system& sys, Arguments&&... arguments) {
  if (is_deterministic(sys))
    return sys.spawn<Class..., caf::hidden>(std::forward<Arguments>(arguments)...);
  return sys.spawn<Class..., caf::hidden + caf::detached>(std::forward<Arguments>(arguments)...);
}

} // namespace caf_gossip
