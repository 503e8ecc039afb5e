// Unused connections carry no heartbeats, and close without harm to any message.
#include <cstddef>
#include <memory>
#include <numeric>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "seam/sending.hpp"
#include "tests/actors/entities/entity_fixture.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

std::shared_ptr<peer_connection> connection(started_nodes& cluster, std::size_t from,
                                            std::size_t to) {
  return cluster[from].services().directory()->wire()->peer_of(cluster[to].sys().node());
}

/// Each node has a server, and a handle of the other node's server.
struct connected_pair : reaching_nodes {
  connected_pair() : reaching_nodes(2) {
    for (const std::size_t node : {0U, 1U}) {
      servers.push_back(received[node].in(*nodes[node]));
      BOOST_REQUIRE(facade(node).publish(nodes[node]->id(), servers.back()).has_value());
    }
    world.advance(1s);
    proxies = {facade(0).find("b").value(), facade(1).find("a").value()};
    send_from(0);
    world.advance(2s);
  }

  void send_from(std::size_t node) { compat::tell(proxies[node], sent[node]++); }
  bool is_open() {
    return connection(*this, 0, 1)->is_connected() || connection(*this, 1, 0)->is_connected();
  }

  /// The frames for the node wait, so the handshake stops halfway.
  void stall_handshake_at(std::size_t node) {
    world.wires->stalled.insert(nodes[node]->sys().node());
    BOOST_REQUIRE(world.advance_until([&] { return !world.wires->held.empty(); }, 25s));
  }

  void expect_no_harm() {
    world.settle();
    for (const std::size_t node : {0U, 1U}) {
      std::vector<int> numbers(static_cast<std::size_t>(sent[node]));
      std::iota(numbers.begin(), numbers.end(), 0);
      BOOST_TEST(received[1 - node].numbers == numbers);
      BOOST_TEST(facade(node).actor_metrics().connections_lost == 0U);
      BOOST_TEST(facade(node).actor_metrics().messages_failed == 0U);
    }
  }

  std::vector<counting_actor> received{2};
  std::vector<int> sent{0, 0};
  std::vector<caf::actor> servers;
  std::vector<caf::actor> proxies;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(idle_connections, connected_pair)

BOOST_AUTO_TEST_CASE(fall_silent_then_close_and_reopen) {
  const auto frames = world.wires->letters;
  world.advance(15s);
  BOOST_TEST(world.wires->letters == frames);
  BOOST_TEST(is_open());
  world.advance(6s);
  BOOST_TEST(!is_open());
  send_from(0);
  send_from(1);
  expect_no_harm();
}

BOOST_AUTO_TEST_CASE(deliver_in_order_what_is_sent_during_the_handshake) {
  for (unsigned variant = 0; variant < 16; ++variant) {
    if ((variant & 4U) != 0)
      world.wires->stalled = {nodes[0]->sys().node(), nodes[1]->sys().node()};
    stall_handshake_at(variant & 1U);
    if ((variant & 8U) != 0)
      world.advance(2s);
    const std::size_t sender = (variant >> 1U) & 1U;
    send_from(sender);
    const auto response = nodes[sender]->ask<int>(proxies[sender], sent[sender]++);
    world.wires->go_on();
    send_from(sender);
    expect_no_harm();
    BOOST_TEST(response.code() == errc::none);
    world.advance(2s);
  }
  BOOST_TEST(facade(0).actor_metrics().connections_opened > 8U);
}

BOOST_AUTO_TEST_CASE(carry_no_message_behind_the_handshake) {
  stall_handshake_at(1);
  const auto frames = world.wires->letters;
  send_from(0);
  BOOST_TEST(world.wires->letters == frames);
  world.wires->go_on();
  expect_no_harm();
}

BOOST_AUTO_TEST_CASE(stay_open_for_a_monitor_even_if_it_comes_during_the_handshake) {
  stall_handshake_at(0);
  const auto reason = std::make_shared<caf::error>();
  proxies[0]->attach_functor([reason](const caf::error& exit) { *reason = exit; });
  world.wires->go_on();
  world.advance(3s);
  const auto opened = facade(0).actor_metrics().connections_opened;
  stall_handshake_at(0);
  send_from(1); // It waits for the refusal.
  world.wires->go_on();
  world.advance(25s);
  const auto frames = world.wires->letters;
  world.advance(60s);
  BOOST_TEST(world.wires->letters == frames);
  BOOST_TEST(facade(0).actor_metrics().connections_opened == opened);
  BOOST_TEST(is_open());
  BOOST_TEST(!*reason);
  expect_no_harm();
  kill(world, servers[1]);
  BOOST_TEST((*reason == caf::exit_reason::kill));
}

BOOST_AUTO_TEST_CASE(stay_open_for_a_request_in_flight) {
  const auto response = nodes[0]->ask<int>(proxies[0], std::string{"never answered"});
  world.advance(50s);
  BOOST_TEST(is_open());
  BOOST_TEST(!response.arrived());
}

BOOST_AUTO_TEST_CASE(stay_open_for_many_proxies) {
  for (std::size_t i = 0; i < peer_connection::unconnected_proxies_max; ++i)
    connection(*this, 0, 1)->add_proxy();
  world.advance(50s);
  BOOST_TEST(is_open());
}

BOOST_FIXTURE_TEST_CASE(last_longer_between_hosts, entity_fixture) {
  run_on(0);
  run_on(1);
  world.advance(30s);
  BOOST_TEST(connection(*this, 0, 1)->is_connected());
  BOOST_TEST(!connection(*this, 0, 2)->is_connected());
  BOOST_TEST(!connection(*this, 1, 2)->is_connected());
  world.advance(600s);
  BOOST_TEST(!connection(*this, 0, 1)->is_connected());
  BOOST_TEST(add(0, "ann") == 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
