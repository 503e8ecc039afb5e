#include "simulator/entities/effects/effect_world.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/entities/inbox/inbox_round.hpp"
#include "caf_gossip/entities/inbox/message_history.hpp"
#include "caf_gossip/entities/work_report.hpp"

namespace caf_gossip::test {

namespace {

/// With the earlier messages of a page whose last message has the mark for all.
std::vector<const inbox_message*> marked_messages(const inbox_model& inboxes) {
  std::vector<const inbox_message*> marked;
  for (const auto& receiver : inboxes.receivers()) {
    const auto& messages = inboxes.messages_of(receiver);
    std::size_t covered = 0;
    for (auto entry = messages.rbegin(); entry != messages.rend(); ++entry) {
      const auto& message = entry->second;
      if (message.mark == message_mark::suspected
          && detail::message_history::of(message).level == detail::suspicion::none)
        covered = detail::inbox_round::guarded_page;
      const bool is_marked = message.mark != message_mark::none || covered > 0;
      if (is_marked && !detail::decode_work_report(message.payload))
        marked.push_back(&message);
      covered -= covered > 0 ? 1U : 0U;
    }
  }
  return marked;
}

} // namespace

using namespace std::chrono_literals;

effect_world::effect_world(simulator& nodes, const entity_config& config, partition_policy policy,
                           std::optional<std::size_t> store_calls)
    : durable_hosts(nodes, {types.begin(), types.end()}, config, policy, store_calls),
      history(nodes, store),
      program_(nodes, history),
      accounts_(2 + nodes.random().below(12)) {
  history.may_overtake_poison = !config.blocks_behind_poison;
  callers.on_value = [this](const model_call& request, const std::string& response) {
    history.acknowledged(ledger::number_in(request.values), ledger::number_in(response));
  };
  for (const auto number : world_.living())
    start(number);
}

void effect_world::before_crash(host number) {
  const bool is_caused_by_poison = !crashed.empty() && crashed.back() == number;
  for (const auto* message : marked_messages(store.inboxes)) {
    const auto id = ledger::number_in(message->payload);
    if (++crashes_while_marked_[id] >= (store.inboxes.has_details ? 3 : 2) && !is_caused_by_poison
        && message->mark == message_mark::isolated
        && may_run_suspect(number, history.operations[id].accounts.front()))
      history.killed_in_isolation.insert(id);
  }
}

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

void effect_world::call(host from, std::size_t operation, bool needs_lookup) {
  const auto& planned = history.operations[operation];
  model_call request{planned.kind == operation_kind::transaction ? row_id{}
                                                                 : planned.accounts.front(),
                     std::to_string(operation)};
  if (planned.expires_at != 0) {
    const auto prefix = needs_lookup || planned.has_duplicate ? detail::chosen_key_prefix
                                                              : detail::generated_key_prefix;
    request.key = {prefix + request.values, 0, planned.expires_at, needs_lookup};
    request.on_end = [this, operation, id = request.key->id](model_response response,
                                                             detail::call_end) {
      if (response.value)
        return;
      ++history.totals.failed;
      if (detail::is_shared_key(id))
        response.leave_in_doubt(false);
      if (!response.was_delivered || response.value.error().outcome == call_outcome::rolled_back)
        history.aborted(operation);
    };
  }
  start_call(from, std::move(request));
}

} // namespace caf_gossip::test
