#include "caf_gossip/entities/services/call_schedule.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <cmath>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/inbox/message_history.hpp"

namespace caf_gossip::detail {

namespace {

/// Jitter takes up to half of the pause, so that calls which have failed together return spread
/// out. The pause grows by half, because doubling leaves a provider idle for as long as it was
/// busy.
time_point end_of_call_backoff(std::uint32_t failures, duration limit, double jitter,
                               time_point now) {
  using exact_duration = std::chrono::duration<double>;
  constexpr std::chrono::milliseconds grid_max{100}; // Retries that are so close share a query.
  const auto grown = message_history::retry_min * std::pow(1.5, std::min(failures - 1, 64U));
  const auto pause = std::chrono::ceil<duration>(std::min<exact_duration>(grown, limit));
  const auto end = now + std::chrono::ceil<duration>(pause * (1 - jitter / 2));
  return end - end.time_since_epoch() % std::min<duration>(pause / 10, grid_max);
}

/// Spreads the calls that have been in two crashes together, so that few are in the third.
duration pause_after_crashes(inbox_id id, const queued_call& call) {
  constexpr std::chrono::milliseconds step{500};
  constexpr std::int64_t steps = 17;
  return call.crashes < 2 ? duration{} : (4 + id.position % steps) * step;
}

} // namespace

// -- calls ----------------------------------------------------------------------------------------

call_schedule::lane_index call_schedule::lane_of(const queued_call& call) {
  if (call.crashes + 1 == crashes_max)
    return isolated;
  return call.attempts == 0 ? fresh : retries;
}

void call_schedule::unlink(inbox_id id, const queued_call& call) {
  failing_ -= call.attempts > 0 ? 1U : 0U;
  lanes_[lane_of(call)].waiting.erase({call.due, id});
  leased_.erase(id);
  is_clearing_ &= lane_of(call) != isolated;
}

void call_schedule::link(inbox_id id, const queued_call& call) {
  failing_ += call.attempts > 0 ? 1U : 0U;
  if (call.current == queued_call::stage::waiting && call.slots < slots_per_call)
    lanes_[lane_of(call)].waiting.emplace(call.due, id);
  else if (call.current == queued_call::stage::leased)
    leased_.insert(id);
}

template <class Change>
void call_schedule::change(inbox_id id, const Change& apply) {
  if (const auto found = calls_.find(id); found != calls_.end()) {
    unlink(id, found->second);
    apply(found->second);
    link(id, found->second);
  }
}

void call_schedule::add(inbox_id id, queued_call call, time_point now) {
  const bool is_leased = call.current == queued_call::stage::leased;
  assert(!calls_.contains(id) && (is_leased || call.current == queued_call::stage::waiting));
  if (!is_leased)
    call.due = now + pause_after_crashes(id, call);
  call.added_at = call.crashed_at = now;
  link(id, calls_.emplace_hint(calls_.end(), id, std::move(call))->second);
}

void call_schedule::erase(inbox_id id) {
  if (const auto erased = calls_.extract(id))
    unlink(id, erased.mapped());
}

void call_schedule::reset(inbox_id id, time_point now) {
  change(id, [now](queued_call& call) {
    call.attempts = call.crashes = 0;
    call.due = std::min(call.due, now);
  });
}

void call_schedule::set_generation(inbox_id id, std::uint32_t generation) {
  if (const auto found = calls_.find(id); found != calls_.end())
    found->second.generation = generation;
}

void call_schedule::postpone(inbox_id id, time_point until) {
  change(id, [until](queued_call& call) {
    call.current = queued_call::stage::waiting;
    call.due = std::max(call.due, until);
  });
}

void call_schedule::excuse_crash(inbox_id id) {
  change(id, [](queued_call& call) {
    call.current = queued_call::stage::waiting;
    call.crashes = crashes_max - 1;
  });
}

time_point call_schedule::end_of_backoff(inbox_id id, double jitter, time_point now) const {
  return end_of_call_backoff(calls_.at(id).attempts + 1, settings_.retry_max, jitter, now);
}

void call_schedule::fail(inbox_id id, const std::string& text, bool is_crash, time_point due,
                         time_point now) {
  change(id, [&](queued_call& call) {
    call.current = queued_call::stage::waiting;
    call.last_error = beginning_of(text, message_failure::text_bytes_max);
    call.crashes = static_cast<std::uint8_t>(is_crash ? call.crashes + 1 : 0);
    call.crashed_at = now;
    ++call.attempts;
    call.due = due + pause_after_crashes(id, call);
  });
}

void call_schedule::finish(inbox_id id) {
  change(id, [](queued_call& call) { call.current = queued_call::stage::finished; });
}

const queued_call* call_schedule::find(inbox_id id) const {
  const auto found = calls_.find(id);
  return found == calls_.end() ? nullptr : &found->second;
}

bool call_schedule::is_current(const call_attempt& attempt) const {
  const auto* call = find(attempt.call);
  return call != nullptr && call->current == queued_call::stage::attempting
         && call->last_attempt == attempt.number;
}

// -- slots ----------------------------------------------------------------------------------------

time_point call_schedule::next_start() const {
  if (!has_free_slot() || lanes_[isolated].slots > 0 || (is_clearing_ && slots_.size() > overdue_))
    return never;
  return next_due();
}

time_point call_schedule::next_due() const {
  return std::min({lanes_[fresh].due(), lanes_[retries].due(), lanes_[isolated].due()});
}

time_point call_schedule::deadline_of(const queued_call& call) const {
  const auto found = slots_.find(call.last_attempt);
  return found == slots_.end() ? never : found->second.deadline;
}

call_schedule::lane_index call_schedule::choose_lane(time_point now) const {
  if (lanes_[isolated].due() <= now)
    return isolated;
  if (lanes_[fresh].due() > now || lanes_[retries].due() > now)
    return lanes_[fresh].due() <= now ? fresh : retries;
  if (lanes_[fresh].slots != lanes_[retries].slots)
    return lanes_[fresh].slots < lanes_[retries].slots ? fresh : retries;
  return last_lane_ == fresh ? retries : fresh;
}

std::optional<call_attempt> call_schedule::reserve(time_point now) {
  if (now < next_start())
    return std::nullopt;
  last_lane_ = choose_lane(now);
  is_clearing_ = last_lane_ == isolated && slots_.size() > overdue_;
  if (is_clearing_)
    return std::nullopt;
  const call_attempt attempt{lanes_[last_lane_].waiting.begin()->second, ++last_attempt_};
  slots_.emplace(attempt.number, slot{attempt.call, last_lane_});
  ++lanes_[last_lane_].slots;
  assert(slots_.size() <= settings_.concurrency);
  change(attempt.call, [&](queued_call& call) {
    call.current = queued_call::stage::attempting;
    call.last_attempt = attempt.number;
    ++call.slots;
  });
  return attempt;
}

std::optional<inbox_id> call_schedule::next_call(time_point now) const {
  if (now < next_start())
    return std::nullopt;
  const auto source = choose_lane(now);
  if (source == isolated && slots_.size() > overdue_)
    return std::nullopt;
  return lanes_[source].waiting.begin()->second;
}

void call_schedule::begin(const call_attempt& attempt, time_point now) {
  assert(is_current(attempt));
  deadlines_.emplace(slots_.at(attempt.number).deadline = now + settings_.timeout, attempt.number);
}

void call_schedule::release(const call_attempt& attempt) {
  const auto freed = slots_.extract(attempt.number);
  if (!freed)
    return;
  deadlines_.erase({freed.mapped().deadline, attempt.number});
  --(freed.mapped().is_overdue ? overdue_ : lanes_[freed.mapped().source].slots);
  change(attempt.call, [](queued_call& call) {
    if (call.slots > 0) // The call may have been erased and added again.
      --call.slots;
  });
}

time_point call_schedule::next_timeout() const {
  return deadlines_.empty() ? never : deadlines_.begin()->first;
}

std::optional<call_attempt> call_schedule::take_timeout(time_point now) {
  if (now < next_timeout())
    return std::nullopt;
  const auto number = deadlines_.extract(deadlines_.begin()).value().second;
  auto& expired = slots_.at(number);
  const call_attempt attempt{expired.call, number};
  expired.is_overdue = true;
  ++overdue_;
  --lanes_[expired.source].slots;
  if (!settings_.is_blocking)
    release(attempt);
  return attempt;
}

} // namespace caf_gossip::detail
