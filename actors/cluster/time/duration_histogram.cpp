#include "actors/cluster/time/duration_histogram.hpp"

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <numeric>

namespace caf_gossip {

void duration_histogram::add(double seconds) {
  const auto bucket = std::lower_bound(bounds_.begin(), bounds_.end(), seconds) - bounds_.begin();
  ++counts_[static_cast<std::size_t>(bucket)];
  sum_ += seconds;
}

void duration_histogram::merge(const duration_histogram& other) {
  assert(counts_.size() == other.counts_.size());
  for (std::size_t bucket = 0; bucket < counts_.size(); ++bucket)
    counts_[bucket] += other.counts_[bucket];
  sum_ += other.sum_;
}

void duration_histogram::clear() {
  std::ranges::fill(counts_, 0);
  sum_ = 0;
}

double estimate_quantile(std::span<const double> bounds, std::span<const std::uint64_t> counts,
                         double quantile) {
  assert(counts.size() == bounds.size() + 1);
  const auto total = std::accumulate(counts.begin(), counts.end(), std::uint64_t{0});
  auto rank = quantile * static_cast<double>(total);
  for (std::size_t bucket = 0; bucket < bounds.size(); ++bucket) {
    const auto count = static_cast<double>(counts[bucket]);
    if (count > 0 && rank <= count) {
      const auto lower = bucket == 0 ? 0 : bounds[bucket - 1];
      return lower + (bounds[bucket] - lower) * rank / count;
    }
    rank -= count;
  }
  return bounds.back();
}

} // namespace caf_gossip
