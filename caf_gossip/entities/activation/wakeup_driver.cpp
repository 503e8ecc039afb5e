#include "caf_gossip/entities/activation/wakeup_driver.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <variant>

#include "caf_gossip/entities/entity_record.hpp"

namespace caf_gossip::detail {

namespace {

/// So that other inputs get their turn during a backlog.
constexpr std::size_t wakeups_per_tick = 1024;
/// This many wakeups in one tick may find no room. Each has made one activation passivate.
constexpr std::size_t crowded_wakeups_max = 256;
constexpr std::chrono::milliseconds crowded_wakeup_pause{5};
/// For the lock, whose other holders cannot notify this type.
constexpr std::chrono::milliseconds lock_poll{20};
/// For a suspect that waits for replicas.
constexpr std::chrono::milliseconds held_wakeup_poll{250};
/// A host that restarts more often is in a crash loop.
constexpr std::chrono::minutes young_host{1};
/// A step of the time of day is noticed after at most this time.
constexpr std::chrono::seconds clock_check_interval{10};

} // namespace

wakeup_driver::wakeup_driver(const entity_config& config, shard_placement& placement,
                             storage_queue& storage, entity_actions& actions,
                             activation_table& table, response_probe& responses,
                             const std::shared_ptr<host_wakeups>& host)
    : config_(config),
      placement_(placement),
      storage_(storage),
      actions_(actions),
      table_(table),
      responses_(responses),
      poller_(config, actions),
      window_(host),
      guard_(config, placement, storage, actions, {host, &host->lock},
             [this](const std::string& key, std::string record, time_point now) {
               rewrite_record(key, std::move(record), now);
             }),
      adopted_at_(config.shards) {}

wake_time wakeup_driver::wall(time_point now) const {
  return std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch() + wall_offset_)
      .count();
}

void wakeup_driver::set_clock(duration wall_offset, time_point now) {
  const auto before = wall(now);
  wall_offset_ = wall_offset;
  const auto step = before - wall(now);
  if (step <= clock_tolerance)
    return;
  wakeups_.clock_set_back(wall(now));
  // The step affects periods that are shorter than itself, and those end before this time.
  poller_.extend_scan(before + step);
}

std::size_t wakeup_driver::resume_parked(const std::optional<std::string>& key, time_point now) {
  const auto resumed = guard_.resume(key);
  for (const auto& resumed_key : resumed)
    wakeups_.force({shard_of(resumed_key, config_.shards), resumed_key});
  wake_due_entities(now);
  return resumed.size();
}

void wakeup_driver::receive(const member_ref& from, const entity_notice& notice) {
  for (const auto& key : guard_.receive(from, notice))
    if (const auto shard = shard_of(key, config_.shards); placement_.is_running(shard)) {
      wakeups_.force({shard, key});
      may_wake_more_ = true;
    }
}

void wakeup_driver::expect_reminder(const std::string& key, wake_time due) {
  wakeups_.retry_by({shard_of(key, config_.shards), key}, due);
}

// -- wakeups --------------------------------------------------------------------------------------

void wakeup_driver::proceed(time_point now) {
  resume_probed(now);
  if (std::exchange(has_confirmations_, false) && !guard_.empty()) {
    for (auto& key : guard_.take_marked(now))
      marked_for_wakeup_.push_back(std::move(key));
    may_wake_more_ = true;
  }
  if (may_wake_more_)
    wake_due_entities(now);
}

void wakeup_driver::tick(time_point now) {
  last_tick_ = now;
  window_.expire(now);
  has_confirmations_ |= now >= guard_.next_deadline();
  wake_due_entities(now);
}

void wakeup_driver::wake_due_entities(time_point now) {
  may_wake_more_ = false;
  window_.poll_turn(now);
  if (guard_.is_paused())
    return;
  wake_queued(marked_for_wakeup_, now);
  wake_queued(loaded_for_wakeup_, now);
  if (now < crowded_until_)
    return;
  std::size_t crowded = 0;
  for (auto left = wakeups_per_tick; left > 0 && crowded < crowded_wakeups_max
                                     && wakeups_.next_time() <= wall(now) && window_.try_admit(now);
       --left) {
    const auto [shard, key] = wakeups_.front();
    crowded += try_wake(shard, std::string{key}, now) ? 0 : 1;
  }
  if (crowded > 0)
    crowded_until_ = now + crowded_wakeup_pause;
}

