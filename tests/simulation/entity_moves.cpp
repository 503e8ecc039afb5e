/// Entities while members come, leave and die. simulator/entities/entity_world.hpp says what is
/// checked.
#include <algorithm>
#include <cstdint>
#include <string>

#include <boost/test/unit_test.hpp>

#include "simulator/entities/effects/effect_scenario.hpp"
#include "simulator/entities/entity_world.hpp"
#include "simulator/seeded_nodes.hpp"

namespace caf_gossip::test {

namespace {

entity_totals totals_of(entity_schedule which, std::uint64_t seeds = 20) {
  entity_totals sum;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    simulator nodes{seed};
    const auto one = run_entities(nodes, which, {.arrangement = arrangement_for(seed)});
    for (const auto& what : nodes.violations())
      BOOST_TEST(false, "seed " << seed << ": " << what);
    BOOST_TEST(one.answered > 100U, "seed " << seed);
    sum.moves += one.moves;
    sum.losses += one.losses;
    sum.accepted_shards += one.accepted_shards;
    sum.reminders_fired += one.reminders_fired;
    sum.resumed += one.resumed;
    sum.inherited += one.inherited;
    sum.rolled_back += one.rolled_back;
    sum.deleted += one.deleted;
  }
  BOOST_TEST(sum.rolled_back > 20U);
  BOOST_TEST(sum.deleted > 20U);
  BOOST_TEST(sum.moves > 100U);
  BOOST_TEST(sum.reminders_fired > 100U);
  BOOST_TEST((sum.resumed > 0U || seeds < 20), "few seeds may resume no entity");
  return sum;
}

/// Returns how many entities have lost answered changes.
std::uint64_t losses_in(entity_schedule which, std::uint64_t seeds = 20) {
  return totals_of(which, seeds).losses;
}

} // namespace

BOOST_AUTO_TEST_SUITE(entity_moves)

BOOST_AUTO_TEST_CASE(three_join_at_once_and_two_leave_at_once) {
  const auto totals = totals_of(entity_schedule::orderly);
  BOOST_TEST(totals.losses == 0U);
  BOOST_TEST(totals.inherited > 0U);
}

BOOST_AUTO_TEST_CASE(copies_survive_the_death_of_one_member) {
  BOOST_TEST(losses_in(entity_schedule::single_deaths) == 0U);
}

BOOST_AUTO_TEST_CASE(members_come_and_go_and_die) {
  BOOST_TEST(losses_in(entity_schedule::deaths) > 0U, "so there was something to tell");
}

BOOST_AUTO_TEST_CASE(members_freeze_and_links_break) {
  BOOST_TEST(losses_in(entity_schedule::majority) < losses_in(entity_schedule::partitions));
}

BOOST_AUTO_TEST_CASE(a_member_that_was_cut_off_goes_on_whoever_has_gone_meanwhile) {
  (void)losses_in(entity_schedule::absence);
}

BOOST_AUTO_TEST_CASE(a_store_or_two_replicas_lose_nothing_in_a_chain_of_partitions) {
  BOOST_TEST(losses_in(entity_schedule::shifting, 8) == 0U);
}

BOOST_AUTO_TEST_CASE(restarts_of_seeds_and_minorities_lose_nothing) {
  BOOST_TEST(losses_in(entity_schedule::restarts, 8) == 0U);
}

BOOST_AUTO_TEST_CASE(the_defaults_lose_a_write_only_when_an_operator_accepts_it) {
  BOOST_TEST(totals_of(entity_schedule::outages, 8).accepted_shards > 0U);
}

BOOST_AUTO_TEST_CASE(that_check_fails_without_a_replica_and_if_lost_shards_start_empty) {
  for (const auto weaken : {+[](entity_config& config) { config.replicas = 0; },
                            +[](entity_config& config) { config.accepts_loss = true; }}) {
    std::size_t failed_seeds = 0;
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      simulator nodes{seed};
      const auto totals = run_entities(nodes, entity_schedule::outages, {.weaken = weaken});
      BOOST_TEST((totals.losses == 0 || !nodes.violations().empty()), "seed " << seed);
      failed_seeds += totals.losses > 0 ? 1 : 0;
    }
    BOOST_TEST(failed_seeds > 0U);
  }
}

BOOST_AUTO_TEST_CASE(that_check_fails_if_a_restarted_seed_founds_a_cluster_at_once) {
  for (const auto* arrangement : {"sole", "list"}) {
    bool has_lost = false;
    for (std::uint64_t seed = 1; seed <= 20 && !has_lost; ++seed) {
      simulator nodes{seed};
      (void)run_entities(nodes, entity_schedule::outages,
                         {.arrangement = arrangement, .founds_at_once = true});
      has_lost = std::ranges::any_of(nodes.violations(), [](const std::string& text) {
        return text.find("has seen a stale state") != std::string::npos;
      });
    }
    BOOST_TEST(has_lost, arrangement);
  }
}

BOOST_AUTO_TEST_CASE(requests_messages_and_transactions_take_effect_once) {
  for (std::uint8_t seed = 0; seed < entity_schedule_count; ++seed) {
    simulator nodes{seed};
    const auto totals = run_effects(nodes, static_cast<entity_schedule>(seed));
    for (const auto& violation : nodes.violations())
      BOOST_TEST(false, "seed " << unsigned{seed} << ": " << violation);
    BOOST_TEST((totals.requests > 0 && totals.transactions > 0 && totals.messages > 0));
  }
}

BOOST_AUTO_TEST_CASE(hosts_are_drained_and_change_their_weights_in_every_schedule) {
  for (std::uint8_t seed = 0; seed < entity_schedule_count; ++seed) {
    simulator nodes{seed + 1U};
    const auto totals =
        run_entities(nodes, static_cast<entity_schedule>(seed), {.changes_shares = true});
    for (const auto& violation : nodes.violations())
      BOOST_TEST(false, "schedule " << int{seed} << ": " << violation);
    BOOST_TEST(totals.moves > 0U);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
