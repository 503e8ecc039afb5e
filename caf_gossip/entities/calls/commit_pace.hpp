/// Sizes the batches of a transaction coordinator by time, and sheds calls that would be too late.
///
/// A call waits in the queue, then for the commit in flight, and then for its own commit. Under
/// overload each of these gets a quarter of the call's age limit, plus the store's latency.
#pragma once

#include <algorithm>
#include <cstddef>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/storage/batch_cost.hpp"

namespace caf_gossip::detail {

class commit_pace {
public:
  /// A smaller batch would not be faster on a distant store.
  static constexpr std::size_t batch_size_min = 8;

  void note_start(time_point now) { started_at_ = now; }
  void note_success(std::size_t calls, time_point now) {
    elapsed_ = now - started_at_;
    cost_.add(calls, elapsed_);
    succeeded_at_ = now;
  }

  [[nodiscard]] std::size_t batch_size_max(duration age_max) const {
    return std::max(batch_size_min, cost_.size_for(age_max / 4));
  }
  [[nodiscard]] bool is_too_late(duration waited, duration age_max) const {
    return waited + 2 * std::min(elapsed_, age_max / 4) > age_max / 4 * 3;
  }
  /// Otherwise a long queue means an outage, and no overload.
  [[nodiscard]] bool has_succeeded_since(time_point limit) const { return succeeded_at_ > limit; }

private:
  time_point started_at_{};
  time_point succeeded_at_{};
  /// Of the last successful commit.
  duration elapsed_{};
  batch_cost cost_;
};

} // namespace caf_gossip::detail
