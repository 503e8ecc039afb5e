/// The time of day, and until when to wait.
#pragma once

#include <algorithm>
#include <chrono>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

[[nodiscard]] inline unix_time time_of_day() {
  return std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now());
}

/// Returns a clock that shows the time of day now, and from then on follows the clock of an actor,
/// which may be a virtual one.
[[nodiscard]] inline unix_clock wall_clock(time_point now) {
  return {now, time_of_day()};
}

/// Returns the moment in `limit` from now on.
[[nodiscard]] inline std::chrono::steady_clock::time_point
deadline_after(std::chrono::milliseconds limit) {
  return std::chrono::steady_clock::now() + clamp_limit(limit);
}

/// Returns how long it is until a moment; 0 when it is over.
[[nodiscard]] inline std::chrono::milliseconds
time_until(std::chrono::steady_clock::time_point deadline) {
  using std::chrono::milliseconds;
  const auto left = std::chrono::floor<milliseconds>(deadline - std::chrono::steady_clock::now());
  return std::max(left, milliseconds{0});
}

} // namespace caf_gossip
