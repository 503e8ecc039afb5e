#include "caf_gossip/entities/effects/inbox_table.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

namespace {

/// For an entity that cannot be activated yet, or waits for the lock.
constexpr std::chrono::milliseconds inbox_poll{20};
/// A previous owner that lives has this long to consume a message, or to remove its mark. The
/// pause also keeps one burst of unrelated crashes from leaving both marks.
constexpr std::chrono::seconds mark_grace{2};

} // namespace

inbox_table::inbox_table(const entity_config& config, entity_actions& actions,
                         std::shared_ptr<wakeup_lock> lock, blocked_predicate is_blocked)
    : config_(config),
      actions_(actions),
      lock_(lock ? std::move(lock) : std::make_shared<wakeup_lock>()),
      is_blocked_(std::move(is_blocked)) {}

inbox_table::~inbox_table() {
  for (auto& [id, source] : inboxes_)
    if (source.round)
      unlock(*source.round);
}

inbox_table::entry inbox_table::find(const std::string& key) {
  return empty() ? inboxes_.end() : inboxes_.find({shard_of(key, config_.shards), key});
}

void inbox_table::enter(entry target, stage next) {
  target->second.is = next;
  if (next == stage::queued || next == stage::ready)
    (next == stage::queued ? queued_ : ready_).push_back(target->first.second);
}

void inbox_table::note(const std::string& key, bool is_inherited) {
  auto target = find(key);
  if (target == inboxes_.end() && inboxes_.size() >= entities_max)
    return;
  if (target == inboxes_.end()) {
    target = inboxes_.try_emplace({shard_of(key, config_.shards), key}).first;
    target->second.guarded = is_inherited ? inbox_limits{}.messages : 0;
  }
  target->second.has_more = true;
  if (target->second.is == stage::idle)
    enter(target, stage::queued);
}

void inbox_table::resume(const std::string& key) {
  marks_[{key, std::nullopt}] = message_mark::none;
  note(key, true);
}

void inbox_table::release(shard_id shard) {
  for (auto next = inboxes_.lower_bound({shard, {}});
       next != inboxes_.end() && next->first.first == shard; next = inboxes_.erase(next)) {
    set_timer(next, never);
    if (next->second.round) {
      next->second.round->has_failures = true;
      close_round(next);
    }
  }
}

// -- the store ------------------------------------------------------------------------------------

bool inbox_table::may_read() const {
  return !queued_.empty() && !is_paused_ && rounds_ < rounds_max && page_bytes_ < page_bytes_max;
}

void inbox_table::fill(effect_query& query) {
  assert(reading_.empty() && writing_.empty());
  writing_.swap(marks_);
  for (const auto& [message, mark] : writing_)
    query.marks.push_back({{config_.type, message.first}, message.second, mark});
  for (; may_read() && reading_.size() < inboxes_per_read; queued_.pop_front()) {
    const auto target = find(queued_.front());
    if (target == inboxes_.end() || target->second.is != stage::queued)
      continue;
    auto& source = target->second;
    source.is = stage::reading;
    source.has_more = false;
    source.round = std::make_unique<round_state>();
    ++rounds_;
    query.inboxes.push_back({{config_.type, reading_.emplace_back(queued_.front())}});
    for (const auto& [sender, failure] : source.failed)
      if (failure.retry_at)
        query.inboxes.back().skipped_senders.push_back(sender);
  }
}

void inbox_table::finish(expected<effect_rows>& rows, time_point now) {
  if (!rows)
    marks_.merge(writing_);
  for (const auto& [message, mark] : std::exchange(writing_, {}))
    if (const auto target = find(message.first);
        rows && target != inboxes_.end() && target->second.is == stage::marking
        && target->second.round->page.front().id == message.second)
      enter(target, stage::ready);
  for (std::size_t index = 0; index < reading_.size(); ++index) {
    const auto target = find(reading_[index]);
    if (target == inboxes_.end() || target->second.is != stage::reading)
      continue;
    target->second.has_more |= !rows;
    if (rows)
      begin_round(target, std::move(rows->inboxes[index].messages), now);
    else
      continue_round(target, now);
  }
  reading_.clear();
}

void inbox_table::committed(const std::string& key, std::size_t messages, time_point now) {
  const auto target = find(key);
  assert(target != inboxes_.end() && target->second.round->uncommitted >= messages);
  auto& source = target->second;
  source.round->uncommitted -= messages;
  source.guarded -= std::min(source.guarded, messages);
  source.isolated -= std::min(source.isolated, messages);
  if (source.is == stage::committing)
    continue_round(target, now);
}

void inbox_table::discarded(const std::string& key, const error* refusal, time_point now) {
  const auto target = find(key);
  if (target == inboxes_.end() || target->second.is <= stage::reading)
    return;
  auto& round = *target->second.round;
  if (refusal != nullptr && round.uncommitted == 1)
    count_failure(target, *round.last_consumed, refusal->text, now);
  else if (refusal != nullptr)
    target->second.isolated = round.uncommitted;
  round.page.clear();
  round.uncommitted = 0;
  round.has_failures = target->second.has_more = true;
  continue_round(target, now);
}

