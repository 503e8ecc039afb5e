#include "caf_gossip/entities/inbox/inbox_table.hpp"

#include <algorithm>
#include <cassert>

namespace caf_gossip::detail {

namespace {

using lock_mode = wakeup_lock::mode;

/// The load and the commit of a round cost about as much as so many messages.
constexpr std::size_t round_weight = 3;
/// Most hinted inboxes have one message.
constexpr std::size_t hinted_page = 4;
/// A blocked round tries again without a notice, because a request may have taken its place.
constexpr std::chrono::seconds blocked_retry{1};
/// Each scan finds an inbox with a backlog again. Looking for a lost hint in it costs a read.
constexpr std::chrono::seconds busy_scan_pause{8};
/// A round makes up to four calls in a row, which must not take longer than its handlers.
constexpr int slice_round_trips = 8;

lock_mode lock_for(const inbox_round& page) {
  return page.level() == suspicion::in_turn ? lock_mode::exclusive : lock_mode::shared;
}

} // namespace

// -- inboxes --------------------------------------------------------------------------------------

inbox_table::entry inbox_table::find(const std::string& key) {
  return inboxes_.empty() ? inboxes_.end() : inboxes_.find({shard_of(key, config_.shards), key});
}

inbox_table::entry inbox_table::find(const std::string& key, stage expected) {
  const auto target = find(key);
  return target != inboxes_.end() && target->second.current == expected ? target : inboxes_.end();
}

inbox_table::entry inbox_table::find_or_add(const std::string& key, source origin,
                                            bool is_inherited) {
  const auto [target, is_new] = inboxes_.try_emplace(
      {shard_of(key, config_.shards), key}, context_.report,
      std::max(limits_.lagging_senders, 2 * config_.inbox_max),
      origin == source::hint && !is_inherited ? hinted_page : inbox_round::guarded_page);
  if (is_new && is_inherited)
    target->second.guarded = guarded_messages;
  return target;
}

void inbox_table::forget(entry target) {
  assert(!target->second.round);
  dequeue(target);
  set_timer(target, never);
  inboxes_.erase(target);
}

void inbox_table::note(const std::string& key, source origin, bool is_inherited, time_point now) {
  const auto target = find_or_add(key, origin, is_inherited);
  auto& state = target->second;
  if (origin == source::scan && state.current != stage::idle
      && now < state.noted_at + busy_scan_pause)
    return;
  state.noted_at = now;
  state.senders.note(origin == source::hint);
  if (state.current == stage::idle)
    plan_round(target, now);
  // Planning may have forgotten the inbox.
  const auto hinted = origin == source::hint ? find(key) : inboxes_.end();
  if (hinted == inboxes_.end())
    return;
  hinted->second.is_hinted = true;
  if (hinted->second.current == stage::queued)
    prefer(hinted);
}

void inbox_table::resume(const std::string& key, time_point now) {
  context_.marks.add({{config_.type, key}});
  const auto held_until = find_or_add(key, source::scan, true)->second.held_until;
  reread(key, now);
  if (held_until > now)
    hold(key, held_until, now);
}

void inbox_table::reread(const std::string& key, time_point now) {
  const auto target = find_or_add(key, source::scan, true);
  target->second.senders.recheck(now);
  target->second.guarded = guarded_messages;
  target->second.is_hinted = true;
  hold(key, now, now);
}

void inbox_table::hold(const std::string& key, time_point until, time_point now) {
  const auto target = find_or_add(key, source::scan, false);
  target->second.held_until = until;
  target->second.senders.rewind();
  dequeue(target);
  if (target->second.current == stage::idle)
    plan_round(target, now);
  else if (target->second.current != stage::reading)
    cut_round(target, now);
}

void inbox_table::release(shard_id shard, time_point now) {
  for (auto next = inboxes_.lower_bound({shard, {}});
       next != inboxes_.end() && next->first.first == shard; forget(next++))
    if (next->second.round)
      close_round(next, now);
}

// -- queues ---------------------------------------------------------------------------------------

void inbox_table::plan_round(entry target, time_point now) {
  auto& state = target->second;
  assert(state.current == stage::idle);
  const auto due = std::max(state.senders.next_read(), state.held_until);
  if (due == never && state.sizer.has_gaps() && inboxes_.size() < limits_.backlog)
    return set_timer(target, now + sender_rotation::rewind_interval);
  if (due == never)
    return forget(target);
  if (due > now) {
    std::size_t delayed = 0;
    for (const auto& summary : context_.report.delayed)
      delayed += summary.count;
    if (state.held_until > now || delayed - state.senders.delayed() < limits_.delayed)
      return set_timer(target, due);
    ++context_.report.overflows;
    return forget(target);
  }
  set_timer(target, never);
  auto& queue = queue_of(state);
  state.current = stage::queued;
  state.waits_since = state.is_hinted ? std::min(state.waits_since, now) : now;
  // A hint may need several long reads, which go before those of later hints.
  auto place = queue.end();
  if (&queue == &stalled_ && state.waits_since < now)
    place = std::ranges::find_if(
        queue, [&](const auto& key) { return find(key)->second.waits_since > state.waits_since; });
  state.place = queue.insert(place, target->first.second);
  // An inbox that has had a round goes behind the new hints.
  if (state.is_hinted && hinted_.size() < inboxes_per_read)
    hinted_.push_front(target->first.second);
  if (queue.size() > limits_.queued) {
    ++context_.report.overflows;
    forget(find(queue.front()));
  }
}

inbox_table::key_list& inbox_table::queue_of(const inbox& state) {
  if (state.sizer.next_bytes() > 0)
    return oversized_;
  return state.sizer.has_long_reads() ? stalled_ : queued_;
}

const inbox_table::key_list& inbox_table::queue_named(queue_name name) const {
  assert(name != queue_name::hinted);
  if (name == queue_name::oldest)
    return queued_;
  return name == queue_name::oversized ? oversized_ : stalled_;
}

std::size_t inbox_table::queued_inboxes() const {
  return queued_.size() + oversized_.size() + stalled_.size();
}

void inbox_table::dequeue(entry target) {
  if (auto& state = target->second; state.current == stage::queued) {
    queue_of(state).erase(state.place);
    state.current = stage::idle;
  }
  if (queued_inboxes() == 0)
    hinted_.clear();
}

void inbox_table::prefer(entry target) {
  hinted_.push_back(target->first.second);
  if (hinted_.size() > inboxes_per_read)
    hinted_.pop_front();
}

/// Rounds that wait for responses keep their activations. Only hints may displace those.
bool inbox_table::may_read(queue_name name) const {
  if (is_paused_ || used_.messages >= limits_.messages || used_.unstarted >= limits_.unstarted)
    return false;
  if (name == queue_name::hinted)
    return !hinted_.empty()
           && used_.rounds - std::min(used_.rounds, limits_.unstarted) < config_.running_max;
  if (name == queue_name::oversized && used_.queued_bytes >= limits_.bytes)
    return false;
  if (name != queue_name::oldest && long_reads_.has_long_read())
    return false;
  return used_.rounds < config_.running_max - config_.running_max / 8
         && used_.backlog < pace_.backlog_window() && !queue_named(name).empty();
}

std::size_t inbox_table::express_allowance() const {
  const auto used = std::min(used_.bytes - used_.queued_bytes, limits_.express_bytes);
  return (limits_.express_bytes - used) / 2;
}

bool inbox_table::has_lookups() const {
  return context_.marks.has_queued() || may_read(queue_name::hinted) || may_read(queue_name::oldest)
         || may_read(queue_name::oversized) || may_read(queue_name::stalled);
}

inbox_table::entry inbox_table::next_read() {
  constexpr int queues = 4;
  for (int tried = 0; tried < queues; ++tried) {
    last_queue_ = static_cast<queue_name>((static_cast<int>(last_queue_) + 1) % queues);
    while (may_read(last_queue_)) {
      if (last_queue_ != queue_name::hinted)
        return find(queue_named(last_queue_).front());
      const auto target = find(hinted_.back(), stage::queued);
      hinted_.pop_back();
      if (target == inboxes_.end() || target->second.sizer.has_long_reads())
        continue;
      if (target->second.sizer.next_bytes() <= express_allowance())
        return target;
    }
  }
  return inboxes_.end();
}

// -- the store ------------------------------------------------------------------------------------

void inbox_table::fill(effect_query& query, time_point now) {
  assert(reading_.empty());
  sent_at_ = now;
  context_.marks.fill(query, std::min(pace_.rows(), marks_per_query));
  const auto contenders = std::max<std::size_t>(queued_inboxes(), 1);
  inbox_limits share{std::min(pace_.rows(), limits_.messages) / contenders,
                     std::clamp(express_allowance() / std::min(contenders, inboxes_per_read),
                                inbox_round::small_payload, inbox_limits{}.bytes)};
  for (asked_ = {}; asked_.rows < pace_.rows() && reading_.size() < inboxes_per_read;) {
    const auto target = next_read();
    if (target == inboxes_.end())
      break;
    auto& [id, state] = *target;
    if (context_.marks.is_queued(id.second))
      break;
    dequeue(target);
    state.current = stage::reading;
    auto& read =
        query.inboxes.emplace_back(inbox_query{{config_.type, reading_.emplace_back(id.second)}});
    share.bytes = std::clamp(express_allowance(), inbox_round::small_payload, share.bytes);
    plan_read(state, read, share, now);
    state.round = std::make_unique<round_state>(round_state{{context_, id.second, state.senders}});
    state.round->is_urgent = last_queue_ == queue_name::hinted;
    state.round->is_oversized = last_queue_ == queue_name::oversized;
    set_usage(*state.round, {1, 1, read.limits->messages + round_weight, read.limits->bytes});
  }
}

void inbox_table::plan_read(inbox& state, inbox_query& read, inbox_limits share, time_point now) {
  read.with_parked = config_.blocks_behind_poison;
  long_reads_.restrain(state.senders, state.sizer, now);
  state.senders.begin_read(read, now);
  const auto kind = state.senders.kind();
  const bool passes_failures =
      kind == read_kind::front && state.senders.delayed() >= inbox_round::guarded_page;
  state.sizer.plan(read, kind, share,
                   state.guarded > 0 && !passes_failures ? inbox_round::guarded_page
                                                         : page_sizer::messages_max,
                   pace_.rows());
  if (state.senders.is_browsing())
    state.sizer.limit_search(read, pace_.rows() / (used_.rounds + queued_.size() + 1));
  asked_.messages += read.limits->messages;
  if (state.sizer.is_long(kind)) // It leaves the budget to the other inboxes.
    long_reads_.add(state.senders);
  else
    asked_.rows += read.rows_max;
}

void inbox_table::finish(expected<effect_rows>& rows, time_point now) {
  if (long_reads_.has_long_read()) // Its duration is not the store's latency.
    asked_.rows += page_sizer::long_read_rows;
  if (rows)
    pace_.succeeded(asked_, now - sent_at_);
  else
    pace_.failed();
  long_reads_.finish(!rows, now - sent_at_, now);
  for (const auto& key : context_.marks.finish(rows.has_value()))
    if (const auto target = find(key, stage::marking); target != inboxes_.end())
      make_ready(target);
  if (unlocking_ && (!rows || !context_.marks.is_queued(*unlocking_))) {
    unlocking_.reset();
    turns_.release(lock_mode::exclusive);
  }
  for (std::size_t index = 0; index < reading_.size(); ++index) {
    const auto target = find(reading_[index], stage::reading);
    if (target != inboxes_.end() && rows) {
      begin_round(target, std::move(rows->inboxes[index]), now);
    } else if (target != inboxes_.end()) {
      target->second.sizer.on_failure();
      continue_round(target, now);
    }
  }
  reading_.clear();
}

void inbox_table::committed(const std::string& key, std::size_t messages, time_point now) {
  const auto target = find(key);
  assert(target != inboxes_.end() && target->second.round);
  auto& state = target->second;
  state.round->page.committed(messages);
  state.guarded -= std::min(state.guarded, messages);
  state.isolated -= std::min(state.isolated, messages);
  if (state.current == stage::committing)
    continue_round(target, now);
  else
    account(target);
}

void inbox_table::discarded(const std::string& key, const error* refusal, time_point now) {
  const auto target = find(key);
  if (target == inboxes_.end())
    return;
  auto& state = target->second;
  if (state.current <= stage::reading) // The store may have lost consumptions.
    return hold(key, state.held_until, now);
  if (refusal != nullptr && state.round->page.uncommitted() > 1)
    state.isolated = state.round->page.uncommitted();
  state.round->page.discarded(refusal, now);
  continue_round(target, now);
}

// -- rounds ---------------------------------------------------------------------------------------

void inbox_table::begin_round(entry target, inbox_page page, time_point now) {
  auto& state = target->second;
  auto& round = *state.round;
  state.sizer.on_page(page);
  if (state.senders.reads_front() && !page.has_more)
    state.waits_since = never;
  // A slow receiver is idle during a search for other senders, which gets a twentieth of its time.
  if (state.senders.is_browsing() && state.sizer.is_slow() && page.messages.empty())
    state.senders.pause_browsing(now + long_read_pace::pause_factor * (now - sent_at_));
  if (state.sizer.is_exhausted())
    state.held_until = std::max<time_point>(state.held_until, now + blocked_retry);
  auto limit = state.guarded > 0 ? inbox_round::guarded_page : page_sizer::messages_max;
  // The rest of a page that has passed the mailbox. Newer messages pass it with a full page.
  if (const auto rest = std::ranges::count_if(page.messages, [&](const auto& message) {
        return state.pass.may_overtake(message.id.position, now);
      }))
    limit = std::min(limit, static_cast<std::size_t>(rest));
  round.page.load(std::move(page), state.isolated > 0 ? 1 : limit, state.suspected_since, now);
  round.aside_at = now + config_.wait;
  if (round.page.level() != suspicion::none) {
    ++context_.report.suspects;
  } else if (state.guarded > 0 && round.page.size() > 0) {
    round.page.guard();
    state.current = stage::marking;
    return account(target);
  }
  continue_round(target, now);
}

void inbox_table::make_ready(entry target) {
  const auto& round = *target->second.round;
  target->second.current = stage::ready;
  if (round.has_started || round.page.level() != suspicion::none)
    ready_.push_back(target->first.second);
  else
    starting_.insert(round.is_urgent ? starting_.begin() : starting_.end(), target->first.second);
  account(target);
}

void inbox_table::continue_round(entry target, time_point now) {
  auto& state = target->second;
  if (state.round->page.size() > 0)
    return make_ready(target);
  if (state.round->page.uncommitted() > 0) {
    state.current = stage::committing;
    state.round->aside_at = now + config_.wait;
    return account(target);
  }
  const bool has_run = state.round->has_started;
  close_round(target, now);
  if (has_run && is_backlogged() && !state.is_hinted && state.senders.delayed() == 0
      && state.isolated == 0 && state.held_until <= now) {
    context_.report.overflows += state.senders.next_read() == never ? 0U : 1U;
    return forget(target);
  }
  plan_round(target, now);
}

void inbox_table::cut_round(entry target, time_point now) {
  auto& round = *target->second.round;
  round.page.trim(round.is_delivered ? 1 : 0);
  if (round.is_delivered)
    account(target);
  else
    continue_round(target, now);
}

void inbox_table::close_round(entry target, time_point now) {
  auto& state = target->second;
  state.round->page.close(now);
  state.guarded -= std::min(state.guarded, state.round->page.first_failures());
  // The hinted message may be further back.
  state.is_hinted &= state.senders.is_front_due();
  end_turn(target);
  set_usage(*state.round, {});
  context_.report.suspects -= state.round->page.level() == suspicion::none ? 0U : 1U;
  state.round.reset();
  state.pass.cancel();
  state.current = stage::idle;
}

/// The differences may wrap around; the sums do not.
void inbox_table::set_usage(round_state& round, usage next) {
  next.queued_bytes = round.is_oversized ? next.bytes : 0;
  next.backlog = round.is_urgent ? 0 : next.messages;
  for (const auto field : {&usage::rounds, &usage::unstarted, &usage::messages, &usage::bytes,
                           &usage::queued_bytes, &usage::backlog})
    used_.*field += next.*field - round.used.*field;
  round.used = next;
}

void inbox_table::account(entry target) {
  auto& round = *target->second.round;
  usage next{.rounds = 1, .bytes = round.page.bytes()};
  if (round.aside_at != never) {
    next.unstarted = round.has_started ? 0 : 1;
    next.messages = round.page.size() + round.page.uncommitted() + round_weight;
  }
  set_usage(round, next);
  if (target->second.current != stage::blocked)
    set_timer(target, std::min(round.aside_at, round.locked_until));
}

// -- activations ----------------------------------------------------------------------------------

std::optional<inbox_table::ready_inbox> inbox_table::next_ready(time_point now) {
  while (!timers_.empty() && timers_.begin()->first <= now)
    on_timer(find(timers_.begin()->second), now);
  while (const auto granted = turns_.next_grant(now)) {
    const auto target = find(granted->key, stage::locking);
    if (target == inboxes_.end() || lock_for(target->second.round->page) != granted->lock) {
      turns_.release(granted->lock);
      continue;
    }
    target->second.round->lock = granted->lock;
    target->second.round->locked_until = now + config_.wait;
    make_ready(target);
  }
  while (!ready_.empty()) {
    const auto target = find(ready_.front(), stage::ready);
    ready_.pop_front();
    if (target != inboxes_.end())
      return ready_inbox{target->first.second,
                         target->second.round->page.level() != suspicion::none,
                         target->second.round->is_delivered};
  }
  return std::nullopt;
}

std::optional<inbox_table::ready_inbox> inbox_table::next_starting() {
  while (!starting_.empty()) {
    const auto target = find(starting_.front(), stage::ready);
    starting_.pop_front();
    if (target != inboxes_.end() && target->second.round->page.level() == suspicion::none)
      return ready_inbox{.key = target->first.second, .is_urgent = target->second.round->is_urgent};
  }
  return std::nullopt;
}

std::optional<entity_action::deliver_durable> inbox_table::begin(const std::string& key,
                                                                 time_point now) {
  const auto target = find(key, stage::ready);
  assert(target != inboxes_.end());
  auto& round = *target->second.round;
  const bool is_suspect = round.page.level() != suspicion::none;
  std::optional<entity_action::deliver_durable> action;
  if (!std::exchange(round.has_started, true) && round.aside_at != never)
    round.aside_at =
        now
        + std::max<duration>(slice, std::min(slice_round_trips * pace_.round_trip(), config_.wait));
  if (is_suspect && round.lock == lock_mode::none) {
    turns_.request({key, lock_for(round.page)});
    target->second.current = stage::locking;
  } else if (is_suspect && !std::exchange(round.is_marked, true)) {
    round.page.mark_turn(true);
    target->second.current = stage::marking;
  } else {
    target->second.current = stage::running;
    const auto message = round.page.first();
    action = {key, std::exchange(round.is_delivered, true) ? nullptr : message,
              message->attempts > 0, is_suspect};
    action->may_overtake =
        !is_suspect && target->second.pass.may_overtake(message->id.position, now);
  }
  account(target);
  return action;
}

void inbox_table::block(const std::string& key, bool is_activating, time_point now) {
  const auto target = find(key, stage::ready);
  assert(target != inboxes_.end());
  auto& round = *target->second.round;
  target->second.current = stage::blocked;
  if (!is_activating)
    end_turn(target);
  if (!is_activating && round.aside_at != never)
    round.aside_at = std::min<time_point>(round.aside_at, now + slice);
  set_timer(target,
            std::min<time_point>({round.aside_at, round.locked_until, now + blocked_retry}));
}

void inbox_table::unblock(const std::string& key) {
  if (const auto target = find(key, stage::blocked); target != inboxes_.end())
    make_ready(target);
}

void inbox_table::queued(const std::string& key, time_point now) {
  if (const auto target = find(key, stage::running); target != inboxes_.end())
    target->second.pass.begin(target->second.round->page.last_position(), now);
}

void inbox_table::handled(const std::string& key, const std::optional<error>& failure,
                          delay_reason reason, time_point now) {
  const auto target = find(key);
  if (target == inboxes_.end() || !target->second.round || target->second.round->page.size() == 0)
    return;
  auto& round = *target->second.round;
  assert(round.is_delivered || failure);
  round.is_delivered = round.is_marked = false;
  if (const auto waited = target->second.pass.end(slice, now); round.aside_at != never)
    round.aside_at += waited;
  if (failure)
    round.page.fail(reason, failure->text, now);
  else
    round.page.consume();
  if (round.lock != lock_mode::exclusive) // That mark is only gone with the commit.
    end_turn(target);
  continue_round(target, now);
}

void inbox_table::awaits(const std::string& key) {
  if (const auto target = find(key, stage::running); target != inboxes_.end()) {
    target->second.current = stage::awaiting;
    end_turn(target);
    account(target);
  }
}

void inbox_table::continues(const std::string& key) {
  if (const auto target = find(key, stage::awaiting); target != inboxes_.end())
    make_ready(target);
}

void inbox_table::deactivated(const std::string& key, time_point now) {
  if (!is_running(key))
    return;
  const auto target = find(key);
  target->second.round->is_delivered = false;
  target->second.pass.cancel();
  // A failed turn restarts the entity. A slow round was probably evicted, and must not evict
  // another.
  if (target->second.current == stage::running && target->second.round->aside_at != never)
    return make_ready(target);
  cut_round(target, now);
}

void inbox_table::end_turn(entry target) {
  auto& [id, state] = *target;
  auto& round = *state.round;
  if (std::exchange(round.is_marked, false) && round.page.size() > 0)
    round.page.mark_turn(false);
  round.locked_until = never;
  if (const auto held = std::exchange(round.lock, lock_mode::none);
      held == lock_mode::exclusive && context_.marks.is_queued(id.second))
    unlocking_ = id.second;
  else
    turns_.release(held);
}

bool inbox_table::is_running(const std::string& key) const {
  if (used_.rounds == 0)
    return false;
  const auto target = inboxes_.find({shard_of(key, config_.shards), key});
  return target != inboxes_.end() && target->second.round && target->second.round->is_delivered;
}

std::optional<std::int64_t> inbox_table::in_progress(const std::string& key) const {
  const auto target = inboxes_.find({shard_of(key, config_.shards), key});
  if (target == inboxes_.end() || !target->second.round)
    return std::nullopt;
  const auto& round = *target->second.round;
  if (round.page.uncommitted() > 0)
    return 0;
  if (round.is_delivered && round.page.size() > 0)
    return round.page.first()->id.position;
  return std::nullopt;
}

bool inbox_table::has_work(const std::string& key) const {
  const auto target = inboxes_.find({shard_of(key, config_.shards), key});
  return target != inboxes_.end()
         && (target->second.round || target->second.senders.next_read() != never);
}

bool inbox_table::has_suspect(const std::string& key) const {
  if (context_.report.suspects == 0)
    return false;
  const auto target = inboxes_.find({shard_of(key, config_.shards), key});
  return target != inboxes_.end() && target->second.round
         && target->second.round->page.level() != suspicion::none
         && target->second.current <= stage::running;
}

bool inbox_table::is_failing(const std::string& key, const row_id& sender) const {
  const auto target = inboxes_.find({shard_of(key, config_.shards), key});
  const auto* first = target != inboxes_.end() ? target->second.senders.find(sender) : nullptr;
  if (first == nullptr)
    return false;
  if (first->reason == delay_reason::behind_poison) // Otherwise the next read ends the delay.
    return config_.blocks_behind_poison || first->mark == message_mark::parked;
  // The first crashes are probably those of other messages, and cause only a short delay.
  return first->reason != delay_reason::host_crashed || first->mark != message_mark::suspected
         || message_history::of(
                {.id = {}, .sender = {}, .payload = {}, .evidence = first->evidence})
                    .recovery_delay()
                > duration{};
}

// -- time -----------------------------------------------------------------------------------------

time_point inbox_table::next_deadline() const {
  return std::min(timers_.empty() ? never : timers_.begin()->first, turns_.next_poll());
}

void inbox_table::set_timer(entry target, time_point due) {
  const auto previous = std::exchange(target->second.timer, due);
  if (previous != due && previous != never)
    timers_.erase({previous, target->first.second});
  if (previous != due && due != never)
    timers_.emplace(due, target->first.second);
}

void inbox_table::on_timer(entry target, time_point now) {
  auto& state = target->second;
  if (!state.round)
    return state.senders.next_read() == never ? forget(target) : plan_round(target, now);
  auto& round = *state.round;
  if (now >= round.locked_until) {
    // A stuck handler must not stop the others, but keeps its mark, because it may still crash.
    const bool keeps_mark = state.current == stage::running;
    round.is_marked &= !keeps_mark;
    end_turn(target);
    round.is_marked = keeps_mark;
  }
  if (now >= round.aside_at && !round.has_started && state.current <= stage::ready) {
    round.aside_at = now + config_.wait; // Further rounds would wait for the same store or workers.
  } else if (now >= round.aside_at) {
    round.aside_at = never;
    // The time in the mailbox says nothing about the handler.
    if (round.is_delivered ? !state.pass.is_waiting()
                           : round.page.handled() > 0 && state.current == stage::ready)
      state.sizer.on_slow_round(round.page.handled());
    round.page.trim(1);
  }
  if (state.current == stage::blocked)
    make_ready(target);
  else
    account(target);
}

} // namespace caf_gossip::detail
