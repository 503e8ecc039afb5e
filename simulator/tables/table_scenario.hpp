/// Four replicas of one table under a seeded schedule of writes and faults.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "simulator/tables/table_world.hpp"

namespace caf_gossip::test {

/// The faults are loss, reordering, partitions, one-way cuts, late membership, crash loops, torn
/// tails, full, lost and month-old disks, and clock steps. Each read must agree with
/// `table_history`, a subscriber with its table, and `await_stored` with the disks. After the
/// faults all replicas must converge, by force only if most holders have lost their journals.
///
/// Returns the first violation.
[[nodiscard]] std::optional<std::string>
run_table_scenario(data::table_kind kind, std::uint64_t seed, const table_formats& formats = {});

} // namespace caf_gossip::test
