// A node with many peers spreads its dials and pings over time.
#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/flow/dial_queue.hpp"
#include "actors/remoting/relay/ping_budget.hpp"
#include "actors/remoting/relay/search_budget.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// Node 0 has a handle of the server on each other node.
struct twelve_servers : reaching_nodes {
  twelve_servers() : reaching_nodes(13) {
    for (std::size_t node = 1; node < nodes.size(); ++node) {
      servers.push_back(received.in(*nodes[node]));
      BOOST_REQUIRE(facade(node).publish(nodes[node]->id(), servers.back()).has_value());
    }
    world.advance(2s);
    for (std::size_t node = 1; node < nodes.size(); ++node)
      proxies.push_back(facade(0).find(nodes[node]->id()).value());
  }

  void send_to_all() {
    for (const auto& proxy : proxies)
      compat::tell(proxy, 1);
    world.settle();
  }
  void break_link_to(std::size_t node) {
    world.wires->black_holes.emplace(nodes[0]->sys().node(), nodes[node]->sys().node());
  }

  const link_counters& counters() { return nodes[0]->services().directory()->wire()->counters(); }

  counting_actor received;
  std::vector<caf::actor> servers;
  std::vector<caf::actor> proxies;
};

} // namespace

BOOST_AUTO_TEST_SUITE(many_peers)

BOOST_FIXTURE_TEST_CASE(unreachable_peers_hold_the_dial_window_only_briefly, twelve_servers) {
  for (std::size_t node = 1; node <= 4; ++node)
    break_link_to(node);
  send_to_all();
  BOOST_TEST(received.numbers.empty());
  world.advance(10ms);
  BOOST_TEST(received.numbers.size() == 8U);
  BOOST_TEST(counters().dials_deferred == 8U);
}

BOOST_FIXTURE_TEST_CASE(an_unsendable_response_fails_a_delegated_request_without_a_connection,
                        twelve_servers) {
  const auto responder = spawn_role(nodes[2]->sys(), [](caf::event_based_actor*) -> caf::behavior {
    return {[](int) { return std::string((std::size_t{64} << 20U) + 1, 'x'); }};
  });
  BOOST_REQUIRE(facade(2).publish("responder", responder).has_value());
  world.advance(2s);
  const auto front = spawn_role(
      nodes[1]->sys(),
      [next = facade(1).find("responder").value()](caf::event_based_actor* self) -> caf::behavior {
        return {[self, next](int number) { return compat::delegate(self, next, number); }};
      });
  BOOST_REQUIRE(facade(1).publish("front", front).has_value());
  world.advance(2s);
  const auto response = nodes[0]->ask<std::string>(facade(0).find("front").value(), 1);
  world.advance(1s);
  BOOST_REQUIRE(response.arrived());
  BOOST_TEST(response.text().find("cannot be sent") != std::string::npos, response.text());
}

BOOST_FIXTURE_TEST_CASE(state_holders_cover_the_entries_of_an_entity_host, twelve_servers) {
  BOOST_TEST(facade(0).state_holders().peers == 12U);
  const bool confirms = nodes[0]->owner().state()->read(
      [](const caf_gossip::gossiper& core) { return core.confirms_host_entries(); });
  BOOST_TEST(confirms);
}

BOOST_AUTO_TEST_CASE(the_dial_window_grows_with_the_queue_and_skips_connected_peers) {
  detail::dial_queue<int> dials;
  for (int peer = 0; peer < 2000; ++peer)
    dials.add(peer / 2);
  const auto due = dials.take_due([](int peer) { return peer > 0; }, {});
  BOOST_TEST(due.size() == 34U);
  BOOST_TEST(due.front() == 1);
}

