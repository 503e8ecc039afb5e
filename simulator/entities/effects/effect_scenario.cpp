#include "simulator/entities/effects/effect_scenario.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "simulator/entities/effects/effect_world.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// Parking waits for minutes if a crashed host never returns.
constexpr auto parking_limit_without_return = 6min;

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

/// Returns the receivers of the messages that wait for a host, which was killed during their last
/// attempt.
std::set<row_id> receivers_awaiting_killed_host(const effect_world& all) {
  std::set<row_id> receivers;
  for (const auto& receiver : all.store.inboxes.receivers())
    for (const auto& [position, message] : all.store.inboxes.messages_of(receiver))
      if (message.mark == message_mark::isolated
          && all.history.killed_in_isolation.contains(ledger::number_in(message.payload)))
        receivers.insert(receiver);
  return receivers;
}

/// Names a receipt, a reminder, or a message to an account outside `excused`; empty if none is
/// left.
std::string unfinished_work(const effect_world& all, const std::set<row_id>& excused = {}) {
  if (all.store.receipts.empty())
    return all.history.unfinished(excused);
  const auto& account = all.store.receipts.begin()->first.first;
  return "a receipt of " + account.type + " " + account.key;
}

void expect_completion(simulator& nodes, effect_world& all) {
  const auto is_complete = [&] {
    if (all.history.poison != 0 || all.history.has_parked())
      all.resume_parked();
    return unfinished_work(all).empty();
  };
  constexpr auto limit = 90s;
  nodes.run_until(is_complete, limit, 500ms);
  auto stranded = unfinished_work(all, receivers_awaiting_killed_host(all));
  if (stranded.empty()
      && !nodes.run_until(is_complete, parking_limit_without_return - limit, 500ms))
    stranded = unfinished_work(all);
  if (stranded.empty())
    all.history.check_total();
  else
    all.report("work is stranded: " + stranded);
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
  const auto retries = all.callers.retries;
  std::vector<std::size_t> calls;
  for (std::size_t index = 0; index < 60; ++index) {
    nodes.run_for(all.up_to(15ms));
    call_with_key(all, all.any(), {transaction, {fresh_account(1), *all.stuck}});
    calls.push_back(call_with_key(all, all.any(),
                                  {transaction, {fresh_account(1), fresh_account(2 + index % 3)}}));
    all.call(all.any(), calls.emplace_back(all.history.add({deposit, {fresh_account(1)}})));
  }
  all.send_probe(fresh_account(6), fresh_account(1), 500ms, "beside a stuck participant");
  expect_responses(nodes, all, calls, 500ms, "beside a stuck participant");
  if (all.callers.retries != retries)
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

/// Three owners in a row freeze while they run a harmless message, which leaves the marks of
/// poison.
void freeze_owners(simulator& nodes, effect_world& all) {
  const auto receiver = fresh_account(0);
  all.stuck = receiver;
  call_with_key(all, all.any(), {operation_kind::pay, {fresh_account(1), receiver, receiver}});
  const auto thaw = nodes.now() + 80s;
  for (int round = 0; round < 3; ++round) {
    all.stuck_host.reset();
    if (nodes.run_until([&] { return all.stuck_host.has_value(); }, 26s, 100ms))
      all.pause(all.stuck_host.value(), thaw - nodes.now());
  }
  all.stuck.reset();
  nodes.run_for(thaw - nodes.now());
}

void send_poison(simulator& nodes, effect_world& all, bool crashes, partition_policy policy) {
  using enum operation_kind;
  constexpr unsigned always = 1000;
  const auto receiver = fresh_account(0);
  const auto poison = all.history.add(
      {crashes ? crashing_credit : credit, {receiver, fresh_account(1)}, 0, always});
  all.history.poison = poison;
  for (std::size_t sender = 1; sender < 4; ++sender)
    call_with_key(all, all.any(),
                  {pay,
                   {fresh_account(sender), receiver, receiver, fresh_account(5)},
                   0,
                   0,
                   sender == 1 ? poison : 0});
  if (!crashes) {
    nodes.run_for(all.up_to(5s));
    all.send_probe(fresh_account(6), receiver, 500ms, "beside a failing message");
  }
  // `oldest` stops until the return of a host if it loses the oldest member and another.
  const bool restarts = nodes.random().below(8) != 0 || policy == partition_policy::oldest;
  const std::size_t crashes_max = all.store.inboxes.has_details ? 4 : 3;
  const inbox_size remainder{all.config().blocks_behind_poison ? 2U : 0U, 1};
  std::size_t replaced = 0;
  const auto is_parked = [&] {
    for (; replaced < all.crashed.size(); ++replaced)
      if (restarts)
        all.start_again(all.crashed[replaced], nodes.living());
      else
        all.join();
    return replaced > crashes_max || all.store.inboxes.size_of(receiver) == remainder;
  };
  auto& message = all.history.operations[poison];
  if (!nodes.run_until(is_parked, crashes && !restarts ? parking_limit_without_return : 3min, 100ms)
      || replaced > crashes_max
      || (!crashes && always - message.failures != all.config().message_attempts))
    all.history.report(poison, "is poison, and is not parked in time");
  message.kind = credit;
  message.failures = 0;
}

void suffer_effect_fault(simulator& nodes, effect_world& all, partition_policy policy) {
  const auto choice = nodes.random().below(20);
  // Nine hosts keep their majority without four.
  while (all.staying() < (choice > 10 ? 9U : 5U))
    all.join();
  nodes.run_for(2s);
  all.settle_down();
  if (choice < 5)
    block_participant(nodes, all);
  else if (choice < 10)
    kill_coordinator(nodes, all);
  else if (choice == 11)
    freeze_owners(nodes, all);
  else
    send_poison(nodes, all, choice > 10, policy);
}

} // namespace

