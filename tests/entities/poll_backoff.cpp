#include "caf_gossip/entities/poll_backoff.hpp"

#include <chrono>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(poll_backoff)

BOOST_AUTO_TEST_CASE(needs_few_polls_for_a_long_wait_and_starts_again_after_a_reset) {
  using backoff = caf_gossip::poll_backoff;
  backoff sut;
  const time_point start{std::chrono::hours{1}};
  auto now = start;
  int polls = 0;
  for (; now < start + std::chrono::seconds{5}; ++polls)
    now = sut.next(now);
  BOOST_TEST(polls <= 21);
  BOOST_TEST((sut.next(now) == now + backoff::interval_max));
  sut.reset();
  BOOST_TEST((sut.next(now) == now + backoff::interval_min));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
