/// The connection to one peer, while messages, connection attempts and faults interleave.
///
/// It runs the production `peer_lifecycle`; the connection and the driver are models. It reports a
/// message with no outcome or with two, messages that are transmitted out of order or without a
/// connection, new work that is accepted during a drain, and an attempt to connect to a peer that
/// is draining, blocked or gone.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace caf_gossip::test {

struct peer_totals {
  std::uint64_t transmitted = 0;
  /// Transmitted after a wait in the buffer.
  std::uint64_t flushed = 0;
  std::uint64_t requeued = 0;
  std::uint64_t rejected = 0;
  std::vector<std::string> violations;
};

[[nodiscard]] peer_totals run_peer(std::uint64_t seed);

} // namespace caf_gossip::test
