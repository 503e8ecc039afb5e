#include "caf_gossip/time_of_day.hpp"

#include <caf/actor_system.hpp>
#include <caf/scheduled_actor.hpp>

#include "actors/cluster/threads/spawn_blocking.hpp"
#include "actors/cluster/time/virtual_time.hpp"

namespace caf_gossip {

std::chrono::system_clock::time_point time_of_day(caf::actor_system& sys) {
  using clock = std::chrono::system_clock;
  return is_deterministic(sys) ? clock::time_point{detail::virtual_time_of_day(sys.clock().now())}
                               : clock::now();
}

std::chrono::system_clock::time_point time_of_day(caf::scheduled_actor* self) {
  return time_of_day(self->home_system());
}

} // namespace caf_gossip
