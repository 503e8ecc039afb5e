// A connection that is open but carries nothing is replaced. That of a slow peer is not.
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/links/connection_watchdog.hpp"
#include "caf_gossip/topic.hpp"
#include "seam/sending.hpp"
#include "tests/actors/entities/entity_fixture.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/captured_stderr.hpp"

namespace caf_gossip::test {

namespace {

/// A member with a server, and a connected caller in the given mode. No node can relay.
struct calling_pair : reaching_nodes {
  explicit calling_pair(const std::string& mode = "member")
      : reaching_nodes(1),
        callee(*nodes[0]),
        caller(
            add({{"actors-enabled", caf::config_value{true}}, {"mode", caf::config_value{mode}}})) {
    BOOST_REQUIRE(callee.facade().publish("server", received.in(callee)).has_value());
    world.advance(3s);
    proxy = caller.facade().find("server").value();
    compat::tell(proxy, 0);
    world.advance(3s);
    received.numbers.clear();
  }

  static std::shared_ptr<peer_connection> connection(virtual_node& from, virtual_node& to) {
    return from.services().directory()->wire()->peer_of(to.sys().node());
  }
  void jam(virtual_node& from, virtual_node& to) {
    world.wires->jam(from.sys().node(), to.sys().node());
  }
  void jam_both_directions() {
    jam(caller, callee);
    jam(callee, caller);
  }
  void repeat_for(duration span, const std::function<void()>& step) {
    for (const auto end = world.now() + span; world.now() < end; world.advance(250ms))
      step();
  }
  bool responds() {
    const auto response = caller.ask<int>(proxy, 1);
    return response.arrived() && response.code() == errc::none;
  }
  std::size_t losses() { return caller.facade().actor_metrics().connections_lost; }
  void subscribe() {
    BOOST_REQUIRE(caller.facade().topic("news")->subscribe(pushed.in(caller)));
    world.advance(3s);
  }
  void push() { callee.facade().topic("news")->publish(1); }
  /// The callee responds to probes, but reads nothing.
  void hold_up_readers() { world.wires->stalled = world.wires->busy = {callee.sys().node()}; }

