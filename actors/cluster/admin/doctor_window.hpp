/// The counters from which `doctor` counts what is new.
#pragma once

#include <chrono>
#include <utility>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// An operator gets each increase once. For clients that poll, such as the dashboard, an increase
/// stays for at least `length`, and they do not consume what the operator has yet to see. They ask
/// how things are now, so they get no increase from a long time in which no client has polled.
///
/// Not thread-safe. Invariant: `older_` is a fallback, or one to two `length` older than `newer_`.
template <class Counters>
class doctor_window {
public:
  static constexpr std::chrono::minutes length{1};

  /// Records the current counters, and returns those to compare them with.
  [[nodiscard]] Counters baseline_for(const Counters& current, bool is_poll,
                                      time_point now = std::chrono::steady_clock::now()) {
    return baseline_or(current, current, is_poll, now);
  }

  /// The same, but polls without a recent sample compare with `fallback`.
  [[nodiscard]] Counters baseline_or(const Counters& fallback, const Counters& current,
                                     bool is_poll,
                                     time_point now = std::chrono::steady_clock::now()) {
    if (!is_poll)
      return std::exchange(reported_, current);
    if (now >= next_rotation_ + length)
      older_ = newer_ = fallback;
    if (now < next_rotation_)
      return older_;
    next_rotation_ = now + length;
    return std::exchange(older_, std::exchange(newer_, current));
  }

private:
  Counters reported_{};
  Counters older_{};
  Counters newer_{};
  time_point next_rotation_ = time_point::min();
};

} // namespace caf_gossip