// -- rounds ---------------------------------------------------------------------------------------

std::size_t inbox_table::round_size(const inbox& source, const std::vector<inbox_message>& page) {
  auto size = std::min(page.size(), source.guarded > 0 ? marks_per_round : page.size());
  for (std::size_t index = 0; index < size; ++index)
    if (source.isolated > 0 || page[index].mark != message_mark::none)
      size = std::max<std::size_t>(index, 1);
  if (source.failed.size() < failing_senders_max)
    return size;
  inbox_id last_failed;
  for (const auto& [sender, failure] : source.failed)
    last_failed = std::max(last_failed, failure.id);
  while (size > 0 && page[size - 1].id > last_failed)
    --size;
  return size;
}

void inbox_table::begin_round(entry target, std::vector<inbox_message> page, time_point now) {
  auto& source = target->second;
  auto& round = *source.round;
  std::erase_if(source.failed, [&](const auto& item) {
    const auto& failure = item.second;
    return !failure.retry_at && (page.empty() || failure.id < page.back().id)
           && !std::ranges::binary_search(page, failure.id, {}, &inbox_message::id);
  });
  const auto size = round_size(source, page);
  for (std::size_t index = 0; index < size; ++index) {
    round.bytes += turn_effects::overhead + page[index].payload.size();
    round.page.push_back(std::move(page[index]));
  }
  page_bytes_ += round.bytes;
  // A scan finds a large message that did not fit behind a short page.
  constexpr inbox_limits limits;
  source.has_more |=
      size > 0 && (size < page.size() || size >= limits.messages || round.bytes > limits.bytes / 8);
  if (size > 0 && !judge_mark(target, round.page.front(), now))
    round.page.clear();
  if (round.page.empty() || (source.guarded == 0 && round.page.front().mark == message_mark::none))
    return continue_round(target, now);
  source.is = stage::locking;
  try_mark(target, now);
}

void inbox_table::try_mark(entry target, time_point now) {
  using mode = wakeup_lock::mode;
  auto& round = *target->second.round;
  const bool runs_alone = round.page.front().mark != message_mark::none;
  if (runs_alone && is_blocked_(target->first.second)) {
    unlock(round);
  } else if (const auto wanted = runs_alone ? mode::exclusive : mode::shared;
             round.lock == mode::none && lock_holders_ < guarded_rounds_max
             && lock_->try_lock(wanted)) {
    round.lock = wanted;
    ++lock_holders_;
  }
  if (round.lock == mode::none || (runs_alone && lock_->has_sharers()))
    return set_timer(target, now + inbox_poll);
  for (const auto& message : round.page) {
    round.marked.emplace(message.id, std::min(message.mark, message_mark::suspected));
    marks_[{target->first.second, message.id}] =
        runs_alone ? message_mark::isolated : message_mark::suspected;
  }
  target->second.is = stage::marking;
  round.locked_until = now + config_.wait; // A stuck handler must not stop the others.
  set_timer(target, round.locked_until);
}

void inbox_table::unlock(round_state& round) {
  lock_holders_ -= round.lock == wakeup_lock::mode::none ? 0 : 1;
  lock_->unlock(std::exchange(round.lock, wakeup_lock::mode::none));
  round.locked_until = never;
}

void inbox_table::continue_round(entry target, time_point now) {
  const auto& round = *target->second.round;
  if (!round.page.empty() || round.uncommitted > 0)
    return enter(target, round.page.empty() ? stage::committing : stage::ready);
  close_round(target);
  plan_round(target, now);
}

void inbox_table::close_round(entry target) {
  const auto round = std::move(target->second.round);
  if (round->has_failures)
    for (const auto& [id, earlier] : round->marked)
      marks_[{target->first.second, id}] = earlier;
  unlock(*round);
  page_bytes_ -= round->bytes;
  --rounds_;
}

void inbox_table::plan_round(entry target, time_point now) {
  auto& source = target->second;
  auto next_retry = never;
  for (auto& [sender, failure] : source.failed) {
    if (failure.retry_at <= now)
      failure.retry_at.reset();
    source.has_more |= !failure.retry_at;
    next_retry = std::min(next_retry, failure.retry_at.value_or(never));
  }
  set_timer(target, source.has_more ? never : next_retry);
  if (source.has_more || next_retry != never)
    enter(target, source.has_more ? stage::queued : stage::idle);
  else
    inboxes_.erase(target);
}

// -- failures -------------------------------------------------------------------------------------

