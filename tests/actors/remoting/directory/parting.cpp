// Nodes that leave while others use their actors.
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/response_promise.hpp>

#include "actors/entities/messages/type_ids.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "caf_gossip/topic.hpp"
#include "seam/mailbox.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// Answers numbers with the next ones, but only when it is told to.
struct slow_actor {
  std::vector<std::pair<caf::response_promise, int>> open;

  caf::actor in(virtual_node& on) {
    return spawn_role(on.sys(), [this](caf::event_based_actor* self) {
      return caf::behavior{[this, self](int number) {
                             open.emplace_back(self->make_response_promise(), number);
                             return open.back().first;
                           },
                           [this](caf::ok_atom) {
                             for (auto& [answer, number] : std::exchange(open, {}))
                               answer.deliver(number + 1);
                           }};
    });
  }
};

/// Three nodes, of which the first two have a worker.
struct leaving_fixture : reaching_nodes {
  slow_actor slow;
  counting_actor quick;
  caf::actor worker = slow.in(*nodes[0]);

  leaving_fixture() {
    BOOST_REQUIRE(facade(0).publish("worker", worker).has_value());
    world.advance(1s);
  }

  void add_second_worker() {
    BOOST_REQUIRE(facade(1).publish("worker", quick.in(*nodes[1])).has_value());
    world.advance(1s);
  }

  caf::actor found(std::size_t node) { return facade(node).find("worker").value(); }

