#include "actors/remoting/relay/route_planner.hpp"

#include <set>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using planner = caf_gossip::route_planner;

/// Returns the ticks, counted from 1, in which the planner orders the action.
std::vector<unsigned> ticks_with(planner& sut, const planner::status& status, unsigned count,
                                 bool planner::actions::*action) {
  std::vector<unsigned> result;
  for (unsigned tick = 1; tick <= count; ++tick)
    if (sut.tick(status).*action)
      result.push_back(tick);
  return result;
}

using ticks = std::vector<unsigned>;

} // namespace

BOOST_AUTO_TEST_SUITE(route_planner)

BOOST_AUTO_TEST_CASE(sends_only_heartbeats_on_a_healthy_connection) {
  planner sut{0};
  const planner::status healthy{.has_direct = true, .silent_ticks = planner::silence_ticks - 1};
  BOOST_TEST((ticks_with(sut, healthy, 6, &planner::actions::send_heartbeat) == ticks{1, 3, 5}));
  BOOST_TEST(ticks_with(sut, healthy, 20, &planner::actions::search).empty());
  BOOST_TEST(ticks_with(sut, healthy, 20, &planner::actions::dial_direct).empty());
  BOOST_TEST(sut.tick(healthy).cancel_search);
}

BOOST_AUTO_TEST_CASE(gives_a_direct_connection_a_head_start) {
  planner sut{0};
  BOOST_TEST(
      (ticks_with(sut, {.is_connecting = true}, 3, &planner::actions::search) == ticks{2, 3}));
  BOOST_TEST(planner::may_commit({.is_connecting = true}));
}

BOOST_AUTO_TEST_CASE(never_closes_a_connection_for_silence_alone) {
  planner sut{0};
  const planner::status silent{.has_direct = true, .silent_ticks = 1000};
  BOOST_TEST(ticks_with(sut, silent, 100, &planner::actions::fail_over).empty());
  BOOST_TEST(sut.tick(silent).search);
  BOOST_TEST(!planner::may_commit(silent));
}

BOOST_AUTO_TEST_CASE(fails_over_if_the_silence_outlasts_an_answer_on_another_route) {
  planner sut{0};
  const planner::status bypassed{
      .has_direct = true, .silent_ticks = planner::silence_ticks, .has_alternative = true};
  BOOST_TEST(ticks_with(sut, bypassed, 2, &planner::actions::fail_over).empty());
  BOOST_TEST(sut.tick({.has_direct = true, .has_alternative = true}).cancel_search);
  BOOST_TEST((ticks_with(sut, bypassed, 4, &planner::actions::fail_over) == ticks{3}));
}

BOOST_AUTO_TEST_CASE(keeps_trying_the_direct_route_while_it_relays) {
  planner sut{0};
  BOOST_TEST((ticks_with(sut, {.has_relayed = true}, 15, &planner::actions::dial_direct)
              == ticks{4, 9, 14}));
}

BOOST_AUTO_TEST_CASE(replaces_a_leaving_relay_at_once_and_lets_it_go_in_the_end) {
  planner sut{0};
  const planner::status leaving{.has_relayed = true, .needs_replacement = true};
  BOOST_TEST(sut.tick(leaving).search);
  BOOST_TEST(planner::may_commit(leaving));
  for (unsigned round = 1; round <= planner::replacement_rounds; ++round)
    BOOST_TEST(sut.next_round(1, 0).is_exhausted == (round == planner::replacement_rounds));
  BOOST_TEST(planner{0}.next_round(0, 0).is_exhausted);
}

BOOST_AUTO_TEST_CASE(asks_every_connected_member_twice_in_a_row) {
  planner sut{13};
  std::set<std::size_t> asked;
  for (int pair = 0; pair < 3; ++pair) {
    const auto first = sut.next_round(20, 0).ask;
    BOOST_TEST(first.size() == planner::asked_per_round);
    BOOST_TEST((sut.next_round(20, 0).ask == first));
    asked.insert(first.begin(), first.end());
  }
  BOOST_TEST(asked.size() == 20U);
}

BOOST_AUTO_TEST_CASE(opens_few_connections_and_other_ones_in_the_next_search) {
  planner sut{0};
  std::set<std::size_t> dialed;
  for (std::size_t search = 1; search <= 2; ++search) {
    BOOST_TEST(sut.next_round(1, 100).dial.empty());
    for (int round = 0; round < 20; ++round)
      for (const auto index : sut.next_round(1, 100).dial)
        dialed.insert(index);
    BOOST_TEST(dialed.size() == search * planner::dialed_per_search);
    (void)sut.tick({});
  }
}

BOOST_AUTO_TEST_CASE(dials_further_members_if_a_search_never_ends) {
  planner sut{0};
  std::set<std::size_t> dialed;
  for (unsigned round = 1; round < 3 * planner::rounds_per_search; ++round)
    for (const auto index : sut.next_round(1, 100).dial)
      dialed.insert(index);
  BOOST_TEST(dialed.size() == 3 * planner::dialed_per_search);
}

BOOST_AUTO_TEST_CASE(allows_relaying_only_among_members) {
  BOOST_TEST(allows_relaying(config{}));
  config client;
  client.mode = "client";
  BOOST_TEST(!allows_relaying(client));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
