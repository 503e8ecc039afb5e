/// Nodes that shut down gracefully while requests flow between them.
///
/// Each node runs the production `graceful_shutdown`. Its connections, entities, singleton and
/// requests are models. The seed chooses the nodes, who leaves when, all delays, and the faults.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace caf_gossip::test {

enum class shutdown_faults : std::uint8_t {
  /// Some peers do not acknowledge drain requests, but nothing fails. Nothing may be lost, and no
  /// shutdown may reach its limit.
  none,
  /// Nodes crash and freeze, handlers and migrations hang, limits are short, completions come
  /// twice, and shutdowns start over. Each shutdown has to finish in time.
  mixed,
};

struct shutdown_totals {
  std::uint64_t shutdowns = 0;
  /// Shutdowns that took at least their limit.
  std::uint64_t timeouts = 0;
  /// Shutdowns that progress has kept going for longer than their `stall`.
  std::uint64_t prolonged = 0;
  /// Migrations that were given up before the limit, because they made no progress.
  std::uint64_t stalls = 0;
  std::uint64_t responses = 0;
  std::uint64_t unacknowledged_drains = 0;
  /// Requests, one-way messages and entity states.
  std::uint64_t losses = 0;
  std::vector<std::string> violations;

  friend bool operator==(const shutdown_totals&, const shutdown_totals&) = default;
};

[[nodiscard]] shutdown_totals run_shutdowns(std::uint64_t seed, shutdown_faults faults);

} // namespace caf_gossip::test
