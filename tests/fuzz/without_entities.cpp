/// For a build of the decoders alone. It has no entities, so nothing observes the clock.
#include "actors/cluster/common/timers/observed_clock.hpp"

namespace caf_gossip {

std::optional<time_point> observed_clock::admit_timer(time_point due, const caf::strong_actor_ptr&,
                                                      const caf::mailbox_element&,
                                                      std::shared_ptr<detail::revocable_timer>) {
  return due;
}

} // namespace caf_gossip
