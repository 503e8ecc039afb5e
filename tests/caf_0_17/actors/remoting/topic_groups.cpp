// Topics as groups of CAF 0.17.
#include <cstddef>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/group.hpp>
#include <caf/group_manager.hpp>
#include <caf/send.hpp>

#include "actors/caf_0_17/remoting/topics/topic_group.hpp"
#include "caf_gossip/topic.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/captured_stderr.hpp"
#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

namespace {

struct group_fixture : reaching_nodes {
  caf::group orders(std::size_t node) {
    return nodes[node]->sys().groups().get("cluster", "orders").value();
  }

  /// A hidden actor that follows the topic.
  caf::actor subscriber(std::size_t node, std::vector<int>& got) {
    return spawn_role(nodes[node]->sys(), [&, topic = orders(node)](caf::event_based_actor* self) {
      self->join(topic);
      return caf::behavior{[&got](int number) { got.push_back(number); }};
    });
  }

  void publish(std::size_t node, int number) {
    caf::anon_send(orders(node), number);
    world.settle();
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(topic_groups, group_fixture)

BOOST_AUTO_TEST_CASE(share_publishers_and_subscribers_with_topic_handles) {
  counting_actor by_handle;
  auto handle_subscriber = by_handle.in(*nodes[1]);
  BOOST_TEST(facade(1).topic("orders")->subscribe(handle_subscriber).has_value());
  std::vector<int> got;
  auto member = subscriber(2, got);
  world.advance(1s);
  facade(0).topic("orders")->publish(1);
  publish(0, 2);
  BOOST_TEST((by_handle.numbers == std::vector{1, 2}));
  BOOST_TEST((got == std::vector{1, 2}));
  kill(world, handle_subscriber);
  kill(world, member);
  world.advance(1s);
  BOOST_TEST(!facade(0).find("caf.topic/orders"));
}

BOOST_AUTO_TEST_CASE(have_names_of_up_to_245_bytes) {
  auto& groups = nodes[0]->sys().groups();
  BOOST_TEST(groups.get("cluster", std::string(245, 'x')).engaged());
  BOOST_TEST(from_caf(groups.get("cluster", std::string(246, 'x')).error()).text.find("up to 245")
             != std::string::npos);
}

BOOST_AUTO_TEST_CASE(are_forgotten_when_nobody_holds_them_or_has_joined) {
  auto& groups = nodes[0]->sys().groups();
  const auto held = groups.get("cluster", "held").value();
  std::vector<int> got;
  auto one = subscriber(0, got);
  world.settle();
  for (int i = 0; i < 1000; ++i)
    BOOST_REQUIRE(static_cast<bool>(groups.get("cluster", std::to_string(i))));
  BOOST_TEST(static_cast<topic_module&>(held.get()->module()).size() < 10U);
  BOOST_TEST((groups.get("cluster", "held").value().get() == held.get()));
  publish(0, 7);
  BOOST_TEST(got == std::vector{7});
  kill(world, one);
}

BOOST_AUTO_TEST_CASE(need_a_name) {
  BOOST_TEST(!nodes[0]->sys().groups().get("cluster", "a\nb"));
  BOOST_TEST(!nodes[0]->sys().groups().get("cluster", std::string(256, 't')));
}

BOOST_AUTO_TEST_CASE(reach_a_client_and_keep_the_sender) {
  auto& client = world.add("front", {{"actors-enabled", caf::config_value{true}},
                                     {"mode", caf::config_value{std::string{"client"}}},
                                     deterministic_actors::through_first()});
  BOOST_REQUIRE(client.start().code() == errc::none);
  BOOST_REQUIRE(world.advance_until([&] { return client.facade().is_joined(); }, 5s));
  std::vector<int> got;
  const auto group = [](virtual_node& on) {
    return on.sys().groups().get("cluster", "prices").value();
  };
  auto responder = spawn_role(client.sys(), [&](caf::event_based_actor* self) {
    self->join(group(client));
    return caf::behavior{[&got, self](int) { got.push_back(self->current_sender() ? 1 : 0); }};
  });
  world.advance(1s);
  auto sender = spawn_role(nodes[0]->sys(), [&](caf::event_based_actor* self) {
    self->send(group(*nodes[0]), 7);
    return caf::behavior{[](int) {}};
  });
  world.settle();
  BOOST_TEST(got == std::vector{1});
  kill(world, responder);
  kill(world, sender);
}

BOOST_AUTO_TEST_CASE(print_a_join_that_is_refused) {
  add({{"actors-enabled", caf::config_value{true}}, {"state-keys-max", caf::config_value{1}}});
  const captured_stderr output;
  std::vector<int> got;
  auto member = subscriber(3, got);
  world.settle();
  publish(3, 1);
  BOOST_TEST(got.empty());
  BOOST_TEST(mentions(output.text(), "topic orders: cannot subscribe"));
  BOOST_TEST(facade(3).actor_metrics().subscriptions_refused == 1U);
  kill(world, member);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
