/// Learns how the duration of a store's batches depends on their size.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <optional>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::detail {

/// Fits `duration = latency + size * unit time` to the last batches, by least squares. Only the
/// unit time is a reason for smaller batches. Against a long or varying latency they would just
/// lower the throughput.
class batch_cost {
public:
  /// The fit uses the batches of this much busy time, within these numbers.
  static constexpr std::chrono::seconds window{8};
  static constexpr std::size_t samples_min = 4;
  static constexpr std::size_t samples_max = 16;

  /// A batch has succeeded. `size` is at least 1.
  void add(std::size_t size, duration elapsed);

  /// Returns the size whose units take `budget`, or as long as the latency if that is more. So
  /// batches reach at least half of the store's throughput. If the last batches had equal sizes, it
  /// returns another size, from which the fit can learn. The result is at least 1.
  [[nodiscard]] std::size_t size_for(duration budget) const;

private:
  struct sample {
    double size = 0;
    double seconds = 0;
  };

  /// In seconds.
  struct estimate {
    double latency = 0;
    /// The lower end of its confidence interval, which is 0 for mere jitter.
    double unit_time = 0;
    double largest_size = 0;
  };

  /// Returns nothing while the samples are too few or too similar.
  [[nodiscard]] std::optional<estimate> fit() const;

  std::deque<sample> samples_;
  std::optional<estimate> estimate_;
};

} // namespace caf_gossip::detail
