#include "caf_gossip/entities/services/start_permit.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "caf_gossip/entities/services/call_pacer.hpp"
#include "caf_gossip/entities/services/pause_lease.hpp"

namespace caf_gossip::detail {

namespace {

constexpr const char* probe_holder = "probe";
constexpr std::chrono::milliseconds probe_term{1};
/// A permit is renewed when so little of it is left, so that a busy queue never waits for a claim.
constexpr std::chrono::milliseconds renewal_lead{250};
/// A longer query shows that this host was frozen, and must not make its next lease as long.
constexpr std::chrono::seconds query_time_max{5};

std::chrono::milliseconds lease_term(duration span) {
  return std::chrono::ceil<std::chrono::milliseconds>(span);
}

} // namespace

start_permit::start_permit(const entity_config& config, random_source& random)
    : config_(config),
      random_(random),
      interval_(call_pacer::interval_of(config.service ? config.service->calls_per_second : 0)) {}

std::string start_permit::lease_name(std::string_view prefix) const {
  return std::string{prefix} + config_.type;
}

void start_permit::forget() {
  valid_until_ = next_claim_ = {};
  poll_ = poll_min;
  may_have_missed_pause_ = true;
}

void start_permit::store_pause(time_point until) {
  if (!config_.service)
    return;
  unwritten_pause_ = until;
  next_claim_ = {};
  poll_ = poll_min;
}

bool start_permit::is_needed(time_point known_since, time_point now) const {
  // Another owner may have attempted a call that this owner has known for a while.
  return config_.service
         && (interval_ > duration{} || may_have_missed_pause_ || claiming_until_
             || known_since <= now - window_min);
}

bool start_permit::allows(time_point known_since, time_point now) const {
  return now >= next_claim_ && (now < valid_until_ || !is_needed(known_since, now));
}

bool start_permit::still_allows(time_point now) const {
  return now >= next_claim_ && (now < valid_until_ || interval_ == duration{});
}

void start_permit::fill(std::vector<lease_call>& calls, bool wants_attempts, time_point known_since,
                        time_point now) {
  assert(!writing_pause_ && !claiming_until_);
  sent_at_ = now;
  if (now < next_claim_)
    return;
  writing_pause_ = std::exchange(unwritten_pause_, std::nullopt);
  if (writing_pause_ > now) {
    const auto name = pause_lease_of(config_.type);
    calls.push_back({name, probe_holder});
    calls.push_back({name, pause_holder, lease_term(*writing_pause_ - now)});
    return;
  }
  if (writing_pause_ == no_pause)
    calls.push_back({pause_lease_of(config_.type), pause_holder});
  if (wants_attempts && is_needed(known_since, now)
      && valid_until_ < now + renewal_lead + 2 * query_time_)
    claim(calls, now);
}

void start_permit::claim(std::vector<lease_call>& calls, time_point now) {
  // The permit must outlast this query, and the query that marks the calls.
  const duration window = window_min + 4 * query_time_;
  assert(now + window >= valid_until_);
  claiming_until_ = now + window;
  may_have_missed_pause_ = false;
  calls.push_back({pause_lease_of(config_.type), probe_holder, probe_term});
  if (interval_ == duration{})
    return;
  if (holder_.empty())
    holder_ = std::to_string(random_.bits());
  calls.push_back({lease_name(rate_lease_prefix), holder_,
                   lease_term(window + call_pacer::tolerance + interval_)});
}

void start_permit::finish(outcome result, time_point now) {
  const auto pause = std::exchange(writing_pause_, std::nullopt);
  const auto claimed_until = std::exchange(claiming_until_, std::nullopt);
  const bool has_newer_pause = unwritten_pause_.has_value();
  if (result != outcome::unknown)
    query_time_ = std::clamp<duration>(now - sent_at_, query_time_ / 2, query_time_max);
  if (result == outcome::granted) {
    if (claimed_until) {
      valid_until_ = *claimed_until;
      poll_ = poll_min;
    }
    if (pause > sent_at_ && !has_newer_pause) // An earlier probe would meet this very pause.
      next_claim_ = now + lease_term(*pause - sent_at_);
    return;
  }
  may_have_missed_pause_ |= claimed_until.has_value();
  if (!has_newer_pause && (result == outcome::unknown || !claimed_until))
    unwritten_pause_ = pause; // The end of a pause has preceded a refused claim.
  if (result == outcome::unknown)
    return;
  valid_until_ = {};
  if (!has_newer_pause)
    next_claim_ = now + std::exchange(poll_, std::min<duration>(poll_ + poll_ / 8, poll_max));
}

} // namespace caf_gossip::detail
