/// Work of several steps under a short, dense series of faults. simulator/README.md lists
/// the checks.
#pragma once

#include <cstdint>

#include "simulator/simulator.hpp"

namespace caf_gossip::test {

inline constexpr std::uint32_t saga_hosts_min = 3;

struct saga_totals {
  std::uint64_t booked = 0;
  std::uint64_t compensated = 0;
  /// Jobs with continuations that have run to their end.
  std::uint64_t orders = 0;
  /// Of interrupted work.
  std::uint64_t reports = 0;
  /// How often a due deadline has waited for a stored response.
  std::uint64_t delayed_deadlines = 0;
  std::uint64_t provider_attempts = 0;
  /// Attempts of keyed calls that have outlived their continuations.
  std::uint64_t stored_attempts = 0;
  /// The charges that a withdrawal has refused, before and after their first mark.
  std::uint64_t withdrawn_untried = 0;
  std::uint64_t withdrawn_in_doubt = 0;
  /// Removed tombstones.
  std::uint64_t purged = 0;
};

/// Starts a cluster in an empty simulator, which gets the violations and must not run afterwards.
saga_totals run_sagas(simulator& nodes, std::uint32_t hosts = saga_hosts_min);

} // namespace caf_gossip::test
