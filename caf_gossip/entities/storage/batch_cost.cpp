#include "caf_gossip/entities/storage/batch_cost.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>

namespace caf_gossip::detail {

namespace {

/// Above any limit of a batch.
constexpr double unlimited_batch = 1e9;
/// Sizes that differ by this factor can show a unit time.
constexpr double size_step = 1.125;
/// Halving a smaller batch would show too little, so it is doubled.
constexpr double halved_size_min = 16;
/// For a one-sided confidence of about 97 %.
constexpr double standard_errors = 2;

double positive_seconds(duration span) {
  return std::chrono::duration<double>{std::max(span, duration{1})}.count();
}

} // namespace

void batch_cost::add(std::size_t size, duration elapsed) {
  assert(size > 0);
  samples_.push_back({static_cast<double>(size), positive_seconds(elapsed)});
  double busy = 0;
  for (const auto& batch : samples_)
    busy += batch.seconds;
  while (samples_.size() > (busy > positive_seconds(window) ? samples_min : samples_max)) {
    busy -= samples_.front().seconds;
    samples_.pop_front();
  }
  estimate_ = fit();
}

std::optional<batch_cost::estimate> batch_cost::fit() const {
  const auto [smallest, largest] = std::ranges::minmax(samples_, {}, &sample::size);
  const auto count = static_cast<double>(samples_.size());
  if (count < 3 || largest.size < smallest.size * size_step)
    return std::nullopt;
  sample mean;
  for (const auto& batch : samples_)
    mean = {mean.size + batch.size / count, mean.seconds + batch.seconds / count};
  double size_squares = 0;
  double time_squares = 0;
  double products = 0;
  for (const auto& batch : samples_) {
    size_squares += (batch.size - mean.size) * (batch.size - mean.size);
    time_squares += (batch.seconds - mean.seconds) * (batch.seconds - mean.seconds);
    products += (batch.size - mean.size) * (batch.seconds - mean.seconds);
  }
  const auto slope = products / size_squares;
  const auto residual = std::max(time_squares - slope * products, 0.0);
  const auto margin = standard_errors * std::sqrt(residual / (count - 2) / size_squares);
  // The last batch overrules the others, because the store's speed may just have changed.
  const auto& last = samples_.back();
  const auto unit_time = std::clamp(slope - margin, 0.0, last.seconds / last.size);
  const auto likely_time = std::max(slope, 0.0);
  const auto latency =
      std::max(mean.seconds - likely_time * mean.size, last.seconds - likely_time * last.size);
  return estimate{latency, unit_time, largest.size};
}

std::size_t batch_cost::size_for(duration budget) const {
  if (samples_.empty())
    return static_cast<std::size_t>(unlimited_batch);
  const auto seconds = positive_seconds(budget);
  const auto& last = samples_.back();
  auto size = last.size * seconds / last.seconds; // It fits even if there is no latency.
  if (estimate_) {
    size = std::max(size, 2 * estimate_->largest_size);
    if (estimate_->unit_time > 0)
      size = std::min(size, std::max(seconds, estimate_->latency) / estimate_->unit_time);
  } else if (last.seconds <= seconds * size_step) {
    size = std::max(size, last.size * size_step + 1);
  } else {
    size = last.size < halved_size_min ? 2 * last.size : last.size / 2;
  }
  return static_cast<std::size_t>(std::clamp(size, 1.0, unlimited_batch));
}

} // namespace caf_gossip::detail
