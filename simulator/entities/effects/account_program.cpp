#include "simulator/entities/effects/account_program.hpp"

#include <chrono>
#include <span>
#include <utility>

#include "caf_gossip/entities/turn/reminder_rules.hpp"

namespace caf_gossip::test {

std::vector<row_id> account_program::participants_of(const std::string& values) const {
  return ledger_.operations[ledger::number_in(values)].accounts;
}

expected<detail::transaction_output> account_program::run_transaction(const std::string& values,
                                                                      participant_records records) {
  const auto id = ledger::number_in(values);
  const auto& participants = ledger_.operations[id].accounts;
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

void account_program::handle(model_context& self, const model_message& message) {
  const auto id = ledger::number_in(message.values);
  if (message.kind == model_message::source::durable)
    return begin_durable(self, id, message.promise);
  const auto respond = [&self, promise = message.promise, execution = ledger_.steps.size()] {
    self.deliver(promise, {std::to_string(execution)});
  };
  run_operation(self, id);
  if (ledger_.operations[id].kind == operation_kind::promise) // Also during a loan.
    self.after(std::chrono::microseconds{world_.random().below(40'000)}, respond);
  else
    respond();
}

message_fault account_program::fault_of(std::size_t id) const {
  const auto& operation = ledger_.operations[id];
  return world_.now() < operation.fault_ends ? operation.fault : message_fault::none;
}

void account_program::begin_durable(model_context& self, std::size_t id,
                                    const promise_ref& promise) {
  auto& operation = ledger_.operations[id];
  operation.was_tried = true;
  if (self.waits_for_responses())
    ledger_.report(id, "is delivered while another message of its receiver runs");
  if (fault_of(id) == message_fault::unknown)
    return self.machine.retry_durable("no handler matches it",
                                      detail::delay_reason::unknown_message);
  self.deliver(promise, {});
  const bool needs_service =
      operation.service_time > duration{} || fault_of(id) == message_fault::no_response;
  const auto choice = needs_service ? 0 : world_.random().below(16);
  if (choice > 1)
    return finish_durable(self, id);
  const auto respond = self.request(choice == 0 ? wait_mode::then : wait_mode::await,
                                    [this, &self, id](const model_response& response) {
                                      if (response.value)
                                        finish_durable(self, id);
                                      else
                                        self.abort_turn();
                                    });
  self.after(operation.service_time, [=, this] {
    respond(fault_of(id) == message_fault::no_response
                ? model_response{fail(errc::timeout, "no response")}
                : model_response{});
  });
}

void account_program::finish_durable(model_context& self, std::size_t id) {
  auto& operation = ledger_.operations[id];
  self.has_crashed_host = operation.kind == operation_kind::crashing_credit;
  operation.failures += fault_of(id) == message_fault::throws ? 1U : 0U;
  if (!self.has_crashed_host)
    run_operation(self, id);
}

void account_program::run_operation(model_context& self, std::size_t id) {
  using enum operation_kind;
  auto& operation = ledger_.operations[id];
  auto& step = ledger_.read(id, self.id, ledger::number_in(self.state));
  if (self.turn().items() == nullptr || self.turn().items()->all() != step.items)
    ledger_.report(id, "sees items that do not belong to its state");
  const auto send = [&](std::size_t message) { self.send_durable(ledger_.send(message)); };
  if (operation.kind == read) {
    self.turn().note_read_only();
  } else if (operation.kind == erase) {
    step.after = 0;
  } else if (operation.kind != pay) {
    ledger_.write(1);
    change_items_or_reminder(self, step);
    if (operation.kind == refused_credit)
      send(ledger_.add({credit, {operation.accounts.back(), self.id}}));
  } else if (step.balance >= 0) {
    if (operation.first_message != 0)
      send(operation.first_message);
    for (const auto& payee : std::span{operation.accounts}.subspan(1)) {
      const auto choice = world_.random().below(40);
      send(ledger_.add(
          {choice < 5 ? refused_credit : credit, {payee, self.id}, 0, choice == 5 ? 1U : 0U}));
    }
  }
  self.state = step.after == 0 ? "" : std::to_string(step.after);
  if (operation.failures > 0) {
    --operation.failures;
    self.throw_exception();
  } else if (operation.kind == erase) {
    self.quit();
  }
}

void account_program::change_items_or_reminder(model_context& self, account_step& step) {
  const auto name = std::to_string(step.after % 3);
  const auto choice = world_.random().below(16);
  if (choice < 2) {
    step.items[name] = std::to_string(step.after);
    (void)self.turn().set_item(name, step.items[name]);
  } else if (choice == 2) {
    step.items.erase(name);
    (void)self.turn().set_item(name, std::nullopt);
  } else if (choice == 3 && self.turn().header().reminders.empty()) {
    (void)put_reminder(self.turn().edit_header(),
                       {"only",
                        self.time_of_day() + static_cast<wake_time>(world_.random().below(500)), 0,
                        std::to_string(ledger_.add({operation_kind::reminder, {self.id}}))});
  }
}

} // namespace caf_gossip::test
