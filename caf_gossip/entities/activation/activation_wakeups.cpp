// How `activation_table` activates entities without a message.
#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "caf_gossip/entities/activation/activation_table.hpp"

namespace caf_gossip {

namespace {

/// So that other inputs get their turn during a backlog.
constexpr std::size_t wakeups_per_tick = 1024;
/// This many wakeups in one tick may find no room. Each has made one activation passivate.
constexpr std::size_t crowded_wakeups_max = 256;
/// Wakeups start no further activation while this many are loading or wait for their turn. The load
/// for a request is queued behind these.
constexpr std::size_t waking_loads_max = storage_queue::batch_keys_max;
constexpr std::chrono::milliseconds crowded_wakeup_pause{5};
/// For an entity that passivates, or whose shard is not announced yet.
constexpr std::chrono::milliseconds wakeup_poll{20};
/// For a suspect that waits for replicas.
constexpr std::chrono::milliseconds held_wakeup_poll{250};
/// A host that restarts more often is in a crash loop.
constexpr std::chrono::minutes young_host{1};
/// A step of the time of day is noticed after at most this time.
constexpr std::chrono::seconds clock_check_interval{10};

} // namespace

wake_time activation_table::wall(time_point now) const {
  return std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch() + wall_offset_)
      .count();
}

void activation_table::set_clock(duration wall_offset, time_point now) {
  const auto before = wall(now);
  wall_offset_ = wall_offset;
  const auto step = before - wall(now);
  if (step <= detail::clock_tolerance)
    return;
  wakeups_.clock_set_back(wall(now));
  // The step affects periods that are shorter than itself, and those end before this time.
  poller_.extend_scan(before + step);
}

