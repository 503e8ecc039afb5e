/// An actor system whose scheduler runs when it is told to, and whose clock stands still.
#pragma once

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scheduler/test_coordinator.hpp>

#include "seam/runtime.hpp"

namespace caf_gossip::test {

/// It has `run`, `trigger_timeouts`, and a `clock` with `current_time`, `schedule` and
/// `trigger_timeout`.
using virtual_scheduler = caf::scheduler::test_coordinator;

class virtual_system final : public caf::actor_system {
public:
  explicit virtual_system(caf::actor_system_config& cfg)
      : caf::actor_system((compat::set_policy(cfg, "testing"), cfg)) {}
};

} // namespace caf_gossip::test
