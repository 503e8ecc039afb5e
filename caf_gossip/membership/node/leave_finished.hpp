/// The result of a graceful leave.
#pragma once

#include <cstddef>

namespace caf_gossip {

/// Answers `leave_cluster`: `acknowledged` of the `asked` members know that this node leaves. Fewer
/// than wanted when the leave timeout passed first.
struct leave_finished {
  std::size_t acknowledged = 0;
  std::size_t asked = 0;

  friend bool operator==(const leave_finished&, const leave_finished&) = default;
};

} // namespace caf_gossip
