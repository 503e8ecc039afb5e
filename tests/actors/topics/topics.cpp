// CAF groups whose members are on any node.
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include <caf/group.hpp>
#include <caf/group_manager.hpp>
#include <caf/response_promise.hpp>

#include "actors/topics/topic_group.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

struct topic_fixture : reaching_nodes {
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

BOOST_FIXTURE_TEST_SUITE(topics, topic_fixture)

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
    self->join(orders(3));
    self->request(brake, caf::infinite, caf::ok_atom::value).await([](int) {});
    return caf::behavior{[&](int) { ++got_late; }};
  });
  world.advance(1s);
  const recorder events = small.subscribed(start_with::live);
  for (int i = 0; i < 1100; ++i) // A quarter of the bytes above may wait, and each counts 256 more.
    publish(0, i);
  caf::anon_send(brake, 1);
  world.settle();
  BOOST_TEST(got.size() == 1100U);
  BOOST_TEST((got_late > 900U && got_late <= 1024U));
  BOOST_TEST(small.facade().actor_metrics().messages_refused == got.size() - got_late);
  BOOST_TEST(events.told<gossip_input_refused>().size() == 1U);
  for (auto* one : {&fast, &slow, &brake})
    kill(world, *one);
}

BOOST_AUTO_TEST_CASE(say_when_the_state_has_no_room_for_them_and_try_again) {
  auto& small =
      add({{"actors-enabled", caf::config_value{true}}, {"state-keys-max", caf::config_value{16}}});
  for (int i = 0; small.facade().set_state(std::to_string(i), byte_buffer{}); ++i) {
  }
  const recorder events = small.subscribed(start_with::live);
  std::vector<int> got;
  const auto& exposed = small.owner().directory()->wire()->exposed();
  const auto before = exposed.size();
  auto first = subscriber(3, got);
  world.settle();
  BOOST_TEST(exposed.size() == before);
  BOOST_REQUIRE(events.told<gossip_input_refused>().size() == 1U);
  BOOST_TEST(events.told<gossip_input_refused>()[0].what == "topic orders");
  BOOST_REQUIRE(small.facade().remove_state("0").has_value());
  world.advance(30s); // until its tombstone is forgotten
  auto second = subscriber(3, got);
  world.advance(1s);
  publish(0, 7);
  BOOST_TEST((got == std::vector{7, 7}));
  kill(world, first);
  kill(world, second);
}

BOOST_AUTO_TEST_CASE(say_when_another_process_has_the_name_of_their_node_and_try_again) {
  const recorder events = nodes[1]->subscribed(start_with::live);
  const auto exclude = [this](const std::string& why) {
    nodes[1]->owner().state()->with([&](gossiper& core, time_point) { core.exclude(why); });
  };
  std::vector<int> got;
  exclude("another process has its name");
  auto first = subscriber(1, got);
  world.settle();
  BOOST_TEST(events.told<gossip_input_refused>().size() == 1U);
  exclude("");
  auto second = subscriber(1, got);
  world.advance(1s);
  publish(0, 7);
  BOOST_TEST((got == std::vector{7, 7}));
  kill(world, first);
  kill(world, second);
}

BOOST_AUTO_TEST_CASE(have_names_of_up_to_245_bytes) {
  auto& groups = nodes[0]->sys().groups();
  BOOST_TEST(groups.get("cluster", std::string(245, 'x')).engaged());
  BOOST_TEST(from_caf(groups.get("cluster", std::string(246, 'x')).error()).text.find("up to 245")
             != std::string::npos);
}

BOOST_AUTO_TEST_CASE(say_at_the_start_when_the_state_has_no_room_for_them) {
  auto& small = world.add("small", {{"actors-enabled", caf::config_value{true}},
                                    {"state-keys-max", caf::config_value{16}}});
  const recorder events = small.subscribed(start_with::live);
  auto one = spawn_role(small.sys(), [](caf::event_based_actor* self) {
    for (int i = 0; i < 20; ++i)
      self->join(self->system().groups().get("cluster", std::to_string(i)).value());
    return caf::behavior{[](int) {}};
  });
  world.settle();
  BOOST_REQUIRE(small.start().code() == errc::none);
  world.advance(1s);
  BOOST_TEST(!events.told<gossip_input_refused>().empty());
  kill(world, one);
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

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
