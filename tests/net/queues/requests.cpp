// Requests and their answers: the tables in virtual time, then on all transports (S4.12).

#include "caf_gossip/net/queues/requests.hpp"

#include <boost/test/unit_test.hpp>

#include <chrono>
#include <cstdint>
#include <type_traits>
#include <vector>

#include "tests/support/net/attacked_transport.hpp"
#include "tests/support/net/frames.hpp"
#include "tests/support/net/worlds.hpp"

using namespace caf_gossip;
using namespace caf_gossip::test;
using namespace std::chrono_literals;

namespace {

const authority alice{"alice", 1};
const authority bob{"bob", 2};

constexpr time_point at(std::chrono::milliseconds since_start) {
  return time_point{} + since_start;
}

} // namespace

BOOST_AUTO_TEST_SUITE(requests)

BOOST_AUTO_TEST_CASE(a_request_has_one_outcome) {
  net::request_table requests;
  const auto ticket = requests.add(alice, 7, at(100ms));
  BOOST_TEST(!requests.answer(7, bob).has_value());
  BOOST_TEST(!requests.answer(8, alice).has_value());
  BOOST_TEST(requests.answer(7, alice).has_value());
  BOOST_TEST(!requests.answer(7, alice).has_value());
  BOOST_TEST(!requests.remove(ticket).has_value());
  BOOST_TEST(requests.expire(at(1000ms)).empty());
  BOOST_TEST(requests.size() == 0U);
}

BOOST_AUTO_TEST_CASE(requests_expire_in_order_at_their_deadlines) {
  net::request_table requests;
  requests.add(alice, 1, at(100ms));
  requests.add(bob, 1, at(200ms));
  requests.add(alice, 3, at(300ms));
  BOOST_TEST(requests.next_deadline() == at(100ms));
  BOOST_TEST(requests.expire(at(99ms)).empty());
  const auto expired = requests.expire(at(200ms));
  BOOST_REQUIRE(expired.size() == 2U);
  BOOST_TEST(expired[0].target == alice);
  BOOST_TEST(expired[1].target == bob);
  BOOST_TEST(requests.next_deadline() == at(300ms));
  BOOST_TEST(requests.answer(3, alice).has_value());
  BOOST_TEST(requests.next_deadline() == never);
}

BOOST_AUTO_TEST_CASE(requests_fail_with_the_connection_they_went_over) {
  net::request_table requests;
  requests.written_to(requests.add(alice, 1, at(100ms)), 11);
  requests.written_to(requests.add(alice, 2, at(100ms)), 12);
  requests.add(alice, 3, at(100ms));
  const auto lost = requests.remove_written_to(11);
  BOOST_REQUIRE(lost.size() == 1U);
  BOOST_TEST(lost[0].correlation == 1U);
  BOOST_TEST(requests.size() == 2U);
}

BOOST_AUTO_TEST_CASE(an_answer_goes_back_over_the_connection_of_its_request_once) {
  net::reply_routes routes{10, 1s};
  routes.remember(7, alice, 11, at(0ms));
  BOOST_TEST(!routes.take(7, bob, at(1ms)).has_value());
  BOOST_TEST(routes.take(7, alice, at(1ms)).value() == 11U);
  BOOST_TEST(!routes.take(7, alice, at(1ms)).has_value());
}

BOOST_AUTO_TEST_CASE(a_contested_request_is_answered_over_neither_connection) {
  net::reply_routes routes{10, 1s};
  routes.remember(7, alice, 11, at(0ms));
  routes.remember(7, alice, 12, at(0ms));
  BOOST_TEST(!routes.take(7, alice, at(1ms)).has_value());
}

BOOST_AUTO_TEST_CASE(routes_are_bounded_in_time_and_number) {
  net::reply_routes routes{10, 1s};
  routes.remember(1, alice, 11, at(0ms));
  BOOST_TEST(!routes.take(1, alice, at(1000ms)).has_value());
  for (std::uint64_t i = 100; i < 200; ++i) {
    routes.remember(i, alice, 11, at(1000ms));
    BOOST_TEST(routes.size() <= 10U);
  }
  BOOST_TEST(routes.take(199, alice, at(1001ms)).has_value());
  BOOST_TEST(!routes.take(100, alice, at(1001ms)).has_value());
}

