#include "caf_gossip/membership/lease_rule.hpp"

#include <chrono>
#include <optional>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using order_kind = caf_gossip::lease_rule::actor_order;
using call_kind = caf_gossip::lease_rule::store_call;

time_point after(duration span) {
  return time_point{1h} + span;
}

/// The lease of 10 s was requested at 0 s and granted at 1 s. The actor runs.
struct held_lease {
  held_lease() {
    BOOST_TEST((sut.next_call(true, after(0s)) == call_kind::acquire));
    BOOST_TEST((sut.order(true, after(0s)) == order_kind::none));
    sut.acquired(7, after(1s));
    BOOST_TEST((sut.order(true, after(1s)) == order_kind::start));
    sut.started();
  }

  caf_gossip::lease_rule sut{10s};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(lease_rule, held_lease)

BOOST_AUTO_TEST_CASE(counts_from_before_the_request_while_a_renewal_hangs) {
  BOOST_TEST((sut.next_call(true, after(2499ms)) == call_kind::none));
  BOOST_TEST((sut.next_call(true, after(2500ms)) == call_kind::acquire));
  BOOST_TEST((sut.next_call(true, after(6s)) == call_kind::none));
  BOOST_TEST((sut.order(true, after(6999ms)) == order_kind::none));
  BOOST_TEST((sut.order(true, after(7s)) == order_kind::stop));
  BOOST_TEST((sut.order(true, after(8500ms)) == order_kind::kill));
  sut.terminated();
  sut.acquired(7, after(12s));
  BOOST_TEST((sut.order(true, after(12s)) == order_kind::none), "the response is too late");
}

BOOST_AUTO_TEST_CASE(tolerates_a_failed_renewal) {
  (void)sut.next_call(true, after(3s));
  sut.failed(after(3s));
  BOOST_TEST((sut.order(true, after(3s)) == order_kind::none));
  BOOST_TEST((sut.next_call(true, after(3100ms)) == call_kind::none));
  BOOST_TEST((sut.next_call(true, after(4s)) == call_kind::acquire));
  sut.acquired(7, after(4s));
  BOOST_TEST((sut.order(true, after(10s)) == order_kind::none));
}

BOOST_AUTO_TEST_CASE(restarts_the_actor_when_the_token_changes) {
  (void)sut.next_call(true, after(3s));
  sut.acquired(9, after(3s));
  BOOST_TEST((sut.order(true, after(3s)) == order_kind::kill));
  sut.terminated();
  BOOST_TEST((sut.order(true, after(3s)) == order_kind::start));
  BOOST_TEST(sut.token() == 9U);
}

BOOST_AUTO_TEST_CASE(kills_the_actor_when_another_node_has_the_lease) {
  (void)sut.next_call(true, after(3s));
  sut.acquired(std::nullopt, after(3s));
  BOOST_TEST((sut.order(true, after(3s)) == order_kind::kill));
  sut.terminated();
  BOOST_TEST(sut.is_idle());
}

BOOST_AUTO_TEST_CASE(renews_until_the_actor_has_terminated_and_then_releases_once) {
  BOOST_TEST((sut.order(false, after(3s)) == order_kind::stop));
  BOOST_TEST((sut.next_call(false, after(3s)) == call_kind::acquire));
  sut.acquired(7, after(3s));
  sut.terminated();
  BOOST_TEST((sut.next_call(false, after(4s)) == call_kind::release));
  BOOST_TEST((sut.order(true, after(4s)) == order_kind::none));
  BOOST_TEST(!sut.is_idle());
  sut.failed(after(5s));
  BOOST_TEST(sut.is_idle());
  BOOST_TEST(sut.tenure() == 1U, "the release may still arrive");
}

BOOST_AUTO_TEST_CASE(kills_an_actor_that_ignores_the_stop_for_one_lease_duration) {
  for (const auto elapsed : {3s, 6s, 9s, 12s}) {
    BOOST_TEST((sut.order(false, after(elapsed)) == order_kind::stop));
    BOOST_TEST((sut.next_call(false, after(elapsed)) == call_kind::acquire));
    sut.acquired(7, after(elapsed));
  }
  BOOST_TEST((sut.order(false, after(12999ms)) == order_kind::stop));
  BOOST_TEST((sut.order(false, after(13s)) == order_kind::kill));
  sut.terminated();
  BOOST_TEST((sut.order(true, after(14s)) == order_kind::start));
  sut.started();
  BOOST_TEST((sut.order(true, after(14s)) == order_kind::none), "the next actor is not affected");
}

BOOST_AUTO_TEST_CASE(releases_an_acquisition_whose_outcome_is_unknown) {
  caf_gossip::lease_rule fresh{10s};
  (void)fresh.next_call(true, after(0s));
  fresh.failed(after(1s));
  BOOST_TEST((fresh.next_call(false, after(1s)) == call_kind::release));
}

BOOST_AUTO_TEST_CASE(acquires_again_until_a_store_that_went_back_has_caught_up) {
  (void)sut.next_call(true, after(3s));
  sut.acquired(6, after(3s));
  BOOST_TEST((sut.order(true, after(3s)) == order_kind::kill));
  sut.terminated();
  BOOST_TEST((sut.order(true, after(3s)) == order_kind::none && sut.has_outdated_token()));
  BOOST_TEST((sut.next_call(true, after(3s)) == call_kind::release));
  sut.released();
  BOOST_TEST((sut.next_call(true, after(3s)) == call_kind::none));
  BOOST_TEST((sut.next_call(true, after(4s)) == call_kind::acquire));
  sut.acquired(8, after(4s));
  BOOST_TEST((sut.order(true, after(4s)) == order_kind::start));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
