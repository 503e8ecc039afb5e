/// The pause before the next attempt to use a store that keeps failing.
#pragma once

#include <algorithm>
#include <chrono>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// The pause is a share of the outage so far. So it grows exponentially, and prolongs no outage by
/// more than that share.
class outage_backoff {
public:
  static constexpr int outage_per_pause = 10;
  static constexpr std::chrono::seconds pause_max{1};
  /// A failure after so long without an attempt begins a new outage.
  static constexpr std::chrono::seconds gap_max{30};

  /// `jitter` is a random number in [0, 1), which shortens the pause by up to a quarter.
  void failed(time_point now, duration pause_min, double jitter) {
    if (since_ == never || now > until_ + gap_max)
      since_ = now;
    const auto pause =
        std::clamp<duration>((now - since_) / outage_per_pause, pause_min, pause_max);
    until_ = now + std::chrono::duration_cast<duration>(pause * (1 - jitter / 4));
  }
  void succeeded() { *this = {}; }

  [[nodiscard]] time_point paused_until() const { return until_; }

private:
  time_point since_ = never;
  time_point until_{};
};

} // namespace caf_gossip::detail
