/// How many rows the next query may read, so that it ends well before the store's deadline.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// Only failures take the budget below `rows_initial`, because a slow call may be all latency.
class page_budget {
public:
  static constexpr std::size_t rows_min = 64;
  static constexpr std::size_t rows_initial = 1024;
  static constexpr std::size_t rows_max = 16'384;
  /// Other calls may wait for the same connection.
  static constexpr std::chrono::milliseconds target{250};

  [[nodiscard]] std::size_t rows() const { return rows_; }

  /// `was_limited`: the query would have read more with a larger budget.
  void succeeded(duration elapsed, bool was_limited) {
    if (elapsed > target && rows_ > rows_initial)
      rows_ = std::max(rows_ / 2, rows_initial);
    else if (elapsed <= target / 2 && was_limited)
      rows_ = std::min(2 * rows_, rows_max);
    else if (rows_ < rows_initial)
      rows_ = std::min(rows_ + rows_ / 8, rows_initial);
  }

  void failed() { rows_ = std::clamp(rows_ / 4, rows_min, rows_initial); }

private:
  std::size_t rows_ = rows_initial;
};

} // namespace caf_gossip::detail
