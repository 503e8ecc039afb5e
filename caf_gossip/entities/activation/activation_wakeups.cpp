// How `activation_table` activates entities without a message.
#include <algorithm>
#include <chrono>
#include <string>

#include "caf_gossip/entities/activation/activation_table.hpp"

namespace caf_gossip {

namespace {

/// So that other inputs get their turn during a backlog.
constexpr std::size_t wakeups_per_tick = 1024;
/// This many wakeups in one tick may find no room. Each has made one activation passivate.
constexpr std::size_t crowded_wakeups_max = 256;
/// Wakeups start no further activation while this many are loading.
constexpr std::size_t waking_loads_max = 4 * storage_queue::batch_keys_max;
constexpr std::chrono::milliseconds crowded_wakeup_pause{5};
/// For an entity that passivates, or whose shard is not announced yet.
constexpr std::chrono::milliseconds wakeup_poll{20};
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
  if (now < wakeups_paused_until_)
    return;
  std::size_t crowded = 0;
  for (auto left = wakeups_per_tick;
       left > 0 && crowded < crowded_wakeups_max && wakeups_.next_time() <= wall(now); --left) {
    const auto [shard, key] = wakeups_.front();
    crowded += try_wake(shard, std::string{key}, now) ? 0 : 1;
  }
  if (crowded > 0)
    wakeups_paused_until_ = now + crowded_wakeup_pause;
}

bool activation_table::try_wake(shard_id shard, const std::string& key, time_point now) {
  const auto postpone = [&](std::chrono::milliseconds delay) {
    wakeups_.postpone({shard, key}, wall(now) + delay.count());
  };
  if (!accepts_work(shard, now)) {
    postpone(wakeup_poll);
    return true;
  }
  const auto found = shards_[shard].activations.find(key);
  const bool is_new = found == shards_[shard].activations.end();
  const bool is_full = size() >= config_.running_max;
  if (is_new && (is_full || list_of(phase::loading).size() >= waking_loads_max)) {
    if (is_full)
      make_room(shard, now);
    postpone(crowded_wakeup_pause);
    return false;
  }
  const auto target = is_new ? create(shard, key, now) : found->second;
  if (target->is == phase::active) {
    wake(target, now);
  } else if (target->is == phase::loading) {
    target->wants_wake = true;
    postpone(wakeup_schedule::retry_min);
  } else {
    postpone(wakeup_poll);
  }
  return true;
}

void activation_table::wake(activation_list::iterator target, time_point now) {
  const auto attempt =
      wakeups_.woken({shard_of(target->key, config_.shards), target->key}, wall(now));
  enter(target, phase::active, now + config_.idle);
  actions_.emplace_back(entity_action::wake{target->key, wall(now), attempt, target->index});
}

void activation_table::expect_reminder(const std::string& key, wake_time due) {
  wakeups_.retry_by({shard_of(key, config_.shards), key}, due);
}

void activation_table::unload_wakeup(shard_id shard, const std::string& key, time_point now) {
  if (config_.store == store_kind::conditional && wakeups_.size() > 0
      && placement_.find_state(shard, key) == nullptr)
    wakeups_.unload({shard, key}, wall(now) + wakeup_poller::lookahead.count());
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
                        wall(now) + wakeup_poller::lookahead.count() + detail::clock_tolerance);
    else if (!found->second->is_fenced) // Another owner has written the row.
      storage_.verify(shard, key, now);
  }
}

time_point activation_table::next_wakeup() const {
  const auto next_poll = wakeups_.prefetched() < prefetched_max ? poller_.next_deadline() : never;
  if (wakeups_.next_time() == no_wake)
    return next_poll;
  const auto next =
      std::clamp(wakeups_.next_time(), wall(last_tick_), wall(last_tick_ + clock_check_interval));
  const time_point due{std::chrono::milliseconds{next} - wall_offset_};
  return std::min(next_poll, std::max(due, wakeups_paused_until_));
}

} // namespace caf_gossip
