// When a region reads the membership view.
#include "caf_gossip/entities/placement/view_schedule.hpp"

#include <chrono>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

struct fresh_view {
  fresh_view() { sut.on_read(now); }

  const time_point now{1h};
  caf_gossip::detail::view_schedule sut{6};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(view_schedule, fresh_view)

BOOST_AUTO_TEST_CASE(only_the_timers_of_a_large_cluster_skip_the_read) {
  BOOST_TEST(sut.is_outdated(6, now));
  BOOST_TEST(!sut.is_outdated(100, now + 9s));
  BOOST_TEST(sut.is_outdated(100, now + 10s));
}

BOOST_AUTO_TEST_CASE(joins_share_one_timer) {
  BOOST_TEST((sut.defer(100, {}, now) == now + 250ms));
  BOOST_TEST((sut.defer(100, {}, now + 100ms) == never));
  BOOST_TEST(sut.is_outdated(100, now + 100ms));
  sut.on_timer(now + 250ms);
  BOOST_TEST((sut.defer(100, {}, now + 250ms) == now + 500ms));
}

BOOST_AUTO_TEST_CASE(a_late_timer_extends_the_next_delay_up_to_a_limit) {
  sut.on_timer(sut.defer(100, {}, now) + 100ms);
  BOOST_TEST((sut.defer(100, {}, now + 350ms) == now + 1950ms));
  BOOST_TEST(!sut.is_outdated(100, now + 1s));
  sut.on_timer(now + 5s);
  BOOST_TEST((sut.defer(100, {}, now + 5s) == now + 9s));
  sut.on_timer(now + 10s);
  BOOST_TEST((sut.defer(6, 20ms, now + 10s) == now + 10020ms));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
