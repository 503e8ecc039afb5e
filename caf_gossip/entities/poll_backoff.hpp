/// The times at which to poll for a condition that no event reports.
#pragma once

#include <algorithm>
#include <chrono>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// Each entity type polls for itself. With a fixed interval, the polls of many types would delay
/// what they wait for, and the work would grow with the square of their number. So the interval is
/// half of the time that has passed since the first poll.
class poll_backoff {
public:
  static constexpr std::chrono::milliseconds interval_min{10};
  static constexpr std::chrono::milliseconds interval_max{500};

  /// The condition does not hold yet. Returns when to poll again.
  [[nodiscard]] time_point next(time_point now) {
    since_ = std::min(since_, now);
    return now + std::clamp<duration>((now - since_) / 2, interval_min, interval_max);
  }

  /// The condition holds.
  void reset() { since_ = never; }

private:
  time_point since_ = never;
};

} // namespace caf_gossip
