/// The router of `route::idle`: jobs wait here until a worker has room.
///
/// Unlike other routers it has to see the answers, so an actor asks the workers in its own name.
/// Users hold a door to that actor, which ends after its last job when the door is gone.
#pragma once

#include <memory>
#include <string>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/routing/label_selector.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/routing.hpp"

namespace caf_gossip {

/// Returns the door. Errors: invalid_argument, and those of `actor_directory::watch`.
[[nodiscard]] expected<caf::actor>
make_job_queue(caf::actor_system& sys, const std::shared_ptr<actor_directory>& directory,
               const std::string& name, route::idle how, const routing_limits& limits,
               zone_preference preference, label_selector selector,
               const actor_interface& interface);

} // namespace caf_gossip