bool inbox_table::judge_mark(entry target, const inbox_message& message, time_point now) {
  using verdict = inbox_evidence::verdict;
  auto& source = target->second;
  failed_message waiting{message.id, 0, now + mark_grace};
  auto found_at = now;
  if (const auto known = source.failed.find(message.sender);
      known != source.failed.end() && known->second.id == message.id) {
    waiting.attempts = known->second.attempts;
    found_at = std::min(now, std::exchange(known->second.isolated_since, never));
  }
  if (message.mark == message_mark::none)
    return true;
  source.suspected_since = std::min(source.suspected_since, now);
  auto next = now < source.suspected_since + mark_grace ? verdict::wait : verdict::run;
  if (message.mark == message_mark::isolated) {
    waiting.isolated_since = found_at;
    next = evidence_.judge(found_at, now);
  }
  if (next == verdict::wait)
    source.failed[message.sender] = waiting;
  else if (next == verdict::park)
    park(target, message, "its host has crashed repeatedly while its handler ran");
  return next == verdict::run;
}

void inbox_table::count_failure(entry target, const inbox_message& message,
                                const std::string& reason, time_point now) {
  auto& failure = target->second.failed[message.sender];
  const auto earlier = failure.id == message.id ? failure.attempts : 0;
  failure = {message.id, earlier + 1, now + std::min(retry_min * (1U << earlier), retry_max)};
  if (failure.attempts >= attempts_max)
    park(target, message, "it has failed " + std::to_string(attempts_max) + " times: " + reason);
}

void inbox_table::park(entry target, const inbox_message& message, const std::string& reason) {
  auto& [id, source] = *target;
  marks_[{id.second, message.id}] = message_mark::parked;
  source.round->marked.erase(message.id);
  source.failed.erase(message.sender);
  source.has_more = true;
  actions_.emplace_back(
      entity_action::warn{"a durable message from an entity of type "
                              + in_quotes(message.sender.type) + " is parked, because " + reason
                              + "; fix the handler, and run gossipctl entities resume",
                          id.second});
}

// -- activations and time -------------------------------------------------------------------------

std::optional<std::string> inbox_table::next_ready(time_point now) {
  while (next_deadline() <= now)
    on_timer(find(timers_.begin()->second), now);
  while (!ready_.empty()) {
    const auto target = find(ready_.front());
    ready_.pop_front();
    if (target != inboxes_.end() && target->second.is == stage::ready)
      return target->first.second;
  }
  return std::nullopt;
}

entity_action::deliver_durable inbox_table::begin(const std::string& key) {
  const auto target = find(key);
  auto& source = target->second;
  assert(source.is == stage::ready);
  source.is = stage::running;
  set_timer(target, source.round->locked_until);
  const auto& message = source.round->page.front();
  const auto failure = source.failed.find(message.sender);
  return {key, std::make_shared<const inbox_message>(message),
          failure != source.failed.end() && failure->second.id == message.id
              && failure->second.attempts > 0};
}

void inbox_table::postpone(const std::string& key, time_point now) {
  set_timer(find(key), now + retry_min);
}

void inbox_table::handled(const std::string& key, const std::optional<error>& failure,
                          time_point now) {
  if (!is_running(key))
    return;
  const auto target = find(key);
  auto& round = *target->second.round;
  auto message = std::move(round.page.front());
  round.page.pop_front();
  if (failure) {
    round.has_failures = true;
    round.page.remove_if([&](const auto& later) { return later.sender == message.sender; });
    count_failure(target, message, failure->text, now);
  } else {
    ++round.uncommitted;
    round.last_consumed = std::move(message);
  }
  continue_round(target, now);
}

void inbox_table::offer_again(const std::string& key) {
  if (const auto target = find(key);
      target != inboxes_.end()
      && (target->second.is == stage::ready || target->second.is == stage::running))
    enter(target, stage::ready);
}

bool inbox_table::is_running(const std::string& key) const {
  const auto target = inboxes_.find({shard_of(key, config_.shards), key});
  return target != inboxes_.end() && target->second.is == stage::running;
}

bool inbox_table::try_isolate(const std::string& key, time_point now) {
  const auto target = find(key);
  if (target == inboxes_.end() || target->second.is < stage::locking
      || target->second.is > stage::running)
    return false;
  if (target->second.is == stage::locking)
    try_mark(target, now);
  return target->second.round->lock == wakeup_lock::mode::exclusive;
}

void inbox_table::set_timer(entry target, time_point due) {
  if (const auto previous = std::exchange(target->second.timer, due); previous != never)
    timers_.erase({previous, target->first.second});
  if (due != never)
    timers_.emplace(due, target->first.second);
}

void inbox_table::on_timer(entry target, time_point now) {
  auto& source = target->second;
  if (source.round && now >= source.round->locked_until)
    unlock(*source.round);
  set_timer(target, source.round ? source.round->locked_until : never);
  if (source.is == stage::idle)
    plan_round(target, now);
  else if (source.is == stage::locking)
    try_mark(target, now);
  else if (source.is == stage::ready)
    enter(target, stage::ready);
}

} // namespace caf_gossip::detail
