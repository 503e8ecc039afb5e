#include "caf_gossip/entities/services/call_pacer.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <iterator>
#include <limits>

namespace caf_gossip::detail {

duration call_pacer::interval_of(double calls_per_second) {
  constexpr duration window = std::chrono::seconds{1} + tolerance;
  return calls_per_second > 0 ? std::chrono::ceil<duration>(window / calls_per_second) : duration{};
}

duration call_pacer::interval(time_point now) const {
  return std::max(interval_min_, now < learned_until_ ? learned_interval_ : duration{});
}

time_point call_pacer::next_start() const {
  return std::max<time_point>(paused_until_, next_regular_ - tolerance);
}

std::size_t call_pacer::allowance(time_point now) const {
  if (now < next_start())
    return 0;
  if (interval(now) == duration{})
    return std::numeric_limits<std::size_t>::max();
  const auto credit = now + tolerance - std::max(next_regular_, now);
  return 1 + static_cast<std::size_t>(credit / interval(now));
}

void call_pacer::started(time_point now) {
  assert(now >= paused_until_);
  next_regular_ = std::max(next_regular_, now) + interval(now);
  forget_old_starts(now);
  admitted_.push_back(now);
}

void call_pacer::forget_old_starts(time_point now) {
  while (!admitted_.empty() && admitted_.front() + std::chrono::seconds{1} <= now)
    admitted_.pop_front();
}

void call_pacer::throttled(duration delay, time_point now) {
  if (now >= paused_until_) { // Otherwise the attempt has begun before this pause.
    has_quota_ = now < suspects_quota_until_;
    forget_old_starts(now);
  }
  if (!admitted_.empty())
    admitted_.pop_back();
  pause(now + (delay > duration{} ? std::min<duration>(delay, pause_max) : default_pause));
  suspects_quota_until_ = paused_until_ + quota_memory;
  if (!has_quota_)
    return;
  // A provider that has admitted nothing is down, which says nothing about its quota.
  learned_interval_ = interval_of(static_cast<double>(admitted_.size()));
  // A low rate may only show that there was little to do, so its limit ends sooner.
  constexpr std::chrono::seconds term_per_call{4};
  const time_point end =
      now + std::min<duration>(term_per_call * std::ssize(admitted_), quota_memory);
  // No rejection prolongs a limit, because the limit can only fall meanwhile.
  learned_until_ = now >= learned_until_ ? end : std::min(learned_until_, end);
}

void call_pacer::pause(time_point until) {
  paused_until_ = std::max(paused_until_, until);
}

void call_pacer::resume() {
  paused_until_ = suspects_quota_until_ = learned_until_ = {};
}

} // namespace caf_gossip::detail
