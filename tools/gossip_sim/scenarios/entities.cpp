/// Entities under the schedule that the seed chooses.
#include "simulator/effects/effect_scenario.hpp"
#include "simulator/entity_world.hpp"
#include "tools/gossip_sim/scenarios/scenarios.hpp"

namespace caf_gossip::tools {

void run_entity_schedule(test::simulator& world, const options&, outcome& result) {
  const auto which = static_cast<test::entity_schedule>(result.seed % test::entity_schedule_count);
  const auto totals = test::run_entities(world, which);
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
}

void run_effect_schedule(test::simulator& world, const options&, outcome& result) {
  const auto which = static_cast<test::entity_schedule>(result.seed % test::entity_schedule_count);
  const auto totals = test::run_effects(world, which);
  result.add("answered requests", static_cast<double>(totals.requests), "", true);
  result.add("transactions", static_cast<double>(totals.transactions), "", true);
  result.add("durable messages", static_cast<double>(totals.messages), "", true);
  result.add("retries", static_cast<double>(totals.retries), "");
  result.add("stored responses", static_cast<double>(totals.replays), "");
  result.add("failed calls", static_cast<double>(totals.failed), "");
  result.add("tombstones purged", static_cast<double>(totals.purged), "");
}

} // namespace caf_gossip::tools