BOOST_AUTO_TEST_CASE(requests_that_are_probes_are_named_when_they_end) {
  net::request_table requests;
  requests.add(alice, 1, at(100ms));
  const auto answered = requests.add(alice, 2, at(100ms), true);
  const auto lost = requests.add(bob, 3, at(100ms), true);
  const auto expired = requests.add(bob, 4, at(200ms), true);
  BOOST_TEST(requests.answer(1, alice).has_value());
  BOOST_TEST(requests.take_ended_probes().empty());
  BOOST_TEST(requests.answer(2, alice).has_value());
  requests.written_to(lost, 11);
  BOOST_TEST(requests.remove_written_to(11).size() == 1U);
  BOOST_TEST(requests.take_ended_probes() == (std::vector{answered, lost}));
  BOOST_TEST(requests.expire(at(200ms)).size() == 1U);
  BOOST_TEST(requests.take_ended_probes() == std::vector{expired});
}

// -- on all transports ----------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE_TEMPLATE(gives_a_request_its_answer_and_no_timeout, World, worlds) {
  with_sufficient_timeout(300ms, [&](std::chrono::milliseconds timeout) {
    auto cfg = patient_config();
    cfg.request_timeout = timeout;
    three_nodes<World> nodes;
    nodes.a = nodes.world.make(cfg);
    nodes.at_a = nodes.a->start(any_port).value();
    const auto begin = nodes.world.now();
    for (const auto via : {channel::datagram, channel::stream}) {
      BOOST_REQUIRE(
          nodes.a->send(request_to(nodes.at_b, frame_from(nodes.at_a, heartbeat{5, {}}, 42), via)));
      collector at_b{*nodes.b};
      BOOST_REQUIRE(at_b.wait_for_frames(1));
      BOOST_TEST(at_b.frames[0].head.correlation == 42U);
      BOOST_REQUIRE(nodes.b->send(to(nodes.at_a, frame_from(nodes.at_b, ack{6}, 42), via)));
      collector at_a{*nodes.a};
      BOOST_REQUIRE(at_a.wait_for_frames(1));
      BOOST_TEST(number_in(at_a.frames[0]) == 6U);
    }
    if (nodes.world.now() - begin >= timeout)
      return false;
    // A second request that nobody answers is the one that times out.
    const auto silent = nodes.world.silent();
    BOOST_REQUIRE(nodes.a->send(request_to(silent, frame_from(nodes.at_a, heartbeat{5, {}}, 43))));
    collector at_a{*nodes.a};
    BOOST_REQUIRE(nodes.world.until([&] { return !at_a.poll().failures.empty(); }));
    BOOST_TEST(at_a.failures[0].correlation == 43U);
    BOOST_TEST(nodes.a->stats().deliveries_failed == 1U);
    return true;
  });
}

// S2.8.3, S2.8.4
BOOST_AUTO_TEST_CASE_TEMPLATE(reports_a_request_without_answer_after_its_timeout, World, worlds) {
  World world;
  for (const auto timeout : {100ms, 1000ms}) {
    auto cfg = patient_config();
    cfg.request_timeout = timeout;
    const auto node = world.make(cfg);
    const auto self = node->start(any_port).value();
    const auto target = world.silent();
    stopwatch watch;
    const auto begin = world.now();
    BOOST_REQUIRE(node->send(request_to(target, frame_from(self, heartbeat{1, {}}, 9))));
    collector got{*node};
    BOOST_REQUIRE(world.until([&] { return !got.poll().failures.empty(); }));
    const auto took = world.now() - begin;
    BOOST_TEST(got.failures[0].target == target);
    BOOST_TEST(got.failures[0].correlation == 9U);
    BOOST_TEST(got.failures[0].reason.code == errc::timeout);
    BOOST_TEST(took >= timeout);
    if constexpr (std::is_same_v<World, memory_world>)
      BOOST_TEST(took == timeout);
    else
      BOOST_TEST(watch.is_within(timeout + timeout / 5));
  }
}

