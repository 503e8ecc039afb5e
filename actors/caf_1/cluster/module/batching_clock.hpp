/// Replaces the clock of CAF 1.x. The clock of 1.1 scans all timers for each new one, and the heap
/// of 1.2 holds each cancelled timeout until its deadline.
#pragma once

#include <caf/fwd.hpp>

namespace caf_gossip {

/// While CAF constructs the modules. A clock that the program or the policy `testing` sets later
/// replaces this one.
void install_batching_clock(caf::actor_system& sys);

/// Starts the clock's thread, once the system has a logger. Otherwise the first timer does.
void start_batching_clock(caf::actor_system& sys);

} // namespace caf_gossip
