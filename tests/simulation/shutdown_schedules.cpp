// Graceful shutdowns under random schedules and faults.
#include <cstdint>

#include <boost/test/unit_test.hpp>

#include "simulator/shutdown_world.hpp"

namespace caf_gossip::test {

namespace {

shutdown_totals run_seeds(shutdown_faults faults) {
  shutdown_totals sum;
  for (std::uint64_t seed = 1; seed <= 500; ++seed) {
    const auto totals = run_shutdowns(seed, faults);
    if (!totals.violations.empty())
      BOOST_FAIL("seed " << seed << ": " << totals.violations.front());
    sum.shutdowns += totals.shutdowns;
    sum.timeouts += totals.timeouts;
    sum.prolonged += totals.prolonged;
    sum.stalls += totals.stalls;
    sum.responses += totals.responses;
    sum.unacknowledged_drains += totals.unacknowledged_drains;
    sum.losses += totals.losses;
  }
  return sum;
}

} // namespace

BOOST_AUTO_TEST_SUITE(shutdown_schedules)

BOOST_AUTO_TEST_CASE(lose_nothing_without_faults) {
  const auto sum = run_seeds(shutdown_faults::none);
  BOOST_TEST(sum.losses == 0U);
  BOOST_TEST(sum.timeouts == 0U);
  BOOST_TEST(sum.shutdowns > 700U);
  BOOST_TEST(sum.prolonged > 300U);
  BOOST_TEST(sum.responses > 10'000U);
  BOOST_TEST(sum.unacknowledged_drains > 100U);
}

BOOST_AUTO_TEST_CASE(finish_in_time_under_faults) {
  const auto sum = run_seeds(shutdown_faults::mixed);
  BOOST_TEST(sum.shutdowns > 600U);
  BOOST_TEST(sum.timeouts > 100U);
  BOOST_TEST(sum.timeouts < sum.shutdowns);
  BOOST_TEST(sum.stalls > 50U);
  BOOST_TEST(sum.losses > 100U);
}

BOOST_AUTO_TEST_CASE(are_equal_for_equal_seeds) {
  BOOST_TEST(
      (run_shutdowns(7, shutdown_faults::mixed) == run_shutdowns(7, shutdown_faults::mixed)));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
