/// Lets an entity see the timers that it starts.
#pragma once

#include <caf/fwd.hpp>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// A base of each clock that calls `admit_timer`. A clock of CAF 1.x cannot: it gets no messages,
/// only opaque actions.
class observed_clock {
protected:
  /// In the thread that starts the timer. Returns false if a pending timer stands for this timer.
  [[nodiscard]] static bool admit_timer(time_point due, const caf::strong_actor_ptr& receiver,
                                        const caf::mailbox_element& element);
};

} // namespace caf_gossip
