/// Decides when a region reads the membership view again.
///
/// A read takes time for each member and entity type. So in a large cluster the news of a join
/// waits for further news, the longer the less CPU time the host gets, and most timers skip the
/// read. The caller reads at once after a loss.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/placement/placement_pace.hpp"

namespace caf_gossip::detail {

class view_schedule {
public:
  /// A timer reads a view that is this many delays old, for the changes that no event announces.
  static constexpr int delays_max = 40;
  /// A late timer extends the next delay by this multiple of its lateness, up to the limit.
  static constexpr int lateness_factor = 16;
  static constexpr std::chrono::seconds extension_max{4};

  explicit view_schedule(std::size_t small_cluster) : pace_(small_cluster) {}

  /// Returns when to call `on_timer` and read; `never` if such a timer is already set.
  [[nodiscard]] time_point defer(std::size_t members, duration at_least, time_point now) {
    if (timer_ != never)
      return never;
    const auto delay = pace_.view_delay(members);
    timer_ = std::max(now + at_least + delay, delay > duration{} ? paused_until_ : now);
    return timer_;
  }
  void on_timer(time_point now) {
    if (const auto lateness = now - timer_; lateness > placement_pace::starved_lateness)
      paused_until_ = now + std::min<duration>(lateness_factor * lateness, extension_max);
    timer_ = never;
  }
  void on_read(time_point now) { read_at_ = now; }

  /// Must a timer of the core read the view first?
  [[nodiscard]] bool is_outdated(std::size_t members, time_point now) const {
    return now >= read_at_ + age_max(members) || (is_deferring() && now >= paused_until_);
  }
  [[nodiscard]] bool is_deferring() const { return timer_ != never; }
  /// Zero in a small cluster.
  [[nodiscard]] duration age_max(std::size_t members) const {
    return delays_max * pace_.view_delay(members);
  }

private:
  placement_pace pace_;
  time_point timer_ = never;
  time_point paused_until_{};
  time_point read_at_{};
};

} // namespace caf_gossip::detail
