/// Flushes a connection when the sender's thread has no more work.
///
/// A reader thread flushes after its batch, a worker or an `actor_thread` after the jobs that are
/// queued for it, and a thread outside CAF at once. If that takes a millisecond, the connection
/// flushes itself.
#pragma once

#include <memory>

#include <caf/fwd.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/net/letter_stream.hpp"

namespace caf_gossip {

/// Call this when `letter_stream::send` has returned true. `ctx` is the sender's execution unit, or
/// nullptr if it has none in this actor system. The caller holds no lock.
void flush_soon(const std::shared_ptr<net::letter_stream>& stream, caf::actor_system& sys,
                detail::execution_unit* ctx);

} // namespace caf_gossip
