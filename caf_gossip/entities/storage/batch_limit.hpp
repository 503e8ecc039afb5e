/// The size of the next batch for a store.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/storage/batch_cost.hpp"
#include "caf_gossip/entities/store_batch.hpp"

namespace caf_gossip::detail {

/// A failure halves the limit, because the batch may have outlasted its deadline, or may contain a
/// bad row. Otherwise the limit follows `batch_cost`, by at most a factor of 2 for each batch.
///
/// Invariant: an empty batch never reaches the limit.
class batch_limit {
public:
  static constexpr batch_size largest{1024, std::size_t{8} << 20U, 32'768};
  static constexpr batch_size first_write{largest.rows, largest.bytes, 4096};
  /// The size of loaded states is known only afterwards, so loads begin with fewer rows.
  static constexpr batch_size first_load{64, largest.bytes};
  /// What a batch may take beyond the store's round trip. Every row waits for the whole batch.
  static constexpr std::chrono::milliseconds slow_batch{200};

  explicit batch_limit(batch_size initial = first_write) : limit_(initial) {}

  [[nodiscard]] batch_size value() const { return limit_; }

  void failed(batch_size size) {
    limit_ = {std::max<std::size_t>(size.rows / 2, 1),
              std::clamp(size.bytes / 2, bytes_min, largest.bytes),
              std::clamp<std::size_t>(size.work / 2, 1, limit_.work)};
  }

  void succeeded(batch_size size, duration elapsed) {
    cost_.add(size.work, elapsed);
    const auto work = cost_.size_for(slow_batch);
    if (work < size.work)
      limit_.work = std::min(limit_.work, std::max(work, size.work / 2));
    else if (size.reaches(limit_))
      limit_ = {std::min(2 * limit_.rows, largest.rows), std::min(2 * limit_.bytes, largest.bytes),
                std::min({2 * limit_.work, work, largest.work})};
    if (size.bytes > largest.bytes)
      limit_.rows = std::clamp<std::size_t>(size.rows * largest.bytes / size.bytes, 1, limit_.rows);
  }

private:
  static constexpr std::size_t bytes_min = std::size_t{16} << 10U;

  batch_size limit_;
  batch_cost cost_;
};

} // namespace caf_gossip::detail
