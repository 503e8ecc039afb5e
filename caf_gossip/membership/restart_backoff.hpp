/// The pause before the next start of a singleton's actor that keeps failing.
#pragma once

#include <algorithm>
#include <chrono>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// The first failure causes no pause. From the second one on, the pause doubles.
class restart_backoff {
public:
  static constexpr std::chrono::seconds pause_min{1};
  static constexpr std::chrono::seconds pause_max{30};
  /// A series of failures ends so long after its last pause.
  static constexpr std::chrono::minutes stable_after{1};

  void failed(time_point now) {
    pause_ = has_failed(now) ? std::clamp<duration>(2 * pause_, pause_min, pause_max) : duration{};
    paused_until_ = now + pause_;
    series_end_ = paused_until_ + stable_after;
  }

  [[nodiscard]] bool is_paused(time_point now) const { return now < paused_until_; }
  /// A series of failures has begun, and has not ended.
  [[nodiscard]] bool has_failed(time_point now) const { return now < series_end_; }
  /// That series has more than one failure.
  [[nodiscard]] bool keeps_failing(time_point now) const {
    return has_failed(now) && pause_ > duration{};
  }

private:
  duration pause_{};
  time_point paused_until_{};
  time_point series_end_{};
};

} // namespace caf_gossip::detail
