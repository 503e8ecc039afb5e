/// Decides whether the oldest snapshot of a database is a finding for `doctor`.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "actors/cluster/extension/finding.hpp"
#include "actors/stores/snapshot_probe.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// A slot has no start time, and that of another role's session is hidden. So this class notes the
/// next transaction id, and measures for how long some snapshot stays older than that id.
class snapshot_tracker {
public:
  /// In transactions. Fewer leave too few dead rows to matter.
  static constexpr std::uint64_t age_min = 10'000;
  /// A healthy standby reports its oldest snapshot every 10 s.
  static constexpr std::chrono::seconds duration_min{30};

  /// The text changes only with the holder, or with a tenfold age, because it is gossiped.
  [[nodiscard]] std::optional<finding> update(const std::optional<oldest_snapshot>& snapshot,
                                              const std::string& store_name, time_point now);

private:
  std::uint64_t noted_transaction_ = 0;
  time_point noted_at_{};
};

} // namespace caf_gossip::detail
