#include "caf_gossip/entities/turn/activation_machine.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"

namespace caf_gossip::detail {

namespace {

input_verdict admit_while_lent(input_kind kind) {
  if (kind == input_kind::passivate_at_once || kind == input_kind::kill)
    return input_verdict::stop;
  return kind == input_kind::resume ? input_verdict::run : input_verdict::wait;
}

/// Nothing may change the state during an `await`, unless the actor awaits a transaction.
bool may_suspend(const actor_facts& facts) {
  return !facts.is_restoring && !facts.has_streams
         && (!facts.is_awaiting || facts.awaits_transaction);
}

bool has_pending_input(const actor_port& actor) {
  return actor.waits_for_responses() || actor.has_mail();
}

} // namespace

activation_machine::activation_machine(const entity_config& config, std::string record,
                                       std::unique_ptr<item_map> items)
    : config_(config), turn_(config, std::move(record), std::move(items)) {}

// -- the executor ---------------------------------------------------------------------------------

bool activation_machine::set(executor_request request, bool value) {
  return ((value ? requests_.fetch_or(request) : requests_.fetch_and(~request)) & request) != 0;
}

bool activation_machine::request_passivation(passivation_mode mode, bool is_forgotten) {
  set(forgotten, is_forgotten);
  if (mode == passivation_mode::finish) {
    set(leaves_messages_unread, true);
    return false; // The signal to drain has been sent.
  }
  // Two signals to drain would wait for each other.
  return mode != passivation_mode::drain || !set(draining, true);
}

// -- admission ------------------------------------------------------------------------------------

input_verdict activation_machine::admit(const activation_input& input, const actor_facts& facts) {
  if (is_abandoned() || phase_ == machine_phase::closed
      || (phase_ == machine_phase::starting && facts.has_quit))
    return input_verdict::stop;
  if (phase_ == machine_phase::lent)
    return admit_while_lent(input.kind);
  switch (input.kind) {
    case input_kind::request:
    case input_kind::command:
    case input_kind::deletion:
      return admit_message(input, facts);
    case input_kind::response:
      if (!continues_work(input.request))
        break;
      if (!durable_->delivery.is_suspect)
        return run_from_baseline();
      return facts.awaits_other ? input_verdict::wait : run_with_permit();
    case input_kind::durable:
    case input_kind::suspect:
    case input_kind::permit:
    case input_kind::late_result:
      return admit_durable(input.kind, facts);
    case input_kind::suspend:
      return may_suspend(facts) ? input_verdict::run : input_verdict::wait;
    case input_kind::direct:
    case input_kind::wakeup:
    case input_kind::resume:
    case input_kind::passivate:
    case input_kind::passivate_at_once:
    case input_kind::kill:
      break;
  }
  return input_verdict::run;
}

input_verdict activation_machine::admit_message(const activation_input& input,
                                                const actor_facts& facts) {
  has_waiting_message_ =
      facts.is_awaiting && (has_waiting_message_ || input.kind == input_kind::request);
  const bool waits = (input.kind == input_kind::deletion && has_waiting_message_)
                     || has(leaves_messages_unread) || facts.has_quit
                     || (facts.is_restoring && input.is_urgent);
  return waits ? input_verdict::wait : input_verdict::run;
}

input_verdict activation_machine::admit_durable(input_kind kind, const actor_facts& facts) {
  if (kind == input_kind::permit && permit_ == turn_permit::requested) {
    permit_ = turn_permit::granted;
    return input_verdict::absorbed;
  }
  const bool is_suspect = kind == input_kind::suspect;
  if (has(leaves_messages_unread) || facts.is_restoring || !turn_.is_live() || facts.has_quit
      || facts.is_awaiting)
    return is_suspect && return_permit() ? input_verdict::return_permit : input_verdict::wait;
  return is_suspect ? run_with_permit() : run_from_baseline();
}

input_verdict activation_machine::run_with_permit() {
  if (permit_ == turn_permit::granted)
    return run_from_baseline();
  return std::exchange(permit_, turn_permit::requested) == turn_permit::returned
             ? input_verdict::request_permit
             : input_verdict::wait;
}

input_verdict activation_machine::run_from_baseline() {
  return std::exchange(needs_baseline_, false) && turn_.failure() == nullptr
             ? input_verdict::commit_baseline_first
             : input_verdict::run;
}

bool activation_machine::return_permit() {
  if (permit_ != turn_permit::granted)
    return false;
  permit_ = turn_permit::returned;
  return true;
}

// -- turns ----------------------------------------------------------------------------------------

void activation_machine::begin(const activation_input& input, request_number last_request) {
  using enum input_kind;
  assert(phase_ != machine_phase::lent);
  last_request_ = last_request;
  is_durable_input_ = input.kind == durable || input.kind == suspect || input.kind == permit
                      || input.kind == late_result
                      || (input.kind == response && continues_work(input.request));
  turn_.begin(!is_durable_input_ && !input.has_requester);
}

void activation_machine::conclude(const actor_port& actor) {
  auto& handling = durable_->handling;
  if (!turn_.is_live())
    return;
  const bool is_own_turn = handled_message() != nullptr;
  if (is_own_turn)
    handling.add_requests(last_request_, actor.last_request());
  const auto exit_reason = actor.exit_reason();
  const bool is_waiting =
      actor.has_continuation([&](request_number request) { return handling.has_request(request); });
  // Another turn ends the attempt only if it has cancelled the last request.
  if (!is_own_turn && (is_waiting || exit_reason))
    return;
  if (exit_reason && !exit_reason->empty() && !durable_->is_refused)
    retry_durable("the entity has terminated: " + *exit_reason);
  if (!handling.conclude(turn_, is_waiting && !has_barrier()))
    return;
  concluded_ = std::move(durable_);
  concluded_->call.conclude(turn_, actor.time_of_day());
  report_loss(*concluded_);
}

void activation_machine::report_loss(message_work& work) {
  if (const auto loss = work.call.take_loss())
    turn_.work().report(work_mark::of(*work.delivery.message), loss->text);
}

void activation_machine::respond(message_work& work, const handler_result& result) {
  if (result.reply.empty()) {
    work.call.lose({result.code, result.text});
    return report_loss(work);
  }
  work.last_turn = turn_.number();
  work.is_refused = result.is_error();
  work.call.respond(turn_, result.reply);
}

turn_result activation_machine::finish() {
  auto result = turn_.finish();
  is_committed_ = !result.failure;
  needs_baseline_ |= result.failure.has_value();
  if (phase_ == machine_phase::starting)
    enter(machine_phase::serving);
  return result;
}

bool activation_machine::clean_up(actor_port& actor) {
  if (!concluded_)
    return is_durable_input_ && durable_ && durable_->delivery.is_suspect && return_permit();
  const auto work = std::move(concluded_);
  permit_ = turn_permit::granted;
  if (is_committed_)
    work->is_consumed = !work->is_refused;
  else // They would change the state beside the next attempt.
    actor.drop_continuations(
        [&](request_number request) { return work->handling.has_request(request); });
  return false;
}

// -- inputs ---------------------------------------------------------------------------------------

void activation_machine::begin_keyed(std::shared_ptr<const keyed_call> call) {
  keyed_ = std::move(call);
}

void activation_machine::end_keyed(bool is_handled) {
  keyed_calls_.clear();
  if (auto call = std::move(keyed_); is_handled)
    turn_.add_receipt(std::move(call));
}

work_ref activation_machine::begin_durable(durable_delivery delivery) {
  passivation_.note_delivery();
  passivation_.note_activity(false);
  if (needs_no_handler(turn_.header(), delivery.message->payload)) {
    consume_without_handler(turn_, *delivery.message);
    return nullptr;
  }
  const auto id = delivery.message->id;
  call_handling call{*delivery.message, turn_.number()};
  durable_ = std::make_shared<message_work>(
      message_work{std::move(delivery), durable_handling{id}, std::move(call), turn_.number()});
  return durable_;
}

void activation_machine::retry_durable(const std::string& reason,
                                       std::optional<delay_reason> excuse) {
  if (excuse)
    durable_->handling.excuse(*excuse);
  turn_.fail({errc::entity_failed, "a durable message failed: " + reason});
}

void activation_machine::take_result(const work_ref& work, const handler_result& result) {
  const bool is_open = work == durable_;
  const bool has_reply = !result.reply.empty();
  if (!turn_.is_live() || phase_ == machine_phase::lent)
    return;
  if (is_request(work->delivery.message->payload)
      && (is_open ? result.kind != result_kind::unhandled : work->is_consumed))
    return respond(*work, result);
  if (!(is_open ? has_reply || result.is_error() : has_reply && work->is_consumed))
    return;
  work->last_turn = turn_.number();
  work->is_refused = true;
  work->is_consumed = false;
  // A program need not handle `returned`, so no later release can be expected to end the wait.
  if (is_open && result.kind == result_kind::unhandled)
    retry_durable("no handler matches it",
                  has_reply ? std::optional{delay_reason::unknown_message} : std::nullopt);
  else if (const auto sent = reply_to(turn_, *work->delivery.message, result); !sent)
    turn_.fail(sent.error());
}

void activation_machine::begin_continuation(request_number request, const response_facts& response,
                                            const actor_port& actor) {
  durable_->last_turn = turn_.number();
  durable_->handling.begin_continuation(request);
  // A timeout can still arrive after the response.
  if (response.excuse
      && actor.has_continuation([&](request_number open) { return open == request; }))
    durable_->handling.excuse(*response.excuse);
}

activation_machine::wakeup_step activation_machine::wake(wake_time woken_at,
                                                         const std::vector<reminder_id>& postponed,
                                                         const actor_facts& facts,
                                                         const actor_port& actor,
                                                         const reminder_handler& fire) {
  if (woken_at == no_wake)
    reactivation_.expire();
  if (facts.is_restoring)
    return wakeup_step::skipped;
  if (woken_at == no_wake || facts.has_quit)
    return wakeup_step::done;
  const bool is_first_input = !passivation_.has_taken_input();
  passivation_.note_delivery();
  reactivation_.cancel();
  // The signal may have waited in the mailbox.
  wakeup_outcome outcome{woken_at, postponed, std::max(woken_at, actor.time_of_day())};
  if (const auto* due =
          has(draining) ? nullptr : due_reminder(turn_.header(), outcome.now, postponed)) {
    outcome.fired = {due->name, due->due};
    if (!fire(reminder_entry{*due}, outcome.now))
      return wakeup_step::skipped;
  } else if (is_first_input && config_.tracks_changes() && has_pending_input(actor)) {
    reactivation_.defer(std::move(outcome));
    return wakeup_step::deferred;
  }
  turn_.note_wakeup(std::move(outcome));
  return wakeup_step::done;
}

void activation_machine::begin_reminder(const reminder_entry& fired, wake_time now) {
  advance_reminder(turn_.edit_header(), fired.name, now); // The handler may set it again.
}

void activation_machine::keep_reminder(const reminder_entry& fired) {
  (void)put_reminder(turn_.edit_header(), fired);
}

void activation_machine::try_finish_reactivation(const actor_port& actor) {
  if (const auto outcome =
          reactivation_.take(has_pending_input(actor), turn_.header(), actor.time_of_day()))
    turn_.note_wakeup(std::move(*outcome));
}

passivation_state::step activation_machine::on_passivation(passivation_mode mode,
                                                           const actor_port& actor) {
  return passivation_.on_signal(mode, actor.waits_for_responses()
                                          || (!has(leaves_messages_unread) && actor.has_mail()));
}

// -- phases ---------------------------------------------------------------------------------------

void activation_machine::enter(machine_phase next) {
  using phase = machine_phase;
  assert(phase_ != phase::closed && next != phase::starting && next != phase::abandoned);
  assert(next != phase::lent || phase_ == phase::serving);
  assert(next != phase::serving || phase_ != phase::stopping);
  assert(next != phase::stopping || phase_ != phase::lent);
  phase_ = next;
  if (next == phase::stopping || next == phase::closed)
    durable_.reset();
}

bool activation_machine::may_lend(bool has_quit) const {
  return phase() == machine_phase::serving && turn_.is_live() && !turn_.is_running() && !has_quit;
}

void activation_machine::lend() {
  enter(machine_phase::lent);
}

void activation_machine::end_loan(bool is_reloaded) {
  enter(machine_phase::serving);
  needs_baseline_ |= is_reloaded;
  turn_.prepare(turn_end::skipped, [] { return serialized_state{}; });
}

void activation_machine::succeed(activation_machine& predecessor) {
  assert(phase_ == machine_phase::starting && predecessor.phase() == machine_phase::closed);
  requests_ = predecessor.requests_.load();
  permit_ = predecessor.permit_;
  reactivation_ = std::move(predecessor.reactivation_);
  turn_.take_items(predecessor.turn_);
}

void activation_machine::stop() {
  enter(machine_phase::stopping);
}

turn_result activation_machine::close(const error& reason, std::unique_ptr<entity_payload> marker) {
  enter(machine_phase::closed);
  return turn_.close(reason, std::move(marker));
}

// -- for handlers ---------------------------------------------------------------------------------

bool activation_machine::allows_effects() const {
  return turn_.is_live() && phase_ != machine_phase::stopping && phase_ != machine_phase::lent;
}

const inbox_message* activation_machine::handled_message() const {
  return durable_ && durable_->last_turn == turn_.number() ? durable_->delivery.message.get()
                                                           : nullptr;
}

bool activation_machine::checks_backlog() const {
  return handled_message() == nullptr || !durable_->delivery.is_retry;
}

expected<void> activation_machine::send(expected<outbox_message> message) {
  auto sent = message.and_then([&](auto& encoded) { return turn_.send(std::move(encoded)); });
  if (sent)
    return sent;
  // The retry counts if another limit is the cause.
  if (handled_message() != nullptr && checks_backlog() && sent.error().code == errc::limit_reached)
    durable_->handling.excuse(delay_reason::inbox_full);
  if (handled_message() != nullptr && sent.error().code == errc::wrong_protocol)
    durable_->handling.excuse(delay_reason::unknown_message); // The upgrade of a host ends it.
  turn_.fail(sent.error());
  return sent;
}

expected<call_number> activation_machine::defer(wake_time now, std::uint64_t seed) {
  if (handled_message() != nullptr && is_request(handled_message()->payload))
    return durable_->call.defer(turn_, now, seed);
  return open_token(turn_, handled_call(), now, seed);
}

expected<std::string> activation_machine::idempotency_key(const row_id& entity) {
  if (!keyed_ && handled_message() == nullptr)
    return fail(errc::invalid_state,
                "only the handler of a keyed request or a durable message has an idempotency key");
  auto source = entity.type + '\0' + std::to_string(entity.key.size()) + ' ' + entity.key;
  if (keyed_) {
    source += keyed_->id;
  } else {
    const auto [position, tag] = handled_message()->id;
    source += 'm' + std::to_string(position) + ' ' + std::to_string(tag);
  }
  std::string digits;
  for (const char half : {'0', '1'}) {
    source.insert(source.begin(), half);
    const auto hash = hash_bytes(source.data(), source.size());
    for (unsigned shift = 0; shift < 64; shift += 4)
      digits.push_back("0123456789abcdef"[hash >> shift & 15U]);
  }
  return digits;
}

expected<std::optional<std::string>> activation_machine::derive_key(const row_id& entity,
                                                                    const std::string& target) {
  const auto key = idempotency_key(entity);
  if (!key)
    return std::nullopt;
  const auto number = keyed_ ? keyed_calls_[target]++ : durable_->handling.number_call(target);
  if (!number)
    return fail(
        errc::invalid_state,
        "concurrent continuations of a durable message call the same entity or transaction, "
        "so each needs a key: once(handle, *idempotency_key(self) + suffix)");
  return *key + std::to_string(*number);
}

} // namespace caf_gossip::detail
