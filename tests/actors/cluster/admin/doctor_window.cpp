#include "actors/cluster/admin/doctor_window.hpp"

#include <chrono>
#include <cstdint>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(doctor_window)

BOOST_AUTO_TEST_CASE(keeps_an_increase_for_one_to_two_minutes) {
  caf_gossip::doctor_window window;
  const auto poll = [&](std::uint64_t wrong_keys, int second) {
    const auto increase = wrong_keys - window.baseline().network.wrong_key;
    doctor_baseline counters;
    counters.network.wrong_key = wrong_keys;
    window.record(counters, time_point{std::chrono::seconds{second}});
    return increase;
  };
  BOOST_TEST(poll(0, 1000) == 0U);
  for (int second = 1002; second <= 1120; second += 2)
    BOOST_TEST(poll(3, second) == 3U, second);
  BOOST_TEST(poll(3, 1122) == 0U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
