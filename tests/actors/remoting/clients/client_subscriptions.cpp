/// Clients that subscribe to topics through a gateway.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/topics/topic_registry.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/topic.hpp"
#include "caf_gossip/typed_state.hpp"
#include "seam/mailbox.hpp"
#include "tests/actors/remoting/topics/topic_peers.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/captured_stderr.hpp"
#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

namespace {

/// Three members, and a client with an actor that records what it gets.
struct subscribing_client : reaching_nodes {
  subscribing_client() : client(add_client("front")), events(client.subscribed()) {
    actor = spawn_role(client.sys(), [this](caf::event_based_actor*) {
      return caf::behavior{[this](int number) { got.push_back(number); }};
    });
  }
  ~subscribing_client() { kill(world, actor); }

  virtual_node& add_client(const std::string& id) {
    auto& result = world.add(id, {{"actors-enabled", caf::config_value{true}},
                                  {"mode", caf::config_value{std::string{"client"}}},
                                  deterministic_actors::through_first()});
    BOOST_REQUIRE(result.start().code() == errc::none);
    BOOST_REQUIRE(world.advance_until([&] { return result.facade().is_joined(); }, 5s));
    return result;
  }

  void subscribe(const std::string& topic = "prices") {
    BOOST_REQUIRE(client.facade().topic(topic)->subscribe(actor));
    world.advance(1s);
  }

  void publish(virtual_node& from, int number) {
    from.facade().topic("prices")->publish(number);
    world.settle();
  }

  std::size_t subscriptions_at(std::size_t member) {
    return facade(member).actor_metrics().client_subscriptions;
  }

  /// Returns 3 if there is none.
  std::size_t gateway() {
    std::size_t member = 0;
    while (member < 3 && subscriptions_at(member) == 0)
      ++member;
    return member;
  }

  /// Publishes a number every 10 ms for 5 s, with `fault` after the first second. Expects
  /// increasing numbers up to the last one, and returns how many are missing.
  std::size_t missed_through(virtual_node& from, const std::function<void()>& fault) {
    for (int number = 1; number <= 500; ++number) {
      if (number == 100)
        fault();
      publish(from, number);
      world.advance(10ms);
    }
    BOOST_TEST((std::ranges::adjacent_find(got, std::greater_equal{}) == got.end()));
    BOOST_REQUIRE(!got.empty());
    BOOST_TEST(got.back() == 500);
    BOOST_TEST_MESSAGE("missed " << 500 - got.size());
    return 500 - got.size();
  }

  std::vector<std::string> warnings() {
    std::vector<std::string> result;
    for (const auto& event : events.told<gossip_input_refused>())
      if (event.what.starts_with("topic "))
        result.push_back(event.reason);
    return result;
  }

