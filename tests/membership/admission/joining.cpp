// What an operator learns who sends a node to another one.
#include "caf_gossip/membership/admission/joining.hpp"

#include <algorithm>

#include <boost/test/unit_test.hpp>

#include "tests/support/membership/coordinator_fixture.hpp"

namespace caf_gossip::test {

namespace {

struct fixture : coordinator_fixture {
  authority target{"nohost", 1};

  expected<void> order(const authority& where) {
    return call([&](auto& sut) { return sut.join_through(where, now); });
  }

  /// Nobody is where the node asks.
  void fail_next() {
    pass(1s);
    for (const auto& message : std::exchange(outbounds, {}))
      if (std::holds_alternative<join_request>(message.payload)) {
        core->delivery_failed(message.head.correlation, message.target,
                              {errc::unreachable, "no such host"}, now);
        collect();
      }
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(joining, fixture)

BOOST_AUTO_TEST_CASE(tells_once_that_nobody_is_where_an_operator_has_sent_this_node) {
  start();
  BOOST_TEST(order(target).has_value());
  for (int i = 0; i < 8; ++i)
    fail_next();
  const auto all = told<join_refused>();
  BOOST_REQUIRE(all.size() == 1U);
  BOOST_TEST(to_string(all[0].seed) == "nohost:1");
  BOOST_TEST(to_string(all[0].code) == to_string(errc::network_error));
  BOOST_TEST(all[0].reason == "no such host");
}

BOOST_AUTO_TEST_CASE(does_not_tell_of_seeds_that_are_not_there_yet) {
  start({target});
  for (int i = 0; i < 8; ++i)
    fail_next();
  BOOST_TEST(told<join_refused>().empty());
}

BOOST_AUTO_TEST_CASE(a_node_that_stays_joining_repeats_its_heartbeat_over_tcp) {
  const auto seed = named("seed");
  const auto heartbeats_over_tcp_after_admission = [&] {
    const auto request = std::ranges::find_if(outbounds, [](const auto& message) {
      return std::holds_alternative<join_request>(message.payload);
    });
    BOOST_REQUIRE(request != outbounds.end());
    const auto correlation = request->head.correlation;
    forget();
    const roster_page page{{record_of(seed, member_status::joining)}, {}};
    BOOST_REQUIRE(receive(seed, join_response{{}, page}, correlation).has_value());
    return std::ranges::count_if(outbounds, [](const auto& message) {
      return std::holds_alternative<heartbeat>(message.payload) && message.via == channel::stream;
    });
  };
  start({seed.address});
  tick();
  BOOST_TEST(heartbeats_over_tcp_after_admission() == 0);
  pass(3100ms);
  BOOST_TEST(heartbeats_over_tcp_after_admission() == 1);
}

BOOST_AUTO_TEST_CASE(refuses_orders_that_it_cannot_follow) {
  start();
  for (std::uint16_t port = 1; port <= 16; ++port)
    BOOST_TEST(order({"nohost", port}).has_value());
  BOOST_TEST(order({"nohost", 1}).has_value());
  BOOST_TEST(to_string(order({"nohost", 17}).error().code) == to_string(errc::limit_reached));
  (void)receive(named("a"), heartbeat{1});
  BOOST_TEST(call([&](auto& sut) { return sut.leave_cluster(now); }).has_value());
  BOOST_TEST(!order(target).has_value());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
