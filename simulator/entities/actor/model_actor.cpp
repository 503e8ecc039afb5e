#include "simulator/entities/actor/model_actor.hpp"

#include <algorithm>
#include <functional>
#include <utility>
#include <variant>

#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/turn/durable_calls.hpp"
#include "caf_gossip/entities/turn/mailbox_rules.hpp"

namespace caf_gossip::test {

namespace {

using detail::input_kind;

detail::response_facts facts_of_response(const model_response& response) {
  detail::response_facts facts;
  if (response.value)
    return facts;
  facts.outcome = has_unknown_outcome(response) ? detail::response_outcome::unknown
                                                : detail::response_outcome::refused;
  if (const auto code = response.value.error().code;
      code != errc::application_error && code != errc::entity_failed)
    facts.excuse = detail::delay_reason::no_response;
  return facts;
}

model_message decode_model_message(const std::string& payload, const promise_ref& promise) {
  using source = model_message::source;
  if (const auto request = detail::decode_request(payload))
    return {source::durable, std::string{request->values}, promise};
  if (const auto reply = detail::decode_reply(payload))
    return {source::response, reply->context, promise, decode_model_value(reply->response)};
  if (payload.starts_with(model_context::returned_prefix))
    return {source::returned, payload.substr(1), promise};
  return {source::durable, payload, promise};
}

} // namespace

model_actor::model_actor(const actor_environment& environment, model_program& program,
                         entity_action::activate& action)
    : self_(std::make_shared<model_context>(environment, action)),
      program_(program),
      core_(environment.core),
      machine_(self_->machine),
      turn_(machine_.turn()) {}

// -- the mailbox ----------------------------------------------------------------------------------

void model_actor::execute(entity_action::deliver& action) {
  const detail::mailbox_load load{self_->mailbox.requests(), 0};
  first_arrival_ = std::min(first_arrival_, self_->now());
  auto refusal = detail::mailbox_overflow(core_.settings(), load, 0);
  if (!refusal)
    refusal = detail::arrival_expiry(core_.settings(), load, self_->now() - first_arrival_);
  if (refusal)
    return self_->environment.respond(model_request::of(*action.message.payload).id,
                                      model_response::rejection(*refusal));
  self_->mailbox.push({{input_kind::request, true}, std::move(action.message), self_->now()});
}

void model_actor::execute(const entity_action::deliver_durable& action) {
  awaits_worker_ |= action.reports_start;
  const auto kind = !action.message     ? input_kind::permit
                    : action.is_suspect ? input_kind::suspect
                                        : input_kind::durable;
  const bool is_busy = action.message && self_->mailbox.requests() > 0;
  if (is_busy && !action.may_overtake)
    core_.durable_queued(action.key, self_->now());
  self_->mailbox.push({{.kind = kind, .is_urgent = is_busy && action.may_overtake}, action});
}

void model_actor::execute(const entity_action::wake& action) {
  awaits_worker_ = true;
  self_->mailbox.push({{input_kind::wakeup}, action});
}

void model_actor::execute(const entity_action::suspend&) {
  self_->mailbox.push({{input_kind::suspend}});
}

void model_actor::execute(const entity_action::resume& action) {
  self_->mailbox.push({{input_kind::resume}, action});
}

void model_actor::execute(const entity_action::passivate& action) {
  const auto kind = action.mode == passivation_mode::at_once ? input_kind::passivate_at_once
                                                             : input_kind::passivate;
  if (machine_.request_passivation(action.mode, action.is_forgotten))
    self_->mailbox.push(
        {{.kind = kind, .is_urgent = action.mode != passivation_mode::drain}, action.mode});
}

void model_actor::kill() {
  self_->mailbox.push({{.kind = input_kind::kill, .is_urgent = true}});
}

const model_input* model_actor::next_input() const {
  const bool is_gone = turn_.is_closed() || machine_.is_abandoned() || self_->has_crashed_host;
  return is_gone ? nullptr : self_->mailbox.next();
}

void model_actor::note_worker() {
  if (next_input() != nullptr && std::exchange(awaits_worker_, false))
    core_.wakeup_started(self_->id.key, self_->now());
}

void model_actor::work() {
  if (next_input() == nullptr)
    return;
  note_worker();
  if (!std::exchange(has_started_, true))
    start();
  self_->mailbox.consume_one(
      [this](const model_input& input) { return !turn_.is_closed() && consume(input); });
  if (turn_.is_closed() || machine_.is_lent())
    return;
  if (const auto limit = machine_.limit_restart(*self_))
    self_->after(*limit, [self = self_.get()] {
      self->post({{input_kind::passivate_at_once}, passivation_mode::at_once});
    });
  if (self_->waits_for_responses())
    return;
  if (const auto grace = machine_.begin_grace())
    self_->after(*grace, [self = self_.get()] {
      self->post({{input_kind::late_result}, [self] { self->machine.end_grace(); }});
    });
  if (!machine_.has_marked_work() && machine_.passivation().take_deferred_signal())
    self_->mailbox.push({{input_kind::passivate}, passivation_mode::drain});
}

// -- turns ----------------------------------------------------------------------------------------

void model_actor::start() {
  // Some state types do not serialize to the same bytes in each activation.
  const bool is_reproducible =
      core_.settings().has_effects() && self_->environment.world.random().below(2) == 0;
  turn_.start(is_reproducible ? *serialize() : std::nullopt);
  program_.run_factory(*self_);
  if (self_->facts(0).is_awaiting) // Its calls need a turn, and no other input may be admitted.
    self_->mailbox.push({{input_kind::late_result}, [] {}});
}

bool model_actor::consume(const model_input& input) {
  using verdict = detail::input_verdict;
  const auto facts = self_->facts(input.request);
  switch (machine_.admit(input, facts)) {
    case verdict::commit_baseline_first:
      commit_baseline();
      return turn_.is_live() && take_turn(input, facts);
    case verdict::run:
      if (!machine_.is_lent())
        return take_turn(input, facts);
      resume(std::get<entity_action::resume>(input.content).record);
      return true;
    case verdict::absorbed:
      return true;
    case verdict::wait:
      break;
    case verdict::return_permit:
      core_.durable_awaits(self_->id.key, self_->now());
      break;
    case verdict::request_permit:
      core_.durable_continues(self_->id.key, self_->now());
      break;
    case verdict::stop:
      terminate();
  }
  return false;
}

void model_actor::commit_baseline() {
  turn_.begin(false);
  turn_.prepare(turn_end::normal, [this] { return serialize(); });
  finish_turn(self_->last_request());
}

bool model_actor::take_turn(const model_input& input, const detail::actor_facts& facts) {
  const auto last_request = self_->last_request();
  machine_.begin(input, last_request);
  self_->has_thrown = false;
  self_->is_in_handler = true;
  const auto outcome = dispatch(input, facts);
  self_->break_dropped_promises();
  self_->is_in_handler = false;
  if (outcome == handling::stop)
    stop();
  if (outcome == handling::stop || self_->has_crashed_host)
    return true;
  machine_.prepare(end_of(outcome), *self_, [this] { return serialize(); });
  finish_turn(last_request);
  if (machine_.clean_up(*self_))
    core_.durable_awaits(self_->id.key, self_->now());
  self_->break_dropped_promises();
  if (input.kind == input_kind::suspend)
    suspend();
  return outcome != handling::skipped;
}

turn_end model_actor::end_of(handling outcome) const {
  if (self_->has_thrown)
    return turn_end::thrown;
  if (self_->exit_reason() == "")
    return turn_end::quit;
  return outcome == handling::ran ? turn_end::normal : turn_end::skipped;
}

serialized_state model_actor::serialize() const {
  return typed_bytes{{}, self_->state};
}

void model_actor::finish_turn(detail::request_number last_request) {
  detail::refuse_tokens_if_deleted(turn_, self_->time_of_day());
  auto result = machine_.finish();
  self_->submit(result);
  const bool exits = result.next == after_turn::terminate || self_->exit_reason();
  if (exits)
    return result.failure ? terminate() : close();
  if (result.next == after_turn::restore) {
    self_->drop_continuations([=](auto request) { return request > last_request; });
    self_->state = decode_record(turn_.committed()).value().state;
  }
}

// -- inputs ---------------------------------------------------------------------------------------

model_actor::handling model_actor::dispatch(const model_input& input,
                                            const detail::actor_facts& facts) {
  switch (input.kind) {
    case input_kind::request:
      return on_request(input, facts);
    case input_kind::response:
      if (facts.awaits_other)
        return handling::skipped;
      on_response(input);
      break;
    case input_kind::wakeup:
      return on_wakeup(std::get<entity_action::wake>(input.content), facts);
    case input_kind::durable:
    case input_kind::suspect:
      on_durable(std::get<entity_action::deliver_durable>(input.content));
      break;
    case input_kind::late_result:
      std::get<std::function<void()>>(input.content)();
      break;
    case input_kind::passivate:
    case input_kind::passivate_at_once:
      return on_passivation(std::get<passivation_mode>(input.content));
    case input_kind::kill:
      self_->quit("it was killed");
      break;
    case input_kind::permit: // Its attempt has ended.
    case input_kind::suspend:
    case input_kind::resume:
    case input_kind::command:
    case input_kind::deletion:
    case input_kind::direct:
      return handling::no_handler;
  }
  return handling::ran;
}

model_actor::handling model_actor::on_request(const model_input& input,
                                              const detail::actor_facts& facts) {
  const auto& request = model_request::of(*std::get<entity_message>(input.content).payload);
  first_arrival_ = never;
  if (const auto expiry = detail::request_expiry(core_.settings(), self_->now() - input.arrival,
                                                 [] { return false; })) {
    self_->environment.respond(request.id, model_response::rejection(*expiry));
    return handling::no_handler;
  }
  detail::work_ref keyed;
  if (request.call)
    keyed = machine_.begin_keyed(request.call, request.values, [this] { return serialize(); });
  if (facts.is_awaiting) {
    if (keyed)
      machine_.cancel_keyed();
    return handling::skipped;
  }
  const auto promise = self_->open({request.id, nullptr, request.call, keyed});
  program_.handle(*self_, {model_message::source::request, request.values, promise});
  if (turn_.failure() != nullptr) // The rollback turns this response into an error.
    self_->deliver(promise, {});
  machine_.passivation().note_delivery();
  machine_.passivation().note_activity(false);
  return handling::ran;
}

void model_actor::on_response(const model_input& input) {
  const auto& response = std::get<model_response>(input.content);
  if (!machine_.continues_work(input.request)
      || machine_.begin_continuation(input.request, facts_of_response(response), *self_))
    self_->continue_with(input.request, response);
}

void model_actor::on_durable(const entity_action::deliver_durable& action) {
  if (const auto attempt =
          machine_.begin_durable({action.message, action.is_retry, action.is_suspect}))
    program_.handle(
        *self_, decode_model_message(action.message->payload,
                                     self_->open({.message = action.message, .work = attempt})));
}

model_actor::handling model_actor::on_wakeup(const entity_action::wake& action,
                                             const detail::actor_facts& facts) {
  using step = detail::activation_machine::wakeup_step;
  const auto fire = [&](const reminder_entry& fired, wake_time now) {
    machine_.begin_reminder(fired, now);
    if (facts.is_awaiting)
      machine_.keep_reminder(fired);
    else
      program_.handle(
          *self_, {model_message::source::reminder, fired.message, self_->open({}), {}, fired.due});
    return !facts.is_awaiting;
  };
  const auto next =
      machine_.wake(action.now, action.postponed, action.handled_until, facts, *self_, fire);
  if (next == step::deferred)
    self_->after(detail::deferred_wakeup::delay_max, [self = self_.get()] {
      self->post({{input_kind::wakeup}, entity_action::wake{self->id.key, no_wake}});
    });
  return next == step::skipped ? handling::skipped : handling::ran;
}

model_actor::handling model_actor::on_passivation(passivation_mode mode) {
  const auto next = machine_.on_passivation(mode, *self_);
  if (next == passivation_state::step::stay_active)
    (void)core_.cancel_passivation(self_->id.key, self_->now()); // Or another signal follows.
  return next == passivation_state::step::stop ? handling::stop : handling::ran;
}

// -- loans ----------------------------------------------------------------------------------------

void model_actor::suspend() {
  if (!machine_.may_lend(self_->exit_reason().has_value()))
    return;
  machine_.passivation().note_signal();
  auto result = turn_.begin_loan();
  self_->submit(result);
  if (core_.suspended(self_->id.key, self_->now()))
    machine_.lend();
  else
    resume(std::nullopt);
}

void model_actor::resume(const std::optional<std::string>& record) {
  if (record && !turn_.adopt(*record))
    return terminate();
  if (const auto state = decode_record(turn_.committed()).value().state; state != self_->state) {
    self_->state = state;
    machine_.note_change(*self_, self_->facts(0).is_awaiting);
  }
  machine_.end_loan(record.has_value());
  finish_turn(self_->last_request());
}

std::optional<entity_action::activate> model_actor::successor() {
  if (!machine_.allows_successor())
    return std::nullopt;
  const auto* items = turn_.items();
  return entity_action::activate{
      .key = self_->id.key,
      .state = turn_.committed(),
      .items = items != nullptr ? std::make_unique<detail::item_map>(items->all()) : nullptr};
}

// -- the end --------------------------------------------------------------------------------------

void model_actor::stop() {
  machine_.stop();
  if (machine_.is_forgotten() && turn_.header().is_remembered)
    turn_.edit_header().is_remembered = false;
  turn_.prepare(turn_end::stopped, [this] { return serialize(); });
  self_->is_in_handler = true;
  self_->terminate();
  self_->is_in_handler = false;
  finish_turn(self_->last_request());
}

void model_actor::terminate() {
  turn_.abandon();
  close();
}

void model_actor::close() {
  auto result = machine_.close({errc::entity_failed, "the actor has terminated"}, nullptr);
  self_->terminate();
  self_->submit(result);
  core_.terminated(self_->id.key);
}

void model_actor::abandon() {
  if (turn_.is_closed() || machine_.is_abandoned())
    return;
  machine_.abandon();
  self_->mailbox.consume_one([this](const model_input& input) {
    const auto* message = std::get_if<entity_message>(&input.content);
    if (message != nullptr)
      self_->environment.respond(model_request::of(*message->payload).id,
                                 {fail(errc::entity_failed, "its handler did not return")});
    return message != nullptr;
  });
  turn_result last{turn_.unrecorded()};
  core_.commit(self_->id.key, last, self_->now());
  core_.terminated(self_->id.key);
}

} // namespace caf_gossip::test
