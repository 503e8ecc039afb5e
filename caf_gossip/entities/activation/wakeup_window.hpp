/// Limits the wakeups that wait for a worker, because each delays the requests that come after it.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/entity_action.hpp"

namespace caf_gossip::detail {

/// The limit follows the time that wakeups wait: additive increase, multiplicative decrease.
class wakeup_window {
public:
  static constexpr std::size_t limit_min = 4;
  static constexpr std::size_t limit_max = 256;
  static constexpr std::chrono::milliseconds delay_target{50};
  /// A wakeup that has not started by then no longer counts.
  static constexpr std::chrono::seconds expiry{5};

  [[nodiscard]] bool has_room() const { return waiting_.size() < limit_; }

  void sent(activation_index index, time_point now) { waiting_.emplace_back(index, now); }

  void started(activation_index index, time_point now) {
    const auto found = std::ranges::find(waiting_, index, &entry::first);
    if (found == waiting_.end())
      return;
    limit_ = std::clamp(now - found->second > delay_target ? limit_ - 1 - limit_ / 8 : limit_ + 1,
                        limit_min, limit_max);
    forget(index);
  }

  void forget(activation_index index) {
    std::erase_if(waiting_, [index](const entry& sent) { return sent.first == index; });
  }

  void expire(time_point now) {
    while (now >= next_deadline())
      waiting_.erase(waiting_.begin());
  }

  [[nodiscard]] time_point next_deadline() const {
    return waiting_.empty() ? never : time_point{waiting_.front().second + expiry};
  }

private:
  using entry = std::pair<activation_index, time_point>;

  /// The oldest first.
  std::vector<entry> waiting_;
  std::size_t limit_ = 2 * limit_min;
};

} // namespace caf_gossip::detail
