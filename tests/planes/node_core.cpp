// Two whole nodes whose messages the test carries: what passes between the planes, and when.
#include "caf_gossip/planes/node_core.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <boost/test/unit_test.hpp>

#include "simulator/simulator.hpp"
#include "tests/support/shown_values.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

struct two_cores {
  config cfg;
  time_point now{1h};
  member_ref first{"a", 10, {"h", 1}};
  member_ref second{"b", 10, {"h", 2}};
  node_core a{cfg, 1};
  node_core b{cfg, 2};

  two_cores() {
    BOOST_REQUIRE(a.start(first, {}, now));
    BOOST_REQUIRE(b.start(second, {first.address}, now));
    for (const auto end = now + 5s; now <= end; now += 10ms) {
      a.tick(now);
      b.tick(now);
      while (carry(a, b) || carry(b, a)) {
      }
    }
  }

  bool carry(node_core& from, node_core& to) const {
    const auto outcome = from.take_outcome(now);
    for (const auto& out : outcome.membership.outbounds)
      (void)to.receive({out.head, out.payload}, now);
    for (const auto& out : outcome.state_outbounds)
      to.receive(out.head, out.payload, now);
    return !outcome.membership.outbounds.empty() || !outcome.state_outbounds.empty();
  }

  /// Returns the step that begins when `who` has done this one.
  stop_step after(node_core& who, stop_step step) const {
    who.done(step, now);
    return who.take_outcome(now).stopping;
  }

