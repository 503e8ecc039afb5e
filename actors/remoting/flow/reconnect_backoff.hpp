/// The pause before a node reconnects to a peer whose connections keep breaking.
#pragma once

#include <algorithm>
#include <chrono>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// A node that loses one connection closes all to that peer, including a new one that has overtaken
/// the end of the old one. Without a pause, two nodes could close each other's attempts forever.
class reconnect_backoff {
public:
  /// So many losses in a row cause no pause.
  static constexpr int immediate_attempts = 3;
  static constexpr std::chrono::milliseconds pause_min{10};
  static constexpr std::chrono::milliseconds pause_max{500};
  /// So long without a loss resets the backoff.
  static constexpr std::chrono::seconds stable_after{1};

  void on_connection_lost(time_point now) {
    if (now >= until_ + stable_after)
      *this = {};
    if (attempts_ < immediate_attempts)
      ++attempts_;
    else
      pause_ = std::clamp<duration>(2 * pause_, pause_min, pause_max);
    until_ = now + pause_;
  }

  [[nodiscard]] time_point paused_until() const { return until_; }

private:
  int attempts_ = 0;
  duration pause_{0};
  time_point until_{};
};

} // namespace caf_gossip::detail
