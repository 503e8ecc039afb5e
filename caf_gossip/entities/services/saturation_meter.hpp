/// Decides whether the calls of a queue keep waiting for a slot, or only during a burst.
///
/// It is a leaky bucket. Its level rises while only the lack of a slot holds a call back, and falls
/// as fast at all other times. So it fills only if the slots are the limit for most of the time.
///
/// Invariant: the level is between 0 and `level_max`.
#pragma once

#include <algorithm>
#include <cassert>
#include <chrono>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// Why the calls of a service wait on this host. Unlike a `call_report`, it never leaves the host.
struct service_delay {
  /// Of the call that has been due longest, if the slots are saturated. Otherwise 0.
  duration slot_wait{};
  /// By a provider's `retry_after`.
  bool is_paused = false;
};

class saturation_meter {
public:
  /// A shorter wait does not count, because a fast provider's calls often wait for a moment.
  static constexpr std::chrono::milliseconds wait_min{100};
  /// A shorter backlog is a burst.
  static constexpr std::chrono::seconds saturated_level{10};
  /// The excess bridges the moments in which a slot is free.
  static constexpr std::chrono::seconds level_max{15};

  /// Until the next update, a call lacks only a slot from `blocked_from` on, which may be `never`.
  void update(time_point blocked_from, time_point now) {
    level_ = level(now);
    assert(level_ >= duration{} && level_ <= level_max);
    updated_at_ = now;
    blocked_from_ = blocked_from;
  }

  [[nodiscard]] bool is_saturated(time_point now) const { return level(now) >= saturated_level; }

private:
  [[nodiscard]] duration level(time_point now) const {
    const auto end = std::max(now, updated_at_);
    const auto rises_from = std::clamp(blocked_from_, updated_at_, end);
    const auto lowest = std::max(level_ - (rises_from - updated_at_), duration{});
    return std::min<duration>(lowest + (end - rises_from), level_max);
  }

  duration level_{};
  time_point updated_at_{};
  time_point blocked_from_ = never;
};

} // namespace caf_gossip::detail
