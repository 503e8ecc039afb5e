/// The scenarios with entities. The seed chooses the schedule of faults.
#include <algorithm>
#include <cstddef>
#include <string>

#include "simulator/entities/effects/backlog_scenario.hpp"
#include "simulator/entities/effects/effect_scenario.hpp"
#include "simulator/entities/entity_world.hpp"
#include "simulator/entities/sagas/saga_scenario.hpp"
#include "simulator/seats/seat_scenario.hpp"
#include "tools/gossip_sim/scenarios/scenarios.hpp"

namespace caf_gossip::tools {

namespace {

test::entity_scale scale_of(const options& how, std::size_t default_shards) {
  return {how.nodes, std::max(how.types, 1U), how.shards > 0 ? how.shards : default_shards};
}

void add_control_traffic(const std::string& name, test::control_traffic traffic, outcome& result) {
  result.add(name + " messages", static_cast<double>(traffic.messages), "messages");
  result.add(name + " bytes", static_cast<double>(traffic.bytes), "bytes");
}

void measure_entities(test::simulator& world, test::entity_schedule which, const options& how,
                      outcome& result) {
  const auto shards = std::min(std::size_t{16} * (how.nodes / 5), shard_count);
  auto scale = scale_of(how, shards);
  scale.changes_shares = result.seed / 100 % 2 == 1;
  scale.arrangement = arrangement_of(how, result.seed);
  const auto totals = test::run_entities(world, which, scale);
  result.add("answered requests", static_cast<double>(totals.answered), "", true);
  result.add("failed requests", static_cast<double>(totals.failed), "");
  result.add("fenced responses", static_cast<double>(totals.fenced), "");
  result.add("moves of entities", static_cast<double>(totals.moves), "");
  result.add("fired reminders", static_cast<double>(totals.reminders_fired), "");
  result.add("resumed entities", static_cast<double>(totals.resumed), "");
  result.add("inherited requests", static_cast<double>(totals.inherited), "");
  result.add("rolled-back turns", static_cast<double>(totals.rolled_back), "");
  result.add("deletions", static_cast<double>(totals.deleted), "");
  result.add("resurrected entities", static_cast<double>(totals.resurrected), "");
  result.add("entities that lost changes", static_cast<double>(totals.losses), "");
  result.add("accepted lost shards", static_cast<double>(totals.accepted_shards), "");
  result.add("responses of a second cluster", static_cast<double>(totals.forked), "");
  add_control_traffic("control", totals.traffic, result);
}

} // namespace

void run_placement(test::simulator& world, const options& how, outcome& result) {
  if (!start_cluster(world, how, result))
    return;
  world.network.loss = 0;
  for (const auto& [event, traffic] :
       test::run_placement(world, scale_of(how, shard_count), how.write_through))
    add_control_traffic(event, traffic, result);
}

void run_entity_schedule(test::simulator& world, const options& how, outcome& result) {
  const auto which = static_cast<test::entity_schedule>(result.seed % test::entity_schedule_count);
  measure_entities(world, which, how, result);
}

void run_outages(test::simulator& world, const options& how, outcome& result) {
  measure_entities(world, test::entity_schedule::outages, how, result);
}

void run_seats(test::simulator& world, const options& how, outcome& result) {
  const auto totals = test::run_seats(world, how.nodes, arrangement_of(how, result.seed));
  const auto add = [&](const char* name, std::size_t count) {
    result.add(name, static_cast<double>(count), "");
  };
  add("responses of entities", totals.responses);
  add("confirmations", totals.confirmations);
  add("starts of the singleton", totals.singleton_starts);
  add("recoveries with absent nodes", totals.partial_recoveries);
  add("rounds with amnesia", totals.amnesias);
  add("second clusters", totals.second_clusters);
  add("rounds with remove-voter", totals.removed_voters);
  add("rounds with force-load", totals.forced_loads);
  add("rounds with accept-loss", totals.accepted_losses);
}

void run_effect_schedule(test::simulator& world, const options& how, outcome& result) {
  const auto which = static_cast<test::entity_schedule>(result.seed % test::entity_schedule_count);
  const auto totals = test::run_effects(world, which, how.nodes);
  result.add("answered requests", static_cast<double>(totals.requests), "", true);
  result.add("transactions", static_cast<double>(totals.transactions), "", true);
  result.add("durable messages", static_cast<double>(totals.messages), "", true);
  result.add("retries", static_cast<double>(totals.retries), "");
  result.add("stored responses", static_cast<double>(totals.replays), "");
  result.add("failed calls", static_cast<double>(totals.failed), "");
  result.add("tombstones purged", static_cast<double>(totals.purged), "");
}

void run_sagas(test::simulator& world, const options& how, outcome& result) {
  const auto totals = test::run_sagas(world, how.nodes);
  result.add("booked trips", static_cast<double>(totals.booked), "", true);
  result.add("compensated trips", static_cast<double>(totals.compensated), "");
  result.add("delayed deadlines", static_cast<double>(totals.delayed_deadlines), "");
  result.add("withdrawn before an attempt", static_cast<double>(totals.withdrawn_untried), "");
  result.add("withdrawn in doubt", static_cast<double>(totals.withdrawn_in_doubt), "");
  result.add("finished orders", static_cast<double>(totals.orders), "", true);
  result.add("interrupted orders", static_cast<double>(totals.reports), "");
  result.add("attempts at the provider", static_cast<double>(totals.provider_attempts), "");
  result.add("attempts of stored calls", static_cast<double>(totals.stored_attempts), "");
  result.add("tombstones purged", static_cast<double>(totals.purged), "");
}

void run_backlog(test::simulator& world, const options& how, outcome& result) {
  const auto totals = test::run_backlog(world, result.seed, how.nodes);
  const auto messages = static_cast<double>(totals.messages);
  result.add("durable messages", messages, "", true);
  result.add("drained after", milliseconds_of(totals.drain_time), "ms");
  result.add("slowest new message", milliseconds_of(totals.slowest_probe), "ms");
  result.add("rows per message", static_cast<double>(totals.rows) / std::max(messages, 1.0), "");
  result.add("store timeouts", static_cast<double>(totals.timeouts), "");
}

} // namespace caf_gossip::tools