  /// Returns the error of a request as CAF has it.
  std::shared_ptr<caf::error> fail(std::size_t node, const caf::actor& whom) {
    auto result = std::make_shared<caf::error>();
    spawn_role(nodes[node]->sys(), [=](caf::event_based_actor* self) {
      compat::request(self, whom, caf::infinite, 7)
          .then([](int) {}, [result](const caf::error& why) { *result = why; });
    });
    world.settle();
    return result;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(parting, leaving_fixture)

BOOST_AUTO_TEST_CASE(gives_the_answers_that_others_wait_for_before_the_node_leaves) {
  const auto router = *facade(2).router("worker");
  const auto before = nodes[2]->ask<int>(router, 1);
  BOOST_REQUIRE(slow.open.size() == 1U);
  add_second_worker();
  const auto left = nodes[0]->stop();
  world.advance(1s);
  BOOST_TEST(!left.arrived());
  BOOST_TEST(facade(0).why_not_ready()->what == "this node is leaving the cluster");
  BOOST_TEST(facade(1).find_all("worker")->size() == 1U);
  for (int i = 0; i < 10; ++i)
    BOOST_TEST(nodes[2]->ask<int>(router, i).value() == i + 1);
  BOOST_TEST(quick.numbers.size() == 10U);
  BOOST_TEST(!before.arrived());
  compat::tell(worker, caf::ok_atom{});
  world.settle();
  BOOST_TEST(before.value() == 2);
  world.advance(100ms);
  BOOST_TEST(left.code() == errc::none);
}

BOOST_AUTO_TEST_CASE(gives_the_answers_over_a_connection_that_the_leaving_node_has_opened_too) {
  BOOST_REQUIRE(facade(2).publish("quick", quick.in(*nodes[2])).has_value());
  world.advance(1s);
  BOOST_TEST(nodes[0]->ask<int>(facade(0).find("quick").value(), 1).value() == 2);
  const auto open = nodes[2]->ask<int>(found(2), 2);
  const auto left = nodes[0]->stop();
  world.advance(1s);
  BOOST_TEST(!left.arrived());
  compat::tell(worker, caf::ok_atom{});
  world.advance(100ms);
  BOOST_TEST(open.value() == 3);
  BOOST_TEST(left.code() == errc::none);
}

BOOST_AUTO_TEST_CASE(waits_for_the_answers_to_requests_of_the_leaving_node_too) {
  const auto open = nodes[1]->ask<int>(found(1), 1);
  const auto left = nodes[1]->stop();
  world.advance(1s);
  BOOST_TEST(!left.arrived());
  compat::tell(worker, caf::ok_atom{});
  world.advance(100ms);
  BOOST_TEST(open.value() == 2);
  BOOST_TEST(left.code() == errc::none);
}

BOOST_AUTO_TEST_CASE(takes_no_time_when_nothing_is_open) {
  const auto open = nodes[2]->ask<int>(found(2), 1);
  compat::tell(worker, caf::ok_atom{});
  world.settle();
  BOOST_TEST(open.value() == 2);
  const auto left = nodes[0]->stop();
  BOOST_TEST(left.code() == errc::none);
}

BOOST_AUTO_TEST_CASE(ends_after_the_leave_timeout_and_says_that_a_request_may_have_been_received) {
  const auto open = fail(2, found(2));
  const auto left = nodes[0]->stop();
  world.advance(2900ms);
  BOOST_TEST(!left.arrived());
  BOOST_TEST(!*open);
  world.advance(300ms);
  BOOST_TEST(left.code() == errc::none);
  BOOST_TEST((*open == caf::sec::request_receiver_down));
  BOOST_TEST(!was_not_sent(*open));
  BOOST_TEST(from_caf(*open).text.find("may have received the request") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(does_not_wait_for_a_node_that_dies_meanwhile) {
  const auto open = nodes[2]->ask<int>(found(2), 1);
  const auto left = nodes[0]->stop();
  world.wires->cut(nodes[0]->sys().node(), nodes[2]->sys().node());
  world.advance(100ms);
  BOOST_TEST(left.code() == errc::none);
}

BOOST_AUTO_TEST_CASE(says_of_later_requests_that_they_were_not_sent) {
  const auto handle = found(2);
  const auto open = nodes[2]->ask<int>(handle, 1);
  const auto other = found(1);
  (void)nodes[0]->stop();
  const auto late = fail(2, handle);
  BOOST_TEST((*late == caf::sec::request_receiver_down));
  BOOST_TEST(was_not_sent(*late));
  const auto unconnected = fail(1, other);
  BOOST_TEST(was_not_sent(*unconnected));
  BOOST_TEST(slow.open.size() == 1U);
}

BOOST_AUTO_TEST_CASE(lets_others_answer_what_waits_for_a_connection_to_a_member_that_is_gone) {
  world.wires->unreachable.insert(nodes[0]->sys().node());
  const auto router = *facade(2).router("worker");
  const auto waiting = nodes[2]->ask<int>(router, 1);
  add_second_worker();
  BOOST_TEST(!waiting.arrived());
  (void)nodes[0]->stop();
  world.advance(1s);
  BOOST_TEST(waiting.value() == 2);
}

BOOST_AUTO_TEST_CASE(brings_messages_of_topics_until_the_end) {
  std::vector<int> got;
  const auto topic = [&](std::size_t i) { return facade(i).topic("orders").value(); };
  auto subscriber = spawn_role(nodes[0]->sys(), [&](caf::event_based_actor* self) {
    BOOST_TEST(topic(0).subscribe(self).has_value());
    return caf::behavior{[&got](int number) { got.push_back(number); }};
  });
  world.advance(1s);
  const auto open = nodes[2]->ask<int>(found(2), 1);
  (void)nodes[0]->stop();
  world.advance(1s);
  topic(2).publish(7);
  world.settle();
  BOOST_TEST(got == std::vector<int>{7});
  kill(world, subscriber);
}

BOOST_AUTO_TEST_CASE(publishes_everything_again_when_the_node_starts_again) {
  const auto mine = quick.in(*nodes[1]);
  BOOST_REQUIRE(facade(1).publish("quick", mine).has_value());
  world.advance(1s);
  BOOST_TEST(nodes[2]->ask<int>(facade(2).find("quick").value(), 1).value() == 2);
  BOOST_TEST(nodes[1]->stop().code() == errc::none);
  world.advance(5s);
  BOOST_TEST(facade(2).find("quick").error().code == errc::actor_not_found);
  BOOST_TEST(nodes[1]->ask<int>(facade(1).find("quick").value(), 2).value() == 3);
  BOOST_TEST(nodes[1]->start().code() == errc::none);
  world.advance(3s);
  BOOST_TEST(nodes[2]->ask<int>(facade(2).find("quick").value(), 3).value() == 4);
}

BOOST_AUTO_TEST_CASE(ignores_a_late_drain_request_of_a_previous_incarnation) {
  const auto server = quick.in(*nodes[1]);
  BOOST_REQUIRE(facade(1).publish("quick", server).has_value());
  auto& wire = *nodes[2]->services().directory()->wire();
  const auto previous = wire.peer_of(nodes[1]->sys().node())->proxy_of(remoting::gate_number, {});
  BOOST_TEST(nodes[1]->stop().code() == errc::none);
  BOOST_TEST(nodes[1]->start().code() == errc::none);
  world.advance(3s);
  BOOST_REQUIRE(facade(2).find("quick").has_value());
  compat::enqueue(wire.exposed().find(remoting::gate_number).who, previous, caf::make_message_id(),
                  caf::make_message(farewell{}), nullptr);
  world.settle();
  BOOST_TEST(facade(2).find("quick").has_value());
}

BOOST_AUTO_TEST_CASE(delivers_what_waits_for_a_connection) {
  world.wires->unreachable = {nodes[0]->sys().node()};
  compat::tell(found(2), 1);
  const auto left = nodes[2]->stop();
  world.wires->unreachable.clear();
  world.advance(500ms);
  BOOST_TEST(slow.open.size() == 1U);
  BOOST_TEST(left.code() == errc::none);
}

BOOST_AUTO_TEST_CASE(delivers_what_is_sent_to_a_further_node_while_it_leaves) {
  BOOST_REQUIRE(facade(1).publish("log", quick.in(*nodes[1])).has_value());
  world.advance(1s);
  const auto asked = nodes[2]->ask<int>(found(2), 1);
  const auto left = nodes[0]->stop();
  world.wires->unreachable = {nodes[1]->sys().node()};
  compat::tell(facade(0).find("log").value(), 1);
  compat::tell(worker, caf::ok_atom{});
  world.settle();
  BOOST_TEST(asked.value() == 2);
  world.wires->unreachable.clear();
  world.advance(500ms);
  BOOST_TEST(quick.numbers.size() == 1U);
  BOOST_TEST(left.code() == errc::none);
}

BOOST_AUTO_TEST_CASE(of_two_nodes_at_once_waits_for_answers_but_not_for_farewells) {
  const auto asked = nodes[1]->ask<int>(found(1), 1);
  // The farewell of the first is open when that of the second comes.
  const auto first = nodes[0]->stop();
  const auto second = nodes[1]->stop();
  world.advance(100ms);
  BOOST_TEST(!first.arrived());
  compat::tell(worker, caf::ok_atom{});
  world.advance(400ms);
  BOOST_TEST(asked.value() == 2);
  BOOST_TEST(first.arrived());
  BOOST_TEST(second.arrived());
}

BOOST_AUTO_TEST_CASE(waits_for_its_messages_to_a_node_that_leaves_too) {
  const auto whom = found(2);
  compat::tell(whom, 1);
  const auto asked = nodes[1]->ask<int>(found(1), 1);
  const auto first = nodes[0]->stop();
  world.wires->silent = {nodes[2]->sys().node()};
  compat::tell(whom, 2);
  const auto second = nodes[2]->stop();
  world.advance(1s);
  BOOST_TEST(!second.arrived());
  world.advance(5s);
  BOOST_TEST(second.arrived());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