void activation_table::wake_due_entities(time_point now) {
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

void activation_table::queue_wakeup(const activation& target) {
  if (target.wants_wake) {
    loaded_for_wakeup_.push_back(target.key);
    may_wake_more_ = true;
  }
}

void activation_table::wake_queued(std::deque<std::string>& keys, time_point now) {
  const bool need_marks = &keys == &loaded_for_wakeup_;
  while (!keys.empty() && !(need_marks && guard_.is_saturated()) && window_.try_admit(now)) {
    const auto key = std::move(keys.front());
    keys.pop_front();
    const auto shard = shard_of(key, config_.shards);
    const auto found = shards_[shard].activations.find(key);
    if (found == shards_[shard].activations.end() || !awaits_wakeup(*found->second))
      continue;
    found->second->wants_wake = false;
    if (wakeups_.stored({shard, key}) != no_wake)
      try_wake(shard, key, now);
  }
}

bool activation_table::try_wake(shard_id shard, const std::string& key, time_point now) {
  const auto postpone = [&](std::chrono::milliseconds delay) {
    wakeups_.postpone({shard, key}, wall(now) + delay.count());
  };
  if (guard_.is_parked(key)) {
    wakeups_.postpone({shard, key}, no_wake);
    return true;
  }
  if (!accepts_work(shard, now)) {
    postpone(wakeup_poll);
    return true;
  }
  const auto found = shards_[shard].activations.find(key);
  const bool is_new = found == shards_[shard].activations.end();
  const bool is_full = size() >= config_.running_max;
  if (is_new
      && (is_full
          || list_of(phase::loading).size() + loaded_for_wakeup_.size() >= waking_loads_max)) {
    const auto& active = list_of(phase::active);
    if (is_full && (active.empty() || !awaits_wakeup(active.front())))
      make_room(shard, now);
    postpone(crowded_wakeup_pause);
    return false;
  }
  const auto target = is_new ? create(shard, key, now) : found->second;
  if (wakeups_.stored({shard, key}) == no_wake) // The record in memory needs no wakeup.
    return true;
  if (target->is == phase::active) {
    wake(shard, target, now);
  } else if (target->is == phase::loading) {
    target->wants_wake = true;
    postpone(wakeup_schedule::retry_min);
  } else {
    postpone(wakeup_poll);
  }
  return true;
}

void activation_table::wake(shard_id shard, activation_list::iterator target, time_point now) {
  using verdict = detail::crash_guard::verdict;
  const wakeup_schedule::entity id{shard, target->key};
  const auto postpone = [&](std::chrono::milliseconds delay) {
    wakeups_.postpone(id, wall(now) + delay.count());
  };
  // The guard would write its mark during the loan.
  target->wants_wake =
      target->suspension == suspension_state::suspended && guard_.is_suspect(target->key);
  if (target->wants_wake)
    return postpone(wakeup_poll);
  switch (guard_.admit(shard, target->key, wakeups_.has_due_reminder(id, wall(now)), now)) {
    case verdict::marking:
      return postpone(wakeup_schedule::retry_min);
    case verdict::busy:
      return postpone(wakeup_poll);
    case verdict::held:
      deliver_buffered(shard, now);
      return postpone(held_wakeup_poll);
    case verdict::parked:
      return wakeups_.postpone(id, no_wake);
    case verdict::run:
      break;
  }
  enter(target, phase::active, now + config_.idle);
  window_.sent(target->index, now);
  actions_.emplace_back(
      entity_action::wake{target->key, wall(now), wakeups_.woken(id, wall(now)), target->index});
}

bool activation_table::awaits_wakeup(const activation& target) const {
  return target.wants_wake || guard_.awaits_wakeup(target.key);
}

/// With write-behind, a mark from the other side of a partition makes acknowledged changes
/// conflict. A reminder would write too, but a reactivation is only guarded in a crash loop then.
void activation_table::guard_wakeup(shard_id shard, const std::string& key, std::string& record,
                                    time_point now) {
  const wakeup_schedule::entity id{shard, key};
  const auto times = wake_times_of(record);
  wakeups_.record(id, times, wall(now));
  if (times.stored() == no_wake && guard_.empty())
    return;
  const bool guards_reactivation =
      config_.is_write_through() || placement_.runs_one_side() || now < hosting_since_ + young_host;
  const bool is_inherited =
      wakeups_.has_due_reminder(id, shards_[shard].adopted_at + detail::clock_tolerance)
      || (guards_reactivation && times.on_adoption() && wakeups_.needs_activation(id));
  if (guard_.activated(shard, key, record, is_inherited) && !guard_.is_parked(key))
    wakeups_.force(id);
}

void activation_table::wakeup_started(const std::string& key, time_point now) {
  may_wake_more_ |= !window_.has_room();
  window_.started(find(key)->index, now);
}

std::size_t activation_table::resume_parked(const std::optional<std::string>& key, time_point now) {
  const auto resumed = guard_.resume(key);
  for (const auto& resumed_key : resumed)
    wakeups_.force({shard_of(resumed_key, config_.shards), resumed_key});
  wake_due_entities(now);
  return resumed.size() + resume_messages(key, now);
}

std::vector<parked_entity> activation_table::parked() const {
  auto result = guard_.parked();
  for (auto& entity : parked_messages())
    result.push_back(std::move(entity));
  return result;
}

void activation_table::expect_reminder(const std::string& key, wake_time due) {
  wakeups_.retry_by({shard_of(key, config_.shards), key}, due);
}

void activation_table::unload_wakeup(shard_id shard, const std::string& key, time_point now) {
  if (config_.store == store_kind::conditional && wakeups_.size() > 0
      && placement_.find_state(shard, key) == nullptr)
    wakeups_.unload({shard, key}, poller_.horizon(wall(now)));
}

void activation_table::poll(time_point now) {
  if (wakeups_.prefetched() < prefetched_max)
    poller_.dispatch(now, wall(now));
}

void activation_table::polled(const expected<std::vector<wakeup>>& rows, time_point now) {
  poller_.polled(rows, now);
  if (!rows)
    return;
  for (const auto& [wake_at, key] : *rows) {
    const auto shard = shard_of(key, config_.shards);
    if (!placement_.is_running(shard) || wakeups_.stored({shard, key}) == wake_at
        || placement_.find_state(shard, key) != nullptr)
      continue;
    const auto found = shards_[shard].activations.find(key);
    if (found == shards_[shard].activations.end() || found->second->is == phase::loading)
      wakeups_.prefetch({shard, key}, wake_at,
                        poller_.horizon(wall(now)) + detail::clock_tolerance);
    else if (!found->second->is_fenced) // Another owner has written the row.
      storage_.verify(shard, key, now);
  }
}

time_point activation_table::next_deadline() const {
  return std::min({next_timeout(), next_wakeup(clock_check_interval),
                   wakeups_.prefetched() < prefetched_max ? poller_.next_deadline() : never,
                   config_.has_effects() ? query_due(detail::store_lane::scan) : never});
}

time_point activation_table::next_work() const {
  return std::min(next_timeout(), next_wakeup(std::chrono::years{1}));
}

time_point activation_table::next_wakeup(duration horizon) const {
  const auto others = std::min(guard_.next_deadline(), window_.next_poll());
  if (wakeups_.next_time() == no_wake || guard_.is_paused())
    return others;
  if (!window_.has_room())
    return std::min(others, window_.next_deadline());
  const auto next = std::clamp(wakeups_.next_time(), wall(last_tick_), wall(last_tick_ + horizon));
  const time_point due{std::chrono::milliseconds{next} - wall_offset_};
  return std::min(others, std::max(due, crowded_until_));
}

} // namespace caf_gossip