  const captured_stderr output;
  counting_actor received;
  counting_actor pushed;
  virtual_node& callee;
  virtual_node& caller;
  caf::actor proxy;
};

struct calling_client : calling_pair {
  calling_client() : calling_pair("client") {}
};

void for_member_and_client(const std::function<void(calling_pair&)>& scenario) {
  for (const auto* mode : {"member", "client"}) {
    BOOST_TEST_CONTEXT(mode) {
      calling_pair pair{mode};
      scenario(pair);
    }
  }
}

} // namespace

BOOST_AUTO_TEST_SUITE(stuck_connections)

BOOST_AUTO_TEST_CASE(are_replaced_whichever_direction_is_stuck) {
  for_member_and_client([](calling_pair& pair) {
    for (unsigned directions = 1; directions <= 3; ++directions) {
      if ((directions & 1U) != 0)
        pair.jam(pair.caller, pair.callee);
      if ((directions & 2U) != 0)
        pair.jam(pair.callee, pair.caller);
      const auto in_flight = pair.caller.ask<int>(pair.proxy, 1);
      pair.world.advance(9s);
      BOOST_TEST(!in_flight.arrived());
      // An idle member pings when it gets the spare, and it then has to notice the silence itself.
      pair.world.advance(directions == 1 ? 10s : 3s);
      BOOST_REQUIRE(in_flight.arrived());
      BOOST_TEST(in_flight.code() != errc::none);
      BOOST_TEST(pair.responds());
      // A virtual dial takes no time, so the first one can overtake the close and be closed too.
      const auto losses = pair.losses();
      BOOST_TEST(losses <= std::size_t{2} * directions);
      pair.world.advance(12s);
      BOOST_TEST(pair.losses() == losses);
    }
    BOOST_TEST(pair.output.text().find("connection to a: closed as stuck") != std::string::npos);
  });
}

BOOST_AUTO_TEST_CASE(are_noticed_after_a_single_one_way_message) {
  for_member_and_client([](calling_pair& pair) {
    pair.jam_both_directions();
    compat::tell(pair.proxy, 1);
    pair.world.advance(12s);
    BOOST_TEST(pair.responds());
  });
}

BOOST_AUTO_TEST_CASE(are_noticed_if_only_the_accepting_node_sends) {
  for_member_and_client([](calling_pair& pair) {
    pair.subscribe();
    pair.jam_both_directions();
    pair.repeat_for(17s, [&] { pair.push(); });
    BOOST_TEST(!pair.pushed.numbers.empty());
  });
}

BOOST_AUTO_TEST_CASE(are_noticed_while_the_other_direction_carries_messages) {
  for_member_and_client([](calling_pair& pair) {
    pair.subscribe();
    pair.jam(pair.caller, pair.callee);
    pair.repeat_for(13s, [&] { pair.push(); });
    BOOST_TEST(pair.responds());
  });
}

BOOST_FIXTURE_TEST_CASE(are_noticed_by_a_client_with_a_monitor, calling_client) {
  proxy->attach_functor([] {});
  world.advance(3s);
  jam_both_directions();
  world.advance(16s);
  BOOST_TEST(responds());
}

BOOST_FIXTURE_TEST_CASE(are_noticed_by_a_client_that_only_reads_state, calling_client) {
  jam_both_directions();
  BOOST_REQUIRE(callee.facade().set_state("color", bytes_of("red")));
  world.advance(5min + 11s);
  BOOST_TEST(seen(1, "a", "color") == "red");
}

/// That is also the state after a handshake whose response got stuck.
BOOST_FIXTURE_TEST_CASE(are_closed_if_only_the_peer_has_replaced_them, calling_pair) {
  jam_both_directions();
  const auto proxied_end = connection(caller, callee)->first_stream(); // It accepts writes.
  connection(caller, callee)->on_connection_lost();
  BOOST_TEST(!responds());
  BOOST_REQUIRE(connection(callee, caller)->streams().size() == 2U);
  world.advance(12s);
  BOOST_TEST(responds());
}

BOOST_FIXTURE_TEST_CASE(lose_no_message_that_waits_for_the_close_handshake, calling_pair) {
  jam_both_directions();
  world.advance(20s);
  compat::tell(proxy, 7);
  world.advance(12s);
  BOOST_TEST(received.numbers == std::vector{7});
}

BOOST_FIXTURE_TEST_CASE(get_a_limited_number_of_spares, calling_pair) {
  hold_up_readers();
  compat::tell(proxy, 1);
  std::size_t connections = 0;
  repeat_for(30s, [&] {
    jam_both_directions();
    if (losses() == 0)
      connections = connection(caller, callee)->streams().size();
  });
  BOOST_TEST(connections == detail::connection_watchdog::connections_max);
  BOOST_TEST(losses() > 0U);
  world.wires->go_on();
}

BOOST_FIXTURE_TEST_CASE(are_replaced_between_all_entity_hosts, entity_fixture) {
  const captured_stderr output;
  run_on_all();
  for (auto* from : nodes)
    for (auto* to : nodes)
      world.wires->jam(from->sys().node(), to->sys().node());
  for (const auto& region : users)
    for (int i = 0; i < 20; ++i)
      compat::tell(region, name(i), 0);
  world.advance(13s);
  for (int i = 0; i < 20; ++i)
    BOOST_TEST(add(0, name(i)) == 1);
}

BOOST_AUTO_TEST_CASE(do_not_include_that_of_a_frozen_peer) {
  for_member_and_client([](calling_pair& pair) {
    pair.world.wires->stalled = {pair.callee.sys().node()};
    const auto response = pair.caller.ask<int>(pair.proxy, 1);
    pair.world.advance(14s);
    pair.hold_up_readers(); // Its threads wake up one after the other.
    pair.world.advance(1500ms);
    pair.world.wires->go_on();
    pair.world.advance(15s);
    BOOST_TEST(response.value() == 2);
    BOOST_TEST(pair.losses() == 0U);
  });
}

BOOST_FIXTURE_TEST_CASE(do_not_include_that_of_a_busy_member, calling_pair) {
  hold_up_readers();
  const auto response = caller.ask<int>(proxy, 1);
  world.advance(20s);
  world.wires->go_on();
  world.advance(15s);
  BOOST_TEST(response.value() == 2);
  BOOST_TEST(losses() == 0U);
}

BOOST_AUTO_TEST_CASE(do_not_include_one_whose_pings_wait_behind_a_backlog) {
  for_member_and_client([](calling_pair& pair) {
    auto& held = pair.world.wires->held;
    pair.hold_up_readers();
    for (int number = 0; number < 120; ++number)
      compat::tell(pair.proxy, number);
    pair.repeat_for(30s, [&] {
      held.at(0)();
      held.erase(held.begin());
    });
    pair.world.wires->go_on();
    BOOST_TEST(pair.received.numbers.size() == 120U);
    BOOST_TEST(pair.losses() == 0U);
  });
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
