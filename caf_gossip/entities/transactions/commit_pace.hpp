/// Sizes the batches of a transaction coordinator by time, and sheds calls that would be too late.
///
/// A call waits in the queue, then for the commit in flight, and then for its own commit. Under
/// overload each of these gets a quarter of the call's age limit, plus the store's latency.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/storage/batch_cost.hpp"

namespace caf_gossip::detail {

class commit_pace {
public:
  /// A smaller batch would not be faster on a distant store.
  static constexpr std::size_t batch_size_min = 8;
  /// Failures without a success for this long are an outage. It is half of a call's longest wait.
  static constexpr std::chrono::milliseconds outage_min{2500};
  /// Catching up may take twice as long as the outage, but no longer than this.
  static constexpr std::chrono::minutes catch_up_max{5};

  void note_start(time_point now) { started_at_ = now; }
  void note_success(std::size_t calls, time_point now) {
    elapsed_ = now - started_at_;
    cost_.add(calls, elapsed_);
    if (std::exchange(has_failed_, false) && is_stalled(now))
      caught_up_at_ = std::max<time_point>(
          caught_up_at_, now + std::min<duration>(2 * (now - succeeded_at_), catch_up_max));
    succeeded_at_ = now;
  }
  void note_failure() { has_failed_ = true; }

  [[nodiscard]] std::size_t batch_size_max(duration age_max) const {
    return std::max(batch_size_min, cost_.size_for(age_max / 4));
  }
  [[nodiscard]] bool is_too_late(duration waited, duration age_max) const {
    return waited + 2 * std::min(elapsed_, age_max / 4) > age_max / 4 * 3;
  }
  /// A long queue then is no overload: the store is down, or its outage has piled calls up.
  [[nodiscard]] bool is_delayed_by_outage(time_point now) const {
    return is_stalled(now) || now < caught_up_at_;
  }

private:
  [[nodiscard]] bool is_stalled(time_point now) const { return now - succeeded_at_ >= outage_min; }

  time_point started_at_{};
  time_point succeeded_at_{};
  time_point caught_up_at_{};
  /// Since the last success. It tells an outage from an idle time.
  bool has_failed_ = false;
  /// Of the last successful commit.
  duration elapsed_{};
  batch_cost cost_;
};

} // namespace caf_gossip::detail
