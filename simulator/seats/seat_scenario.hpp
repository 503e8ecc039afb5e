/// Entities, a singleton and tables on one cluster without a database, through crashes, lost and
/// old disks, partitions, pauses, graceful leaves, scaling and new addresses.
///
/// The services check what they serve. The scenario checks that they serve without an operator
/// whenever a majority of the seats and a copy of the data are back.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "simulator/simulator.hpp"

namespace caf_gossip::test {

struct seat_totals {
  std::size_t responses = 0;
  std::size_t confirmations = 0;
  std::size_t singleton_starts = 0;
  /// Rounds of faults after which only some seats came back, and had to serve.
  std::size_t partial_recoveries = 0;
  /// Rounds in which the limits of `seat_excuses` were reached.
  std::size_t amnesias = 0;
  std::size_t second_clusters = 0;
  /// Rounds that have needed each command.
  std::size_t removed_voters = 0;
  std::size_t forced_loads = 0;
  std::size_t accepted_losses = 0;
};

/// Runs in an empty simulator, with up to `nodes` nodes and one of the `seed_arrangements`.
seat_totals run_seats(simulator& world, std::uint32_t nodes, std::string_view arrangement);

} // namespace caf_gossip::test