BOOST_AUTO_TEST_CASE_TEMPLATE(takes_no_answer_from_somebody_else, World, worlds) {
  World world;
  auto cfg = patient_config();
  cfg.request_timeout = 200ms;
  const auto a = world.make(cfg);
  const auto c = world.make();
  const auto at_a = a->start(any_port).value();
  const auto at_c = c->start(any_port).value();
  BOOST_REQUIRE(a->send(request_to(world.silent(), frame_from(at_a, heartbeat{1, {}}, 77))));
  BOOST_REQUIRE(c->send(to(at_a, frame_from(at_c, ack{1}, 77))));
  collector got{*a};
  BOOST_REQUIRE(got.wait_for_frames(1));
  BOOST_REQUIRE(world.until([&] { return !got.poll().failures.empty(); }));
  BOOST_TEST(got.failures[0].reason.code == errc::timeout);
}

BOOST_AUTO_TEST_CASE_TEMPLATE(bounds_the_requests_that_wait, World, worlds) {
  World world;
  with_sufficient_timeout(100ms, [&](std::chrono::milliseconds timeout) {
    auto cfg = patient_config();
    cfg.requests_max = 2;
    cfg.request_timeout = timeout;
    const auto node = world.make(cfg);
    const auto self = node->start(any_port).value();
    const auto target = world.silent();
    const auto begin = world.now();
    BOOST_TEST(node->send(request_to(target, frame_from(self, heartbeat{1, {}}, 1))).has_value());
    BOOST_TEST(node->send(request_to(target, frame_from(self, heartbeat{1, {}}, 2))).has_value());
    const auto third = node->send(request_to(target, frame_from(self, heartbeat{1, {}}, 3)));
    if (world.now() - begin >= timeout)
      return false;
    BOOST_TEST(!third.has_value());
    collector got{*node};
    BOOST_REQUIRE(world.until([&] { return got.poll().failures.size() == 2; }));
    BOOST_TEST(node->send(request_to(target, frame_from(self, heartbeat{1, {}}, 4))).has_value());
    return true;
  });
}

// -- long answers ---------------------------------------------------------------------------------

// Whoever names somebody else as the sender of its requests must not have that one called.
BOOST_AUTO_TEST_CASE(a_long_answer_goes_back_over_the_stream_of_its_request_only) {
  attacked_transport asking;
  attacked_transport answering;
  const auto ask = [&](channel via) {
    BOOST_REQUIRE(asking.transport.send(
        request_to(answering.at, frame_from(asking.at, heartbeat{1, {}}, 42), via)));
    BOOST_REQUIRE(answering.got.wait_for_frames(1));
    answering.got.frames.clear();
    auto answer = to(asking.at, frame_from(answering.at, ack{6}, 42), channel::same_stream);
    BOOST_REQUIRE(answering.transport.send(std::move(answer)));
  };
  ask(channel::datagram);
  BOOST_REQUIRE(eventually([&] { return answering.transport.stats().deliveries_failed == 1; }));
  BOOST_TEST(answering.got.poll().failures.empty(), "nobody is out of reach for that");
  BOOST_TEST(answering.transport.stats().connections_opened == 0U);
  ask(channel::stream);
  BOOST_TEST(asking.got.wait_for_frames(1));
  BOOST_TEST(answering.transport.stats().connections_opened == 0U);
}

// Anybody can ask in made-up names.
BOOST_AUTO_TEST_CASE(answers_that_nobody_waits_for_take_no_places) {
  auto cfg = patient_config();
  cfg.peers_max = 4;
  attacked_transport answering{cfg};
  attacked_transport other;
  const auto send_to = [&](const authority& where, channel via) {
    return answering.transport.send(to(where, frame_from(answering.at, ack{6}, 42), via));
  };
  for (std::uint16_t port = 1; port <= 4; ++port)
    BOOST_REQUIRE(send_to({"127.0.0.1", port}, channel::same_stream));
  BOOST_REQUIRE(eventually([&] { return answering.transport.stats().deliveries_failed == 4; }));
  BOOST_TEST(eventually([&] { return send_to(other.at, channel::datagram).has_value(); }));
}

BOOST_AUTO_TEST_SUITE_END()
