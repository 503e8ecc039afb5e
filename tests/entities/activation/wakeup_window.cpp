#include "caf_gossip/entities/activation/wakeup_window.hpp"

#include <chrono>
#include <cstddef>
#include <deque>
#include <memory>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

/// An entity type whose wakeups are all due.
struct stormy_type {
  explicit stormy_type(const std::shared_ptr<detail::host_wakeups>& host) : window(host) {}

  /// Returns the number of waiting wakeups.
  std::size_t fill() {
    while (window.has_room())
      window.sent(waiting.emplace_back(next++), {});
    return waiting.size();
  }

  void start_oldest(duration delay) {
    window.started(waiting.front(), time_point{} + delay);
    waiting.pop_front();
  }

  detail::wakeup_window window;
  std::deque<activation_index> waiting;
  activation_index next = 0;
};

struct two_stormy_types {
  void run_rounds(duration delay) {
    for (int round = 0; round < 1000; ++round)
      for (auto* type : {&first, &second}) {
        type->fill();
        type->start_oldest(delay);
      }
  }

  std::shared_ptr<detail::host_wakeups> host = std::make_shared<detail::host_wakeups>();
  stormy_type first{host};
  stormy_type second{host};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(wakeup_window, two_stormy_types)

BOOST_AUTO_TEST_CASE(a_full_host_admits_one_wakeup_of_a_further_type) {
  BOOST_TEST(first.fill() == 8U);
  BOOST_TEST(second.fill() == 1U);
}

BOOST_AUTO_TEST_CASE(types_get_equal_shares_of_the_limit) {
  run_rounds({});
  BOOST_TEST(first.fill() == detail::wakeup_window::limit_max / 2);
  BOOST_TEST(second.fill() == detail::wakeup_window::limit_max / 2);
  run_rounds(std::chrono::seconds{1});
  BOOST_TEST(first.fill() == detail::wakeup_window::limit_min / 2);
  BOOST_TEST(second.fill() == detail::wakeup_window::limit_min / 2);
}

BOOST_AUTO_TEST_CASE(destroyed_windows_and_expired_wakeups_free_their_share) {
  stormy_type{host}.fill();
  BOOST_TEST(first.fill() == 8U);
  first.window.expire(time_point{} + detail::wakeup_window::expiry);
  BOOST_TEST(second.fill() == 8U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
