#include "simulator/effects/account_actor.hpp"

#include <cstdint>
#include <string>

#include "caf_gossip/entities/turn/durable_handling.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"

namespace caf_gossip::test {

account_transaction::account_transaction(ledger& history, account_payload payload)
    : request(std::move(payload)), ledger_(history) {
  key = *request.call;
  participants = history.operations[request.operation].accounts;
}

expected<detail::transaction_output>
account_transaction::run(std::span<const std::optional<entity_record>> records) {
  const auto id = request.operation;
  if (std::exchange(ledger_.operations[id].failures, 0U) > 0)
    return fail(errc::entity_failed, "the function has thrown");
  const auto execution = ledger_.steps.size();
  const auto is_paid = [id](std::size_t index) { return (id + index) % 3 != 0; };
  detail::transaction_output output{std::to_string(execution)};
  bool is_declined = false;
  for (std::size_t index = 0; index < records.size(); ++index) {
    const auto& step =
        ledger_.read(id, participants[index],
                     records[index] ? ledger::number_in(records[index]->state) : 0, execution);
    is_declined |= index == 0 && step.balance < 0;
    if (is_declined)
      continue;
    auto& change = output.changes.emplace_back();
    for (std::size_t payee = 1; index == 0 && payee < records.size(); ++payee)
      ledger_.write(is_paid(payee) ? -1 : 0);
    if (index > 0 && is_paid(index))
      ledger_.write(1);
    if ((id + index) % 7 == 0)
      change.sent.push_back(
          ledger_.send(ledger_.add({operation_kind::credit, {participants.back(), step.account}})));
    if (step.after != step.before)
      change.state = {{}, std::to_string(step.after)};
  }
  return output;
}

account_actor::account_actor(simulator& world, ledger& history, entity_core& core,
                             const entity_config& config, entity_action::activate& action)
    : world_(world),
      ledger_(history),
      core_(core),
      id_{config.type, action.key},
      state_(ledger::state_in(action.state)),
      turn_(config, action.state, std::move(action.items)) {
  turn_.start(std::nullopt);
}

bool account_actor::work(wake_time wall) {
  wall_ = wall;
  if (turn_.is_closed())
    return false;
  if (signal && (!is_suspended_ || signal == passivation_mode::at_once)) {
    const auto next = passivation_.on_signal(
        *signal,
        !promises_.empty() || awaited_ || (signal != passivation_mode::finish && !mailbox.empty()));
    if (next == passivation_state::step::stop) {
      stop();
      return false;
    }
    if (next == passivation_state::step::stay_active
        && core_.cancel_passivation(id_.key, world_.now()))
      signal.reset();
  }
  if (resumption) {
    resume();
    return true;
  }
  if (is_suspended_ || mailbox.empty())
    return false;
  const auto input = std::move(mailbox.front());
  mailbox.pop_front();
  std::visit([this](const auto& alternative) { handle(alternative); }, input);
  return true;
}

void account_actor::stop() {
  if (turn_.is_closed())
    return;
  turn_.begin(false);
  if (world_.random().below(2) == 0)
    end_turn(turn_end::stopped);
  else // It is killed, and has no last turn.
    close();
}

void account_actor::handle(const entity_message& message) {
  const auto& request = account_payload::of(*message.payload);
  const auto execution = ledger_.steps.size();
  const auto end = run_handler(request.operation, false);
  turn_output output{
      std::make_unique<account_payload>(request.attempt, request.operation, execution)};
  if (request.call) {
    turn_.add_receipt(request.call);
    output.receipt = std::make_unique<receipt_completion>(
        receipt_completion{request.call, std::to_string(execution)});
  }
  if (ledger_.operations[request.operation].kind == operation_kind::promise
      && turn_.failure() == nullptr)
    promises_.emplace_back(std::move(output), turn_.number());
  else
    (void)turn_.add_output(std::move(output), turn_.number());
  end_turn(end);
}

void account_actor::fulfill_promise(const std::optional<error>& failure) {
  if (promises_.empty())
    return;
  auto [output, origin] = std::move(promises_.front());
  promises_.pop_front();
  output.failure = failure;
  if (auto result = turn_.add_output(std::move(output), origin))
    submit(std::move(*result));
}

void account_actor::handle(const entity_action::deliver_durable& action) {
  if (!action.message) // A suspect may continue.
    return run_durable(std::exchange(awaited_, std::nullopt).value().delivery, false);
  const auto id = ledger::number_in(action.message->payload);
  if (awaited_)
    ledger_.report(id, "is delivered while another message of its receiver runs");
  if (turn_.is_running()) // The turn of the factory.
    end_turn(turn_end::skipped);
  run_durable(action,
              ledger_.operations[id].service_time > duration{} || world_.random().below(8) == 0);
}

void account_actor::receive_response() {
  if (!awaited_ || awaited_->due > world_.now())
    return;
  awaited_->due = never;
  mailbox.emplace_back(*awaited_);
}

void account_actor::handle(const service_response& response) {
  if (response.delivery.is_suspect)
    return core_.durable_continues(id_.key, world_.now());
  awaited_.reset();
  run_durable(response.delivery, false);
}

void account_actor::run_durable(const entity_action::deliver_durable& action, bool asks) {
  const auto id = ledger::number_in(action.message->payload);
  auto& operation = ledger_.operations[id];
  operation.was_tried = true;
  has_crashed_host = !asks && operation.kind == operation_kind::crashing_credit;
  if (has_crashed_host)
    return;
  detail::durable_handling handling{action.message->id};
  const auto fault = world_.now() < operation.fault_ends ? operation.fault : message_fault::none;
  auto end = turn_end::returned;
  turn_.begin(false);
  if (fault == message_fault::unknown) {
    handling.excuse(detail::delay_reason::unknown_message);
    turn_.fail({errc::entity_failed, "no handler matches it"});
  } else if (!asks && fault == message_fault::no_response) {
    handling.excuse(detail::delay_reason::no_response);
    turn_.fail({errc::entity_failed, "its request has timed out"});
  } else if (!asks) {
    operation.failures += fault == message_fault::throws ? 1U : 0U;
    end = run_handler(id, action.is_retry);
  }
  prepare_turn(end);
  if (!handling.conclude(turn_, asks || id % 4 == 0)) {
    request_ = operation.service_time;
    awaited_ = {action, world_.now() + operation.service_time};
  }
  finish_turn();
  if (awaited_ && action.is_suspect)
    core_.durable_awaits(id_.key, world_.now());
}

void account_actor::handle(const entity_action::wake& action) {
  core_.wakeup_started(id_.key, world_.now());
  turn_.begin(false);
  wakeup_outcome outcome{action.now, action.postponed, wall_};
  if (const auto* due = due_reminder(turn_.header(), wall_, action.postponed)) {
    outcome.fired = {due->name, due->due};
    (void)run_handler(ledger::number_in(due->message), false);
    advance_reminder(turn_.edit_header(), outcome.fired->name, wall_);
  }
  turn_.note_wakeup(std::move(outcome));
  end_turn(turn_end::returned);
}

void account_actor::handle(const entity_action::suspend&) {
  if (turn_.is_running()) // The turn of the factory.
    end_turn(turn_end::skipped);
  submit(turn_.begin_loan());
  is_suspended_ = core_.suspended(id_.key, world_.now());
  if (!is_suspended_)
    end_turn(turn_end::skipped);
}

void account_actor::resume() {
  const auto record = std::exchange(resumption, std::nullopt)->record;
  is_suspended_ = false;
  if (record && !turn_.adopt(*record))
    turn_.abandon();
  state_ = ledger::state_in(turn_.committed());
  end_turn(turn_end::skipped);
}

turn_end account_actor::run_handler(std::size_t id, bool ignores_backlog) {
  using enum operation_kind;
  turn_.begin(false);
  auto& operation = ledger_.operations[id];
  auto& step = ledger_.read(id, id_, state_);
  if (turn_.items() == nullptr || turn_.items()->all() != step.items)
    ledger_.report(id, "sees items that do not belong to its state");
  const auto send = [&](std::size_t message) {
    const auto& receiver = ledger_.operations[message].accounts.front();
    if (const auto room = core_.admit_durable(id_.key, receiver); !room && !ignores_backlog)
      turn_.fail(room.error());
    (void)turn_.send(ledger_.send(message));
  };
  if (operation.kind == read) {
    turn_.note_read_only();
  } else if (operation.kind == erase) {
    step.after = 0;
  } else if (operation.kind != pay) {
    ledger_.write(1);
    change_items_or_reminder(step);
    if (operation.kind == refused_credit)
      send(ledger_.add({credit, {operation.accounts.back(), id_}}));
  } else if (step.balance >= 0) {
    if (operation.first_message != 0)
      send(operation.first_message);
    for (const auto& payee : std::span{operation.accounts}.subspan(1)) {
      const auto choice = world_.random().below(40);
      send(ledger_.add(
          {choice < 5 ? refused_credit : credit, {payee, id_}, 0, choice == 5 ? 1U : 0U}));
    }
  }
  state_ = step.after;
  if (operation.failures == 0)
    return operation.kind == erase ? turn_end::quit : turn_end::returned;
  --operation.failures;
  turn_.fail({errc::entity_failed, "the handler has thrown"});
  return turn_end::thrown;
}

void account_actor::change_items_or_reminder(account_step& step) {
  const auto name = std::to_string(step.after % 3);
  const auto choice = world_.random().below(16);
  if (choice < 2) {
    step.items[name] = std::to_string(step.after);
    (void)turn_.set_item(name, step.items[name]);
  } else if (choice == 2) {
    step.items.erase(name);
    (void)turn_.set_item(name, std::nullopt);
  } else if (choice == 3 && turn_.header().reminders.empty()) {
    (void)put_reminder(turn_.edit_header(),
                       {"only", wall_ + static_cast<wake_time>(world_.random().below(500)), 0,
                        std::to_string(ledger_.add({operation_kind::reminder, {id_}}))});
  }
}

void account_actor::end_turn(turn_end end) {
  prepare_turn(end);
  finish_turn();
}

void account_actor::prepare_turn(turn_end end) {
  turn_.prepare(end, [this]() -> serialized_state {
    return typed_bytes{{}, state_ == 0 ? "" : std::to_string(state_)};
  });
}

void account_actor::finish_turn() {
  auto result = turn_.finish();
  if (result.next == after_turn::restore)
    state_ = ledger::state_in(turn_.committed());
  submit(std::move(result));
  if (!turn_.is_live())
    close();
}

void account_actor::close() {
  while (!promises_.empty())
    fulfill_promise(error{errc::already_stopped, "the promise is broken"});
  submit(turn_.close({}, nullptr));
  core_.terminated(id_.key);
}

void account_actor::submit(turn_result result) {
  if (result.needs_core)
    core_.commit(id_.key, result, world_.now());
}

} // namespace caf_gossip::test
