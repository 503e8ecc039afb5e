/// Decides whether a table may load although no member has it loaded: when it is created, and
/// after a restart of all members.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

namespace caf_gossip::data {

/// Each number includes this node.
struct load_census {
  /// Includes the members that have announced no tables.
  std::size_t members = 1;
  /// Members that have not yet reported whether they have the table.
  std::size_t silent = 0;
  /// Replicas that are loaded, or whose rows this node has yet to pull.
  std::size_t unpulled = 0;
  /// Members that have opened the table.
  std::size_t replicas = 1;
  /// The highest number of replicas that a replica with its rows remembers, or 0 if there is none.
  std::size_t remembered = 0;
  /// Members with rows that this node cannot pull: in an unopened journal, or of another kind.
  std::size_t inaccessible = 0;
  /// This node's journal could not be read.
  bool is_damaged = false;
};

/// Returns what the table waits for, or nothing if it may load.
[[nodiscard]] std::optional<std::string> load_obstacle(const load_census& census,
                                                       std::size_t members_min);

/// Returns `bootstrap_expect` if it is set, and otherwise a majority of the configured seeds. So a
/// node that has lost its disk and starts first does not take the table for empty. With fewer than
/// two seeds that node cannot be told from a new cluster.
[[nodiscard]] constexpr std::size_t default_members_min(std::size_t bootstrap_expect,
                                                        std::size_t seeds) {
  return bootstrap_expect > 0 ? bootstrap_expect : seeds / 2 + 1;
}

} // namespace caf_gossip::data
