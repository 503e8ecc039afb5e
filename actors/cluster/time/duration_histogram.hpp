/// A histogram of durations, as Prometheus reads it.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace caf_gossip {

class duration_histogram {
public:
  /// `bounds` are the upper bounds of the buckets in seconds, and must outlive this object. One
  /// more bucket takes longer durations.
  explicit duration_histogram(std::span<const double> bounds)
      : bounds_(bounds), counts_(bounds.size() + 1) {}

  void add(double seconds);
  /// `other` must have the same bounds.
  void merge(const duration_histogram& other);
  void clear();
  /// One for each bucket.
  [[nodiscard]] const std::vector<std::uint64_t>& counts() const { return counts_; }
  [[nodiscard]] std::span<const double> bounds() const { return bounds_; }
  /// In seconds.
  [[nodiscard]] double sum() const { return sum_; }

private:
  std::span<const double> bounds_;
  std::vector<std::uint64_t> counts_;
  double sum_ = 0;
};

/// Interpolates within a bucket, as Prometheus does, and returns at most the highest bound.
/// `counts` has one more element than `bounds`, and not only zeros.
[[nodiscard]] double estimate_quantile(std::span<const double> bounds,
                                       std::span<const std::uint64_t> counts, double quantile);

} // namespace caf_gossip
