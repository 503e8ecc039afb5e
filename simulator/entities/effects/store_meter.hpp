/// The duration of a call to the simulated transactional store.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::test {

struct store_profile {
  /// The round trip of a call varies between zero and this.
  duration latency_max = std::chrono::milliseconds{4};
  /// For each row that a call writes or visits, also if it only counts or skips the row.
  duration row_time = std::chrono::microseconds{2};
  /// A call whose rows take longer fails. Some of its groups may have committed.
  duration deadline = std::chrono::seconds{5};
};

/// The store executes a call in one step, and the response is delayed by `elapsed`.
class store_meter {
public:
  void begin_call() { elapsed_ = {}; }
  void charge(std::size_t rows) {
    const bool was_overdue = is_overdue();
    elapsed_ += profile.row_time * static_cast<std::int64_t>(rows);
    rows_ += rows;
    timeouts_ += is_overdue() && !was_overdue ? 1U : 0U;
  }
  [[nodiscard]] bool is_overdue() const { return elapsed_ > profile.deadline; }
  [[nodiscard]] duration elapsed() const { return std::min(elapsed_, profile.deadline); }

  /// Both count over all calls.
  [[nodiscard]] std::uint64_t rows() const { return rows_; }
  [[nodiscard]] std::uint64_t timeouts() const { return timeouts_; }

  store_profile profile;

private:
  duration elapsed_{};
  std::uint64_t rows_ = 0;
  std::uint64_t timeouts_ = 0;
};

} // namespace caf_gossip::test
