#include "caf_gossip/entities/activation/crash_guard.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <utility>

namespace caf_gossip::detail {

crash_guard::crash_guard(const entity_config& config, shard_placement& placement,
                         const storage_queue& storage, entity_actions& actions,
                         std::shared_ptr<wakeup_lock> lock, record_writer write)
    : config_(config),
      placement_(placement),
      storage_(storage),
      actions_(actions),
      lock_(std::move(lock)),
      write_(std::move(write)) {}

crash_guard::~crash_guard() {
  for (auto& [key, target] : suspects_)
    unlock(target);
  forget_departed();
}

// -- records --------------------------------------------------------------------------------------

bool crash_guard::activated(shard_id shard, const std::string& key, std::string& record,
                            bool is_inherited) {
  const auto mark = crash_mark_of(record);
  const auto found = discount_own_mark(key, mark);
  const bool is_marked = mark.attempts > 0;
  if (mark.attempts < attempts_max)
    inquiry_.forget(key);
  if (is_marked)
    set_crash_mark(record, {});
  const auto known = suspects_.find(key);
  if (!config_.tracks_changes() || config_.store == store_kind::unconditional
      || wake_times_of(record).stored() == no_wake
      || (!is_marked && !(is_inherited && config_.has_store()))) {
    if (known != suspects_.end())
      erase(known);
    return false;
  }
  const auto target = suspects_.try_emplace(key, suspect{shard}).first;
  auto& entry = target->second;
  entry.record = record;
  entry.current = mark;
  entry.found = entry.is_resumed ? crash_mark{} : found;
  if (entry.found.attempts >= attempts_max)
    stop(target, stage::parked);
  else if (entry.is == stage::parked)
    entry.is = stage::waiting;
  return is_marked;
}

crash_mark crash_guard::discount_own_mark(const std::string& key, crash_mark loaded) {
  const auto own = own_marks_.find(key);
  if (own == own_marks_.end())
    return loaded;
  if (loaded.attempts > own->second.found.attempts && loaded.attempts <= own->second.attempts)
    return own->second.found;
  own_marks_.erase(own);
  return loaded;
}

void crash_guard::discarded(const std::string& key) {
  if (const auto own = own_marks_.find(key); own != own_marks_.end())
    own->second.is_removed = false;
}

void crash_guard::settled(const std::string& key) {
  if (const auto own = own_marks_.find(key); own != own_marks_.end() && own->second.is_removed) {
    inquiry_.forget(key);
    own_marks_.erase(own);
  }
}

void crash_guard::reloaded(const std::string& key, std::string& record) {
  set_crash_mark(record, {});
  if (const auto target = suspects_.find(key); target != suspects_.end()) {
    target->second.record = record;
    if (wake_times_of(record).stored() == no_wake)
      erase(target);
  }
}

void crash_guard::stamp(const std::string& key, std::string& record, wake_time now) {
  const auto target = suspects_.find(key);
  if (const auto own = own_marks_.find(key); own != own_marks_.end())
    own->second.is_removed = target == suspects_.end()
                             || target->second.current == target->second.found
                             || wake_times_of(record).stored() == no_wake;
  if (target == suspects_.end())
    return;
  auto& entry = target->second;
  const auto times = wake_times_of(record);
  const bool is_stopped = entry.is == stage::parked || entry.is == stage::held;
  // A request has deleted the entity, or has cancelled the reminder that is suspected.
  if (entry.is != stage::clearing
      && (times.stored() == no_wake
          || (is_stopped && !entry.found.is_in_factory && times.reminder > now))) {
    erase(target);
    return;
  }
  entry.record = record;
  set_crash_mark(record, entry.current);
}

// -- wakeups --------------------------------------------------------------------------------------

crash_guard::verdict crash_guard::admit(shard_id shard, const std::string& key,
                                        bool has_due_reminder, time_point now) {
  auto target = suspects_.find(key);
  if (target == suspects_.end()) {
    const auto* state = placement_.find_state(shard, key);
    if (config_.has_store() || config_.replicas == 0 || state == nullptr)
      return verdict::run;
    target = suspects_.emplace(key, suspect{.shard = shard, .record = state->bytes}).first;
  }
  auto& entry = target->second;
  if (entry.is == stage::waiting || entry.is == stage::held)
    if (const auto result = begin_marking(target, has_due_reminder, now); result != verdict::run)
      return result;
  if (entry.is == stage::parked)
    return verdict::parked;
  if (entry.is == stage::marking)
    return verdict::marking;
  if (entry.is == stage::clearing || (entry.is == stage::marked && !lock(target, now)))
    return verdict::busy;
  entry.is = stage::running;
  return verdict::run;
}

crash_guard::verdict crash_guard::begin_marking(suspect_map::iterator target, bool has_due_reminder,
                                                time_point now) {
  auto& entry = target->second;
  const bool is_last_host = placement_.host_count() <= 1;
  if (entry.found.attempts > 0 && config_.replicas > 0 && !(is_last_host && config_.has_store())
      && !placement_.is_redundant()) {
    if (is_last_host)
      stop(target, stage::held);
    return verdict::held;
  }
  entry.is = stage::waiting;
  if (!lock(target, now))
    return verdict::busy;
  entry.current = {static_cast<std::uint8_t>(entry.found.attempts + 1), !has_due_reminder};
  if (config_.has_store()) {
    auto& own = own_marks_[target->first];
    own = {entry.shard, std::max(own.attempts, entry.current.attempts), entry.found};
  }
  write_(target->first, entry.record, now);
  await_durability(target, stage::marking);
  if (is_durable(*target))
    confirm_mark(target);
  return verdict::run;
}

void crash_guard::confirm_mark(suspect_map::iterator target) {
  target->second.is = stage::marked;
  if (config_.has_store() && target->second.current.attempts >= attempts_max)
    inquiry_.remember(target->first);
}

void crash_guard::returning(const std::string& key, bool has_more) {
  const auto target = suspects_.find(key);
  if (target == suspects_.end() || target->second.is != stage::running)
    return;
  target->second.is = has_more ? stage::marked : stage::clearing;
  if (!has_more)
    target->second.current = target->second.found = {};
}

void crash_guard::returned(const std::string& key, bool has_new_record, time_point now) {
  const auto target = suspects_.find(key);
  if (target == suspects_.end() || target->second.is != stage::clearing)
    return;
  if (!has_new_record)
    write_(key, target->second.record, now);
  await_durability(target, stage::clearing);
  if (target->second.lock != wakeup_lock::mode::exclusive || is_durable(*target))
    erase(target);
}

void crash_guard::deactivating(const std::string& key, bool may_write, time_point now) {
  const auto target = suspects_.find(key);
  if (target == suspects_.end())
    return;
  auto& entry = target->second;
  if (entry.is == stage::parked || entry.is == stage::held
      || (entry.is == stage::waiting && entry.is_resumed)) {
    unlock(entry);
    entry.record = std::string{};
    return;
  }
  // A mark whose write is under way can still park the entity at its next owner. If the write fails
  // instead, a poison wakeup gets one more attempt at most.
  if (entry.is == stage::marking)
    confirm_mark(target);
  if (entry.is == stage::running && entry.current.is_in_factory) // The factory has failed cleanly.
    entry.found = {};
  if (std::exchange(entry.current, entry.found) != entry.found && may_write) {
    write_(key, entry.record, now);
    await_durability(target, stage::clearing);
  }
  if (may_write && entry.is == stage::clearing && entry.lock == wakeup_lock::mode::exclusive
      && !is_durable(*target)) {
    assert(!departed_);
    departed_.emplace(*target);
    entry.lock = wakeup_lock::mode::none;
  }
  erase(target);
}

void crash_guard::forget_departed() {
  if (departed_)
    unlock(departed_->second);
  departed_.reset();
}

void crash_guard::release(shard_id shard) {
  std::erase_if(own_marks_, [shard](const auto& own) { return own.second.shard == shard; });
  if (departed_ && departed_->second.shard == shard)
    forget_departed();
  for (auto next = suspects_.begin(); next != suspects_.end();)
    next = next->second.shard == shard ? erase(next) : std::next(next);
}

// -- the lock and durability ----------------------------------------------------------------------

bool crash_guard::lock(suspect_map::iterator target, time_point now) {
  auto& entry = target->second;
  const auto wanted =
      entry.found.attempts > 0 ? wakeup_lock::mode::exclusive : wakeup_lock::mode::shared;
  if (entry.lock == wakeup_lock::mode::none) {
    if (is_saturated() || !lock_->try_lock(wanted))
      return false;
    ++lock_holders_;
    entry.lock = wanted;
    entry.locked_until = now + config_.wait;
    next_unlock_ = std::min(next_unlock_, entry.locked_until);
    watched_.insert(target->first);
  }
  return entry.lock == wakeup_lock::mode::shared || !lock_->has_sharers();
}

void crash_guard::unlock(suspect& target) {
  if (target.lock == wakeup_lock::mode::none)
    return;
  assert(lock_holders_ > 0);
  lock_->unlock(std::exchange(target.lock, wakeup_lock::mode::none));
  target.locked_until = never;
  if (--lock_holders_ == 0)
    next_unlock_ = never;
}

void crash_guard::await_durability(suspect_map::iterator target, stage next) {
  auto& entry = target->second;
  const auto* state = placement_.find_state(entry.shard, target->first);
  entry.is = next;
  entry.tags = state != nullptr ? state->lineage.own : tag_range{};
  entry.change = placement_.content(entry.shard).version.changes;
  watched_.insert(target->first);
}

/// Every later record has the same mark, so the commit of any of them counts.
bool crash_guard::is_durable(const suspect_map::value_type& entry) const {
  const auto& [key, target] = entry;
  if (!config_.has_store())
    return placement_.is_replicated(target.shard, target.change);
  const auto* state = placement_.find_state(target.shard, key);
  if (state == nullptr || state->lineage.own.first != target.tags.first)
    return true;
  const auto stored = storage_.stored_tag(target.shard, key);
  return stored >= target.tags.last && stored <= state->lineage.own.last;
}

std::vector<std::string> crash_guard::take_marked(time_point now) {
  std::vector<std::string> marked;
  if (departed_ && (now >= departed_->second.locked_until || is_durable(*departed_)))
    forget_departed();
  next_unlock_ = departed_ ? departed_->second.locked_until : never;
  for (auto next = watched_.begin(); next != watched_.end();) {
    const auto key = next++;
    const auto target = suspects_.find(*key);
    auto& entry = target->second;
    if (now >= entry.locked_until)
      unlock(entry);
    if (entry.is == stage::marking && is_durable(*target)) {
      confirm_mark(target);
      marked.push_back(*key);
    }
    const bool is_locked = entry.lock != wakeup_lock::mode::none;
    if (entry.is == stage::clearing && (!is_locked || is_durable(*target)))
      erase(target);
    else if (is_locked)
      next_unlock_ = std::min(next_unlock_, entry.locked_until);
    else if (entry.is != stage::marking)
      watched_.erase(key);
  }
  return marked;
}

crash_guard::suspect_map::iterator crash_guard::erase(suspect_map::iterator target) {
  unlock(target->second);
  watched_.erase(target->first);
  if (const auto own = own_marks_.find(target->first); own != own_marks_.end())
    own->second.found = target->second.found;
  return suspects_.erase(target);
}

// -- parking --------------------------------------------------------------------------------------

bool crash_guard::needs_operator(const suspect& target) const {
  return target.is == stage::parked || target.is == stage::held
         || (is_paused_ && target.is == stage::waiting && target.found.is_in_factory);
}

std::string crash_guard::reason_for(const suspect& target) {
  const std::string work = target.found.is_in_factory ? "its reactivation" : "its reminder";
  if (target.is == stage::parked)
    return "its host has crashed repeatedly while " + work + " ran";
  return "a host has crashed while " + work + " ran, and "
         + (target.is == stage::held ? "no other host would keep the states after another crash"
                                     : "wakeups are paused");
}

void crash_guard::stop(suspect_map::iterator target, stage next) {
  unlock(target->second);
  if (std::exchange(target->second.is, next) == next)
    return;
  if (next == stage::parked && config_.has_store())
    inquiry_.ask(placement_.living_members(), {target->first});
  actions_.emplace_back(entity_action::warn{
      "it is parked, because " + reason_for(target->second)
          + (next == stage::held ? "; start another host, or" : "; fix the handler, and")
          + " run gossipctl entities resume",
      target->first});
}

void crash_guard::repeat_inquiries() {
  std::vector<std::string> keys;
  for (const auto& [key, entry] : suspects_)
    if (entry.is == stage::parked)
      keys.push_back(key);
  if (!keys.empty() && config_.has_store())
    inquiry_.ask(placement_.living_members(), keys);
}

std::vector<std::string> crash_guard::receive(const member_ref& from, const entity_notice& notice) {
  auto finished = notice.parked;
  std::erase_if(finished, [this](const std::string& key) { // These may still crash this host.
    const auto target = suspects_.find(key);
    return target != suspects_.end() && target->second.is == stage::running;
  });
  inquiry_.respond(from, std::move(finished));
  std::vector<std::string> acquitted;
  for (const auto& key : notice.survived) {
    inquiry_.remember(key); // The shard may move again before the mark is gone.
    if (is_parked(key)) {
      acquit(suspects_.find(key));
      acquitted.push_back(key);
    }
  }
  return acquitted;
}

/// The last mark becomes this owner's own.
void crash_guard::acquit(suspect_map::iterator target) {
  auto& [key, entry] = *target;
  entry.is = stage::waiting;
  entry.found.attempts = attempts_max - 1;
  own_marks_[key] = {entry.shard, attempts_max, entry.found};
  actions_.emplace_back(entity_action::warn{
      "it is no longer parked, because the host of its last attempt has not crashed", key});
  if (entry.record.empty())
    erase(target);
}

std::vector<std::string> crash_guard::resume(const std::optional<std::string>& key) {
  std::vector<std::string> resumed;
  for (auto& [candidate, entry] : suspects_)
    if (needs_operator(entry) && (!key || *key == candidate)) {
      entry.is = stage::waiting;
      entry.found = {};
      entry.is_resumed = true;
      resumed.push_back(candidate);
    }
  return resumed;
}

bool crash_guard::is_parked(const std::string& key) const {
  const auto target = suspects_.find(key);
  return target != suspects_.end() && target->second.is == stage::parked;
}

bool crash_guard::awaits_wakeup(const std::string& key) const {
  const auto target = suspects_.find(key);
  return target != suspects_.end()
         && (target->second.is == stage::marking || target->second.is == stage::marked);
}

crash_guard::access crash_guard::access_to(const std::string& key) const {
  const auto target = suspects_.find(key);
  if (target == suspects_.end() || !target->second.found.is_in_factory)
    return access::deliver;
  return needs_operator(target->second) ? access::reject : access::buffer;
}

std::vector<parked_entity> crash_guard::parked() const {
  std::vector<parked_entity> result;
  for (const auto& [key, entry] : suspects_)
    if (needs_operator(entry))
      result.push_back({key, reason_for(entry)});
  return result;
}

} // namespace caf_gossip::detail
