/// Lets an entity see the timers that it starts.
#pragma once

#include <memory>
#include <optional>

#include "caf_gossip/entities/turn/timer_ledger.hpp"
#include "seam/clock.hpp"

namespace caf_gossip {

/// The entity that runs in this thread, if it tracks its timers.
[[nodiscard]] caf::actor_control_block* observing_actor();

/// In the thread that starts the timer. Returns its deadline, or nothing if a pending timer stands
/// for this timer. The deadline differs from `due` only if timers have a `handle`.
[[nodiscard]] std::optional<time_point>
admit_entity_timer(time_point due, const caf::strong_actor_ptr& receiver,
                   const caf::mailbox_element& element,
                   std::shared_ptr<detail::revocable_timer> handle = {});

// Each version of CAF defines these two.

/// Passes a timer to `admit_entity_timer`.
compat::timer_observer observe_timer;
/// Can `observe_timer` read the messages that this actor sends itself?
[[nodiscard]] bool sees_timer_messages(caf::actor_control_block& self);

} // namespace caf_gossip