  /// Lets `a` write, and returns the request of its next round.
  outbound_state request() {
    BOOST_REQUIRE(a.state().set_state("key", {1}, now));
    a.tick(now += cfg.gossip_interval);
    const auto all = a.take_outcome(now).state_outbounds;
    const auto found =
        std::find_if(all.begin(), all.end(), [](auto& out) { return out.expects_reply; });
    BOOST_REQUIRE((found != all.end()));
    return *found;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(node_core, two_cores)

BOOST_AUTO_TEST_CASE(joins_an_answer_to_its_request) {
  const auto asked = request();
  b.receive(asked.head, asked.payload, now);
  BOOST_TEST(b.state().get_state("a", "key").has_value());
  BOOST_TEST(!a.state().is_idle());
  BOOST_TEST(carry(b, a));
  BOOST_TEST(a.state().is_idle());
  BOOST_TEST(a.state().holders() == (state_holders{1, 1}));
}

BOOST_AUTO_TEST_CASE(tells_a_failure_to_the_plane_that_has_sent) {
  const error why{errc::send_failed, "no way"};
  a.delivery_failed(request().head.correlation, second.address, why, now);
  BOOST_TEST(a.state().metrics().requests_failed == 1U);
  BOOST_TEST(a.membership().metrics()->send_failures == 0U);
  a.delivery_failed(0, second.address, why, now);
  BOOST_TEST(a.state().metrics().requests_failed == 1U);
  BOOST_TEST(a.membership().metrics()->send_failures == 1U);
}

BOOST_AUTO_TEST_CASE(shows_the_hash_of_the_state_on_messages_of_the_membership) {
  BOOST_REQUIRE(a.state().set_state("key", {1}, now));
  a.tick(now += cfg.heartbeat_interval);
  const auto all = a.take_outcome(now).membership.outbounds;
  BOOST_REQUIRE(!all.empty());
  for (const auto& out : all)
    BOOST_TEST(out.head.state_hash == a.state().state_hash());
}

BOOST_AUTO_TEST_CASE(runs_one_round_of_the_membership_for_each_of_the_state) {
  // A round asks the members that lack an update.
  const auto asks = [&] {
    a.tick(now, planes::membership);
    return !a.take_outcome(now, planes::membership).membership.outbounds.empty();
  };
  now += cfg.gossip_interval;
  BOOST_REQUIRE(a.membership().join({"c", {"h", 3}, 10, 1, member_status::joining, {}}, now));
  (void)asks();
  BOOST_TEST(!asks());
  a.tick(now, planes::state);
  BOOST_TEST(a.take_outcome(now, planes::state).wakes_other_plane);
  BOOST_TEST(asks());
  BOOST_TEST(!asks());
}

BOOST_AUTO_TEST_CASE(leaves_the_store_alone_in_calls_for_the_membership) {
  const envelope head{cfg.cluster_name, second, 0, request().head.correlation};
  const auto before = a.state().metrics();
  (void)a.receive({head, heartbeat{}}, now, planes::membership);
  a.receive(head, gossip_response{}, now, planes::membership);
  a.rejected(head, {errc::send_failed, "no"}, now, planes::membership);
  a.delivery_failed(head.correlation, second.address, {}, now, planes::membership);
  BOOST_REQUIRE(a.membership().down(second.address, now));
  a.tick(now += cfg.gossip_interval, planes::membership);
  BOOST_TEST(a.take_outcome(now, planes::membership).wakes_other_plane);
  BOOST_TEST(a.state().metrics() == before);
  BOOST_TEST(a.state().peers().size() == 1U);
  a.tick(now, planes::state);
  BOOST_TEST(a.state().peers().empty());
}

BOOST_AUTO_TEST_CASE(starts_no_plane_when_one_cannot_start) {
  caf_gossip::node_core nameless{cfg, 3};
  BOOST_TEST(nameless.start({}, {}, now).error().code == errc::invalid_config);
  BOOST_TEST((nameless.next_deadline() == never));
}

BOOST_AUTO_TEST_CASE(starts_in_steps_as_its_settings_say) {
  cfg.advertise = "outside:3";
  cfg.seeds = {"h:1"};
  caf_gossip::node_core late{cfg, 3};
  BOOST_REQUIRE(late.begin_start("c", now));
  BOOST_TEST(late.begin_start("c", now).error().code == errc::already_started);
  const auto how = late.listen_at({"0.0.0.0", 4}, 10, now);
  BOOST_REQUIRE(how && late.enter(*how, now));
  BOOST_TEST((late.state().self() == member_ref{"c", 10, {"outside", 3}}));
  BOOST_TEST((how->seeds.at(0) == first.address));
  BOOST_TEST(late.stop().error().code == errc::invalid_state);
  BOOST_TEST((late.next_deadline(planes::state) == never));
  late.finish_start(true);
  BOOST_TEST((late.next_deadline(planes::state) == now + cfg.gossip_interval));
}

BOOST_AUTO_TEST_CASE(stops_in_steps_although_no_peer_answers) {
  using enum stop_step;
  BOOST_REQUIRE(a.stop());
  BOOST_TEST(a.stop().error().code == errc::already_stopped);
  BOOST_TEST((after(a, none) == hand_over));
  BOOST_TEST((after(a, leave) == none), "that is not the present step");
  BOOST_TEST((after(a, hand_over) == announce));
  const auto end = now + cfg.gossip_request_timeout + 100ms;
  a.tick(now = end - 1ms, planes::state);
  BOOST_TEST((after(a, none) == none));
  BOOST_TEST((a.next_deadline(planes::state) == end));
  now = end;
  BOOST_TEST((after(a, none) == leave));
  BOOST_TEST((after(a, leave) == shut_down));
  BOOST_REQUIRE(a.membership().shut_down(now));
  BOOST_TEST((after(a, shut_down) == close));
  a.done(close, now);
  const auto last = a.take_outcome(now);
  BOOST_TEST((last.stopping == ended));
  BOOST_TEST(std::holds_alternative<gossip_request_failed>(last.state_events.at(0)));
  BOOST_TEST((a.next_deadline() == never));
  BOOST_TEST((a.start({"a", 11, first.address}, {}, now) && a.stop()));
}

BOOST_AUTO_TEST_CASE(stops_a_client_without_a_leave) {
  cfg.mode = "client";
  caf_gossip::node_core client{cfg, 3};
  BOOST_TEST(client.stop().error().code == errc::not_started);
  BOOST_REQUIRE(client.start({"c", 10, {"h", 3}}, {first.address}, now));
  BOOST_TEST((client.membership().mode() == node_mode::client));
  BOOST_REQUIRE(client.stop());
  BOOST_TEST((after(client, stop_step::hand_over) == stop_step::shut_down));
}

BOOST_AUTO_TEST_CASE(awaits_no_peer_in_its_drain_while_it_hears_nobody) {
  simulator world{1, cfg};
  BOOST_REQUIRE(world.start_converged(4));
  for (const auto other : {1U, 2U, 3U})
    world.lose_host(other);
  auto& last = *world.node(0).core;
  BOOST_TEST(last.may_await_peers());
  BOOST_REQUIRE(world.run_until([&] { return last.membership().summary().is_isolated; }, 20s));
  BOOST_REQUIRE(last.stop());
  BOOST_TEST((last.take_outcome(world.now()).stopping == stop_step::hand_over));
  BOOST_TEST(!last.may_await_peers());
}

BOOST_AUTO_TEST_CASE(is_taken_for_dead_by_nobody_when_it_has_stopped) {
  simulator world{1, cfg};
  BOOST_REQUIRE(world.start_converged(12));
  BOOST_REQUIRE(world.stop(0));
  world.run_for(100ms);
  BOOST_TEST(!world.node(0).is_alive());
  world.run_for(10s);
  for (std::uint32_t number = 1; number < world.size(); ++number) {
    const auto& other = world.node(number);
    BOOST_TEST(other.membership->metrics()->left == 1U);
    BOOST_TEST(other.membership->metrics()->dead == 0U);
    BOOST_TEST((other.state->blocks().at(0).reason == block_reason::gracefully_left));
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
