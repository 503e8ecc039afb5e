// The workload of `effect_world`, and the retries of its callers.
#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "simulator/effects/effect_world.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

row_id effect_world::any_account() {
  auto& random = world_.random();
  return {types.at(random.below(types.size())), std::to_string(random.below(accounts_))};
}

void effect_world::preload_any(std::size_t messages) {
  for (; messages > 0; --messages)
    history.preload({.kind = happens(8) ? operation_kind::refused_credit : operation_kind::credit,
                     .accounts = {any_account(), any_account()},
                     .service_time = happens(8) ? up_to(100ms) : duration{},
                     .fault = happens(16) ? message_fault::unknown : message_fault::none,
                     .fault_ends = world_.now() + up_to(5s)});
}

std::size_t effect_world::send_probe(const row_id& sender, const row_id& receiver, duration bound,
                                     std::string situation) {
  const auto message = history.add({operation_kind::credit, {receiver, sender}});
  history.expect_delivery(message, bound, std::move(situation));
  call(any(),
       history.add({.kind = operation_kind::pay, .accounts = {sender}, .first_message = message}));
  return message;
}

void effect_world::send_any(host from) {
  using enum operation_kind;
  constexpr std::array mix{read, deposit, deposit, promise, pay, pay, transaction, transaction};
  auto& random = world_.random();
  if (random.below(3) != 0) // An operation causes several turns.
    return;
  account_operation operation{happens(50) ? erase : mix.at(random.below(mix.size()))};
  for (auto left = happens(8) ? 5 : 2; left > 0; --left)
    if (auto account = any_account();
        operation.kind == pay || std::ranges::count(operation.accounts, account) == 0)
      operation.accounts.push_back(std::move(account));
  if (operation.kind == transaction || operation.kind == erase || !happens(3))
    operation.expires_at = wall() + (happens(20) ? 300 : 5000);
  operation.failures = happens(50) ? 1 : 0;
  operation.has_duplicate = operation.expires_at != 0 && happens(8);
  const auto id = history.add(operation);
  // The duplicate of a generated key stands for an original that its retry has overtaken.
  const bool is_chosen = happens(2);
  if (const auto other = any(); operation.has_duplicate)
    wires_.later(other, up_to(happens(2) ? 20ms : 3s), [=, this] { call(other, id, is_chosen); });
  call(from, id, is_chosen);
}

host effect_world::coordinator_for(host caller, const detail::coordinator_choice& choice) const {
  const auto& self = hosts_.at(caller);
  const auto rank = [&](const node_id& member) {
    return choice.rank(member, std::ranges::count(staying_, world_.number_of(member)) == 0);
  };
  const node_id own_id = simulator::id_of(caller); // A host has no name before its first view.
  const auto* best = &own_id;
  for (const auto& member : self.knows)
    if (rank(member.id) < rank(*best))
      best = &member.id;
  return world_.number_of(*best);
}

void effect_world::call(host from, std::size_t operation, bool needs_lookup) {
  start_attempt(std::make_shared<caller_state>(
                    caller_state{from, operation, detail::retry_schedule{world_.now() + 3s}}),
                needs_lookup);
  settle(hosts_.at(from));
}

void effect_world::start_attempt(const std::shared_ptr<caller_state>& caller, bool needs_lookup) {
  const auto attempt = attempts_.size();
  const auto from = in_flight_[attempt] = attempts_.emplace_back(caller)->origin;
  world_.at(caller->retries.attempt_deadline(world_.now()),
            [=, this] { fail_attempt(attempt, detail::attempt_failure::transient, true); });
  const auto& operation = history.operations[caller->operation];
  account_payload request{attempt, caller->operation};
  if (operation.expires_at != 0)
    request.call = std::make_shared<detail::keyed_call>(detail::keyed_call{
        std::to_string(caller->operation), 0, operation.expires_at, needs_lookup});
  if (const auto& [type, key] = operation.accounts.front();
      operation.kind != operation_kind::transaction)
    return hosts_.at(from).regions.at(type).core.send(
        key, std::make_unique<account_payload>(request), world_.now());
  // The callers disagree about the coordinator now and then, also without a partition.
  const auto to = happens(20) ? from : coordinator_for(from, caller->coordinator);
  for (const auto& member : hosts_.at(from).knows)
    if (world_.number_of(member.id) == to)
      caller->coordinator.choose(member.id);
  if (route_attempt(attempt, from, to))
    transmit(from, to, [=, this] {
      hosts_.at(to).coordinator.submit(std::make_unique<account_transaction>(history, request),
                                       world_.now());
    });
}

bool effect_world::route_attempt(std::size_t attempt, host from, host to) {
  if (from != to && !wires_.reaches(from, to)) {
    attempts_[attempt]->coordinator.note_unreachable();
    fail_attempt(attempt, detail::attempt_failure::transient, false);
    return false;
  }
  if (in_flight_.contains(attempt))
    in_flight_[attempt] = to;
  return true;
}

void effect_world::fail_attempt(std::size_t attempt, detail::attempt_failure kind,
                                bool was_delivered) {
  const auto caller = attempts_[attempt];
  if (in_flight_.erase(attempt) == 0 || history.operations[caller->operation].expires_at == 0)
    return;
  if (kind == detail::attempt_failure::disconnect)
    caller->coordinator.note_unreachable();
  const auto next =
      caller->retries.failed(kind, was_delivered, world_.now(), world_.random().fraction());
  ++(next == never ? history.totals.failed : history.totals.retries);
  if (next != never)
    wires_.later(caller->origin, next - world_.now(), [=, this] { start_attempt(caller, true); });
  else if (!caller->retries.is_in_doubt() && !was_delivered)
    history.aborted(caller->operation);
}

void effect_world::disconnected(host first, host second) {
  for (auto next = in_flight_.begin(); next != in_flight_.end();)
    if (const auto [attempt, target] = *next++;
        std::minmax(attempts_[attempt]->origin, target) == std::minmax(first, second))
      fail_attempt(attempt, detail::attempt_failure::disconnect, true);
}

bool effect_world::is_awaited(host number) const {
  return std::ranges::any_of(in_flight_, [&](const auto& item) { return item.second == number; });
}

void effect_world::reply(host from, const entity_payload& request,
                         const expected<std::string>& response, bool was_delivered, bool is_final) {
  const auto attempt = account_payload::of(request).attempt;
  transmit(from, attempts_[attempt]->origin, [=, this] {
    using enum detail::attempt_failure;
    if (response) {
      in_flight_.erase(attempt);
      return history.acknowledged(attempts_[attempt]->operation, ledger::number_in(*response));
    }
    if (in_flight_.contains(attempt))
      attempts_[attempt]->coordinator.note_error(response.error());
    fail_attempt(attempt, is_final ? permanent : detail::classify_failure(response.error()),
                 was_delivered);
  });
}

} // namespace caf_gossip::test
