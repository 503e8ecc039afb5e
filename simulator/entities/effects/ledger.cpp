#include "simulator/entities/effects/ledger.hpp"

#include <algorithm>
#include <chrono>

#include "caf_gossip/entities/work_report.hpp"

namespace caf_gossip::test {

ledger::ledger(simulator& world, group_store& store) : world_(world), store_(store) {
  steps.front().is_committed = true;
  store.on_commit = [this](const commit_group& group) { committed(group); };
  store.inboxes.on_parked = [this](const inbox_message& message) {
    if (const auto interrupted = detail::decode_work_report(message.payload)) {
      if (const auto id = number_in(interrupted->work.message);
          operations[id].kind != operation_kind::promise)
        report(id, "commits in one turn, and is reported: " + interrupted->text());
      return;
    }
    if (const auto id = number_in(message.payload);
        id == poison || killed_in_isolation.contains(id))
      parked_.insert(id);
    else
      report(id, "is a harmless message, and is parked");
  };
}

std::size_t ledger::add(account_operation operation) {
  operations.emplace_back(std::move(operation)).started = world_.now();
  return operations.size() - 1;
}

std::size_t ledger::preload(account_operation message) {
  const auto id = add(std::move(message));
  store_.preload(operations[id].accounts.back(), envelope_of(id));
  note_sent(id);
  ++total_;
  return id;
}

void ledger::expect_delivery(std::size_t message, duration bound, std::string situation) {
  delivery_bounds_[message] = {bound, std::move(situation)};
}

void ledger::note_sent(std::size_t message) {
  in_transit_[operations[message].accounts].push_back(message);
  operations[message].started = world_.now();
  if (const auto found = delivery_bounds_.find(message); found != delivery_bounds_.end())
    world_.at(world_.now() + found->second.first, [this, message] {
      const auto& [bound, situation] = delivery_bounds_.at(message);
      if (operations[message].outcome == 0)
        report(message, "is a healthy message " + situation + ", and is not delivered within "
                            + std::to_string(bound / std::chrono::milliseconds{1}) + " ms");
    });
}

account_step& ledger::read(std::size_t operation, const row_id& account, std::size_t state,
                           std::size_t execution) {
  return steps.emplace_back(account_step{operation, execution == 0 ? steps.size() : execution,
                                         account, state, state, steps[state].balance,
                                         steps[state].items});
}

void ledger::write(std::int64_t amount) {
  steps.back().after = steps.size() - 1;
  steps.back().balance += amount;
}

outbox_message ledger::send(std::size_t message) {
  write(-1);
  steps.back().sent.push_back(message);
  return envelope_of(message);
}

outbox_message ledger::envelope_of(std::size_t message) const {
  const auto& receiver = operations[message].accounts.front();
  return {receiver, shard_of(receiver.key, shards), std::to_string(message)};
}

void ledger::report(std::size_t operation, const std::string& problem) {
  world_.report(world_.node(0), "operation " + std::to_string(operation) + " " + problem);
}

std::set<std::size_t> ledger::executions_in(const commit_group& group) const {
  std::set<std::size_t> executions;
  const auto add_history = [&](std::size_t step) {
    for (; !steps[step].is_committed; step = steps[step].before)
      executions.insert(steps[step].execution);
  };
  for (const auto& change : group) {
    add_history(state_in(change.row.state));
    // Only its receipt names a deletion, or an execution without a change.
    for (const auto& [id, receipt] : change.added_receipts)
      add_history(number_in(detail::read_receipt({}, receipt.value).value_or("")));
  }
  return executions;
}

void ledger::committed(const commit_group& group) {
  std::set<row_id> accounts;
  for (const auto& change : group)
    accounts.insert({change.type, change.row.key});
  for (const auto execution : executions_in(group)) {
    decide(execution);
    for (auto step = execution; step < steps.size() && steps[step].execution == execution; ++step) {
      replay(steps[step]);
      accounts.insert(steps[step].account);
    }
  }
  for (const auto& account : accounts) {
    const auto& [row, items] = store_.entities[account];
    if (const auto state = states_[account];
        state_in(row.state) != state || items != steps[state].items)
      report(steps[state].operation,
             "is committed, but the store has another state or other items");
  }
}

void ledger::decide(std::size_t execution) {
  const auto id = steps[execution].operation;
  if (const auto earlier = std::exchange(operations[id].outcome, execution);
      earlier != 0 && earlier != execution)
    report(id, "has two outcomes");
  if (operations[id].is_aborted)
    report(id, "takes effect, although its caller was told otherwise");
}

void ledger::replay(account_step& step) {
  using enum operation_kind;
  step.is_committed = true;
  if (std::exchange(states_[step.account], step.after) != step.before)
    report(step.operation, "has read a state that the serial order does not give");
  if (step.before != 0 && step.after != step.before)
    steps[step.before].replaced_at = world_.now();
  auto& operation = operations[step.operation];
  if (operation.kind >= credit) {
    ++totals.messages;
    operation.latency = world_.now() - operation.started;
    auto& queue = in_transit_[operation.accounts];
    const auto found = std::ranges::find(queue, step.operation);
    if (found == queue.end())
      return report(step.operation, "is a message that is not in transit");
    if (!std::all_of(queue.begin(), found, [this](auto earlier) {
          return parked_.contains(earlier) && may_overtake_poison;
        }))
      report(step.operation, "overtakes an earlier message of its sender");
    queue.erase(found);
  } else if (operation.kind == erase) {
    total_ -= step.balance;
  } else if (operation.kind == deposit || operation.kind == promise || operation.kind == reminder) {
    ++total_;
  }
  for (const auto message : step.sent)
    note_sent(message);
}

void ledger::acknowledged(std::size_t operation, std::size_t execution) {
  const auto& step = steps[execution];
  auto& request = operations[operation];
  if (step.operation != operation
      || !(step.after == step.before ? steps[step.before] : step).is_committed)
    report(operation, "has a response that is not committed");
  if (steps[step.before].replaced_at < request.started)
    report(operation, "has read a stale state");
  decide(execution);
  request.latency = world_.now() - request.started;
  ++(request.kind == operation_kind::transaction ? totals.transactions : totals.requests);
}

void ledger::aborted(std::size_t operation) {
  auto& request = operations[operation];
  request.is_aborted = true;
  if (request.outcome != 0)
    decide(request.outcome);
}

std::string ledger::unfinished(const std::set<row_id>& excused) const {
  for (const auto& [accounts, queue] : in_transit_)
    if (!queue.empty() && !excused.contains(accounts.front()))
      return "message " + std::to_string(queue.front());
  for (const auto& [account, entity] : store_.entities)
    if (wake_times_of(entity.row.state).reminder != no_wake)
      return "the reminder of " + account.type + " " + account.key;
  return {};
}

void ledger::check_total() {
  std::int64_t stored = 0;
  for (const auto& [account, entity] : store_.entities)
    stored += steps[state_in(entity.row.state)].balance;
  if (stored != total_)
    world_.report(world_.node(0), "the total is " + std::to_string(stored) + "; expected "
                                      + std::to_string(total_));
}

} // namespace caf_gossip::test