  virtual_node& client;
  recorder events;
  caf::actor actor;
  std::vector<int> got;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(client_subscriptions, subscribing_client)

BOOST_AUTO_TEST_CASE(get_messages_of_members_and_clients_once) {
  auto& other = add_client("other");
  subscribe();
  for (int number = 1; number <= 3; ++number)
    publish(*nodes[static_cast<std::size_t>(number - 1)], number);
  publish(other, 4);
  publish(client, 5);
  world.advance(5s);
  BOOST_TEST(got == numbers_up_to(5));
  BOOST_TEST(subscriptions_at(0) + subscriptions_at(1) + subscriptions_at(2) == 1U);
  BOOST_TEST(warnings().empty());
}

BOOST_AUTO_TEST_CASE(end_at_the_gateway_with_the_last_subscriber_and_with_the_client) {
  subscribe();
  BOOST_TEST(client.facade().topic("prices")->unsubscribe(actor).has_value());
  world.advance(1s);
  BOOST_TEST(gateway() == 3U);
  BOOST_TEST(nodes[0]->services().directory()->index().find("caf.topic/prices")->empty());
  subscribe();
  BOOST_TEST(gateway() < 3U);
  (void)client.stop();
  world.advance(5s);
  BOOST_TEST(gateway() == 3U);
  BOOST_REQUIRE(client.start().code() == errc::none);
  BOOST_REQUIRE(world.advance_until([&] { return gateway() < 3; }, 5s));
  world.advance(1s);
  publish(*nodes[0], 1);
  BOOST_TEST(got == std::vector{1});
}

BOOST_AUTO_TEST_CASE(survive_the_crash_of_their_gateway) {
  subscribe();
  auto& lost = *nodes[gateway()];
  const auto missed = missed_through(*nodes[(gateway() + 1) % 3], [&] {
    lost.network().stop();
    world.wires->unreachable.insert(lost.sys().node());
    world.wires->cut(lost.sys().node(), client.sys().node());
  });
  BOOST_TEST(missed <= 20U);
}

BOOST_AUTO_TEST_CASE(survive_the_leave_of_their_gateway) {
  subscribe();
  auto& leaver = *nodes[gateway()];
  BOOST_TEST(missed_through(*nodes[(gateway() + 1) % 3], [&] { (void)leaver.stop(); }) <= 20U);
}

BOOST_AUTO_TEST_CASE(survive_a_broken_connection) {
  subscribe();
  const auto cut = [&] {
    for (auto* member : nodes)
      world.wires->cut(member->sys().node(), client.sys().node());
  };
  BOOST_TEST(missed_through(*nodes[0], cut) <= 50U);
}

BOOST_AUTO_TEST_CASE(drop_what_an_earlier_gateway_has_delivered) {
  subscribe();
  const auto first = gateway();
  publish(*nodes[first], 1);
  const auto origin = nodes[first]->services().topics()->origin();
  world.wires->cut(nodes[first]->sys().node(), client.sys().node());
  world.advance(200ms);
  const auto relays = nodes[gateway()]->services().directory()->index().find("caf.topic/prices");
  const auto& relay = relays->front()->local;
  const auto arrive = [&](const caf::message& delayed) {
    compat::enqueue(relay, nullptr, caf::make_message_id(), delayed, nullptr);
    world.settle();
  };
  arrive(to_message(topic_publication{origin, 1, {}, nullptr, caf::make_message(1)}));
  arrive(caf::make_message(1)); // This is no publication.
  arrive(to_message(topic_publication{origin, 2, {}, nullptr, caf::make_message(2)}));
  BOOST_TEST(got == numbers_up_to(2));
}

BOOST_AUTO_TEST_CASE(are_limited_at_each_member_and_say_so) {
  const captured_stderr output;
  for (auto* member : nodes)
    member->services().topics()->limits().client_subscriptions = 1;
  for (const auto* topic : {"a", "b", "c", "prices"})
    subscribe(topic);
  world.advance(3s);
  for (std::size_t member = 0; member < 3; ++member) {
    BOOST_TEST(subscriptions_at(member) == 1U);
    BOOST_TEST(facade(member).actor_metrics().subscriptions_refused > 0U);
  }
  BOOST_REQUIRE(warnings().size() == 1U);
  BOOST_TEST(warnings()[0].find("limit of 1 subscriptions") != std::string::npos);
  BOOST_TEST(mentions(output.text(), "limit of 1 subscriptions"));
  BOOST_TEST(client.facade().topic("a")->unsubscribe(actor).has_value());
  world.advance(2s);
  publish(*nodes[0], 1);
  BOOST_TEST(got == std::vector{1});
}

BOOST_AUTO_TEST_CASE(leave_half_of_the_state_keys_to_the_gateway) {
  auto& small =
      add({{"actors-enabled", caf::config_value{true}}, {"state-keys-max", caf::config_value{32}}});
  for (std::size_t member = 0; member < 3; ++member)
    nodes[member]->services().topics()->limits().client_subscriptions = 0;
  world.advance(2s);
  for (int topic = 0; topic < 17; ++topic)
    BOOST_REQUIRE(client.facade().topic(std::to_string(topic))->subscribe(actor));
  world.advance(5s);
  BOOST_TEST(subscriptions_at(3) == 16U);
  BOOST_TEST(warnings().size() == 1U);
  BOOST_TEST(small.facade().set_state("colour", bytes_of("red")).has_value());
}

BOOST_AUTO_TEST_CASE(are_refused_beyond_what_all_members_can_forward) {
  for (auto* node : {nodes[0], nodes[1], nodes[2], &client})
    node->services().topics()->attach(node->services().directory(), 8);
  world.advance(1s);
  for (int topic = 1; topic <= 13; ++topic)
    BOOST_TEST(client.facade().topic(std::to_string(topic))->subscribe(actor).has_value()
               == (topic <= 12));
  BOOST_TEST(client.facade().actor_metrics().subscriptions_refused == 1U);
  world.advance(3s);
  for (int topic = 1; topic <= 13; ++topic) {
    facade(0).topic(std::to_string(topic))->publish(topic);
    world.advance(100ms);
  }
  BOOST_TEST(got == numbers_up_to(12));
  BOOST_TEST(client.facade().topic("1")->unsubscribe(actor).has_value());
  BOOST_TEST(client.facade().topic("13")->subscribe(actor).has_value());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
