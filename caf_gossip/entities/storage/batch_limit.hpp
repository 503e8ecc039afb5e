/// The size of the next batch for a store, in rows and bytes.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/store_batch.hpp"

namespace caf_gossip::detail {

/// A failure halves the limit, because the batch may have outlasted its deadline, or may contain a
/// bad row. A slow batch lowers the limit, and a full batch that is fast raises it.
///
/// Invariant: an empty batch never reaches the limit.
class batch_limit {
public:
  static constexpr batch_size largest{1024, std::size_t{8} << 20U};
  /// The size of loaded states is known only afterwards, so loads begin with fewer rows.
  static constexpr batch_size first_load{64, largest.bytes};
  /// What a batch may take beyond the store's round trip. Every row waits for the whole batch.
  static constexpr std::chrono::milliseconds slow_batch{200};

  explicit batch_limit(batch_size initial = largest) : limit_(initial) {}

  [[nodiscard]] batch_size value() const { return limit_; }

  void failed(batch_size size) {
    limit_ = {std::max<std::size_t>(size.rows / 2, 1),
              std::clamp(size.bytes / 2, bytes_min, largest.bytes)};
  }

  void succeeded(batch_size size, duration elapsed) {
    round_trip_ = size.rows == 1 ? elapsed : std::min(round_trip_, elapsed);
    const auto excess = elapsed - round_trip_;
    const auto grown = [excess](std::size_t value, std::size_t maximum) {
      return std::min(2 * excess < slow_batch ? 2 * value : value + value / 8 + 1, maximum);
    };
    if (excess > slow_batch)
      limit_.rows = std::max<std::size_t>(std::min(limit_.rows, size.rows) * 2 / 3, 1);
    else if (size.reaches(limit_))
      limit_ = {grown(limit_.rows, largest.rows), grown(limit_.bytes, largest.bytes)};
    if (size.bytes > largest.bytes)
      limit_.rows = std::clamp<std::size_t>(size.rows * largest.bytes / size.bytes, 1, limit_.rows);
  }

private:
  static constexpr std::size_t bytes_min = std::size_t{16} << 10U;

  batch_size limit_;
  /// The fastest batch since the last single row.
  duration round_trip_ = duration::max();
};

} // namespace caf_gossip::detail
