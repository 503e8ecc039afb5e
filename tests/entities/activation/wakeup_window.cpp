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
    window.poll_turn({});
    while (window.try_admit({}))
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

struct ten_stormy_types {
  ten_stormy_types() {
    while (types.size() < 10)
      types.emplace_back(host);
  }

  void fill(stormy_type& type) {
    const auto before = type.waiting.size();
    worker_queue.insert(worker_queue.end(), type.fill() - before, &type);
  }

  void poll_all() {
    for (auto& type : types)
      fill(type);
  }

  /// Only the type of that wakeup learns of the free place.
  void start_oldest(duration delay) {
    auto& type = *worker_queue.at(0);
    worker_queue.pop_front();
    type.start_oldest(delay);
    fill(type);
  }

  std::shared_ptr<detail::host_wakeups> host = std::make_shared<detail::host_wakeups>();
  std::deque<stormy_type> types;
  std::deque<stormy_type*> worker_queue;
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

BOOST_FIXTURE_TEST_CASE(many_slow_types_take_turns, ten_stormy_types) {
  for (int round = 0; round < 1000; ++round) {
    poll_all();
    BOOST_TEST_REQUIRE(worker_queue.size() <= (round < 10 ? 9U : 4U));
    start_oldest(std::chrono::seconds{1});
  }
  for (const auto& type : types)
    BOOST_TEST(type.next >= 95U);
}

BOOST_FIXTURE_TEST_CASE(many_quick_types_do_not_depend_on_polls, ten_stormy_types) {
  for (int round = 0; round < 10; ++round) {
    poll_all();
    for (int count = 0; count < 1000 && !worker_queue.empty(); ++count)
      start_oldest({});
  }
  for (const auto& type : types)
    BOOST_TEST(type.waiting.size() >= 20U);
}

BOOST_FIXTURE_TEST_CASE(destroyed_windows_leave_the_queue, ten_stormy_types) {
  poll_all();
  BOOST_TEST(types.back().waiting.empty());
  types.clear();
  BOOST_TEST(stormy_type{host}.fill() == 8U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
