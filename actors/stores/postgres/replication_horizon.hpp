/// Which rows are known to be on the synchronous standby.
#pragma once

#include <atomic>
#include <cstdint>

namespace caf_gossip::postgres {

/// A commit becomes visible before the standby has it if its session is cancelled or terminated,
/// or the primary restarts. The log is replicated in order, so a later commit that has waited for
/// the standby confirms all transactions that had ended before it.
///
/// Invariant: all transactions below the horizon are confirmed. Thread-safe.
class replication_horizon {
public:
  /// `writer` is the `xmin` of a row, which has only the lower half of a transaction id.
  /// `snapshot_end` is the `xmax` of the snapshot that has read the row.
  [[nodiscard]] bool covers(std::uint32_t writer, std::uint64_t snapshot_end) const {
    const std::uint64_t horizon = horizon_;
    const std::uint32_t age = static_cast<std::uint32_t>(snapshot_end) - writer;
    return horizon != 0 && horizon <= snapshot_end && age > snapshot_end - horizon;
  }

  /// A commit has waited for the standby, after a snapshot with this `xmin`.
  void confirm(std::uint64_t snapshot_begin) { horizon_ = snapshot_begin; }

private:
  std::atomic<std::uint64_t> horizon_ = 0;
};

} // namespace caf_gossip::postgres
