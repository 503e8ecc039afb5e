/// Timers that their owners cancel without notifying the clock, as in CAF 1.x.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <utility>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// An `Action` has `run` and `disposed`. Actions with equal times run in the order of `add`.
/// It reads no clock. Threads: one at a time.
template <class Action>
class action_schedule {
public:
  /// A disposed action may hold an actor. `advance` drops such actions after this time, or when the
  /// schedule has doubled.
  static constexpr std::chrono::milliseconds sweep_interval{100};

  void add(time_point due, Action action) {
    if (!action.disposed())
      actions_.emplace_hint(actions_.end(), due, std::move(action));
  }

  /// Runs what is due. Returns the next deadline.
  [[nodiscard]] time_point advance(time_point current) {
    while (!actions_.empty() && actions_.begin()->first <= current)
      actions_.extract(actions_.begin()).mapped().run();
    if (current >= next_sweep_ || actions_.size() > 2 * swept_size_) {
      std::erase_if(actions_, [](const auto& entry) { return entry.second.disposed(); });
      swept_size_ = actions_.size();
      next_sweep_ = current + sweep_interval;
    }
    return actions_.empty() ? never : actions_.begin()->first;
  }

private:
  std::multimap<time_point, Action> actions_;
  std::size_t swept_size_ = 0;
  time_point next_sweep_{};
};

} // namespace caf_gossip
