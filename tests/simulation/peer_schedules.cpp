// The life of a peer connection under random schedules and faults.
#include <cstdint>

#include <boost/test/unit_test.hpp>

#include "simulator/peer_world.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(peer_schedules)

BOOST_AUTO_TEST_CASE(give_each_message_one_outcome_and_keep_the_order) {
  peer_totals sum;
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
    const auto totals = run_peer(seed);
    if (!totals.violations.empty())
      BOOST_FAIL("seed " << seed << ": " << totals.violations.front());
    sum.transmitted += totals.transmitted;
    sum.flushed += totals.flushed;
    sum.requeued += totals.requeued;
    sum.rejected += totals.rejected;
  }
  BOOST_TEST(sum.flushed > 10'000U);
  BOOST_TEST(sum.transmitted > sum.flushed + 10'000U);
  BOOST_TEST(sum.requeued > 10'000U);
  BOOST_TEST(sum.rejected > 10'000U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
