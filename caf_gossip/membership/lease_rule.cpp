#include "caf_gossip/membership/lease_rule.hpp"

#include <algorithm>
#include <utility>

namespace caf_gossip {

namespace {

// In percent of the lease. Several renewals can fail before the actor has to stop, and the time
// after the kill covers late timers and clock drift.
constexpr int lease_retry_percent = 5;
constexpr int lease_renew_percent = 25;
constexpr int lease_stop_percent = 70;
constexpr int lease_kill_percent = 85;

duration percent_of(duration length, int percent) {
  return length * percent / 100;
}

} // namespace

lease_rule::actor_order lease_rule::order(bool is_wanted, time_point now) {
  const auto age = now - valid_from_;
  const bool may_run = is_wanted && token_ != 0 && age < percent_of(length_, lease_stop_percent);
  if (!running_with_)
    return may_run ? actor_order::start : actor_order::none;
  if (*running_with_ != token_ || age >= percent_of(length_, lease_kill_percent))
    return actor_order::kill;
  if (!may_run && !stop_ordered_at_)
    stop_ordered_at_ = now;
  // An actor that ignores the exit signal would otherwise keep the lease for ever.
  if (stop_ordered_at_ && now - *stop_ordered_at_ >= length_)
    return actor_order::kill;
  return may_run ? actor_order::none : actor_order::stop;
}

lease_rule::store_call lease_rule::next_call(bool is_wanted, time_point now) {
  if (in_flight_ != store_call::none)
    return store_call::none;
  // An actor that is still terminating needs the lease, too.
  if ((is_wanted && !(has_outdated_token_ && may_hold_)) || running_with_) {
    if (now >= next_acquire_) {
      in_flight_ = store_call::acquire;
      requested_at_ = now;
      may_hold_ = true;
    }
  } else if (may_hold_) {
    in_flight_ = store_call::release;
    token_ = 0;
  }
  return in_flight_;
}

void lease_rule::acquired(std::optional<std::uint64_t> token, time_point now) {
  in_flight_ = store_call::none;
  has_outdated_token_ = token && *token < highest_token_;
  token_ = has_outdated_token_ ? 0 : token.value_or(0);
  highest_token_ = std::max(highest_token_, token_);
  may_hold_ = token.has_value();
  valid_from_ = requested_at_;
  next_acquire_ = token_ != 0 ? requested_at_ + percent_of(length_, lease_renew_percent)
                              : now + percent_of(length_, lease_retry_percent);
}

void lease_rule::released() {
  in_flight_ = store_call::none;
  may_hold_ = false;
  if (!has_outdated_token_)
    next_acquire_ = {};
  ++tenure_;
}

void lease_rule::failed(time_point now) {
  // A release is not repeated, because the lease expires anyway.
  if (std::exchange(in_flight_, store_call::none) == store_call::release)
    released();
  next_acquire_ = now + percent_of(length_, lease_retry_percent);
}

} // namespace caf_gossip
