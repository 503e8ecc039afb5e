#include "caf_gossip/entities/activation/activation_table.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <iterator>
#include <utility>

#include "caf_gossip/entities/state_lineage.hpp"

namespace caf_gossip::detail {

// -- room -----------------------------------------------------------------------------------------

bool activation_table::accepts_work(shard_id shard, time_point now) {
  return placement_.is_running(shard) && shards_[shard].is_local
         && (placement_.announce_use(shard, now)
             || (config_.replicas > 0 && !config_.wait_for_replicas));
}

std::variant<activation_ref, blocked_by, error>
activation_table::acquire(shard_id shard, const std::string& key, work_kind kind, time_point now) {
  if (!accepts_work(shard, now))
    return block(shard, key, kind, blocked_by::shard);
  const auto found = activations(shard).find(key);
  const bool is_new = found == activations(shard).end();
  if (const auto kept = counters_.states + counters_.unrecorded;
      is_new && kind == work_kind::request && kept >= config_.states_max
      && placement_.find_state(shard, key) == nullptr)
    return error{errc::limit_reached, "the owner accepts no new entity, because it has "
                                          + std::to_string(kept) + " states; states_max is "
                                          + std::to_string(config_.states_max)};
  if (is_new && !has_room_for(shard, kind, now))
    return block(shard, key, kind, blocked_by::room);
  const auto target = is_new ? create(shard, key, now) : found->second;
  if (is_new && kind >= work_kind::durable)
    target->reserved_until = now + config_.wait;
  if (target->is != phase::active)
    return block(shard, key, kind,
                 target->is == phase::loading ? blocked_by::load : blocked_by::passivation);
  if (kind == work_kind::command || kind == work_kind::wakeup)
    return target;
  const auto access = filter_->access_to(key);
  if (access == crash_guard::access::reject)
    return error{errc::invalid_state,
                 "the entity is parked, because its host has crashed during its reactivation; see "
                 "gossipctl doctor",
                 failure_cause::parked};
  if (access == crash_guard::access::buffer)
    return block(shard, key, kind, blocked_by::factory);
  if (kind == work_kind::suspect && target->suspension == suspension_state::suspended)
    return block(shard, key, kind, blocked_by::loan);
  return target;
}

bool activation_table::has_room_for(shard_id shard, work_kind kind, time_point now) {
  if (kind == work_kind::command)
    return true;
  // The load for a request is queued behind those for wakeups. `inbox_table` limits its own loads.
  if (size() < config_.running_max)
    return kind != work_kind::wakeup
           || list_of(phase::loading).size() + filter_->queued_wakeups()
                  < storage_queue::batch_keys_max;
  if (const auto& active = list_of(phase::active);
      kind != work_kind::wakeup || active.empty() || !filter_->awaits_wakeup(active.front()))
    make_room(shard, now);
  return false;
}

/// Requests wait in the buffer. Wakeups wait for room in their schedule, and for a load in their
/// activation.
blocked_by activation_table::block(shard_id shard, const std::string& key, work_kind kind,
                                   blocked_by reason) {
  if (kind < work_kind::wakeup
      || (kind == work_kind::wakeup && (reason == blocked_by::room || reason == blocked_by::load)))
    return reason;
  if (shards_[shard].blocked.insert(key).second && reason == blocked_by::room)
    awaiting_room_.push_back(key);
  return reason;
}

void activation_table::unblock(shard_id shard, const std::string& key) {
  if (shards_[shard].blocked.erase(key) > 0)
    unblocked_.push_back(key);
}

void activation_table::unblock(shard_id shard) {
  for (const auto& key : std::exchange(shards_[shard].blocked, {}))
    unblocked_.push_back(key);
}

activation_ref activation_table::create(shard_id shard, const std::string& key, time_point now) {
  auto index = static_cast<activation_index>(size());
  if (!free_indexes_.empty()) {
    index = free_indexes_.back();
    free_indexes_.pop_back();
  }
  auto& loading = edit_list(phase::loading);
  const auto target = loading.insert(
      loading.end(), {key, phase::loading, false, false, false, index, now + config_.wait});
  shards_[shard].activations.emplace(target->key, target);
  const auto* known = placement_.find_state(shard, key);
  set_unrecorded(*target, known == nullptr);
  if (!config_.has_store())
    start(target, known == nullptr ? std::string{} : known->bytes, now);
  else if (auto state = storage_.activate(shard, key, now))
    start(target, std::move(*state), now);
  return target;
}

void activation_table::make_room(shard_id shard, time_point now) {
  constexpr std::size_t share = 64; // Several passivate at a time, so a slow one blocks nothing.
  if (!std::exchange(shards_[shard].is_crowded, true))
    crowded_.push_back(shard);
  if (list_of(phase::active).empty())
    return;
  // With few places that share is one activation, which may be stuck or flooded.
  const auto patience = config_.wait / 20;
  const auto& evicting = list_of(phase::evicting);
  const bool is_stalled =
      !evicting.empty() && now >= evicting.back().deadline - config_.wait / 2 + patience;
  if (is_stalled
      || evicting.size() + list_of(phase::terminated).size() <= config_.running_max / share)
    passivate(edit_list(phase::active).begin(), phase::evicting, now);
  next_expiry_ = std::min(next_expiry_, now + patience);
}

std::optional<shard_id> activation_table::take_crowded() {
  if (crowded_.empty() || size() >= config_.running_max)
    return std::nullopt;
  const auto shard = crowded_.front();
  crowded_.pop_front();
  shards_[shard].is_crowded = false;
  return shard;
}

void activation_table::evict_excess_bytes(time_point now) {
  auto& active = edit_list(phase::active);
  const auto exempt_bytes = exempt_ != nullptr ? exempt_->bytes : 0;
  while (counters_.active_bytes - exempt_bytes > config_.running_bytes_max && active.size() > 1) {
    const auto oldest = std::next(active.begin(), &active.front() == exempt_ ? 1 : 0);
    if (now < oldest->reserved_until || filter_->awaits_wakeup(*oldest))
      return;
    ++evictions_.total;
    evictions_.premature +=
        now < oldest->deadline - config_.idle + std::chrono::seconds{1} ? 1U : 0U;
    passivate(oldest, phase::evicting, now);
  }
}

void activation_table::update_exemption(const activation& target) {
  if (target.is == phase::active && target.bytes > config_.running_bytes_max / 2)
    exempt_ = &target;
  else if (exempt_ == &target)
    exempt_ = nullptr;
}

eviction_report activation_table::evictions() const {
  if (exempt_ == nullptr || exempt_->bytes <= config_.running_bytes_max)
    return evictions_;
  return {evictions_.total, evictions_.premature, exempt_->key, exempt_->bytes};
}

// -- phases ---------------------------------------------------------------------------------------

void activation_table::enter(activation_ref target, phase next, time_point deadline) {
  edit_list(next).splice(list_of(next).end(), edit_list(target->is), target);
  counters_.active_bytes -= target->is == phase::active ? target->bytes : 0;
  counters_.active_bytes += next == phase::active ? target->bytes : 0;
  target->is = next;
  target->deadline = deadline;
  update_exemption(*target);
}

void activation_table::start(activation_ref target, std::string state, time_point now,
                             std::unique_ptr<item_map> items) {
  assert(target->is == phase::loading);
  target->bytes = state.size();
  enter(target, phase::active, now + config_.idle);
  const auto shard = shard_of(target->key, config_.shards);
  const bool was_subscribed = filter_->on_start(shard, target->key, state, now);
  actions_.emplace_back(entity_action::activate{target->key, std::move(state), target->index,
                                                was_subscribed, std::move(items)});
  unblock(shard, target->key);
}

void activation_table::fence(const std::string& key, time_point now) {
  const auto target = find(key);
  target->is_fenced = true;
  passivate(target, phase::stopping, now);
}

void activation_table::passivate(activation_ref target, phase next, time_point now) {
  if (target->is == phase::loading || target->is >= next)
    return;
  auto mode = passivation_mode::drain;
  duration limit{};
  if (next == phase::idling) {
    mode = passivation_mode::if_idle;
  } else if (next == phase::evicting) {
    limit = config_.wait / 2; // Half of the time that messages wait for its place.
  } else if (next == phase::draining) {
    limit = config_.wait / 10; // The other entities of its shard wait for it.
  } else if (next == phase::finishing) {
    limit = config_.handoff_timeout;
    if (placement_.heir(shard_of(target->key, config_.shards)) != nullptr)
      mode = passivation_mode::finish;
  } else {
    mode = passivation_mode::at_once;
  }
  const bool is_forgotten = next <= phase::evicting
                            || (target->is == phase::evicting && !target->is_fenced
                                && placement_.is_running(shard_of(target->key, config_.shards)));
  constexpr std::chrono::milliseconds mailbox_time{20};
  enter(target, next,
        std::min<time_point>(now + limit, std::max<time_point>(hurry_at_, now + mailbox_time)));
  if (next != phase::finishing || mode == passivation_mode::finish)
    actions_.emplace_back(entity_action::passivate{target->key, mode, is_forgotten, target->index});
}

void activation_table::terminated(const std::string& key) {
  const auto target = find(key);
  assert(target->is != phase::loading && target->is != phase::terminated);
  enter(target, phase::terminated, never);
  actions_.emplace_back(entity_action::reap{key, target->index});
}

void activation_table::erase(activation_ref target, time_point now) {
  assert(target->is != phase::active);
  const auto shard = shard_of(target->key, config_.shards);
  if (config_.has_store())
    storage_.deactivate(shard, target->key, now);
  set_unrecorded(*target, false);
  shards_[shard].activations.erase(target->key);
  free_indexes_.push_back(target->index);
  unblock(shard, target->key);
  edit_list(target->is).erase(target);
  // The first takes the place, and the second makes further room.
  for (const auto enough = unblocked_.size() + 2;
       !awaiting_room_.empty() && unblocked_.size() < enough; awaiting_room_.pop_front())
    unblock(shard_of(awaiting_room_.front(), config_.shards), awaiting_room_.front());
}

void activation_table::tick(time_point now) {
  const auto advance = [&](phase from, phase to) {
    while (is_due(from, now))
      passivate(edit_list(from).begin(), to, now);
  };
  while (is_due(phase::active, now))
    if (const auto oldest = edit_list(phase::active).begin(); filter_->awaits_wakeup(*oldest))
      enter(oldest, phase::active, now + config_.idle);
    else
      passivate(oldest, phase::idling, now);
  advance(phase::evicting, phase::stopping);
  advance(phase::draining, now >= hurry_at_ ? phase::stopping : phase::finishing);
  advance(phase::finishing, phase::stopping);
}

time_point activation_table::next_deadline() const {
  auto next = never;
  for (const auto timed :
       {phase::loading, phase::active, phase::evicting, phase::draining, phase::finishing})
    if (const auto& list = lists_[static_cast<std::size_t>(timed)]; !list.empty())
      next = std::min(next, list.front().deadline);
  return next;
}

// -- records --------------------------------------------------------------------------------------

void activation_table::record_state(shard_id shard, activation& source, std::string state,
                                    time_point now) {
  const auto& key = source.key;
  const auto& content = placement_.content(shard);
  const auto* previous = placement_.find_state(shard, key);
  // With a store, an empty state hides the stored one until the tombstone is written.
  const bool is_erased = state.empty() && !config_.has_store();
  counters_.states += is_erased ? 0 : 1;
  counters_.states -= previous == nullptr ? 0 : 1;
  set_unrecorded(source, is_erased);
  set_bytes(source, state.size());
  filter_->on_record(shard, key, state, now);
  if (is_erased)
    return placement_.erase_state(shard, key);
  const auto first_tag = [this](write_tag ancestor) {
    return config_.store == store_kind::conditional ? tag_after(ancestor, random_.bits())
                                                    : state_lineage::tag_from(random_.bits());
  };
  state_lineage lineage;
  if (previous != nullptr) {
    lineage = previous->lineage;
    if (previous->version.epoch == content.version.epoch)
      ++lineage.own.last;
    else
      lineage.branch(first_tag(lineage.tag()));
  } else {
    if (config_.has_store())
      lineage.stored = storage_.stored_tag(shard, key);
    else
      lineage.gap_epoch = content.gap_epoch;
    lineage.own.first = lineage.own.last = first_tag(lineage.stored);
  }
  lineage.is_acknowledged |= !config_.is_write_through();
  placement_.set_state(shard, key, std::move(state), std::move(lineage));
  if (config_.has_store())
    storage_.changed(shard, key, now);
}

void activation_table::state_erased(const std::string& key) {
  --counters_.states;
  const auto& candidates = activations(shard_of(key, config_.shards));
  if (const auto found = candidates.find(key); found != candidates.end())
    set_unrecorded(*found->second, true);
}

void activation_table::set_bytes(activation& target, std::size_t bytes) {
  bytes += target.item_bytes;
  if (target.is == phase::active)
    counters_.active_bytes += bytes - target.bytes;
  target.bytes = bytes;
  update_exemption(target);
}

void activation_table::set_unrecorded(activation& target, bool is_unrecorded) {
  counters_.unrecorded += is_unrecorded ? 1 : 0;
  counters_.unrecorded -= std::exchange(target.is_unrecorded, is_unrecorded) ? 1 : 0;
}

bool activation_table::fits_into_shard(const std::string& key, std::size_t bytes) {
  const auto shard = shard_of(key, config_.shards);
  const auto* previous = placement_.find_state(shard, key);
  const auto replaced = previous == nullptr ? 0 : previous->bytes.size();
  return bytes <= replaced
         || shard_placement::byte_size(placement_.content(shard).states) - replaced + bytes
                <= config_.shard_bytes_max;
}

// -- shards ---------------------------------------------------------------------------------------

void activation_table::adopt(shard_id shard) {
  shards_[shard].is_local = true;
  counters_.states += placement_.content(shard).states.size();
}

void activation_table::release(shard_id shard) {
  assert(activations(shard).empty());
  counters_.states -= placement_.content(shard).states.size();
  shards_[shard].is_local = false;
  shards_[shard].activations.rehash(0);
  unblock(shard);
}

void activation_table::hurry_at(time_point when, time_point abandon_at) {
  hurry_at_ = when;
  abandon_at_ = abandon_at;
  next_expiry_ = std::min(next_expiry_, when);
  for (const auto timed : {phase::evicting, phase::draining, phase::finishing})
    for (auto& target : edit_list(timed))
      target.deadline = std::min(target.deadline, when);
}

void activation_table::abandon_if_late(shard_id shard, time_point draining_since, time_point now) {
  const auto& entry = shards_[shard];
  const auto deadline = std::min<time_point>(
      abandon_at_, draining_since + config_.wait / 10 + config_.handoff_timeout + abandon_grace);
  if (now < deadline) {
    next_expiry_ = std::min(next_expiry_, deadline);
    return;
  }
  // An activation that has just got its last signal may only be waiting for a worker.
  constexpr std::chrono::milliseconds reaction_time{100};
  const bool is_leaving = now >= abandon_at_;
  const std::uint8_t wanted = is_leaving ? 2 : 1;
  if (!is_leaving)
    next_expiry_ = std::min(next_expiry_, abandon_at_);
  for (const auto& [key, target] : entry.activations) {
    if (target->is == phase::terminated || target->abandonments >= wanted)
      continue;
    if (target->is < phase::stopping || now < target->deadline + reaction_time) {
      next_expiry_ = std::min<time_point>(next_expiry_, target->deadline + reaction_time);
      continue;
    }
    target->abandonments = wanted;
    actions_.emplace_back(entity_action::abandon{target->key, is_leaving, target->index});
  }
}

// -- queries --------------------------------------------------------------------------------------

std::size_t activation_table::size() const {
  std::size_t count = 0;
  for (const auto& list : lists_)
    count += list.size();
  return count;
}

activation_ref activation_table::find(const std::string& key) {
  return shards_[shard_of(key, config_.shards)].activations.at(key);
}

local_keys activation_table::list_keys(shard_id first, const std::optional<std::string>& after,
                                       std::size_t limit) const {
  local_keys result;
  for (std::size_t index = 0; index < shards_.size(); ++index) {
    const auto shard = static_cast<shard_id>(index);
    result.shards[shard] = shards_[shard].is_local && !placement_.is_revoked(shard);
    if (!result.shards[shard] || shard < first || result.keys.size() >= limit)
      continue;
    std::vector<std::string_view> keys;
    for (const auto& [key, state] : placement_.content(shard).states)
      if (!state.bytes.empty())
        keys.emplace_back(key);
    for (const auto& [key, target] : shards_[shard].activations)
      if (target->is_unrecorded && !config_.has_store() && target->is != phase::terminated)
        keys.push_back(key);
    std::ranges::sort(keys);
    for (const auto key : keys)
      if ((shard > first || !after || key > *after) && result.keys.size() < limit)
        result.keys.emplace_back(key);
  }
  return result;
}

} // namespace caf_gossip::detail
