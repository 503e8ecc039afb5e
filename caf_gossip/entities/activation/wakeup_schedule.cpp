#include "caf_gossip/entities/activation/wakeup_schedule.hpp"

#include <algorithm>
#include <cassert>

namespace caf_gossip {

namespace {

void set_counted_flag(bool& flag, bool value, std::size_t& count) {
  count += value ? 1 : 0;
  count -= std::exchange(flag, value) ? 1 : 0;
}

/// After a failure the activation usually terminates, and would not get an earlier wakeup.
constexpr wake_time restart_time = 20;

wake_time wakeup_backoff(unsigned failures) {
  constexpr unsigned doublings_max = 8;
  return std::min(wakeup_schedule::retry_min * (1U << std::min(failures, doublings_max)),
                  wakeup_schedule::retry_max)
      .count();
}

} // namespace

void wakeup_schedule::adopt(entity id, const wake_times& times, wake_time now) {
  record(id, times, now);
  reactivate(id);
}

void wakeup_schedule::record(entity id, const wake_times& times, wake_time now) {
  if (times.stored() == no_wake) {
    if (const auto known = entries_.find(id); known != entries_.end())
      erase(known);
    return;
  }
  const auto target = find_or_add(id);
  auto& known = target->second;
  set_counted_flag(known.is_prefetched, false, prefetched_);
  const bool was_ahead = std::exchange(known.is_ahead, now < times.plausible_from);
  if (std::exchange(known.times, times).reminder == times.reminder && was_ahead == known.is_ahead)
    return;
  known.attempts = 0;
  known.not_before = 0;
  set_counted_flag(known.is_stuck, false, stuck_);
  requeue(target);
}

void wakeup_schedule::prefetch(entity id, wake_time stored, wake_time horizon) {
  const auto target = find_or_add(id);
  auto& known = target->second;
  const bool is_reminder = stored >= first_reminder_time;
  known.times = {is_reminder ? stored : no_wake, false, is_reminder ? no_wake : stored};
  known.needs_activation = !is_reminder || stored > horizon;
  set_counted_flag(known.is_prefetched, true, prefetched_);
  requeue(target);
}

void wakeup_schedule::clock_set_back(wake_time now) {
  for (auto target = entries_.begin(); target != entries_.end(); ++target) {
    auto& known = target->second;
    known.not_before = known.held_until = known.handled_until = 0;
    known.failed.clear();
    known.is_ahead = now < known.times.plausible_from;
    known.needs_activation |= known.is_prefetched; // Its period is unknown.
    set_counted_flag(known.is_stuck, false, stuck_);
    requeue(target);
  }
}

void wakeup_schedule::reactivate(entity id) {
  if (const auto target = entries_.find(id);
      target != entries_.end() && target->second.times.on_adoption()) {
    target->second.needs_activation = true;
    requeue(target);
  }
}

void wakeup_schedule::discarded(entity id, wake_time now) {
  if (const auto target = entries_.find(id); target != entries_.end()) {
    target->second.held_until = now + retry_min.count();
    target->second.needs_activation |= target->second.times.on_adoption();
    requeue(target);
  }
}

void wakeup_schedule::deactivated(entity id) {
  if (const auto target = entries_.find(id);
      target != entries_.end() && target->second.times.is_remembered)
    reactivate(id);
}

void wakeup_schedule::unload(entity id, wake_time horizon) {
  if (const auto target = entries_.find(id);
      target != entries_.end() && !target->second.times.on_adoption() && !target->second.is_ahead
      && target->second.times.reminder > horizon)
    erase(target);
}

void wakeup_schedule::release(shard_id shard) {
  for (auto next = entries_.lower_bound(entity{shard, {}});
       next != entries_.end() && next->first.first == shard;)
    next = erase(next);
}

wakeup_schedule::entity wakeup_schedule::front() const {
  assert(!queue_.empty());
  return *queue_.begin()->second;
}

wake_time wakeup_schedule::next_time() const {
  return queue_.empty() ? no_wake : queue_.begin()->first;
}

void wakeup_schedule::postpone(entity id, wake_time until) {
  const auto target = entries_.find(id);
  assert(target != entries_.end());
  target->second.not_before = until;
  requeue(target);
}

void wakeup_schedule::retry_by(entity id, wake_time limit) {
  if (const auto target = entries_.find(id); target != entries_.end())
    postpone(id, std::min(target->second.not_before, limit));
}

void wakeup_schedule::force(entity id) {
  if (const auto target = entries_.find(id); target != entries_.end()) {
    target->second.needs_activation = true;
    postpone(id, 0);
  }
}

std::vector<detail::reminder_id> wakeup_schedule::woken(entity id, wake_time now) {
  const auto target = entries_.find(id);
  if (target == entries_.end())
    return {};
  auto& known = target->second;
  known.is_ahead = now < known.times.plausible_from;
  const bool is_for_reminder = known.times.reminder <= now || known.is_ahead;
  // The last wakeup has had its effect, or had another cause.
  if (std::exchange(known.was_for_reminder, is_for_reminder) != is_for_reminder
      || now > known.not_before + retry_max.count())
    known.attempts = 0;
  const unsigned attempt = known.attempts++;
  const auto retry = now + wakeup_backoff(attempt);
  // A later reminder must not wait for the retry of an activation.
  known.not_before = is_for_reminder ? retry : std::min(retry, known.times.reminder);
  known.needs_activation = false;
  set_counted_flag(known.is_stuck,
                   attempt > 0 && known.times.reminder <= now - overdue_after.count(), stuck_);
  requeue(target);
  // A reminder that still exists would have been tried again by now.
  std::erase_if(known.failed, [now](const failed_reminder& reminder) {
    return now > reminder.not_before + 2 * retry_max.count();
  });
  std::vector<detail::reminder_id> postponed;
  for (const auto& reminder : known.failed)
    if (reminder.not_before > now)
      postponed.push_back(reminder.id);
  return postponed;
}

void wakeup_schedule::responses_handled(entity id, wake_time until) {
  if (const auto target = entries_.find(id); target != entries_.end())
    target->second.handled_until = until;
}

void wakeup_schedule::finished(entity id, const wakeup_outcome& outcome, wake_time now) {
  const auto target = entries_.find(id);
  if (target == entries_.end() || (!outcome.fired && outcome.has_more()))
    return;
  auto& failed = target->second.failed;
  if (outcome.has_failed) {
    auto reminder = std::ranges::find(failed, *outcome.fired, &failed_reminder::id);
    if (reminder == failed.end())
      reminder = failed.insert(reminder, {*outcome.fired});
    reminder->not_before = now + wakeup_backoff(reminder->failures++);
  }
  if (outcome.awaits_responses) // The earliest reminder may be another one, which keeps failing.
    target->second.handled_until = 0;
  auto retry = outcome.awaits_responses ? now + 1 : no_wake;
  for (const auto& reminder : failed)
    if (reminder.not_before > outcome.woken_at)
      retry = std::min(retry, reminder.not_before);
  if (retry != no_wake || outcome.has_more())
    postpone(id,
             std::max(std::min(retry, outcome.next), outcome.has_failed ? now + restart_time : 0));
}

bool wakeup_schedule::has_due_reminder(entity id, wake_time now) const {
  const auto target = entries_.find(id);
  return target != entries_.end()
         && (target->second.times.reminder <= now || target->second.is_ahead);
}

bool wakeup_schedule::awaits_responses(entity id, wake_time now) const {
  const auto target = entries_.find(id);
  if (target == entries_.end())
    return false;
  const auto& known = target->second;
  return known.times.has_open_requests && known.times.reminder <= now
         && known.handled_until < known.times.reminder;
}

wake_time wakeup_schedule::handled_until(entity id) const {
  const auto target = entries_.find(id);
  return target == entries_.end() ? 0 : target->second.handled_until;
}

bool wakeup_schedule::needs_activation(entity id) const {
  const auto target = entries_.find(id);
  return target != entries_.end() && target->second.needs_activation;
}

wake_time wakeup_schedule::stored(entity id) const {
  const auto target = entries_.find(id);
  return target == entries_.end() ? no_wake : target->second.times.stored();
}

std::size_t wakeup_schedule::overdue(wake_time now) const {
  constexpr std::size_t scan_max = 4096;
  std::size_t count = stuck_;
  auto next = queue_.begin();
  for (std::size_t left = scan_max; left > 0 && next != queue_.end(); --left, ++next) {
    if (next->first > now + retry_min.count())
      break;
    const auto& known = entries_.find(entity{*next->second})->second;
    count += !known.is_stuck && known.times.reminder <= now - overdue_after.count() ? 1 : 0;
  }
  return count;
}

wakeup_schedule::entry_map::iterator wakeup_schedule::find_or_add(entity id) {
  const auto found = entries_.lower_bound(id);
  if (found != entries_.end() && entity{found->first} == id)
    return found;
  return entries_.emplace_hint(found, entry_key{id.first, id.second}, entry{});
}

void wakeup_schedule::requeue(entry_map::iterator target) {
  auto& known = target->second;
  if (known.is_queued)
    queue_.erase(known.position);
  const auto due =
      known.needs_activation || known.is_ahead ? wake_on_adoption : known.times.reminder;
  known.is_queued = due != no_wake;
  if (known.is_queued)
    known.position =
        queue_.emplace(std::max({due, known.not_before, known.held_until}), &target->first);
}

wakeup_schedule::entry_map::iterator wakeup_schedule::erase(entry_map::iterator target) {
  auto& known = target->second;
  if (known.is_queued)
    queue_.erase(known.position);
  set_counted_flag(known.is_prefetched, false, prefetched_);
  set_counted_flag(known.is_stuck, false, stuck_);
  return entries_.erase(target);
}

} // namespace caf_gossip
