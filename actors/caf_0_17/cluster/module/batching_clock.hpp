/// In CAF 0.17 the clock belongs to the scheduler, so a clock of this library needs a scheduler.
#pragma once

#include <caf/actor_system.hpp>

namespace caf_gossip {

/// A module factory for CAF's scheduler of the configured policy, with a batching clock. It must be
/// the first factory, so that a scheduler of the program replaces its result. Where CAF has to
/// choose the scheduler, it returns a placeholder that the cluster module replaces.
[[nodiscard]] caf::actor_system::module* make_scheduler_with_batching_clock(caf::actor_system& sys);

} // namespace caf_gossip
