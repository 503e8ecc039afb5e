#include "caf_gossip/entities/turn/work_table.hpp"

#include <algorithm>
#include <cassert>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"
#include "caf_gossip/entities/receipt_hold.hpp"
#include "caf_gossip/entities/request_format.hpp"

namespace caf_gossip::detail {

namespace {

work_mark untraced_mark_of(const message_work& work) {
  if (work.delivery.message)
    return work_mark::of(*work.delivery.message);
  return work.key ? work_mark::of(*work.key, work.description)
                  : work_mark::of(std::string_view{work.description});
}

work_mark mark_of_work(const message_work& work) {
  auto mark = untraced_mark_of(work);
  mark.origin += work.trace_suffix;
  return mark;
}

/// A blocking call has ended before the handler goes on.
void add_doubt(message_work& work, const blocking_call* ended) {
  if (ended != nullptr)
    work.doubt = std::max(work.doubt, ended->doubt());
}

} // namespace

const message_work* work_table::of_request(request_number request) const {
  const auto found = requests_.find(request);
  return found != requests_.end() ? found->second.get() : nullptr;
}

bool work_table::has_waiting_caller(wake_time now) const {
  return std::ranges::any_of(works_, [now](const auto& entry) {
    const auto& work = *entry.second;
    return work.key ? receipt_hold::earliest_end(work.key->expires_at) > now
                    : work.reply && work.reply->promise() != 0;
  });
}

bool work_table::runs(const message_work& work) const {
  return work.last_turn == turn_.number();
}

bool work_table::has_crashed() const {
  return draft_.exit_reason && !draft_.exit_reason->empty();
}

work_facts work_table::facts_of(const message_work& work, work_moment moment) const {
  return {.moment = moment,
          .origin = work.origin,
          .status = work.status,
          .promise = work.promise,
          .doubt = work.doubt,
          .is_durable_request = work.delivery.message && is_request(work.delivery.message->payload),
          .is_repeatable = work.is_repeatable(),
          .has_open_requests = !work.requests.empty(),
          .has_plain_requests = work.has_plain_requests,
          .has_effects = work.effects > 0,
          .role = work.first_turn == turn_.number() ? turn_role::handler
                  : runs(work)                      ? turn_role::continuation
                                                    : turn_role::other_work,
          .failure = turn_.failure() == nullptr ? turn_failure::none
                     : draft_.repeats           ? turn_failure::repeated
                     : draft_.has_thrown        ? turn_failure::thrown
                                                : turn_failure::aborted,
          .fate = has_crashed()        ? actor_fate::crashes
                  : draft_.exit_reason ? actor_fate::terminates
                                       : actor_fate::stays,
          .response = draft_.response,
          .closes_promise = work.result_turn == turn_.number(),
          .lingers = draft_.lingers,
          .has_barrier = draft_.has_barrier,
          .ends_attempt = draft_.ends_attempt};
}

std::string work_table::text_of(work_problem problem, const std::string& cause) const {
  switch (problem) {
    case work_problem::none:
      break;
    case work_problem::passed_on_doubt:
      return "its handler has passed on an unknown outcome (" + cause + ")";
    case work_problem::refused_in_doubt:
      return "it was refused, although a request of its handler may have taken effect";
    case work_problem::failed_after_call:
      return "a continuation has failed after a call had left: " + failure_text();
    case work_problem::failed_after_commit:
      return "a later turn has failed: " + failure_text();
    case work_problem::cut_off:
      return turn_.is_deleting() ? "the entity was deleted"
                                 : "its activation has terminated before a response";
    case work_problem::lost_response:
      return cause;
  }
  return {};
}

std::string work_table::failure_text() const {
  return turn_.failure() != nullptr ? turn_.failure()->text : draft_.exit_reason.value_or("");
}

// -- start and end --------------------------------------------------------------------------------

const work_ref& work_table::begin(work_origin origin) {
  auto& work = draft_.work = std::make_shared<message_work>();
  work->id = ++last_id_;
  work->origin = origin;
  work->first_turn = work->last_turn = turn_.number();
  if (origin == work_origin::durable || origin == work_origin::keyed) {
    work->promise = promise_status::open;
    work->numbers.emplace();
  }
  works_.emplace_hint(works_.end(), work->id, work);
  touched_.push_back(work);
  return work;
}

void work_table::end(message_work& work) {
  work.status = work_status::ended;
  close_requests(work);
  work.key.reset();
  work.calls.clear();
  if (unconsumed_.get() == &work)
    unconsumed_.reset();
  works_.erase(work.id);
}

void work_table::give_up(message_work& work) {
  assert(work.status == work_status::tentative);
  for (const auto& [request, call] : work.requests)
    obsolete_.insert(request);
  if (work.key)
    turn_.withdraw_receipt(work.key);
  end(work);
}

work_ref work_table::begin_keyed(std::shared_ptr<const keyed_call> call, std::string_view values) {
  const auto& work = begin(work_origin::keyed);
  work->key = std::move(call);
  if (values.size() <= work_mark::message_bytes_max)
    work->description = values;
  return work;
}

void work_table::cancel_keyed() {
  end(*std::exchange(draft_.work, nullptr));
}

work_ref work_table::begin_durable(durable_delivery delivery) {
  if (const auto earlier = unconsumed_) // The core has given up its round.
    give_up(*earlier);
  unconsumed_ = begin(work_origin::durable);
  unconsumed_->reply.emplace(*delivery.message, turn_.number());
  unconsumed_->delivery = std::move(delivery);
  return unconsumed_;
}

void work_table::begin_reminder(const std::string& name) {
  begin(work_origin::reminder)->description = "the reminder " + in_quotes(name);
}

bool work_table::begin_continuation(request_number request, const response_facts& response,
                                    const actor_port& actor) {
  auto entry = requests_.extract(request);
  auto& work = *touched_.emplace_back(std::move(entry.mapped()));
  const auto call = std::move(work.requests.extract(request).mapped());
  if (!actor.has_continuation([&](request_number open) { return open == request; })) {
    if (call) // The entity has cancelled the request.
      call->settle(turn_, false);
    return true;
  }
  draft_.work = touched_.back();
  draft_.response = response;
  draft_.continued = call;
  draft_.has_siblings = !work.requests.empty();
  work.last_turn = turn_.number();
  if (call)
    work.doubt = std::max(work.doubt, call->doubt());
  if (response.outcome == response_outcome::unknown)
    work.doubt = std::max(work.doubt, call_doubt::unknown_outcome);
  else if (response.outcome == response_outcome::refused && work.effects > 0)
    --work.effects;
  if (response.excuse)
    work.delay =
        work.doubt == call_doubt::failed_call ? delay_reason::handler_failed : *response.excuse;
  if (work.key && work.key->expires_at <= actor.time_of_day()) {
    work.has_stable_keys = false;
    work.numbers.reset();
  }
  if (work.numbers)
    work.numbers->begin_continuation(request);
  if (response.outcome != response_outcome::key_mismatch || !call || !call->has_derived_key())
    return true;
  // The continuation would take it for a refusal, although the earlier call has taken effect.
  obsolete_.insert(request);
  work.delay = delay_reason::handler_failed;
  turn_.fail({errc::entity_failed, "an earlier run of the handler has made a different request "
                                   "with the same derived key; repeat calls with equal values"});
  return false;
}

void work_table::stop() {
  draft_.exit_reason = "";
  if (const auto work = unconsumed_)
    give_up(*work);
}

// -- results --------------------------------------------------------------------------------------

void work_table::excuse(delay_reason reason) {
  if (draft_.work)
    draft_.work->delay = reason;
}

void work_table::retry_durable(const std::string& reason, std::optional<delay_reason> excuse) {
  if (excuse)
    unconsumed_->delay = *excuse;
  turn_.fail({errc::entity_failed, "a durable message failed: " + reason});
}

void work_table::take_result(const work_ref& work, const handler_result& result) {
  if (work->status == work_status::ended || work->promise != promise_status::open)
    return;
  work->promise = result.kind == result_kind::dropped ? promise_status::dropped
                  : result.is_error()                 ? promise_status::refused
                                                      : promise_status::fulfilled;
  work->result_turn = turn_.number();
  if (work != draft_.work)
    touched_.push_back(work);
  else
    add_doubt(*work, draft_.last_blocking_call.get());
  auto facts = facts_of(*work, work_moment::result);
  facts.result = &result;
  const auto [step, problem] = judge(facts);
  if (problem != work_problem::none)
    work->problem = text_of(problem, result.text);
  if (step == work_step::repeat && work->origin == work_origin::keyed) {
    draft_.repeats = turn_.failure() == nullptr;
    turn_.fail({errc::entity_failed, work->problem});
  } else if (step == work_step::repeat) {
    retry_durable(work->problem, work->doubt == call_doubt::failed_call
                                     ? delay_reason::handler_failed
                                     : delay_reason::no_response);
  } else if (step == work_step::proceed && work->origin == work_origin::durable) {
    if (problem == work_problem::passed_on_doubt && !result.reply.empty())
      work->problem += ", so it was returned to its sender";
    take_durable_result(*work, result);
  }
}

void work_table::take_durable_result(message_work& work, const handler_result& result) {
  const auto& message = *work.delivery.message;
  const bool is_tentative = work.status == work_status::tentative;
  const bool has_reply = !result.reply.empty();
  if (is_tentative && result.kind == result_kind::unhandled && is_event(message.payload))
    return retry_durable("no handler matches the event or a request of its handler; add one, or "
                         "call `follow` with event_types or skip_unhandled",
                         delay_reason::unknown_message);
  // A program need not handle `returned`, so no later release can be expected to end the wait.
  if (is_tentative && result.kind == result_kind::unhandled)
    return retry_durable("no handler matches it",
                         has_reply ? std::optional{delay_reason::unknown_message} : std::nullopt);
  if (is_request(message.payload))
    return has_reply ? work.reply->respond(turn_, result.reply)
                     : work.reply->lose({result.code, result.text});
  const auto sent = reply_to(turn_, message, result);
  if (!sent && (is_tentative || has_reply))
    turn_.fail(sent.error());
  else if (!sent)
    work.problem = sent.error().text;
}

expected<call_number> work_table::defer(wake_time now, std::uint64_t seed) {
  auto* const work = draft_.work.get();
  if (work == nullptr)
    return open_token(turn_, nullptr, now, seed);
  work->promise = promise_status::fulfilled;
  if (work->reply && is_request(work->delivery.message->payload))
    return work->reply->defer(turn_, now, seed);
  return open_token(turn_, work->key.get(), now, seed);
}

// -- requests and calls ---------------------------------------------------------------------------

expected<std::optional<unsigned>> work_table::number_call(const std::string& target) {
  auto* const work = draft_.work.get();
  if (work == nullptr || !work->numbers)
    return std::nullopt;
  const auto number = work->numbers->next(target);
  if (!number && work == unconsumed_.get())
    return fail(
        errc::invalid_state,
        "concurrent continuations of a durable message call the same entity or transaction, "
        "so each needs a key: once(handle, *idempotency_key(self) + suffix)");
  // A keyed request commits instead, before a concurrent continuation can call the same target.
  if (work->key && (!number || (draft_.has_siblings && work->status == work_status::tentative)))
    work->has_stable_keys = false;
  return number;
}

call_ref work_table::hold_call(request_number request, stored_call call, bool is_delegated) {
  if (!draft_.work)
    begin(work_origin::call)->description =
        "the work after a keyed call to " + in_quotes(call.type.empty() ? call.target : call.type);
  auto& work = *draft_.work;
  // Its receipt is no longer held once the message is consumed.
  call.expires_at = receipt_hold::earliest_end(call.expires_at);
  auto held = std::make_shared<nested_call>(++last_id_, std::move(call), request != 0);
  work.has_keyed_calls = true;
  work.calls.push_back(held);
  ++work.new_effects;
  if (is_delegated)
    draft_.delegated = held;
  if (request != 0) {
    work.requests.emplace(request, held);
    requests_.emplace(request, draft_.work);
  }
  return held;
}

void work_table::note_blocking_call(std::shared_ptr<const blocking_call> call) {
  if (!draft_.work)
    begin(work_origin::call)->description = call->origin();
  if (draft_.work->origin == work_origin::durable) {
    draft_.work->has_keyed_calls |= call->has_derived_key();
    add_doubt(*draft_.work, std::exchange(draft_.last_blocking_call, call).get());
  }
  // The inbox repeats its message, whose handler then gets the stored response.
  if (draft_.work != unconsumed_ || (!call->has_derived_key() && !draft_.work->has_read_key))
    draft_.blocking_calls.push_back(std::move(call));
}

void work_table::report_blocking_calls(const std::string& failure) {
  const auto calls = std::exchange(draft_.blocking_calls, {});
  const auto first = std::ranges::find_if(calls, &blocking_call::may_have_effect);
  if (first == calls.end())
    return;
  auto mark = work_mark::of(std::string_view{(*first)->origin()});
  if (draft_.work)
    mark.origin += draft_.work->trace_suffix;
  turn_.work().report(std::move(mark), "it was rolled back after the call had left: " + failure);
}

void work_table::add_requests(const work_ref& work, const actor_port& actor) {
  const auto last = actor.last_request();
  if (last == draft_.last_request)
    return;
  if (work->numbers)
    work->numbers->add_requests(last);
  for (auto request = draft_.last_request + 1; request <= last; ++request)
    if (requests_.emplace(request, work).second) {
      work->requests.emplace(request, nullptr);
      work->has_plain_requests = true;
      work->new_effects += work->has_read_key ? 1U : 0U;
    }
}

void work_table::close_requests(message_work& work, request_number after) {
  for (auto next = work.requests.upper_bound(after); next != work.requests.end();
       next = work.requests.erase(next)) {
    requests_.erase(next->first);
    if (next->second)
      next->second->settle(turn_, false);
  }
}

void work_table::close_cancelled(const work_ref& work, const actor_port& actor) {
  const auto is_own = [&](request_number request) { return work->requests.contains(request); };
  if (work->requests.empty() || actor.has_continuation(is_own))
    return;
  close_requests(*work);
  touched_.push_back(work);
}

// -- the end of a turn ----------------------------------------------------------------------------

void work_table::prepare(const turn_facts& facts, const actor_port& actor) {
  static_cast<turn_facts&>(draft_) = facts;
  draft_.exit_reason = actor.exit_reason();
  if (draft_.work) {
    add_requests(draft_.work, actor);
    add_doubt(*draft_.work, draft_.last_blocking_call.get());
  }
  if (draft_.work && draft_.work->first_turn == turn_.number())
    draft_.work->trace_suffix = actor.trace_suffix();
  if (draft_.exit_reason && draft_.work) {
    // The actor stays for the requests that it has made after `quit()`.
    auto dropped = actor.last_request();
    while (dropped > facts.last_request
           && actor.has_continuation([&](request_number open) { return open == dropped; }))
      --dropped;
    draft_.lingers = dropped != actor.last_request();
    close_requests(*draft_.work, dropped);
  } else if (!draft_.exit_reason && !requests_.empty()) {
    for (const auto& work : {draft_.work, unconsumed_})
      if (work)
        close_cancelled(work, actor);
    while (!requests_.empty() && !actor.waits_for_responses())
      close_cancelled(work_ref{requests_.begin()->second}, actor);
  }
  if (unconsumed_)
    conclude_attempt(actor);
  if (turn_.has_deferred_receipts())
    draft_.now = actor.time_of_day();
}

void work_table::conclude_attempt(const actor_port& actor) {
  auto& work = *unconsumed_;
  auto facts = facts_of(work, work_moment::preparation);
  facts.changes = !turn_.changes_nothing();
  const auto step = judge(facts).step;
  if (step == work_step::proceed)
    return;
  if (step == work_step::repeat)
    retry_durable("the entity has terminated: " + *draft_.exit_reason, std::nullopt);
  turn_.consume(work.delivery.message->id, work.delay);
  work.reply->conclude(turn_, work.reply->is_open() ? actor.time_of_day() : 0);
  draft_.ends_attempt = true;
  if (!runs(work))
    touched_.push_back(unconsumed_);
}

void work_table::finish() {
  if (touched_.empty() && !draft_.exit_reason)
    return;
  if (draft_.work && turn_.failure() == nullptr
      && std::ranges::any_of(draft_.blocking_calls, &blocking_call::may_have_effect))
    ++draft_.work->effects;
  if (draft_.exit_reason)
    for (const auto& [id, work] : works_)
      touched_.push_back(work);
  std::ranges::sort(touched_, {}, [](const work_ref& work) { return work->id; });
  touched_.erase(std::unique(touched_.begin(), touched_.end()), touched_.end());
  const bool changes = !touched_.empty() && !turn_.changes_nothing();
  const bool changes_baseline = changes && !turn_.keeps_baseline();
  if (draft_.continued)
    draft_.continued->settle(turn_, turn_.failure() == nullptr && (changes || !has_crashed()));
  if (draft_.repeats)
    turn_.spare_open_requests();
  for (const auto& work : touched_) {
    if (work->status == work_status::tentative)
      follow_tentative(
          *work, runs(*work) && (work->origin == work_origin::keyed ? changes_baseline : changes));
    if (work->status == work_status::committed)
      follow_committed(*work);
    work->effects += std::exchange(work->new_effects, 0);
    if (work->calls.size() > 2 * work->requests.size())
      std::erase_if(work->calls, [](const call_ref& call) { return call->is_over(); });
  }
  if (turn_.failure() != nullptr)
    report_blocking_calls(failure_text());
  assert(!draft_.exit_reason || works_.empty());
  if (draft_.exit_reason && turn_.has_open_work())
    turn_.work().interrupt_all("its activation has terminated");
  touched_.clear();
  draft_ = {};
}

void work_table::follow_tentative(message_work& work, bool changes) {
  auto facts = facts_of(work, work_moment::conclusion);
  facts.changes = changes;
  const auto [step, problem] = judge(facts);
  if (problem != work_problem::none)
    turn_.work().report(mark_of_work(work), text_of(problem));
  switch (step) {
    case work_step::proceed:
    case work_step::withhold:
      if (work.key && facts.role == turn_role::handler)
        turn_.defer_receipt(work.key);
      return;
    case work_step::commit:
      return commit(work, changes);
    case work_step::repeat:
      return give_up(work);
    case work_step::end:
      if (!work.key)
        return end(work);
      turn_.commit_receipt(work.key, draft_.now + late_receipt_lifetime);
      return give_up(work);
  }
}

void work_table::commit(message_work& work, bool changes) {
  work.status = work_status::committed;
  if (work.origin == work_origin::durable)
    unconsumed_.reset();
  if (!work.key)
    return;
  // No change depends on that call, so its failure is final for the requester.
  if (!changes && std::erase(work.calls, draft_.delegated) > 0)
    draft_.delegated->claim_key();
  if (work.first_turn == turn_.number())
    turn_.add_receipt(work.key);
  else
    turn_.commit_receipt(work.key, draft_.now + late_receipt_lifetime);
  if (work.is_open())
    work.key = std::make_shared<keyed_call>(*work.key);
}

void work_table::follow_committed(message_work& work) {
  if (turn_.failure() == nullptr)
    for (const auto& call : work.calls)
      call->store(turn_, config_.type);
  else if (runs(work))
    close_requests(work, draft_.last_request);
  work.calls.clear();
  const auto loss = work.reply ? work.reply->take_loss() : std::nullopt;
  auto facts = facts_of(work, work_moment::conclusion);
  facts.loses_response = loss.has_value();
  const auto [step, problem] = judge(facts);
  if (problem != work_problem::none)
    work.problem = text_of(problem, loss ? loss->text : "");
  if (!work.problem.empty()) {
    if (work.mark == mark_status::set)
      turn_.work().interrupt(work.id, work.problem);
    else if (work.mark == mark_status::absent)
      turn_.work().report(mark_of_work(work), work.problem);
    work.mark = mark_status::reported;
  }
  if (step == work_step::end) {
    if (work.mark == mark_status::set)
      turn_.work().end(work.id);
    return end(work);
  }
  if (work.numbers && work.numbers->turns() > numbered_turns_max)
    work.numbers.reset();
  if (work.mark != mark_status::absent)
    return;
  if (!std::exchange(has_warned_, true))
    warning_ = untraced_mark_of(work).origin
               + ", which has committed with an open continuation or promise,";
  turn_.work().begin(work.id, mark_of_work(work));
  work.mark = mark_status::set;
}

void work_table::clean_up(actor_port& actor) {
  if (obsolete_.empty())
    return;
  actor.drop_continuations([&](request_number request) { return obsolete_.contains(request); });
  obsolete_.clear();
}

} // namespace caf_gossip::detail
