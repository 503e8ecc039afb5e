// An exit signal never leaves half a node: the node ignores the signal, or stops as a whole.
#include <functional>
#include <map>
#include <stdexcept>
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/entities/node/entity_types.hpp"
#include "caf_gossip/transport_actor.hpp"
#include "seam/sending.hpp"
#include "tests/actors/entities/entity_fixture.hpp"
#include "tests/support/captured_stderr.hpp"

namespace caf_gossip::test {

namespace {

const std::string failure_prefix = "this node has failed";

bool contains(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

/// Each name is a part of the text with which the node reports the end of that actor.
const std::vector<std::string> public_actors{
    "gossiper",   "membership coordinator", "transport actor", "event stream",
    "node_actor", "actor directory",        "entity_inspector"};

struct standard_error {
  captured_stderr output;
};

/// The first node is the subject.
struct supervised_nodes : standard_error, entity_fixture {
  virtual_node& node = *nodes[0];
  cluster sut = node.facade();
  recorder events = node.subscribed();
  recorder peer_events = nodes[1]->subscribed();

  supervised_nodes() { run_on_all(); }

  caf::actor actor_named(const std::string& name) {
    const auto untyped = [](const auto& handle) { return caf::actor_cast<caf::actor>(handle); };
    const std::map<std::string, caf::actor> actors{
        {"gossiper", untyped(sut.gossiper())},
        {"membership coordinator", untyped(sut.membership())},
        {"transport actor", untyped(sut.transport())},
        {"event stream", untyped(sut.event_stream())},
        {"node_actor", untyped(sut.node_actor())},
        {"actor directory", untyped(sut.directory())},
        {"entity_inspector", untyped(sut.entity_inspector())},
        {"region_manager", node.services().entities().hosting_manager("user")},
        {"entity type", users[0]}};
    return actors.at(name);
  }

  /// The new actor fails when it gets a number, and throws when it gets a string.
  caf::actor link(virtual_node& host, const caf::actor& target) {
    auto linked = spawn_role(host.sys(), [&](caf::event_based_actor* self) {
      self->link_to(target);
      return caf::behavior{[self](int) { self->quit(make_error(caf::sec::runtime_error)); },
                           [](const std::string& text) { throw std::runtime_error{text}; }};
    });
    world.settle();
    return linked;
  }

  void check_is_whole(const std::string& name) {
    const auto target = actor_named(name);
    BOOST_TEST(node.ask<void>(sut.gossiper(), set_state{"key", bytes_of("value")}).code()
               == errc::none);
    world.advance(30s);
    BOOST_TEST(!compat::is_terminated(*caf::actor_cast<caf::abstract_actor*>(target)));
    BOOST_TEST(sut.why_not_ready().value_or(not_ready_reason{}).what == "");
    BOOST_TEST(seen(1, "a", "key") == "value");
    BOOST_TEST(facade(1).members().size() == 3U);
    BOOST_TEST(add(0, "alice") == 1);
    check_reports_no_failure();
  }

  void check_reports_no_failure() {
    BOOST_TEST(!node.owner().supervision().failure());
    BOOST_TEST(events.told<shutdown_failed>().empty());
    BOOST_TEST(!contains(output.text(), failure_prefix), output.text());
  }

  /// After `user_shutdown`, which is the way to stop a gossiper.
  void check_has_ended(const std::string& name) {
    if (name != "gossiper")
      return check_has_failed(name);
    world.advance(1s);
    BOOST_TEST(compat::is_terminated(*caf::actor_cast<caf::abstract_actor*>(sut.gossiper())));
    check_has_left();
    check_reports_no_failure();
    BOOST_TEST(node.owner().supervision().result().has_value());
    BOOST_TEST(contains(sut.start().error().text, "exit signal"));
  }

  void check_has_left() {
    BOOST_TEST(!node.network().running);
    BOOST_REQUIRE(peer_events.told<topology_updated>().size() == 1U);
    BOOST_TEST(peer_events.told<topology_updated>().front().update.left.at(0).id == "a");
  }

  void check_has_failed(const std::string& name) {
    world.settle();
    const auto reason = sut.why_not_ready().value_or(not_ready_reason{}).what;
    BOOST_TEST((reason.starts_with(failure_prefix) && contains(reason, name)), reason);
    BOOST_TEST(contains(output.text(), "caf_gossip: " + reason + '\n'), output.text());
    if (name != "event stream") {
      BOOST_REQUIRE(!events.told<shutdown_failed>().empty());
      BOOST_TEST(events.told<shutdown_failed>().front().reason == reason);
    }
    world.advance(1min);
    BOOST_TEST(node.owner().state()->status().state == gossiper_state::stopped);
    BOOST_TEST(!node.network().running);
    BOOST_TEST(!sut.is_joined());
    BOOST_TEST(sut.members().empty());
    BOOST_TEST(sut.snapshot()->members.empty());
    BOOST_TEST(!sut.set_state("key", {1}));
    BOOST_TEST(facade(1).members().size() == 2U);
    BOOST_TEST(add(1, "alice") == 1);
    const auto restart = node.start();
    BOOST_TEST((restart.arrived() && restart.code() != errc::none));
    if (name != "gossiper")
      BOOST_TEST((restart.code() == errc::invalid_state && restart.text() == reason));
    for (const auto& result : {sut.start(), sut.change_labels({{"key", "value"}})})
      BOOST_TEST((!result && result.error().text == reason));
    BOOST_TEST(sut.why_not_ready().value_or(not_ready_reason{}).what == reason);
  }
};

using actor_test = std::function<void(supervised_nodes&, const std::string& name)>;

/// Runs the test on new nodes for each public actor, and for `further`.
void for_each_actor(const std::string& further, const actor_test& test) {
  auto names = public_actors;
  names.push_back(further);
  for (const auto& name : names)
    BOOST_TEST_CONTEXT(name) {
      supervised_nodes nodes;
      test(nodes, name);
    }
}

} // namespace

BOOST_AUTO_TEST_SUITE(supervision)

BOOST_AUTO_TEST_CASE(a_node_outlives_a_linked_actor_that_fails) {
  for_each_actor("entity type", [](supervised_nodes& nodes, const std::string& name) {
    compat::tell(nodes.link(nodes.node, nodes.actor_named(name)), 1);
    nodes.check_is_whole(name);
  });
}

BOOST_AUTO_TEST_CASE(a_node_outlives_a_linked_actor_that_throws) {
  for_each_actor("entity type", [](supervised_nodes& nodes, const std::string& name) {
    compat::tell(nodes.link(nodes.node, nodes.actor_named(name)), std::string{"broken"});
    nodes.check_is_whole(name);
  });
}

BOOST_AUTO_TEST_CASE(a_node_outlives_a_linked_actor_that_is_told_to_exit) {
  for_each_actor("entity type", [](supervised_nodes& nodes, const std::string& name) {
    const auto linked = nodes.link(nodes.node, nodes.actor_named(name));
    compat::send_exit(linked);
    nodes.check_is_whole(name);
  });
}

BOOST_FIXTURE_TEST_CASE(a_node_outlives_a_linked_actor_of_another_node, supervised_nodes) {
  BOOST_REQUIRE(sut.publish("gossiper", actor_named("gossiper")));
  world.advance(1s);
  const auto linked = link(*nodes[1], facade(1).find("gossiper").value());
  world.advance(1s);
  compat::tell(linked, 1);
  check_is_whole("gossiper");
}

BOOST_FIXTURE_TEST_CASE(a_node_fails_without_its_gate, supervised_nodes) {
  compat::send_exit(node.services().directory()->wire()->exposed().find(remoting::gate_number).who);
  check_has_failed("node service actor");
}

// CAF passes `kill` on to linked actors, and no exit handler gets it.
BOOST_FIXTURE_TEST_CASE(a_node_outlives_a_linked_actor_that_is_killed, supervised_nodes) {
  auto linked = link(node, actor_named("gossiper"));
  kill(world, linked);
  check_is_whole("gossiper");
}

BOOST_AUTO_TEST_CASE(a_node_stops_after_an_anonymous_exit_signal) {
  for_each_actor("region_manager", [](supervised_nodes& nodes, const std::string& name) {
    compat::send_exit(nodes.actor_named(name));
    nodes.check_has_ended(name);
  });
}

BOOST_AUTO_TEST_CASE(a_node_stops_after_the_exit_signal_of_a_running_actor) {
  for_each_actor("region_manager", [](supervised_nodes& nodes, const std::string& name) {
    const auto sender = spawn_role(nodes.node.sys(), [&](caf::event_based_actor* self) {
      self->send_exit(nodes.actor_named(name), caf::exit_reason::user_shutdown);
      return caf::behavior{[](int) {}};
    });
    nodes.check_has_ended(name);
  });
}

BOOST_AUTO_TEST_CASE(a_node_fails_when_one_of_its_actors_is_killed) {
  for_each_actor("region_manager", [](supervised_nodes& nodes, const std::string& name) {
    compat::send_exit(nodes.actor_named(name), caf::exit_reason::kill);
    nodes.check_has_failed(name);
  });
}

BOOST_FIXTURE_TEST_CASE(a_failed_node_leaves_gracefully_while_it_can, supervised_nodes) {
  compat::send_exit(sut.node_actor());
  world.advance(5s);
  check_has_left();
}

BOOST_FIXTURE_TEST_CASE(an_exit_signal_to_the_gossiper_migrates_the_entities, supervised_nodes) {
  for (int i = 0; i < 30; ++i)
    add(1, name(i), 7);
  compat::send_exit(sut.gossiper());
  compat::send_exit(sut.gossiper());
  check_has_ended("gossiper");
  for (int i = 0; i < 30; ++i)
    BOOST_TEST(add(1, name(i)) == 8);
}

BOOST_FIXTURE_TEST_CASE(an_exit_signal_lets_a_stop_of_the_gossiper_finish, supervised_nodes) {
  compat::tell(sut.gossiper(), stop_gossip{});
  BOOST_REQUIRE(world.step());
  compat::send_exit(sut.gossiper());
  check_has_ended("gossiper");
}

BOOST_FIXTURE_TEST_CASE(a_gossiper_leaves_before_it_fails_with_an_error, supervised_nodes) {
  compat::send_exit(sut.gossiper(), caf::exit_reason::unknown);
  world.advance(1s);
  check_has_left();
  check_has_failed("gossiper");
}

BOOST_FIXTURE_TEST_CASE(a_starting_gossiper_stops_after_an_exit_signal, supervised_nodes) {
  auto& late = world.add("late", {deterministic_actors::through_first()});
  compat::tell(late.facade().gossiper(), start_gossip{});
  while (!late.network().running)
    BOOST_REQUIRE(world.step());
  compat::send_exit(late.facade().gossiper());
  world.advance(1min);
  BOOST_TEST(
      compat::is_terminated(*caf::actor_cast<caf::abstract_actor*>(late.owner().gossiper())));
  BOOST_TEST(!late.network().running);
  BOOST_TEST(sut.members().size() == 3U);
  check_reports_no_failure();
}

BOOST_FIXTURE_TEST_CASE(the_first_failure_stays_the_reason, supervised_nodes) {
  compat::send_exit(sut.node_actor());
  world.advance(5s);
  compat::send_exit(sut.membership());
  world.settle();
  BOOST_TEST(contains(sut.why_not_ready().value().what, "node_actor"));
}

BOOST_FIXTURE_TEST_CASE(a_node_that_fails_while_it_starts_stops, supervised_nodes) {
  auto& late = world.add("late", {deterministic_actors::through_first()});
  compat::tell(late.facade().gossiper(), start_gossip{});
  while (!late.network().running)
    BOOST_REQUIRE(world.step());
  compat::send_exit(late.facade().node_actor());
  world.advance(1min);
  BOOST_TEST(late.status().state == gossiper_state::stopped);
  BOOST_TEST(!late.network().running);
  BOOST_TEST(sut.members().size() == 3U);
}

BOOST_FIXTURE_TEST_CASE(a_stop_is_no_failure, supervised_nodes) {
  BOOST_TEST(add(0, "bob") == 1);
  const auto stopping = node.stop();
  world.advance(30s);
  BOOST_TEST(stopping.code() == errc::none);
  BOOST_TEST(node.start().code() == errc::none);
  BOOST_TEST(world.advance_until([&] { return sut.is_ready(); }));
  check_reports_no_failure();
}

BOOST_FIXTURE_TEST_CASE(hosting_a_type_after_sending_to_it_is_no_failure, supervised_nodes) {
  const auto guests = sut.entities<std::string>("guest").value();
  world.advance(1s);
  BOOST_REQUIRE(sut.entities<std::string>("guest", count_for));
  world.advance(5s);
  BOOST_TEST(node.ask<int>(guests, std::string{"alice"}, 2).value() == 2);
  BOOST_TEST(sut.is_ready());
  check_reports_no_failure();
}

// With CAF's own scheduler, because only then does the module terminate its actors itself.
BOOST_FIXTURE_TEST_CASE(the_end_of_the_program_is_no_failure, standard_error) {
  {
    caf::actor_system_config cfg;
    load(cfg);
    caf::put(cfg.content, "gossip.bind-address", "127.0.0.1");
    caf::put(cfg.content, "gossip.port", 0);
    caf::actor_system sys{cfg};
    auto node = cluster::of(sys);
    BOOST_REQUIRE(node.entities<std::string>("user", count_for));
    BOOST_REQUIRE(!!node.entity_inspector());
    BOOST_REQUIRE(node.start(1h));
    BOOST_REQUIRE(node.await_joined(1h));
  }
  BOOST_TEST(!contains(output.text(), failure_prefix), output.text());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