void wakeup_driver::queue_wakeup(const activation& target) {
  if (target.wants_wake) {
    loaded_for_wakeup_.push_back(target.key);
    may_wake_more_ = true;
  }
}

void wakeup_driver::wake_queued(std::deque<std::string>& keys, time_point now) {
  const bool need_marks = &keys == &loaded_for_wakeup_;
  while (!keys.empty() && !(need_marks && guard_.is_saturated()) && window_.try_admit(now)) {
    const auto key = std::move(keys.front());
    keys.pop_front();
    const auto shard = shard_of(key, config_.shards);
    const auto found = table_.activations(shard).find(key);
    if (found == table_.activations(shard).end() || !awaits_wakeup(*found->second))
      continue;
    found->second->wants_wake = false;
    if (wakeups_.stored({shard, key}) != no_wake)
      try_wake(shard, key, now);
  }
}

bool wakeup_driver::try_wake(shard_id shard, const std::string& key, time_point now) {
  const auto postpone = [&](std::chrono::milliseconds delay) {
    wakeups_.postpone({shard, key}, wall(now) + delay.count());
  };
  if (guard_.is_parked(key)) {
    wakeups_.postpone({shard, key}, no_wake);
    return true;
  }
  const auto acquired = table_.acquire(shard, key, work_kind::wakeup, now);
  const auto* blocked = std::get_if<blocked_by>(&acquired);
  if (blocked != nullptr && *blocked == blocked_by::room) {
    postpone(crowded_wakeup_pause);
    return false;
  }
  if (wakeups_.stored({shard, key}) == no_wake) // The record in memory needs no wakeup.
    return true;
  if (blocked == nullptr) {
    wake(shard, std::get<activation_ref>(acquired), now);
    return true;
  }
  if (*blocked == blocked_by::load)
    table_.find(key)->wants_wake = true;
  else
    blocked_.insert(key);
  postpone(wakeup_schedule::retry_min);
  return true;
}

void wakeup_driver::unblock(const std::string& key, time_point now) {
  if (blocked_.erase(key) == 0)
    return;
  wakeups_.retry_by({shard_of(key, config_.shards), key}, wall(now));
  may_wake_more_ = true;
}

void wakeup_driver::wake(shard_id shard, activation_ref target, time_point now) {
  using verdict = crash_guard::verdict;
  const wakeup_schedule::entity id{shard, target->key};
  const auto postpone = [&](std::chrono::milliseconds delay) {
    wakeups_.postpone(id, wall(now) + delay.count());
  };
  // The guard would write its mark during the loan.
  target->wants_wake =
      target->suspension == suspension_state::suspended && guard_.is_suspect(target->key);
  if (target->wants_wake)
    return postpone(wakeup_schedule::retry_min);
  const auto handled_until = probe_responses(shard, *target, now);
  if (!handled_until)
    return postpone(wakeup_schedule::retry_min);
  switch (guard_.admit(shard, target->key, wakeups_.has_due_reminder(id, wall(now)), now)) {
    case verdict::marking:
      return postpone(wakeup_schedule::retry_min);
    case verdict::busy:
      return postpone(lock_poll);
    case verdict::held:
      held_.push_back(shard);
      return postpone(held_wakeup_poll);
    case verdict::parked:
      return wakeups_.postpone(id, no_wake);
    case verdict::run:
      break;
  }
  table_.touch(target, now);
  window_.sent(target->index, now);
  actions_.emplace_back(entity_action::wake{target->key, wall(now), wakeups_.woken(id, wall(now)),
                                            target->index, *handled_until});
}

/// Precedes the guard, whose mark would blame the reminder for the crash of a response.
std::optional<wake_time> wakeup_driver::probe_responses(shard_id shard, activation& target,
                                                        time_point now) {
  // No response runs before a suspected factory has had its wakeup.
  if (!config_.has_effects() || !wakeups_.awaits_responses({shard, target.key}, wall(now))
      || guard_.access_to(target.key) != crash_guard::access::deliver)
    return wakeups_.handled_until({shard, target.key});
  target.wants_wake = responses_.start(target.key, wall(now), now);
  return std::nullopt;
}

