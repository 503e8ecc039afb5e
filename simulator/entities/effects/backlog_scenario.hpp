/// Hosts start on a store in which many durable messages wait, and new messages must not wait for
/// them. simulator/README.md lists the backlogs and the bounds.
#pragma once

#include <cstdint>

#include "caf_gossip/base/time.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

struct backlog_totals {
  /// Consumed durable messages.
  std::uint64_t messages = 0;
  /// The rows that the store has visited or written, and its calls that missed their deadline.
  std::uint64_t rows = 0;
  std::uint64_t timeouts = 0;
  duration drain_time{};
  /// From the sender's commit to the receiver's.
  duration slowest_probe{};
};

/// Starts a cluster in an empty simulator, which gets the violations and must not run afterwards.
/// Consecutive values of `variant` select each kind of backlog on each kind of store.
backlog_totals run_backlog(simulator& nodes, std::uint64_t variant, std::uint32_t hosts);

} // namespace caf_gossip::test
