/// Derives the limits of inbox reads from the durations of the last reads.
#pragma once

#include <algorithm>
#include <cstddef>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/inbox/page_budget.hpp"

namespace caf_gossip::detail {

class read_pace {
public:
  /// What a query may examine, and what it may return.
  struct query_size {
    std::size_t rows = 0;
    std::size_t messages = 0;
  };

  /// The rows that the next query may examine.
  [[nodiscard]] std::size_t rows() const { return rows_.rows(); }
  /// The messages that a backlog may have in the window: one read, and one commit.
  [[nodiscard]] std::size_t backlog_window() const { return 2 * messages_.rows(); }
  /// The moving average of the queries within half of `rows`.
  [[nodiscard]] duration round_trip() const { return round_trip_; }

  void succeeded(query_size size, duration elapsed) {
    const bool is_limited = size.rows >= rows_.rows() / 2;
    // A latency varies by about its mean, and smaller queries would not shorten it.
    const auto jitter = std::min<duration>(latency_, page_budget::target);
    rows_.succeeded(elapsed - latency_ - jitter, is_limited);
    messages_.succeeded(calls_per_message * (elapsed - latency_),
                        size.messages >= messages_.rows() / 2);
    if (!is_limited)
      round_trip_ += (elapsed - round_trip_) / 4;
    if (!is_limited && size.rows < page_budget::rows_initial / 2)
      latency_ += (elapsed - latency_) / 4;
  }

  void failed() { rows_.failed(); }

private:
  /// A new message waits for two commits, two reads and a load, which share one time budget.
  static constexpr int calls_per_message = 5;

  page_budget rows_;
  page_budget messages_;
  duration round_trip_{};
  /// The moving average of the queries with few rows.
  duration latency_{};
};

} // namespace caf_gossip::detail
