/// The clock that makes request timeouts cheap. The header for 0.17 has the comments.
#pragma once

#include <caf/fwd.hpp>
#include <caf/message_id.hpp>

namespace caf_gossip::compat {

[[nodiscard]] bool has_batching_clock(caf::actor_system& sys);

/// An actor of CAF 1.x cancels its timeouts itself.
inline void cancel_request_timeout(caf::actor_control_block&, caf::message_id) {}

} // namespace caf_gossip::compat
