/// Keyed requests, durable messages and transactions under a schedule, and then one local fault.
/// simulator/README.md lists the checks.
#pragma once

#include <cstdint>

#include "simulator/entities/entity_schedules.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

struct effect_totals {
  /// Successful responses.
  std::uint64_t requests = 0;
  std::uint64_t transactions = 0;
  /// Consumed durable messages.
  std::uint64_t messages = 0;
  std::uint64_t retries = 0;
  /// Requests that have got their response from a receipt.
  std::uint64_t replays = 0;
  /// Callers that have given up.
  std::uint64_t failed = 0;
  /// Tombstones that purges have deleted.
  std::uint64_t purged = 0;
};

/// Starts a cluster in an empty simulator, which gets the violations and must not run afterwards.
effect_totals run_effects(simulator& nodes, entity_schedule which,
                          std::uint32_t hosts = schedule_hosts_min);

} // namespace caf_gossip::test
