/// Decides when the clock of a test may jump over the heartbeats and polls of an idle cluster.
#pragma once

#include <algorithm>
#include <chrono>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// To the nodes, a jump is a pause of all processes at once, which the failure detector tolerates.
class time_skipper {
public:
  /// A jump ends this long before the next work, so that late polls have caught up by then.
  static constexpr std::chrono::milliseconds lead{100};
  /// A jump needs one such interval without work, in which gossip spreads. So two pass between
  /// jumps, in which each node sends a heartbeat and polls its store.
  static constexpr std::chrono::milliseconds interval{600};

  /// There is no jump before this time.
  void hold_until(time_point time) { held_until_ = std::max(held_until_, time); }
  [[nodiscard]] bool may_skip(time_point now) const { return now >= held_until_; }

  /// Returns the end of a jump, or `now`. The test has asked for the time `end`. If that has
  /// changed, the test has run meanwhile, which counts as work.
  [[nodiscard]] time_point skip(time_point now, time_point next_work, time_point end) {
    const bool was_idle = end == end_ && now < idle_until_;
    end_ = end;
    idle_until_ = std::min(next_work, end);
    const auto target = was_idle && idle_until_ > now + 2 * interval ? idle_until_ - lead : now;
    hold_until(target + interval);
    return target;
  }

private:
  time_point held_until_{};
  /// As of the last call of `skip`.
  time_point idle_until_{};
  time_point end_{};
};

} // namespace caf_gossip::detail
