// In the virtual network, a new connection overtakes the end of the previous one.
#include <chrono>

#include <boost/test/unit_test.hpp>

#include "actors/remoting/flow/reconnect_backoff.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(reconnecting)

BOOST_AUTO_TEST_CASE(pauses_longer_with_each_loss_until_a_connection_is_stable) {
  ::caf_gossip::detail::reconnect_backoff backoff;
  time_point now{1h};
  for (int round = 0; round < 2; ++round, now += 1s) {
    for (const int pause : {0, 0, 0, 10, 20, 40, 80, 160, 320, 500, 500}) {
      backoff.on_connection_lost(now);
      BOOST_TEST((backoff.paused_until() - now) / 1ms == pause);
      now = backoff.paused_until() + 900ms;
    }
  }
}

BOOST_FIXTURE_TEST_CASE(comes_to_rest_while_both_nodes_hold_proxies, reaching_nodes) {
  counting_actor role;
  BOOST_REQUIRE(facade(0).publish("at-a", role.in(*nodes[0])).has_value());
  BOOST_REQUIRE(facade(1).publish("at-b", role.in(*nodes[1])).has_value());
  world.advance(1s);
  const auto at_a = facade(1).find("at-a").value();
  const auto at_b = facade(0).find("at-b").value();
  BOOST_TEST(nodes[0]->ask<int>(at_b, 1).value() == 2);
  world.wires->cut(at_a.node(), at_b.node());
  int turns = 0;
  while (nodes[0]->scheduler().run() > 0 || nodes[1]->scheduler().run() > 0)
    if (++turns == 100) // ends a livelock, so that the test can fail
      world.wires->unreachable = {at_a.node(), at_b.node()};
  BOOST_REQUIRE(turns < 100);
  const auto during_pause = nodes[0]->ask<int>(at_b, 2);
  world.advance(10ms);
  BOOST_TEST(during_pause.value() == 3);
  world.advance(3s);
  BOOST_TEST(nodes[1]->ask<int>(at_a, 3).value() == 4);
  BOOST_TEST(facade(0).actor_metrics().connections_lost <= 4U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