effect_totals run_effects(simulator& nodes, entity_schedule which, std::uint32_t hosts) {
  auto& random = nodes.random();
  entity_config config{
      .store = store_kind::conditional, .shards = ledger::shards, .has_groups = true};
  config.idle = random.below(2) == 0 ? 30ms : 2min;
  config.running_max = random.below(4) == 0 ? 3 : config.running_max;
  config.inbox_max = random.below(4) == 0 ? 16 : config.inbox_max;
  config.restart_on_exception = random.below(2) == 0;
  config.message_attempts = random.below(2) == 0 ? 6 : config.message_attempts;
  config.blocks_behind_poison = random.below(2) == 0;
  vary_placement(config, random);
  const auto policy = policy_for(which, config, random);
  const bool has_started = start_cluster(nodes, which, policy, hosts);
  effect_world all{nodes, config, policy};
  if (!has_started)
    all.report("the cluster does not start");
  all.store.has_purges = random.below(2) == 0;
  all.store.meter.profile.latency_max = random.below(4) == 0 ? 40ms : 4ms;
  all.store.meter.profile.row_time = random.below(4) == 0 ? 100us : 2us;
  all.store.inboxes.has_details = config.blocks_behind_poison || random.below(4) != 0;
  all.preload_any(random.below(random.below(16) == 0 ? 1000 : 60));
  run_schedule(nodes, all, which);
  nodes.run_for(3s); // for the last duplicates
  all.store.has_faults = false;
  all.store.meter.profile = {};
  nodes.run_for(7s); // for the last outage
  if (all.last_retransmission() > nodes.now())
    nodes.run_for(all.last_retransmission() - nodes.now());
  all.settle_down();
  expect_completion(nodes, all);
  auto totals = all.history.totals;
  totals.retries = all.callers.retries;
  totals.replays = all.replays;
  totals.purged = all.store.purged;
  expect_service(nodes, all);
  suffer_effect_fault(nodes, all, policy);
  expect_completion(nodes, all);
  return totals;
}

} // namespace caf_gossip::test
