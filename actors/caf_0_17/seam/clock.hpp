/// The clock that makes request timeouts cheap
/// (docs/internals/decisions/0060-timers-in-batches.md).
#pragma once

#include <caf/fwd.hpp>
#include <caf/message_id.hpp>

namespace caf_gossip::compat {

/// False under the policy `testing`, and if the program has brought its own clock.
[[nodiscard]] bool has_batching_clock(caf::actor_system& sys);

/// The response is in the requester's mailbox, so its timeout need not fire.
void cancel_request_timeout(caf::actor_control_block& requester, caf::message_id response);

} // namespace caf_gossip::compat
