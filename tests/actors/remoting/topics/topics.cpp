// Publish/subscribe between members, by handles.
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include <caf/response_promise.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/topics/topic_registry.hpp"
#include "caf_gossip/topic.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

namespace {

struct topic_fixture : reaching_nodes {
  topic_handle orders(std::size_t node) { return facade(node).topic("orders").value(); }

  /// A hidden actor that follows the topic.
  caf::actor subscriber(std::size_t node, std::vector<int>& got) {
    return spawn_role(nodes[node]->sys(), [&, topic = orders(node)](caf::event_based_actor* self) {
      BOOST_TEST(topic.subscribe(self).has_value());
      return caf::behavior{[&got](int number) { got.push_back(number); }};
    });
  }

  void publish(std::size_t node, int number) {
    orders(node).publish(number);
    world.settle();
  }

  /// Subscribes to 100 topics on a new node. Exactly the accepted ones must get remote messages.
  std::size_t accepted_subscriptions(settings options, bool is_before_start) {
    constexpr std::size_t topics = 100;
    options.emplace_back("actors-enabled", caf::config_value{true});
    options.push_back(deterministic_actors::through_first());
    auto& small = world.add("small", options);
    if (!is_before_start)
      BOOST_REQUIRE(small.start().code() == errc::none);
    counting_actor counter;
    auto actor = counter.in(small);
    std::vector<int> accepted;
    for (std::size_t topic = 0; topic < topics; ++topic) {
      if (const auto result = small.facade().topic(std::to_string(topic))->subscribe(actor))
        accepted.push_back(static_cast<int>(topic));
      else
        BOOST_TEST(result.error().code == errc::limit_reached);
    }
    if (is_before_start)
      BOOST_REQUIRE(small.start().code() == errc::none);
    world.advance(3s);
    for (std::size_t topic = 0; topic < topics; ++topic)
      facade(0).topic(std::to_string(topic))->publish(static_cast<int>(topic));
    world.advance(1s);
    BOOST_TEST(counter.numbers == accepted);
    BOOST_TEST(small.facade().actor_metrics().subscriptions_refused == topics - accepted.size());
    kill(world, actor);
    return accepted.size();
  }
};

using number_sink = caf::typed_actor<compat::signature<int>>;

number_sink::behavior_type typed_subscriber(number_sink::pointer self, const topic_handle& topic,
                                            std::vector<int>* got) {
  BOOST_TEST(topic.subscribe(self).has_value());
  return {[got](int number) { got->push_back(number); }};
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(topics, topic_fixture)

BOOST_AUTO_TEST_CASE(reach_typed_untyped_and_blocking_actors) {
  const auto topic = facade(1).topic("orders").value();
  BOOST_TEST(topic.name() == "orders");
  std::vector<std::vector<int>> got(4);
  auto typed = caf::actor_cast<caf::actor>(
      nodes[1]->sys().spawn<caf::hidden>(typed_subscriber, topic, got.data()));
  auto untyped = spawn_role(nodes[1]->sys(), [&](caf::event_based_actor*) {
    return caf::behavior{[&](int number) { got[1].push_back(number); }};
  });
  BOOST_TEST(topic.subscribe(untyped).has_value());
  BOOST_TEST(topic.subscribe(untyped).has_value());
  const caf::scoped_actor blocking{nodes[1]->sys(), true};
  BOOST_TEST(topic.subscribe(blocking).has_value());
  auto member = subscriber(2, got[3]);
  world.advance(1s);
  facade(0).topic("orders")->publish(1);
  publish(0, 2);
  topic.publish(3);
  world.settle();
  while (blocking->has_next_message())
    blocking->receive([&](int number) { got[2].push_back(number); });
  for (const auto& numbers : got)
    BOOST_TEST((numbers == std::vector{1, 2, 3}));
  for (auto* actor : {&typed, &untyped, &member})
    kill(world, *actor);
}

BOOST_AUTO_TEST_CASE(end_a_subscription_on_request_and_with_its_actor) {
  counting_actor first;
  counting_actor second;
  auto leaver = first.in(*nodes[1]);
  auto stayer = second.in(*nodes[1]);
  BOOST_TEST(facade(1).topic("orders")->subscribe(leaver).has_value());
  BOOST_TEST(facade(1).topic("orders")->subscribe(stayer).has_value());
  world.advance(1s);
  publish(0, 1);
  BOOST_TEST(facade(1).topic("orders")->unsubscribe(leaver).has_value());
  publish(0, 2);
  BOOST_TEST(first.numbers == std::vector{1});
  BOOST_TEST((second.numbers == std::vector{1, 2}));
  kill(world, stayer);
  world.advance(1s);
  BOOST_TEST(!facade(0).find("caf.topic/orders"));
  BOOST_TEST(nodes[1]->services().topics()->channels().empty());
  kill(world, leaver);
}

BOOST_AUTO_TEST_CASE(reject_invalid_arguments) {
  BOOST_TEST(facade(0).topic("a\nb").error().code == errc::invalid_argument);
  BOOST_TEST(facade(0).topic("a")->subscribe(caf::actor{}).error().code == errc::invalid_argument);
  BOOST_TEST(world.add("without_actors").facade().topic("a").error().code == errc::disabled);
}

BOOST_AUTO_TEST_CASE(have_names_of_up_to_245_bytes) {
  BOOST_TEST(facade(0).topic(std::string(245, 'x')).has_value());
  BOOST_TEST(facade(0).topic(std::string(246, 'x')).error().text.find("up to 245")
             != std::string::npos);
}

BOOST_AUTO_TEST_CASE(reach_all_subscribers_once_and_in_order) {
  std::vector<int> first;
  std::vector<int> second;
  std::vector<int> here;
  std::vector<caf::actor> all{subscriber(1, first), subscriber(1, second), subscriber(0, here)};
  world.advance(1s);
  for (int i = 0; i < 20; ++i)
    publish(0, i);
  std::vector<int> expected(20);
  for (int i = 0; i < 20; ++i)
    expected[static_cast<std::size_t>(i)] = i;
  for (const auto* got : {&first, &second, &here})
    BOOST_TEST(*got == expected);
  BOOST_TEST(world.wires->connected.size() == 2U, "only nodes with subscribers get messages");
  for (auto& one : all)
    kill(world, one);
}

BOOST_AUTO_TEST_CASE(do_not_reach_those_who_have_left) {
  std::vector<int> got;
  auto one = subscriber(1, got);
  world.advance(1s);
  publish(2, 1);
  kill(world, one);
  world.advance(1s);
  publish(2, 2);
  BOOST_TEST(got == std::vector<int>{1});
}

BOOST_AUTO_TEST_CASE(leave_out_a_subscriber_that_does_not_keep_up) {
  auto& small = add({{"actors-enabled", caf::config_value{true}},
                     {"network-bytes-max", caf::config_value{1 << 20}}});
  std::vector<int> got;
  auto fast = subscriber(3, got);
  caf::response_promise held;
  auto brake = spawn_role(small.sys(), [&](caf::event_based_actor* self) {
    return caf::behavior{
        [&held, self](caf::ok_atom) { return held = self->make_response_promise(); },
        [&held](int one) { held.deliver(one); }};
  });
  std::size_t got_late = 0;
  auto slow = spawn_role(small.sys(), [&](caf::event_based_actor* self) {
    BOOST_TEST(orders(3).subscribe(self).has_value());
    compat::request(self, brake, caf::infinite, caf::ok_atom{}).await([](int) {});
    return caf::behavior{[&](int) { ++got_late; }};
  });
  world.advance(1s);
  const recorder events = small.subscribed(start_with::live);
  for (int i = 0; i < 1100; ++i) // A quarter of the bytes above may wait, and each counts 256 more.
    publish(0, i);
  compat::tell(brake, 1);
  world.settle();
  BOOST_TEST(got.size() == 1100U);
  BOOST_TEST((got_late > 900U && got_late <= 1024U));
  BOOST_TEST(small.facade().actor_metrics().messages_refused == got.size() - got_late);
  BOOST_TEST(events.told<gossip_input_refused>().size() == 1U);
  for (auto* one : {&fast, &slow, &brake})
    kill(world, *one);
}

BOOST_AUTO_TEST_CASE(refuse_a_subscriber_until_the_state_has_room) {
  auto& small =
      add({{"actors-enabled", caf::config_value{true}}, {"state-keys-max", caf::config_value{16}}});
  for (int i = 0; small.facade().set_state(std::to_string(i), byte_buffer{}); ++i) {
  }
  counting_actor counter;
  auto actor = counter.in(small);
  const auto& exposed = small.services().directory()->wire()->exposed();
  const auto before = exposed.size();
  BOOST_TEST(mentions(error_text(orders(3).subscribe(actor)), "state-keys-max"));
  publish(3, 6);
  BOOST_TEST(exposed.size() == before);
  BOOST_REQUIRE(small.facade().remove_state("0").has_value());
  world.advance(30s); // until its tombstone is forgotten
  BOOST_TEST(orders(3).subscribe(actor).has_value());
  auto second = subscriber(3, counter.numbers); // needs no further key
  world.advance(1s);
  publish(0, 7);
  BOOST_TEST((counter.numbers == std::vector{7, 7}));
  kill(world, actor);
  kill(world, second);
}

BOOST_AUTO_TEST_CASE(refuse_a_subscriber_while_another_process_has_the_name_of_their_node) {
  const auto exclude = [this](const std::string& why) {
    nodes[1]->owner().state()->with([&](gossiper& core, time_point) { core.exclude(why); });
  };
  counting_actor counter;
  auto actor = counter.in(*nodes[1]);
  exclude("another process has its name");
  const auto refused = orders(1).subscribe(actor);
  BOOST_TEST((!refused && refused.error().code == errc::authority_conflict));
  exclude("");
  BOOST_TEST(orders(1).subscribe(actor).has_value());
  world.advance(1s);
  publish(0, 7);
  BOOST_TEST(counter.numbers == std::vector{7});
  kill(world, actor);
}

BOOST_AUTO_TEST_CASE(accept_as_many_subscriptions_as_the_state_has_keys) {
  BOOST_TEST(accepted_subscriptions({{"state-keys-max", caf::config_value{16}}}, false) == 15U);
}

BOOST_AUTO_TEST_CASE(respect_the_key_limit_before_the_start) {
  BOOST_TEST(accepted_subscriptions({{"state-keys-max", caf::config_value{16}}}, true) == 15U);
}

BOOST_AUTO_TEST_CASE(respect_the_byte_limit_before_the_start) {
  const auto accepted = accepted_subscriptions({{"state-member-bytes-max", caf::config_value{8192}},
                                                {"state-value-bytes-max", caf::config_value{1024}}},
                                               true);
  BOOST_TEST((accepted > 35U && accepted < 50U), accepted);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
