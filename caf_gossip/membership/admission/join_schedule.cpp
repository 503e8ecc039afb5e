#include "caf_gossip/membership/admission/join_schedule.hpp"

#include <algorithm>
#include <utility>

#include "caf_gossip/base/back_off.hpp"

namespace caf_gossip {

namespace {

/// Answers to requests older than this many are not waited for.
constexpr std::size_t open_requests_max = 64;

/// Whoever makes up nodes must not make this one call all of them.
constexpr std::size_t seeds_added_max = 16;

/// Who does not answer so often is gone again, or was made up. Whoever needs this node calls again.
constexpr int rounds_max = 8;

} // namespace

void join_schedule::start(std::vector<authority> seeds, time_point now) {
  stop();
  seeds_ = std::move(seeds);
  pause_ = retry_min_;
  pause_max_ = retry_max_;
  if (!seeds_.empty())
    next_ = now;
}

void join_schedule::extend(const std::vector<authority>& seeds, time_point now) {
  if (!active())
    return start(seeds, now);
  auto place = position_;
  for (const auto& one : seeds)
    if (std::find(seeds_.begin(), seeds_.end(), one) == seeds_.end())
      seeds_.insert(seeds_.begin() + static_cast<std::ptrdiff_t>(place++), one);
  if (place == position_)
    return;
  rounds_left_.reset();
  next_ = now;
}

bool join_schedule::add(const authority& seed, time_point now) {
  if (!active()) {
    start({seed}, now);
    rounds_left_ = rounds_max;
    added_ = {seed};
  } else if (std::find(seeds_.begin(), seeds_.end(), seed) == seeds_.end()) {
    if (added_.size() >= seeds_added_max)
      return false;
    seeds_.push_back(seed);
    added_.insert(seed);
  }
  return true;
}

void join_schedule::stop() {
  seeds_.clear();
  position_ = 0;
  added_.clear();
  rounds_left_.reset();
  next_ = never;
  open_.clear();
}

std::optional<authority> join_schedule::next_attempt(std::uint64_t correlation,
                                                     random_source& random, time_point now) {
  if (now < next_ || !active())
    return std::nullopt;
  auto seed = seeds_[position_];
  position_ = (position_ + 1) % seeds_.size();
  next_ = now + retry_min_;
  if (position_ == 0) {
    const auto varied = 0.75 + random.fraction() / 2;
    next_ = now + std::chrono::duration_cast<duration>(pause_ * varied);
    pause_ = back_off{retry_min_, pause_max_}.after(pause_);
    if (rounds_left_ && --*rounds_left_ == 0)
      next_ = never; // An answer to what was asked is welcome still.
  }
  opened(correlation, seed);
  return seed;
}

void join_schedule::opened(std::uint64_t correlation, const authority& seed) {
  if (open_.size() >= open_requests_max)
    open_.clear();
  open_.emplace(correlation, seed);
}

std::optional<authority> join_schedule::ended(std::uint64_t correlation, time_point now) {
  const auto found = open_.extract(correlation);
  if (found.empty())
    return std::nullopt;
  if (active() && position_ != 0)
    next_ = std::min(next_, now);
  return found.mapped();
}

void join_schedule::remove(const authority& seed) {
  const auto found = std::find(seeds_.begin(), seeds_.end(), seed);
  if (found == seeds_.end())
    return;
  const auto at = static_cast<std::size_t>(found - seeds_.begin());
  added_.erase(seed);
  seeds_.erase(found);
  position_ -= at < position_ ? 1 : 0;
  if (seeds_.empty())
    next_ = never;
  else
    position_ %= seeds_.size();
}

void join_schedule::postpone(duration time, time_point now) {
  if (active())
    next_ = std::max(next_, now + std::min(time, retry_max_));
}

void join_schedule::hurry(time_point now) {
  if (active())
    next_ = now;
}

} // namespace caf_gossip
