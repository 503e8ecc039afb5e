/// Keeps the time in which a new cluster waits for survivors from counting against the `wait` of a
/// buffered message. Docs: internals/protocol/voting.md.
///
/// Invariant: one bootstrap delays an expiry by at most `pause_max`. Not thread-safe.
#pragma once

#include <algorithm>
#include <chrono>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/partition_rule.hpp"

namespace caf_gossip::detail {

class bootstrap_pause {
public:
  /// Survivors that are heard but not reached prolong the bootstrap for ever.
  static constexpr std::chrono::seconds pause_max{30};

  void update(bootstrap_wait stage, time_point now) {
    if (stage_ == bootstrap_wait::timed)
      ended_at_ = now;
    else if (stage_ == bootstrap_wait::none && stage != bootstrap_wait::none)
      began_at_ = never;
    if (stage == bootstrap_wait::timed)
      began_at_ = std::min(began_at_, now);
    stage_ = stage;
  }

  /// No buffered message expires before this time.
  [[nodiscard]] time_point earliest_expiry(duration wait, time_point now) const {
    if (began_at_ == never)
      return {};
    const auto end = stage_ == bootstrap_wait::timed ? now : ended_at_;
    return std::min<time_point>(end, began_at_ + pause_max) + wait;
  }

private:
  bootstrap_wait stage_ = bootstrap_wait::none;
  time_point began_at_ = never;
  time_point ended_at_{};
};

} // namespace caf_gossip::detail
