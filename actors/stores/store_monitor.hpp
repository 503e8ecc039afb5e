/// Counts and times the calls of one entity type to its store.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <span>
#include <string_view>
#include <vector>

#include "actors/cluster/time/duration_histogram.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

enum class store_call : std::uint8_t { load, check, write, wakeups, list, other, scan };

/// By `store_call`.
inline constexpr std::array<std::string_view, 7> store_call_names{
    "load", "check", "write", "wakeups", "list", "other", "scan"};

struct store_metrics {
  static constexpr std::array<double, 14> latency_bounds{
      0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10};

  struct calls {
    duration_histogram latency{latency_bounds};
    /// Errors, and batches of writes with an unknown outcome.
    std::uint64_t failures = 0;
  };

  std::array<calls, store_call_names.size()> by_call;
  /// Rows, by `write_status`.
  std::array<std::uint64_t, 4> rows{};
  /// How long the oldest call in progress has taken so far.
  duration blocked_for{};
};

/// Thread-safe; `mutex_` is the last in every lock order.
class store_monitor {
public:
  /// A call is slow from this duration on, and is reported for `slow_period` after its end.
  static constexpr std::chrono::milliseconds slow_call{1000};
  static constexpr std::chrono::seconds slow_period{10};

  void begin_call(time_point now);
  void end_call(store_call call, bool has_failed, time_point begun, time_point now);
  void count_rows(std::span<const write_result> results);

  [[nodiscard]] store_metrics metrics(time_point now) const;
  /// Fills the `store_` fields. Fast calls that succeed change none of them, because they are
  /// gossiped. Returns true if time alone can change them.
  bool add_to(entity_census& stats, time_point now) const;

private:
  [[nodiscard]] duration blocked_for(time_point now) const;

  mutable std::mutex mutex_;
  store_metrics metrics_;
  /// Of the calls in progress.
  std::vector<time_point> call_begins_;
  /// The last slow call.
  duration slow_duration_{};
  time_point slow_until_{};
};

} // namespace caf_gossip
