#include "caf_gossip/base/config/shutdown_budget.hpp"

#include <chrono>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(shutdown_budget)

BOOST_AUTO_TEST_CASE(allows_25_seconds_by_default_and_the_leave_timeout_without_progress) {
  config cfg;
  BOOST_TEST(shutdown_budget_of(cfg).total().count() == 24'500);
  BOOST_TEST(shutdown_budget_of(cfg).drain.count() == 18'700);
  BOOST_TEST(shutdown_budget_of(cfg).stall.count() == 3000);
  cfg.leave_timeout = std::chrono::minutes{1};
  BOOST_TEST(shutdown_budget_of(cfg).drain.count() == 60'000);
  BOOST_TEST(shutdown_budget_of(cfg).stall.count() == 60'000);
}

BOOST_AUTO_TEST_CASE(stays_within_the_shutdown_timeout_and_favours_the_drain) {
  config cfg;
  for (const int leave : {0, 3000, 3'600'000})
    for (const int limit : {1, 19, 1000, 25'000, 3'600'000}) {
      cfg.leave_timeout = std::chrono::milliseconds{leave};
      cfg.shutdown_timeout = std::chrono::milliseconds{limit};
      const auto budget = shutdown_budget_of(cfg);
      BOOST_TEST(budget.total().count() <= limit);
      BOOST_TEST(budget.drain.count() * 10 >= limit * 6);
    }
}

BOOST_AUTO_TEST_CASE(has_the_values_of_the_manual) {
  config cfg;
  cfg.shutdown_timeout = std::chrono::seconds{25};
  const auto budget = shutdown_budget_of(cfg);
  BOOST_TEST(budget.drain.count() == 19'200);
  BOOST_TEST(budget.stall.count() == 19'200);
  BOOST_TEST(budget.singletons.count() == 500);
  BOOST_TEST(budget.announce.count() == 2100);
  BOOST_TEST(budget.leave.count() == 2500);
  BOOST_TEST(budget.flush.count() == 200);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
