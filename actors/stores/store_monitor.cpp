#include "actors/stores/store_monitor.hpp"

#include <algorithm>
#include <bit>
#include <cassert>

namespace caf_gossip {

void store_monitor::begin_call(time_point now) {
  const std::lock_guard guard{mutex_};
  call_begins_.push_back(now);
}

void store_monitor::end_call(store_call call, bool has_failed, time_point begun, time_point now) {
  const std::lock_guard guard{mutex_};
  const auto position = std::ranges::find(call_begins_, begun);
  assert(position != call_begins_.end());
  call_begins_.erase(position);
  const auto elapsed = now - begun;
  auto& calls = metrics_.by_call.at(static_cast<std::size_t>(call));
  calls.latency.add(std::chrono::duration<double>{elapsed}.count());
  calls.failures += has_failed ? 1 : 0;
  if (elapsed >= slow_call) {
    slow_duration_ = elapsed;
    slow_until_ = now + slow_period;
  }
}

void store_monitor::count_rows(std::span<const write_result> results) {
  const std::lock_guard guard{mutex_};
  for (const auto& result : results)
    if (const auto status = static_cast<std::size_t>(result.status); status < metrics_.rows.size())
      ++metrics_.rows[status];
}

duration store_monitor::blocked_for(time_point now) const {
  return call_begins_.empty() ? duration{} : now - std::min(now, std::ranges::min(call_begins_));
}

store_metrics store_monitor::metrics(time_point now) const {
  const std::lock_guard guard{mutex_};
  auto result = metrics_;
  result.blocked_for = blocked_for(now);
  return result;
}

bool store_monitor::add_to(entity_census& stats, time_point now) const {
  const std::lock_guard guard{mutex_};
  stats.store_conflicts = metrics_.rows[static_cast<std::size_t>(write_status::conflict)];
  stats.store_failures = metrics_.rows[static_cast<std::size_t>(write_status::refused)];
  for (const auto& calls : metrics_.by_call)
    stats.store_failures += calls.failures;
  const auto delay = std::max(blocked_for(now), now < slow_until_ ? slow_duration_ : duration{});
  // In powers of two, so that a call that hangs causes few updates.
  stats.store_delay_ms = std::bit_floor(static_cast<std::uint64_t>(delay / slow_call))
                         * static_cast<std::uint64_t>(slow_call.count());
  return !call_begins_.empty() || now < slow_until_;
}

} // namespace caf_gossip