void wakeup_driver::resume_probed(time_point now) {
  for (const auto& [key, handled_until] : responses_.take_results()) {
    const wakeup_schedule::entity id{shard_of(key, config_.shards), key};
    wakeups_.responses_handled(id, handled_until);
    if (table_.contains(key))
      queue_wakeup(*table_.find(key));
    if (!table_.contains(key) || !table_.find(key)->wants_wake)
      wakeups_.retry_by(id, wall(now));
    may_wake_more_ = true;
  }
}

bool wakeup_driver::awaits_wakeup(const activation& target) const {
  return target.wants_wake || guard_.awaits_wakeup(target.key);
}

void wakeup_driver::wakeup_started(const std::string& key, time_point now) {
  may_wake_more_ |= !window_.has_room();
  window_.started(table_.find(key)->index, now);
}

void wakeup_driver::returned(const std::string& key, const wakeup_outcome& outcome, bool has_record,
                             time_point now) {
  const auto shard = shard_of(key, config_.shards);
  guard_.returned(key, has_record, now);
  if (outcome.deferred && placement_.is_running(shard))
    wakeups_.record({shard, key}, *outcome.deferred, wall(now));
  wakeups_.finished({shard, key}, outcome, wall(now));
  may_wake_more_ = true;
}

// -- records and activations ----------------------------------------------------------------------

/// With write-behind, a mark from the other side of a partition makes acknowledged changes
/// conflict. A reminder would write too, but a reactivation is only guarded in a crash loop then.
bool wakeup_driver::on_start(shard_id shard, const std::string& key, std::string& record,
                             time_point now) {
  const wakeup_schedule::entity id{shard, key};
  const bool was_subscribed = wakeups_.stored(id) < first_reminder_time;
  const auto times = wake_times_of(record);
  wakeups_.record(id, times, wall(now));
  if (times.stored() == no_wake && guard_.empty())
    return was_subscribed;
  const bool guards_reactivation =
      config_.is_write_through() || placement_.runs_one_side() || now < hosting_since_ + young_host;
  const bool is_inherited =
      wakeups_.has_due_reminder(id, adopted_at_[shard] + clock_tolerance)
      || (guards_reactivation && times.on_adoption() && wakeups_.needs_activation(id));
  if (guard_.activated(shard, key, record, is_inherited) && !guard_.is_parked(key))
    wakeups_.force(id);
  return was_subscribed;
}

void wakeup_driver::on_record(shard_id shard, const std::string& key, std::string& record,
                              time_point now) {
  guard_.stamp(key, record, wall(now));
  if (placement_.is_running(shard))
    wakeups_.record({shard, key}, wake_times_of(record), wall(now));
}

void wakeup_driver::rewrite_record(const std::string& key, std::string record, time_point now) {
  const auto shard = shard_of(key, config_.shards);
  if (config_.has_store()) {
    table_.record_state(shard, *table_.find(key), std::move(record), now);
    return storage_.flush(shard, key, now);
  }
  // It is the same state, so a merge after a partition must not take it for a diverged one.
  const auto previous = *placement_.find_state(shard, key);
  on_record(shard, key, record, now);
  placement_.set_state(shard, key, std::move(record), previous.lineage);
  placement_.find_state(shard, key)->version = previous.version;
}

void wakeup_driver::reloaded(const std::string& key, std::string& record, time_point now) {
  guard_.reloaded(key, record);
  if (const auto shard = shard_of(key, config_.shards); placement_.is_running(shard))
    wakeups_.record({shard, key}, wake_times_of(record), wall(now));
}

void wakeup_driver::deactivating(shard_id shard, const activation& target, time_point now) {
  // With write-behind, a write of a former owner would make acknowledged changes conflict.
  const bool may_write = !target.is_fenced && target.suspension != suspension_state::suspended
                         && !(placement_.is_revoked(shard) && config_.save_after);
  if (target.is != phase::loading)
    guard_.deactivating(target.key, may_write, now);
  may_wake_more_ |= !window_.has_room();
  window_.forget(target.index);
}

