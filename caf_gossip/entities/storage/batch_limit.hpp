/// The size of the next batch for a store, in rows and bytes.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

struct batch_size {
  std::size_t rows = 0;
  std::size_t bytes = 0;
};

/// A failure halves the limit, because the batch may have outlasted its deadline, or may contain a
/// bad row. A full batch that succeeds raises the limit again.
///
/// Invariant: an empty batch is never full.
class batch_limit {
public:
  static constexpr batch_size largest{1024, std::size_t{8} << 20U};
  /// Twice such a batch could exceed a usual deadline, so the limit grows only by an eighth.
  static constexpr std::chrono::milliseconds slow_batch{500};

  [[nodiscard]] bool is_full(batch_size size) const {
    return size.rows >= limit_.rows || size.bytes >= limit_.bytes;
  }

  void failed(batch_size size) {
    constexpr std::size_t bytes_min = std::size_t{16} << 10U;
    limit_ = {std::max<std::size_t>(size.rows / 2, 1),
              std::clamp(size.bytes / 2, bytes_min, largest.bytes)};
  }

  void succeeded(batch_size size, duration elapsed) {
    const auto grown = [elapsed](std::size_t value, std::size_t maximum) {
      return std::min(elapsed < slow_batch ? 2 * value : value + value / 8 + 1, maximum);
    };
    if (is_full(size))
      limit_ = {grown(limit_.rows, largest.rows), grown(limit_.bytes, largest.bytes)};
  }

private:
  batch_size limit_ = largest;
};

} // namespace caf_gossip::detail
