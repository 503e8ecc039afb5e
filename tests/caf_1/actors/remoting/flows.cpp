#include "caf_gossip/flows.hpp"

#include <optional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// What an observer has seen.
template <class T>
struct observed {
  std::vector<T> items;
  bool is_complete = false;
  caf::error failure;
  caf::actor observer;

  /// `source` gets `self`, and returns the observable.
  template <class Source>
  void start(virtual_node& node, Source source) {
    observer = spawn_role(node.sys(), [this, source](caf::event_based_actor* self) {
      source(self)
          .do_on_complete([this] { is_complete = true; })
          .do_on_error([this](const caf::error& reason) { failure = reason; })
          .for_each([this](const T& item) { items.push_back(item); });
    });
  }
};

struct flow_nodes : reaching_nodes {
  flow_nodes() : reaching_nodes(2) {}
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(flows, flow_nodes)

BOOST_AUTO_TEST_CASE(events_begin_with_the_snapshot_and_complete_at_the_shutdown) {
  observed<topology_updated> seen;
  seen.start(*nodes[0], [&](auto* self) {
    return observe<topology_updated>(facade(0), self, start_with::snapshot);
  });
  world.settle();
  BOOST_REQUIRE(seen.items.size() == 1U);
  BOOST_TEST(seen.items[0].update.members.size() == 2U);
  add();
  BOOST_REQUIRE(world.advance_until([&] { return seen.items.back().update.members.size() == 3; }));
  BOOST_TEST(!seen.is_complete);
  (void)nodes[0]->stop();
  BOOST_TEST(world.advance_until([&] { return seen.is_complete; }));
}

BOOST_AUTO_TEST_CASE(state_changes_are_decoded_and_other_types_are_counted) {
  observed<state_changed<std::vector<int>>> seen;
  seen.start(*nodes[0],
             [&](auto* self) { return observe_state<std::vector<int>>(facade(0), self, "load"); });
  world.settle();
  BOOST_REQUIRE(facade(1).set("load", 1.5).has_value());
  BOOST_REQUIRE(world.advance_until([&] { return facade(0).undecodable() == 1; }));
  BOOST_REQUIRE(facade(1).set("load", std::vector{1, 2}).has_value());
  BOOST_REQUIRE(world.advance_until([&] { return !seen.items.empty(); }));
  BOOST_TEST(seen.items[0].member_id == "b");
  BOOST_TEST((seen.items[0].value == std::vector{1, 2}));
  kill(world, seen.observer);
  BOOST_TEST(nodes[0]->stats().state_subscriptions == nodes[1]->stats().state_subscriptions);
}

BOOST_AUTO_TEST_CASE(a_refused_subscription_fails_the_observable) {
  observed<state_changed<int>> seen;
  seen.start(*nodes[0], [&](auto* self) {
    return observe_state<int>(facade(0), self, "load", start_with::replay);
  });
  world.settle();
  BOOST_TEST(from_caf(seen.failure).code == errc::invalid_argument);
}

BOOST_AUTO_TEST_CASE(a_topic_brings_its_values_of_one_type_until_the_flow_is_disposed) {
  observed<int> seen;
  const auto topic = facade(0).topic("news").value();
  seen.start(*nodes[0], [&](auto* self) { return observe_topic<int>(topic, self).take(2); });
  const auto has_relay = [&] { return facade(1).find("caf.topic/news").has_value(); };
  BOOST_REQUIRE(world.advance_until(has_relay));
  const auto remote = facade(1).topic("news").value();
  remote.publish(1);
  remote.publish(std::string{"of another type"});
  remote.publish(2);
  BOOST_REQUIRE(world.advance_until([&] { return seen.is_complete; }));
  BOOST_TEST(seen.items == (std::vector{1, 2}));
  BOOST_TEST(world.advance_until([&] { return !has_relay(); }));
}

BOOST_AUTO_TEST_CASE(fails_behind_the_pending_items_at_the_limit) {
  observed<int> seen;
  const auto topic = facade(0).topic("news").value();
  seen.start(*nodes[0], [&](auto* self) {
    auto numbers = observe_topic<int>(topic, self, 3);
    for (int number = 1; number <= 4; ++number)
      topic.publish(number);
    nodes[0]->scheduler().run(); // The relay runs before this actor reads.
    return numbers;
  });
  world.settle();
  BOOST_TEST(seen.items == (std::vector{1, 2, 3}));
  BOOST_TEST((seen.failure == caf::sec::backpressure_overflow));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
