#include "caf_gossip/entities/services/call_queue.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <memory>

#include "caf_gossip/entities/effects/message_history.hpp"
#include "caf_gossip/entities/hashed_key.hpp"
#include "caf_gossip/entities/stored_call.hpp"
#include "caf_gossip/entities/trace_suffix.hpp"

namespace caf_gossip::detail {

namespace {

/// How often a held call, or a call that may be poison, is judged again.
constexpr std::chrono::seconds call_recheck{2};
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

void call_queue::note(time_point now) {
  is_running_ = true;
  finder_.note(now);
}

void call_queue::reread() {
  is_running_ = true;
  held_until_.clear();
  finder_.rewind();
}

std::optional<std::int64_t> call_queue::hold(std::span<const std::int64_t> positions,
                                             time_point until, time_point now) {
  std::erase_if(held_until_, [now](const auto& held) { return held.second <= now; });
  std::optional<std::int64_t> in_progress;
  for (const auto position : positions) {
    held_until_[position] = until;
    const auto& calls = schedule_.calls();
    for (auto call = calls.lower_bound({position, 0});
         call != calls.end() && call->first.position == position; ++call)
      if (call->second.current != queued_call::stage::waiting)
        in_progress = position;
  }
  return in_progress;
}

bool call_queue::is_held(inbox_id call, time_point now) const {
  const auto held = held_until_.find(call.position);
  return held != held_until_.end() && now < held->second;
}

void call_queue::release() {
  is_running_ = is_searching_ = false;
  while (!schedule_.calls().empty()) {
    const auto& [id, call] = *schedule_.calls().begin();
    if (call.current != queued_call::stage::waiting)
      store(id, false);
    schedule_.erase(id);
  }
  writer_.clear();
  finder_ = {};
}

// -- outcomes -------------------------------------------------------------------------------------

void call_queue::finish(const entity_action::start_call& call, attempt_outcome outcome,
                        time_point now) {
  using kind = attempt_outcome::kind;
  const call_attempt attempt{call.request->id, call.attempt};
  schedule_.release(attempt);
  const auto* known = schedule_.find(attempt.call);
  if (known == nullptr || known->current == queued_call::stage::finished)
    return;
  if (const auto& caller = call.request->sender; outcome.result == kind::response) {
    schedule_.finish(attempt.call);
    writer_.add(attempt.call, {caller, shard_of(caller.key, context_.config.shards),
                               std::move(outcome.content), call.request->context});
  } else if (outcome.result == kind::committed) {
    context_.receivers.push_back(caller);
    complete(attempt.call);
  } else if (outcome.result == kind::poison) {
    park(attempt.call, outcome.content);
  } else if (schedule_.is_current(attempt)) {
    fail(attempt.call, outcome.content, outcome.result == kind::lost_host, now);
  }
}

void call_queue::expire(time_point now) {
  while (const auto attempt = schedule_.take_timeout(now))
    if (schedule_.is_current(*attempt))
      fail(attempt->call,
           "no response within the timeout of "
               + std::to_string(settings_.timeout / std::chrono::milliseconds{1}) + " ms",
           false, now);
}

void call_queue::fail(inbox_id call, const std::string& text, bool is_crash, time_point now) {
  ++report_.failed_attempts;
  schedule_.fail(call, text, is_crash, now);
  store(call, false);
}

void call_queue::complete(inbox_id call) {
  if (is_searching_)
    completed_since_search_.insert(call);
  ++report_.completed;
  ++context_.deliveries.delivered;
  schedule_.erase(call);
}

void call_queue::committed(const write_result& result, time_point now) {
  for (auto& [call, response] : writer_.committed(result.status, now)) {
    if (result.status == write_status::done) {
      context_.receivers.push_back(std::move(response.receiver));
      complete(call);
    } else if (schedule_.find(call) != nullptr) {
      fail(call, "the store has refused its response: " + result.reason, false, now);
    }
  }
}

// -- marks ----------------------------------------------------------------------------------------

void call_queue::store(inbox_id call, bool is_attempt) {
  const auto& known = *schedule_.find(call);
  const auto added = is_attempt ? 1U : 0U;
  const message_history history{.recoveries = static_cast<std::uint8_t>(known.crashes + added),
                                .reason = delay_reason::no_response};
  auto mark = history.recoveries == 0 ? message_mark::none : message_mark::suspected;
  if (history.recoveries >= call_schedule::crashes_max)
    mark = message_mark::isolated;
  context_.marks.add({inbox_, call, mark,
                      message_failure{known.attempts + added, known.last_error, history.packed()}});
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
  return is_running_ && !context_.is_paused
         && writer_.size() < responses_per_slot * settings_.concurrency;
}

time_point call_queue::search_due() const {
  return is_running_ && schedule_.calls().size() < settings_.calls_max ? finder_.next_read()
                                                                       : never;
}

time_point call_queue::query_due() const {
  if (!writer_.in_doubt().empty())
    return {};
  return std::min(search_due(), may_start() ? schedule_.next_start() : never);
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
  assert(starting_.empty() && verifying_.empty() && !is_searching_);
  while (const auto attempt = may_start() ? schedule_.reserve(now) : std::nullopt)
    if (admit(*attempt, now)) {
      store(attempt->call, true);
      reads.push_back(read_of_call(inbox_, starting_.emplace_back(*attempt).call));
    }
  for (const auto& [call, response] : writer_.in_doubt())
    reads.push_back(read_of_call(inbox_, verifying_.emplace_back(call)));
  is_searching_ = now >= search_due();
  if (is_searching_)
    reads.push_back(finder_.begin_read(inbox_, now));
}

void call_queue::on_pages(std::span<inbox_page> pages, time_point now) {
  auto page = pages.begin();
  for (const auto& attempt : std::exchange(starting_, {}))
    start(attempt, pages.empty() ? nullptr : &*page++, now);
  for (const auto call : std::exchange(verifying_, {}))
    if (auto gone = pages.empty() ? std::nullopt : writer_.resolve(call, has_call(*page++, call))) {
      context_.receivers.push_back(std::move(gone->receiver));
      complete(call);
    }
  if (std::exchange(is_searching_, false) && !pages.empty())
    add_calls(*page, now);
  completed_since_search_.clear();
}

void call_queue::start(const call_attempt& attempt, inbox_page* page, time_point now) {
  if (!schedule_.is_current(attempt)) {
    schedule_.release(attempt);
  } else if (page != nullptr && !has_call(*page, attempt.call)) {
    schedule_.release(attempt);
    schedule_.erase(attempt.call);
  } else if (page == nullptr || !is_running_ || is_held(attempt.call, now)) {
    schedule_.release(attempt);
    schedule_.postpone(attempt.call, {});
    store(attempt.call, false);
  } else {
    schedule_.begin(attempt, now);
    context_.actions.emplace_back(entity_action::start_call{
        inbox_.key, std::make_shared<const inbox_message>(std::move(page->messages.front())),
        attempt.number});
  }
}

void call_queue::add_calls(const inbox_page& page, time_point now) {
  for (const auto& message : page.messages) {
    if (completed_since_search_.contains(message.id))
      continue;
    const auto* known = schedule_.find(message.id);
    if (known == nullptr) {
      const auto crashes = crashes_of_call(message, page.has_details);
      const auto keyed = decode_stored_call(message.payload);
      schedule_.add(
          message.id,
          {.sent_at = message.sent_at,
           .last_error = crashes > 0 ? "a host has crashed during the call" : message.last_error,
           .attempts = message.attempts,
           .crashes = crashes,
           .trace_suffix = trace_suffix_of(keyed ? keyed->trace : message.context)},
          now);
    } else if (page.has_details && message.attempts == 0 && known->attempts > 0) {
      schedule_.reset(message.id, now); // An operator's retry.
    }
    schedule_.set_generation(message.id, finder_.generation());
  }
  report_.overflows += schedule_.calls().size() >= settings_.calls_max ? 1U : 0U;
  if (!finder_.on_page(page, now))
    return;
  for (auto next = schedule_.calls().begin(); next != schedule_.calls().end();)
    if (const auto& [id, call] = *next++;
        call.generation != finder_.generation() && call.current == queued_call::stage::waiting)
      schedule_.erase(id);
}

call_report call_queue::report() const {
  auto result = report_;
  result.open = schedule_.calls().size();
  result.failing = schedule_.failing();
  result.running = schedule_.taken_slots();
  result.overdue = schedule_.overdue_slots();
  if (result.open > 0) {
    const auto& [id, oldest] = *schedule_.calls().begin();
    result.oldest_position = id.position;
    result.oldest_sent_at = oldest.sent_at;
    result.oldest_error = oldest.last_error;
  }
  return result;
}

} // namespace caf_gossip::detail