BOOST_AUTO_TEST_CASE(silent_peers_slow_the_dials_down_only_on_a_starved_node) {
  const auto time_to_dial = [](int peers, duration timer_delay) {
    detail::dial_queue<int> dials;
    for (int peer = 0; peer < peers; ++peer)
      dials.add(peer);
    for (time_point now;; now = dials.next_deadline() + timer_delay)
      if (dials.take_due([](int) { return true; }, now).back() == peers - 1)
        return now.time_since_epoch();
  };
  BOOST_TEST((time_to_dial(14, {}) == 30ms));
  BOOST_TEST((time_to_dial(100, {}) < 250ms));
  BOOST_TEST((time_to_dial(14, 1ms) == 11ms + 2 * 15ms));
  BOOST_TEST((time_to_dial(14, 100ms) == 110ms + 2 * 350ms));
}

BOOST_FIXTURE_TEST_CASE(pings_take_turns_and_still_find_a_broken_link, twelve_servers) {
  world.wires->allows_relaying = true;
  const auto keep_busy = [this](duration span) {
    for (const auto end = world.now() + span; world.now() < end; world.advance(500ms))
      send_to_all();
  };
  keep_busy(2s);
  const auto frames_before = world.wires->letters;
  keep_busy(3s);
  // Each second has 24 messages, and 8 pings of node 0 and 12 of the others, with their pongs.
  BOOST_TEST(world.wires->letters - frames_before == 3U * (24 + 2 * (8 + 12)));
  break_link_to(12);
  keep_busy(7s);
  BOOST_TEST(nodes[0]->ask<int>(proxies.back(), 1).value() == 2);
}

BOOST_AUTO_TEST_CASE(a_stalled_request_gets_its_ping_first_and_then_the_longest_wait) {
  std::vector<detail::ping_candidate<unsigned>> candidates;
  for (unsigned peer = 0; peer < 100; ++peer)
    candidates.push_back({peer, peer == 0, peer});
  const auto deferred = detail::pings_to_defer(candidates);
  BOOST_TEST(deferred.size() == 93U);
  BOOST_TEST(std::ranges::all_of(
      deferred, [](const auto& candidate) { return candidate.peer >= 1 && candidate.peer <= 93; }));
}

BOOST_FIXTURE_TEST_CASE(searches_take_turns_and_still_find_the_relay, twelve_servers) {
  world.wires->allows_relaying = true;
  for (std::size_t node = 1; node <= 12; ++node)
    break_link_to(node);
  send_to_all();
  world.advance(1750ms);
  BOOST_TEST(counters().relay_searches_deferred > 0U);
  world.wires->black_holes.erase({nodes[0]->sys().node(), nodes[1]->sys().node()});
  for (int round = 0; round < 20; ++round, world.advance(500ms))
    send_to_all();
  BOOST_TEST(facade(0).actor_metrics().relayed_connections == 11U);
}

BOOST_FIXTURE_TEST_CASE(idle_relayed_connections_reopen_without_taking_turns, twelve_servers) {
  world.wires->allows_relaying = true;
  for (std::size_t node = 2; node <= 12; ++node)
    break_link_to(node);
  for (int round = 0; round < 20; ++round, world.advance(500ms))
    send_to_all();
  world.advance(60s);
  BOOST_REQUIRE(facade(0).actor_metrics().relayed_connections == 0U);
  received.numbers.clear();
  send_to_all();
  BOOST_REQUIRE(world.advance_until([&] { return received.numbers.size() > 1; }, 2s));
  world.advance(100ms);
  BOOST_TEST(received.numbers.size() == 12U);
}

BOOST_AUTO_TEST_CASE(a_starved_node_with_many_peers_seldom_searches) {
  detail::search_budget budget;
  BOOST_TEST(budget.tick(16, 1s) == 8U);
  BOOST_TEST(budget.tick(100, 50ms) == 8U);
  BOOST_TEST(budget.tick(100, 1s) == 8U, "one pause is no starvation");
  auto searches = budget.tick(100, 51ms);
  for (int tick = 1; tick < 10; ++tick)
    searches += budget.tick(100, {});
  BOOST_TEST(searches == 1U);
  BOOST_TEST(budget.tick(100, {}) == 8U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