void wakeup_driver::deactivated(shard_id shard, const std::string& key, time_point now) {
  wakeups_.deactivated({shard, key});
  unload_wakeup(shard, key, now);
}

void wakeup_driver::restarted(shard_id shard, const activation& target, time_point now) {
  const wakeup_schedule::entity id{shard, target.key};
  window_.forget(target.index);
  wakeups_.deactivated(id);
  if (guard_.is_suspect(target.key))
    wakeups_.force(id);
  wakeups_.retry_by(id, wall(now));
  may_wake_more_ = true;
}

void wakeup_driver::unload_wakeup(shard_id shard, const std::string& key, time_point now) {
  if (config_.store == store_kind::conditional && wakeups_.size() > 0
      && placement_.find_state(shard, key) == nullptr)
    wakeups_.unload({shard, key}, poller_.horizon(wall(now)));
}

// -- shards and the store -------------------------------------------------------------------------

void wakeup_driver::adopt(shard_id shard, time_point now) {
  adopted_at_[shard] = wall(now);
  hosting_since_ = std::min(hosting_since_, now);
  for (const auto& [key, state] : placement_.content(shard).states)
    if (const auto times = wake_times_of(state.bytes); times.stored() != no_wake)
      wakeups_.adopt({shard, key}, times, wall(now));
  poller_.adopt(shard);
}

void wakeup_driver::drain(shard_id shard) {
  wakeups_.release(shard);
  poller_.release(shard);
}

void wakeup_driver::apply(const storage_progress& progress, time_point now) {
  has_confirmations_ = true;
  for (const auto& [key, refusal] : progress.discarded)
    guard_.discarded(key);
  for (const auto& key : progress.erased) {
    guard_.settled(key);
    if (wakeups_.size() > 0 && !table_.contains(key))
      unload_wakeup(shard_of(key, config_.shards), key, now);
  }
  for (const auto& [key, refusal] : progress.discarded) {
    wakeups_.discarded({shard_of(key, config_.shards), key}, wall(now));
    poller_.rescan();
  }
}

void wakeup_driver::poll(time_point now) {
  if (wakeups_.prefetched() < prefetched_max)
    poller_.dispatch(now, wall(now));
}

void wakeup_driver::polled(const expected<std::vector<wakeup>>& rows, time_point now) {
  poller_.polled(rows, now);
  if (!rows)
    return;
  for (const auto& [wake_at, key] : *rows) {
    const auto shard = shard_of(key, config_.shards);
    if (!placement_.is_running(shard) || wakeups_.stored({shard, key}) == wake_at
        || placement_.find_state(shard, key) != nullptr)
      continue;
    const auto found = table_.activations(shard).find(key);
    if (found == table_.activations(shard).end() || found->second->is == phase::loading)
      wakeups_.prefetch({shard, key}, wake_at, poller_.horizon(wall(now)) + clock_tolerance);
    else if (!found->second->is_fenced) // Another owner has written the row.
      storage_.verify(shard, key, now);
  }
}

// -- queries --------------------------------------------------------------------------------------

time_point wakeup_driver::next_deadline() const {
  return std::min(next_wakeup(clock_check_interval),
                  wakeups_.prefetched() < prefetched_max ? poller_.next_deadline() : never);
}

time_point wakeup_driver::next_work() const {
  return next_wakeup(std::chrono::years{1});
}

time_point wakeup_driver::next_wakeup(duration horizon) const {
  const auto others = std::min(guard_.next_deadline(), window_.next_poll());
  if (wakeups_.next_time() == no_wake || guard_.is_paused())
    return others;
  if (!window_.has_room())
    return std::min(others, window_.next_deadline());
  const auto next = std::clamp(wakeups_.next_time(), wall(last_tick_), wall(last_tick_ + horizon));
  const time_point due{std::chrono::milliseconds{next} - wall_offset_};
  return std::min(others, std::max(due, crowded_until_));
}

void wakeup_driver::add_to(entity_census& stats) const {
  stats.overdue_reminders = wakeups_.overdue(wall(last_tick_));
  stats.problem = poller_.problem();
  stats.is_store_problem = !stats.problem.empty();
}

} // namespace caf_gossip::detail
