/// The clock that makes request timeouts cheap
/// (docs/internals/decisions/0060-timers-in-batches.md).
#pragma once

#include <caf/fwd.hpp>
#include <caf/message_id.hpp>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::compat {

/// See `observed_clock`. With CAF 1.x, an observer may also replace the deadline and the action.
using timer_observer = bool(time_point due, const caf::strong_actor_ptr& receiver,
                            const caf::mailbox_element& element);

/// False under the policy `testing`, and if the program has brought its own clock.
[[nodiscard]] bool has_batching_clock(caf::actor_system& sys);

/// The response is in the requester's mailbox, so its timeout need not fire.
void cancel_request_timeout(caf::actor_control_block& requester, caf::message_id response);

} // namespace caf_gossip::compat
