#include "simulator/effects/effect_scenario.hpp"

#include <chrono>
#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "simulator/effects/effect_world.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// The schedule has not used these.
row_id fresh_account(std::size_t index) {
  return {effect_world::types.at(index % 2), "fresh " + std::to_string(index)};
}

std::size_t call_with_key(effect_world& all, host from, account_operation operation) {
  operation.expires_at = all.wall() + 4000;
  const auto id = all.history.add(std::move(operation));
  all.call(from, id);
  return id;
}

void expect_responses(simulator& nodes, effect_world& all, const std::vector<std::size_t>& calls,
                      duration limit, const std::string& situation) {
  nodes.run_for(limit);
  for (const auto id : calls)
    if (all.history.operations[id].latency.value_or(duration::max()) > limit)
      all.history.report(id, "is late or has failed " + situation);
}

void expect_completion(simulator& nodes, effect_world& all) {
  const auto is_complete = [&] {
    all.resume_parked();
    return all.history.unfinished().empty() && all.store.receipts.empty();
  };
  if (nodes.run_until(is_complete, 90s, 500ms))
    all.history.check_total();
  else
    all.report("work is stranded, or receipts stay: " + all.history.unfinished());
}

/// No loan is left, and no activation is suspended.
void expect_service(simulator& nodes, effect_world& all) {
  std::vector<std::size_t> calls;
  for (const auto& [account, entity] : all.store.entities)
    for (const auto kind : {operation_kind::read, operation_kind::transaction})
      calls.push_back(call_with_key(all, all.any(), {kind, {account}}));
  expect_responses(nodes, all, calls, 1s, "in a calm cluster");
}

/// Loans spare the requests without a key from conflicts, also on a hot account.
void block_participant(simulator& nodes, effect_world& all) {
  using enum operation_kind;
  all.stuck = fresh_account(0);
  call_with_key(all, all.any(), {deposit, {*all.stuck}});
  const auto retries = all.history.totals.retries;
  std::vector<std::size_t> calls;
  for (std::size_t index = 0; index < 60; ++index) {
    nodes.run_for(all.up_to(15ms));
    call_with_key(all, all.any(), {transaction, {fresh_account(1), *all.stuck}});
    calls.push_back(call_with_key(all, all.any(),
                                  {transaction, {fresh_account(1), fresh_account(2 + index % 3)}}));
    all.call(all.any(), calls.emplace_back(all.history.add({deposit, {fresh_account(1)}})));
  }
  expect_responses(nodes, all, calls, 500ms, "beside a stuck participant");
  if (all.history.totals.retries != retries)
    all.report("a transaction has conflicted despite its loans");
  all.stuck.reset();
}

void kill_coordinator(simulator& nodes, effect_world& all) {
  const auto victim = all.coordinator_for(all.any());
  std::vector<std::size_t> calls;
  for (std::size_t index = 0; index < 20; ++index) {
    if (index == 10)
      all.kill(victim);
    if (const auto from = all.any(); from != victim)
      calls.push_back(call_with_key(all, from,
                                    {operation_kind::transaction,
                                     {fresh_account(index % 5), fresh_account((index + 1) % 5)}}));
    nodes.run_for(all.up_to(4ms));
  }
  expect_responses(nodes, all, calls, 2s, "after the coordinator's crash");
}

void send_poison(simulator& nodes, effect_world& all, bool crashes) {
  using enum operation_kind;
  constexpr unsigned always = 1000;
  const auto receiver = fresh_account(0);
  const auto poison = all.history.add(
      {crashes ? crashing_credit : credit, {receiver, fresh_account(1)}, 0, always});
  all.history.parked.clear();
  for (std::size_t sender = 1; sender < 4; ++sender)
    call_with_key(all, all.any(),
                  {pay,
                   {fresh_account(sender), receiver, receiver, fresh_account(5)},
                   0,
                   0,
                   sender == 1 ? poison : 0});
  std::size_t replaced = 0;
  const auto is_parked = [&] {
    for (; replaced < all.crashed.size(); ++replaced)
      all.join();
    return replaced > 3 || all.store.count(receiver) == inbox_size{0, 1};
  };
  auto& message = all.history.operations[poison];
  if (!nodes.run_until(is_parked, 3min, 10ms) || all.history.parked != std::set{poison}
      || replaced > 3
      || (!crashes && always - message.failures != detail::inbox_table::attempts_max))
    all.history.report(poison, "is poison, and is not parked alone and in time");
  message.kind = credit;
  message.failures = 0;
}

void suffer_effect_fault(simulator& nodes, effect_world& all, partition_policy policy) {
  while (all.staying() < 5)
    all.join();
  nodes.run_for(2s);
  all.settle_down();
  // Under another policy, several crashes in a row can stop the whole cluster.
  const auto choices = policy == partition_policy::everybody ? 20U : 11U;
  if (const auto choice = nodes.random().below(choices); choice < 5)
    block_participant(nodes, all);
  else if (choice < 10)
    kill_coordinator(nodes, all);
  else
    send_poison(nodes, all, choice > 10);
}

} // namespace

effect_totals run_effects(simulator& nodes, entity_schedule which) {
  auto& random = nodes.random();
  entity_config config{
      .store = store_kind::conditional, .shards = ledger::shards, .has_groups = true};
  config.idle = random.below(2) == 0 ? 30ms : 2min;
  config.running_max = random.below(4) == 0 ? 3 : config.running_max;
  config.inbox_max = random.below(4) == 0 ? 16 : config.inbox_max;
  config.restart_on_exception = random.below(2) == 0;
  const auto policy = policy_for(which, config, random);
  const bool has_started = start_cluster(nodes, which, policy);
  effect_world all{nodes, config, policy};
  if (!has_started)
    all.report("the cluster does not start");
  run_schedule(nodes, all, which);
  nodes.run_for(3s); // for the last duplicates
  all.store.has_faults = false;
  nodes.run_for(7s); // for the last outage
  all.settle_down();
  expect_completion(nodes, all);
  auto totals = all.history.totals;
  totals.parked = all.history.parked.size();
  if (totals.parked > 0 && all.host_failures() < 2)
    all.history.report(*all.history.parked.begin(), "was parked without repeated crashes");
  expect_service(nodes, all);
  suffer_effect_fault(nodes, all, policy);
  expect_completion(nodes, all);
  return totals;
}

} // namespace caf_gossip::test
