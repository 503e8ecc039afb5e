/// The system clock, or the virtual clock of the test kit. Any actor or thread may read it.
#pragma once

#include <chrono>

#include <caf/fwd.hpp>

namespace caf_gossip {

[[nodiscard]] std::chrono::system_clock::time_point time_of_day(caf::actor_system& sys);
[[nodiscard]] std::chrono::system_clock::time_point time_of_day(caf::scheduled_actor* self);

} // namespace caf_gossip
