/// Recent measurements, kept as the current period and the previous period.
#pragma once

#include <algorithm>
#include <utility>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// Covers between one and two times `length`. Periods start at multiples of `length`, so windows of
/// the same length cover the same time. `Period::clear` empties a period. Not thread-safe.
template <class Period>
class sliding_window {
public:
  explicit sliding_window(duration length) : length_(length) {}

  /// Returns the current period. `retire` sees each period before it is cleared.
  template <class Retire>
  [[nodiscard]] Period& at(time_point now, const Retire& retire) {
    if (now >= end_) {
      for (int expired = now >= end_ + length_ ? 2 : 1; expired > 0; --expired) {
        retire(previous_);
        previous_.clear();
        std::swap(previous_, current_);
      }
      end_ = now - now.time_since_epoch() % length_ + length_;
    }
    return current_;
  }
  [[nodiscard]] Period& at(time_point now) {
    return at(now, [](const Period&) {});
  }
  /// As of the last call of `at`.
  [[nodiscard]] const Period& previous() const { return previous_; }

private:
  duration length_;
  time_point end_{};
  Period current_;
  Period previous_;
};

/// Returns the time that a window of `length` covers, if measuring began at `start`.
[[nodiscard]] inline duration window_span(duration length, time_point start, time_point now) {
  return std::min(length + now.time_since_epoch() % length, now - start);
}

} // namespace caf_gossip
