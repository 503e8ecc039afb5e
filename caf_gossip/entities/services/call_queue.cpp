#include "caf_gossip/entities/services/call_queue.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <memory>
#include <utility>
#include <vector>

#include "caf_gossip/entities/hashed_key.hpp"
#include "caf_gossip/entities/inbox/message_history.hpp"
#include "caf_gossip/entities/stored_call.hpp"
#include "caf_gossip/entities/trace_suffix.hpp"

namespace caf_gossip::detail {

namespace {

/// How often a held call, or a call that may be poison, is judged again.
constexpr std::chrono::seconds call_recheck{2};
/// How often the row of a leased call is read, to learn that its attempt has ended.
constexpr std::chrono::milliseconds lease_check_interval{500};
/// No attempt begins while so many responses for each slot wait for the store.
constexpr std::size_t responses_per_slot = 4;

inbox_query read_of_call(const row_id& queue, inbox_id call) {
  return {.receiver = queue, .rows_max = 1, .from_position = call.position};
}

bool has_call(const inbox_page& page, inbox_id call) {
  return !page.messages.empty() && page.messages.front().id == call;
}

/// A store without details has only two marks, so it skips two crashes.
std::uint8_t crashes_of_call(const inbox_message& message, bool has_details) {
  constexpr auto most = call_schedule::crashes_max;
  if (message.mark == message_mark::none)
    return 0;
  if (has_details)
    return std::min(message_history::of(message).recoveries, most);
  return message.mark == message_mark::isolated ? most : most - 1;
}

} // namespace

std::string key_of_call(inbox_id call, const row_id& caller) {
  return hashed_key('c' + std::to_string(call.position) + ' ' + std::to_string(call.sender_tag)
                    + ' ' + caller.key);
}

call_queue::call_queue(queue_context& context, const std::string& key)
    : context_(context),
      inbox_{context.config.type, key},
      settings_(context.config.service.value_or(call_settings{})),
      report_{key} {}

// -- the shard ------------------------------------------------------------------------------------

void call_queue::run() {
  is_running_ = true;
  if (std::exchange(is_released_, false)) { // Only the store knows the present pause.
    pacer_.resume();
    permit_.forget();
  }
}

void call_queue::note(time_point now) {
  run();
  finder_.note(now);
}

void call_queue::reread() {
  run();
  is_caught_up_ = false;
  cache_.clear();
  held_until_.clear();
  finder_.rewind();
  // The rejected call may be withdrawn or refused, and then no row shows an operator's retry.
  // That command has released the lease, so the store tells whether the pause still holds.
  if (schedule_.failing() == 0) {
    pacer_.resume();
    permit_.forget();
  }
}

std::optional<std::int64_t> call_queue::hold(std::span<const std::int64_t> positions,
                                             time_point until, time_point now) {
  std::erase_if(held_until_, [now](const auto& held) { return held.second <= now; });
  is_caught_up_ = false;
  cache_.clear();
  std::optional<std::int64_t> in_progress;
  for (const auto position : positions) {
    held_until_[position] = until;
    const auto& calls = schedule_.calls();
    for (auto call = calls.lower_bound({position, 0});
         call != calls.end() && call->first.position == position; ++call)
      if (call->second.current != queued_call::stage::waiting)
        in_progress = position;
  }
  if (in_progress || knows_leases_ || !context_.config.service)
    return in_progress;
  note(now);
  return 0;
}

bool call_queue::is_held(inbox_id call, time_point now) const {
  const auto held = held_until_.find(call.position);
  return held != held_until_.end() && now < held->second;
}

void call_queue::drain(time_point now) {
  using stage = queued_call::stage;
  if (!std::exchange(is_running_, false) || !context_.config.service)
    return;
  for (const auto& [id, call] : schedule_.calls())
    if (call.current == stage::attempting || call.current == stage::finished)
      store(id, false,
            {stored_wait::kind::lease,
             call.current == stage::finished
                 ? now + settings_.timeout
                 : std::min(schedule_.deadline_of(call), now + settings_.timeout)});
}

bool call_queue::delays_handoff(duration draining_for) const {
  return is_busy() && (draining_for < settings_.handoff_grace || !has_details_);
}

void call_queue::release() {
  is_running_ = is_searching_ = knows_leases_ = is_caught_up_ = false;
  is_released_ = true;
  finder_ = {};
  cache_.clear();
  withdrawals_.clear();
  forget_calls_not_in_progress();
  if (!context_.config.service)
    give_up_leases();
}

void call_queue::forget_calls_not_in_progress() {
  using stage = queued_call::stage;
  for (auto next = schedule_.calls().begin(); next != schedule_.calls().end();)
    if (const auto& [id, call] = *next++;
        call.current == stage::waiting || call.current == stage::leased)
      schedule_.erase(id);
}

void call_queue::give_up_leases() {
  if (!is_released_)
    return;
  forget_calls_not_in_progress();
  while (!schedule_.calls().empty()) {
    const auto id = schedule_.calls().begin()->first;
    if (context_.config.service) // The attempt counts, because it may have taken effect.
      schedule_.fail(id, "its host has stopped during the attempt", false, {}, {});
    store(id, false);
    schedule_.erase(id);
  }
  writer_.clear();
}

// -- outcomes -------------------------------------------------------------------------------------

void call_queue::finish(const entity_action::start_call& call, attempt_outcome outcome,
                        time_point now) {
  using kind = attempt_outcome::kind;
  const call_attempt attempt{call.request->id, call.attempt};
  schedule_.release(attempt);
  if (outcome.result == kind::throttled)
    return throttle(attempt, outcome, now);
  const auto* known = schedule_.find(attempt.call);
  if (known == nullptr || known->current == queued_call::stage::finished)
    return;
  if (const auto& caller = call.request->sender; outcome.result == kind::response) {
    schedule_.finish(attempt.call);
    writer_.add(attempt.call, {.message = {caller, shard_of(caller.key, context_.config.shards),
                                           std::move(outcome.content), call.request->context},
                               .may_be_lost = is_service()});
  } else if (outcome.result == kind::committed) {
    complete(attempt.call, caller);
  } else if (outcome.result == kind::poison) {
    park(attempt.call, outcome.content);
  } else if (schedule_.is_current(attempt)) {
    fail(attempt.call, outcome.content, outcome.result == kind::lost_host, now);
  }
}

void call_queue::dispatch(time_point now) {
  while (const auto attempt = schedule_.take_timeout(now))
    if (schedule_.is_current(*attempt))
      fail(attempt->call,
           "no response within the timeout of "
               + std::to_string(settings_.timeout / std::chrono::milliseconds{1}) + " ms",
           false, now);
  if (is_released_)
    forget_calls_not_in_progress();
  start_cached_calls(now);
  measure_saturation(now);
}

void call_queue::throttle(const call_attempt& attempt, const attempt_outcome& outcome,
                          time_point now) {
  pacer_.throttled(outcome.pause, now);
  permit_.store_pause(pacer_.paused_until());
  if (!schedule_.is_current(attempt))
    return;
  ++report_.failed_attempts;
  schedule_.fail(attempt.call, outcome.content, false, now, now); // The pause is its backoff.
  store(attempt.call, false, {stored_wait::kind::pause, pacer_.paused_until()});
  withdrawals_.maybe_refuse(attempt.call);
}

void call_queue::end_pause() {
  pacer_.resume();
  permit_.end_pause();
}

void call_queue::fail(inbox_id call, const std::string& text, bool is_crash, time_point now) {
  ++report_.failed_attempts;
  const auto due = schedule_.end_of_backoff(call, context_.random.fraction(), now);
  // An operator's retry skips a call without a last error.
  schedule_.fail(call, text.empty() ? "an error without a text" : text, is_crash, due, now);
  store(call, false);
  withdrawals_.maybe_refuse(call);
}

void call_queue::complete(inbox_id row, row_id caller) {
  if (is_searching_)
    completed_since_search_.insert(row);
  withdrawals_.erase(row);
  if (caller == row_id{})
    return;
  context_.receivers.push_back(std::move(caller));
  ++report_.completed;
  ++context_.deliveries.delivered;
  schedule_.erase(row);
}

void call_queue::committed(const write_result& result, time_point now) {
  if (result.status != write_status::done)
    cache_.clear();
  if (result.status == write_status::conflict) // Another owner may have had some of the calls.
    permit_.suspect_pause();
  for (auto& [call, response] : writer_.committed(result.status, now)) {
    if (result.status == write_status::done)
      complete(call, std::move(response.message.receiver));
    else if (schedule_.find(call) != nullptr)
      fail(call, "the store has refused its response: " + result.reason, false, now);
    else
      withdrawals_.retry(call);
  }
}

// -- marks ----------------------------------------------------------------------------------------

void call_queue::store(inbox_id call, bool is_attempt, stored_wait wait) {
  const auto& known = *schedule_.find(call);
  const auto added = is_attempt ? 1U : 0U;
  const message_history history{.recoveries = static_cast<std::uint8_t>(known.crashes + added),
                                .reason = delay_reason::no_response};
  auto mark = history.recoveries == 0 ? message_mark::none : message_mark::suspected;
  if (history.recoveries >= call_schedule::crashes_max)
    mark = message_mark::isolated;
  // The refusal of a withdrawn call relies on the first mark. A crashed host may not have waited.
  const bool may_lack_mark = known.attempts == 0 || known.crashes > 0;
  const bool is_durable = known.is_withdrawable && is_attempt && may_lack_mark;
  const auto attempts = known.attempts + (wait.reason == stored_wait::kind::lease ? 1U : added);
  const auto evidence = history.packed() | wait.packed(context_.wall_offset);
  context_.marks.add(
      {inbox_, call, mark, message_failure{attempts, known.last_error, evidence}, is_durable});
}

void call_queue::park(inbox_id call, const std::string& reason) {
  const auto& known = *schedule_.find(call);
  const message_history history{.recoveries = known.crashes, .reason = delay_reason::host_crashed};
  context_.marks.add({inbox_, call, message_mark::parked,
                      message_failure{std::max(known.attempts, 1U), reason, history.packed()}});
  context_.actions.emplace_back(entity_action::warn{
      "call " + std::to_string(call.position) + " is parked: " + reason
      + "; fix the cause and retry the call with gossipctl, or refuse it" + known.trace_suffix});
  ++context_.deliveries.parked;
  schedule_.erase(call);
}

// -- reads ----------------------------------------------------------------------------------------

bool call_queue::may_start() const {
  // A new owner first looks for withdrawals, which lie behind their calls.
  const bool has_read_queue = !is_service() || finder_.finished_passes() > 0
                              || schedule_.calls().size() >= settings_.calls_max;
  return is_running_ && !context_.is_paused && has_read_queue
         && writer_.size() < responses_per_slot * settings_.concurrency;
}

bool call_queue::has_permit(time_point now) const {
  return permit_.allows(schedule_.known_since(), now);
}

time_point call_queue::next_paced_start() const {
  return std::max(pacer_.next_start(), permit_.next_claim());
}

bool call_queue::may_refuse() const {
  return is_running_ && !context_.is_paused && withdrawals_.has_reads();
}

time_point call_queue::search_due() const {
  return is_running_ && schedule_.calls().size() < settings_.calls_max ? finder_.next_read()
                                                                       : never;
}

time_point call_queue::lease_check_due() const {
  return schedule_.leased().empty() ? never : leases_checked_at_ + lease_check_interval;
}

time_point call_queue::query_due() const {
  if (!writer_.in_doubt().empty() || may_refuse())
    return {};
  const auto next_start = std::max(schedule_.next_start(), next_paced_start());
  return std::min(
      {search_due(), lease_check_due(), permit_.write_due(), may_start() ? next_start : never});
}

void call_queue::add_lease_calls(std::vector<lease_call>& calls, time_point now) {
  const bool has_due_call = may_start() && now >= schedule_.next_start();
  // The calls that a search finds can then start at once. An unused rate lease would delay others.
  const bool expects_calls = now >= search_due() && settings_.calls_per_second == 0;
  permit_.fill(calls, (has_due_call || expects_calls) && now >= pacer_.next_start(),
               schedule_.known_since(), now);
}

void call_queue::on_lease_calls(const expected<effect_rows>& rows, time_point now) {
  using outcome = start_permit::outcome;
  if (rows)
    return permit_.finish(rows->is_lease_refused ? outcome::refused : outcome::granted, now);
  permit_.finish(outcome::unknown, now);
  cache_.clear();
}

bool call_queue::admit(const call_attempt& attempt, time_point now) {
  using verdict = inbox_evidence::verdict;
  const auto& known = *schedule_.find(attempt.call);
  const bool may_be_poison = known.crashes >= call_schedule::crashes_max;
  if (!may_be_poison && !is_held(attempt.call, now))
    return true;
  schedule_.release(attempt);
  switch (may_be_poison ? context_.evidence.judge(known.crashed_at, now) : verdict::wait) {
    case verdict::wait:
      schedule_.postpone(attempt.call, now + call_recheck);
      break;
    case verdict::run:
      schedule_.excuse_crash(attempt.call);
      break;
    case verdict::park:
      park(attempt.call, "its host has crashed repeatedly while it ran");
  }
  return false;
}

void call_queue::add_reads(std::vector<inbox_query>& reads, time_point now) {
  assert(starting_.empty() && verifying_.empty() && checking_leases_.empty() && !is_searching_);
  queried_at_ = now;
  const auto allowed = may_start() && has_permit(now) ? pacer_.allowance(now) : 0;
  while (const auto attempt = starting_.size() < allowed ? schedule_.reserve(now) : std::nullopt)
    if (admit(*attempt, now)) {
      cache_.erase(attempt->call);
      store(attempt->call, true);
      reads.push_back(read_of_call(inbox_, starting_.emplace_back(*attempt).call));
    }
  for (const auto& [call, response] : writer_.in_doubt())
    reads.emplace_back(read_of_call(inbox_, verifying_.emplace_back(call))).with_parked_payloads =
        is_service();
  if (now >= lease_check_due()) {
    leases_checked_at_ = now;
    for (const auto call : schedule_.leased())
      reads.push_back(read_of_call(inbox_, checking_leases_.emplace_back(call)));
  }
  is_searching_ = now >= search_due();
  if (is_searching_) {
    auto& search = reads.emplace_back(finder_.begin_read(inbox_, now));
    // After a failover has lost a call, its caller makes it again, under another idempotency key.
    search.with_parked_payloads = search.needs_confirmation = is_service();
  }
  if (may_refuse())
    withdrawals_.add_reads(inbox_, reads);
  measure_saturation(now);
}

void call_queue::on_pages(std::span<inbox_page> pages, time_point now) {
  pages = withdrawals_.take_pages(pages);
  auto page = pages.begin();
  for (const auto& attempt : std::exchange(starting_, {}))
    start(attempt, pages.empty() ? nullptr : &*page++, now);
  for (const auto call : std::exchange(verifying_, {}))
    if (!pages.empty())
      verify(call, has_call(*page++, call));
  for (const auto call : std::exchange(checking_leases_, {}))
    if (!pages.empty())
      check_lease(call, *page++, now);
  if (std::exchange(is_searching_, false) && !pages.empty())
    add_calls(*page, now);
  completed_since_search_.clear();
}

void call_queue::verify(inbox_id row, bool is_open) {
  const auto doubted = writer_.in_doubt().find(row);
  if (is_open && doubted != writer_.in_doubt().end() && doubted->second.needs_unmarked)
    withdrawals_.retry(row);
  if (auto gone = writer_.resolve(row, is_open))
    complete(row, std::move(gone->receiver));
}

void call_queue::start(const call_attempt& attempt, inbox_page* page, time_point now) {
  if (!schedule_.is_current(attempt)) {
    schedule_.release(attempt);
  } else if (page != nullptr && !has_call(*page, attempt.call)) {
    schedule_.release(attempt);
    schedule_.erase(attempt.call);
    permit_.suspect_pause();
  } else if (page == nullptr || !is_running_ || is_held(attempt.call, now)
             || now < pacer_.paused_until() || !permit_.still_allows(now)) {
    schedule_.release(attempt);
    schedule_.postpone(attempt.call, {});
    store(attempt.call, false);
  } else if (is_service() && page->messages.front().mark == message_mark::none) {
    // The store has skipped the mark, because another owner or an operator is refusing the call.
    schedule_.release(attempt);
    schedule_.postpone(attempt.call, now + call_recheck);
  } else {
    begin(attempt, std::move(page->messages.front()), now);
  }
}

std::optional<inbox_id> call_queue::next_call(time_point now) const {
  // The attempts whose marks are in flight have taken their part of the allowance.
  if (!may_start() || !has_permit(now) || pacer_.allowance(now) <= starting_.size())
    return std::nullopt;
  return schedule_.next_call(now);
}

void call_queue::start_new_calls(std::span<inbox_message* const> calls, time_point now) {
  start_cached_calls(now);
  for (auto* call : calls) {
    if (has_had_mark(*call) || is_withdrawable(*call) || is_held(call->id, now))
      continue;
    if (next_call(now) == call->id)
      start_unmarked(std::move(*call), now);
    else
      cache_.add(std::move(*call), queried_at_);
  }
}

void call_queue::start_cached_calls(time_point now) {
  cache_.expire(now);
  while (const auto next = cache_.empty() ? std::nullopt : next_call(now)) {
    auto call = cache_.take(*next, now);
    if (!call)
      return;
    start_unmarked(std::move(*call), now);
  }
}

void call_queue::start_unmarked(inbox_message call, time_point now) {
  assert(schedule_.find(call.id)->last_attempt == 0 && !is_held(call.id, now));
  const auto attempt = schedule_.reserve(now).value();
  assert(attempt.call == call.id);
  call.attempts = 1; // As after a mark.
  begin(attempt, std::move(call), now);
}

void call_queue::begin(const call_attempt& attempt, inbox_message call, time_point now) {
  assert(permit_.still_allows(now));
  schedule_.begin(attempt, now);
  pacer_.started(now);
  context_.actions.emplace_back(entity_action::start_call{
      inbox_.key, std::make_shared<const inbox_message>(std::move(call)), attempt.number});
}

void call_queue::check_lease(inbox_id call, const inbox_page& page, time_point now) {
  const auto* known = schedule_.find(call);
  if (known == nullptr || known->current != queued_call::stage::leased)
    return;
  permit_.suspect_pause();
  if (!has_call(page, call)) {
    schedule_.erase(call);
    withdrawals_.maybe_refuse(call); // It may be parked.
    return;
  }
  const auto& message = page.messages.front();
  const auto wait = stored_wait::of(message.evidence, context_.wall_offset, now);
  if (wait.reason == stored_wait::kind::lease && now < known->due)
    return;
  schedule_.erase(call);
  if (!withdrawals_.maybe_refuse(call))
    add_call(message, false, now);
}

// A wait is bounded, because the clock of its writer may be ahead.
void call_queue::add_call(const inbox_message& message, bool may_be_leased, time_point now) {
  const auto crashes = crashes_of_call(message, has_details_);
  const auto keyed = decode_stored_call(message.payload);
  queued_call call{.sent_at = message.sent_at,
                   .last_error =
                       crashes > 0 ? "a host has crashed during the call" : message.last_error,
                   .attempts = message.attempts,
                   .crashes = crashes,
                   .generation = finder_.generation(),
                   .is_withdrawable = is_service() && is_withdrawable(message),
                   .trace_suffix = trace_suffix_of(keyed ? keyed->trace : message.context)};
  const auto wait = stored_wait::of(message.evidence, context_.wall_offset, now);
  if (message.has_failed()) // Its wait may seem over to this host's clock.
    permit_.suspect_pause();
  if (wait.reason == stored_wait::kind::pause) {
    pacer_.pause(std::min<time_point>(wait.until, now + call_pacer::pause_max));
  } else if (wait.reason == stored_wait::kind::lease && may_be_leased) {
    call.current = queued_call::stage::leased;
    call.attempts -= std::min(call.attempts, 1U); // The row counts the running attempt.
    call.due = std::min(wait.until, now + settings_.timeout);
  }
  cache_.erase(message.id); // It may have left the schedule, and returned.
  schedule_.add(message.id, std::move(call), now);
}

void call_queue::add_calls(inbox_page& page, time_point now) {
  has_details_ = page.has_details;
  std::vector<inbox_message*> added;
  for (auto& message : page.messages) {
    if (completed_since_search_.contains(message.id)
        || (is_service() && !withdrawals_.on_row(message, now)))
      continue;
    const auto* known = schedule_.find(message.id);
    if (known == nullptr) {
      add_call(message, true, now);
      added.push_back(&message);
    } else if (message.has_failed() && message.attempts == 0 && message.evidence == 0
               && known->attempts > 0) {
      // An operator's retry. A row without a last error can precede an unmarked attempt's failure,
      // and another owner that takes its mark back leaves evidence.
      schedule_.reset(message.id, now);
      end_pause();
    }
    schedule_.set_generation(message.id, finder_.generation());
  }
  const bool is_full = schedule_.calls().size() >= settings_.calls_max;
  report_.overflows += is_full ? 1U : 0U;
  knows_leases_ |= is_full || !page.has_more || !page.has_details;
  const bool ends_whole_pass = finder_.on_page(page, now);
  withdrawals_.on_page(ends_whole_pass);
  for (auto next = schedule_.calls().begin(); ends_whole_pass && next != schedule_.calls().end();)
    if (const auto& [id, call] = *next++;
        call.generation != finder_.generation() && call.current == queued_call::stage::waiting)
      schedule_.erase(id);
  if (is_caught_up_ && is_service() && has_details_)
    start_new_calls(added, now);
  is_caught_up_ |= !page.has_more;
}

// -- reports --------------------------------------------------------------------------------------

void call_queue::measure_saturation(time_point now) {
  const auto due = may_start() && !schedule_.has_free_slot() ? schedule_.next_due() : never;
  saturation_.update(
      due == never ? never
                   : std::max<time_point>(due + saturation_meter::wait_min, next_paced_start()),
      now);
}

service_delay call_queue::delay(time_point now) const {
  if (!is_running_)
    return {};
  // With a limit, a refused claim can also mean that another owner has the rate lease.
  if (now < pacer_.paused_until()
      || (settings_.calls_per_second == 0 && now < permit_.next_claim()))
    return {.is_paused = true};
  const auto wait = now - std::min(schedule_.next_due(), now);
  return {saturation_.is_saturated(now) && wait >= saturation_meter::wait_min ? wait : duration{}};
}

call_report call_queue::report() const {
  auto result = report_;
  result.overflows += withdrawals_.overflows();
  result.running = result.overdue = schedule_.overdue_slots();
  if (is_released_) // The next owner counts the leased calls.
    return result;
  result.open = schedule_.calls().size();
  result.failing = schedule_.failing();
  result.running = schedule_.taken_slots() + schedule_.leased().size();
  if (result.open > 0) {
    const auto& [id, oldest] = *schedule_.calls().begin();
    result.oldest_position = id.position;
    result.oldest_sent_at = oldest.sent_at;
    result.oldest_error = oldest.last_error;
  }
  return result;
}

void call_queue::add_plans(std::span<const std::int64_t> positions,
                           std::vector<planned_attempt>& plans, time_point now) const {
  const auto add_waiting = [&](std::int64_t position, time_point due) {
    const auto left = std::max({due, next_paced_start(), now}) - now;
    plans.push_back(
        {inbox_.key, position, false, std::chrono::ceil<std::chrono::milliseconds>(left).count()});
  };
  for (const auto position : positions) {
    const auto call = schedule_.calls().lower_bound({position, 0});
    const bool is_open = call != schedule_.calls().end() && call->first.position == position;
    if (position == 0 && schedule_.next_due() != never)
      add_waiting(0, schedule_.next_due());
    else if (is_open && call->second.current == queued_call::stage::waiting)
      add_waiting(position, call->second.due);
    else if (is_open)
      plans.push_back({inbox_.key, position, true});
  }
}

} // namespace caf_gossip::detail
