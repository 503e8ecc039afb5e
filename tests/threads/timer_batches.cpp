#include <atomic>
#include <chrono>
#include <cstddef>
#include <future>
#include <memory>
#include <thread>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/time/timer_loop.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using event_loop = timer_loop<std::shared_ptr<int>>;

struct running_loop {
  event_loop loop;
  std::atomic<std::size_t> batches = 0;
  std::atomic<std::size_t> events = 0;
  std::future<void> runner;

  ~running_loop() { loop.stop(); }

  void start() {
    runner = std::async(std::launch::async, [this] {
      loop.run([this](const auto& batch, time_point) {
        ++batches;
        events += batch.size();
        return never;
      });
    });
  }

  void push(std::size_t count) {
    while (count-- > 0)
      loop.push(nullptr, never);
  }

  [[nodiscard]] bool handles(std::size_t count) const {
    for (const stopwatch watch; events < count && watch.elapsed() < patience;)
      std::this_thread::sleep_for(1ms);
    return events == count;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(timer_batches, running_loop)

BOOST_AUTO_TEST_CASE(wake_the_thread_when_full_or_at_the_earliest_deadline) {
  start();
  push(event_loop::batch_size);
  BOOST_REQUIRE(handles(event_loop::batch_size));
  loop.push(nullptr, std::chrono::steady_clock::now() + 1h);
  loop.push(nullptr, std::chrono::steady_clock::now() + 10ms);
  BOOST_REQUIRE(handles(event_loop::batch_size + 2));
  BOOST_TEST(batches == 2U);
}

BOOST_AUTO_TEST_CASE(make_callers_wait_at_the_limit) {
  push(event_loop::pending_max);
  const auto caller = std::async(std::launch::async, [this] { loop.push(nullptr, {}); });
  BOOST_CHECK(caller.wait_for(50ms) == std::future_status::timeout);
  start();
  BOOST_TEST(handles(event_loop::pending_max + 1));
}

BOOST_AUTO_TEST_CASE(never_block_their_own_thread_and_are_dropped_at_the_stop) {
  const auto event = std::make_shared<int>();
  loop.push(nullptr, {});
  loop.run([&](const auto&, time_point) {
    push(event_loop::pending_max);
    loop.push(event, never);
    loop.stop();
    return never;
  });
  loop.push(event, never);
  BOOST_TEST(event.use_count() == 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
