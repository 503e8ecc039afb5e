#include "actors/cluster/admin/doctor_window.hpp"

#include <chrono>
#include <cstdint>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(doctor_window)

BOOST_AUTO_TEST_CASE(keeps_an_increase_for_one_to_two_minutes) {
  caf_gossip::doctor_window<std::uint64_t> window;
  const auto poll = [&](std::uint64_t wrong_keys, int second) {
    return wrong_keys
           - window.baseline_for(wrong_keys, true, time_point{std::chrono::seconds{second}});
  };
  BOOST_TEST(poll(0, 1000) == 0U);
  for (int second = 1002; second <= 1120; second += 2)
    BOOST_TEST(poll(3, second) == 3U, second);
  BOOST_TEST(poll(3, 1122) == 0U);
}

BOOST_AUTO_TEST_CASE(tells_an_operator_each_increase_once_whoever_polls) {
  caf_gossip::doctor_window<int> window;
  for (const int minute : {1, 2, 3})
    (void)window.baseline_for(5, true, time_point{std::chrono::minutes{minute}});
  BOOST_TEST(window.baseline_for(5, false) == 0);
  BOOST_TEST(window.baseline_for(7, false) == 5);
  BOOST_TEST(window.baseline_for(7, true, time_point{std::chrono::minutes{3}}) == 5);
}

BOOST_AUTO_TEST_CASE(a_poll_gets_no_increase_from_a_time_without_polls) {
  caf_gossip::doctor_window<int> window;
  const auto at_second = [](int second) { return time_point{std::chrono::seconds{second}}; };
  BOOST_TEST(window.baseline_for(5, true, at_second(0)) == 5);
  BOOST_TEST(window.baseline_for(6, true, at_second(2)) == 5);
  BOOST_TEST(window.baseline_for(9, true, at_second(3600)) == 9);
  BOOST_TEST(window.baseline_for(10, true, at_second(3662)) == 9);
  BOOST_TEST(window.baseline_or(-1, 12, true, at_second(7200)) == -1);
  BOOST_TEST(window.baseline_for(12, false) == 0);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
