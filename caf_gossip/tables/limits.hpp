/// The limits and timers of a replicated table.
#pragma once

#include <chrono>
#include <cstddef>

namespace caf_gossip::data {

/// Bytes are footprints (row.hpp), which exceed the encoded size. The default sizes keep each
/// message within the limit of the codec.
struct table_limits {
  /// Tombstones, counter cells and expired rows count until they are swept.
  std::size_t rows_max = 1'000'000;
  /// For this table, with its version vector, and the node's other tables together.
  std::size_t bytes_max = std::size_t{256} << 20U;
  /// A request or a push names at most so many writers, however long the version vector is.
  std::size_t listed_writers_max = 4096;
  /// A period of a counter ends when it has so many more cells than the table has replicas.
  std::size_t spare_cells = 32;
  /// A push or a page ends with the row that reaches this size.
  std::size_t batch_bytes = std::size_t{256} << 10U;
  /// Bounds each of four queues: unsent pushes, pushes that arrived early, unserved pages, and
  /// records that the disk has not confirmed. The item that reaches the limit is still admitted.
  std::size_t queue_bytes_max = std::size_t{64} << 20U;
  std::size_t waiters_max = 4096;
  std::size_t subscriptions_max = 256;
  /// Changed keys of one subscription. Beyond this size it gets a new snapshot instead.
  std::size_t subscription_bytes_max = std::size_t{4} << 20U;
};

/// Receivers admit a quarter more than writers, because concurrent writers overshoot a limit.
[[nodiscard]] constexpr std::size_t with_headroom(std::size_t limit) {
  return limit + limit / 4;
}

/// The least time between two pushes, unless a batch is full or a call waits. So a single write
/// leaves at once. Counters change often, and their readers tolerate a lag.
inline constexpr std::chrono::milliseconds push_interval{10};
inline constexpr std::chrono::milliseconds counter_push_interval{1000};

/// Each round sends one status, repeats unanswered requests and sweeps a part of the table.
inline constexpr std::chrono::seconds round_interval{2};

/// A sweep of the whole table takes about a minute, which is also the least age of a pruned
/// tombstone.
inline constexpr unsigned rounds_per_sweep = 32;

/// Both sides abandon a pull after this time without a page or a request.
inline constexpr std::chrono::seconds page_timeout{5};

/// Clocks agree if they differ by at most this much. It includes the delay of a message.
inline constexpr std::chrono::minutes clock_tolerance{1};

/// Expired rows are kept for this long, so that a node with a slower clock can still pull them.
inline constexpr std::chrono::minutes expiry_grace{10};

} // namespace caf_gossip::data
