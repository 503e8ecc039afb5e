// The test ticks the canary by hand, on a scheduler with two workers.
#include "actors/cluster/threads/worker_canary.hpp"

#include <atomic>
#include <cstddef>

#include <boost/test/unit_test.hpp>
#include <caf/event_based_actor.hpp>

#include "tests/integration/host.hpp"

namespace caf_gossip::test {

namespace {

struct watched_workers {
  watched_workers() = default;
  watched_workers(const watched_workers&) = delete;
  watched_workers& operator=(const watched_workers&) = delete;
  ~watched_workers() { released = 1000; }

  /// The handler returns once `released` has reached its number.
  void spawn_handler(int number) {
    const auto handler = [this, number] {
      ++begun;
      eventually([&] { return released >= number; });
      caf_gossip::worker_canary::note_progress();
    };
    node.sys().spawn([](caf::event_based_actor*, decltype(handler) call) { call(); }, handler);
  }

  void await_begun(int count) {
    BOOST_REQUIRE(eventually([&] { return begun == count; }));
  }

  void tick(std::size_t count) {
    for (; count > 0; --count)
      canary.tick();
  }

  static constexpr auto limit = caf_gossip::worker_canary::idle_ticks_max;
  std::atomic<int> begun = 0;
  std::atomic<int> released = 0;
  host node;
  caf_gossip::worker_canary canary{node.sys()};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(worker_canary, watched_workers)

BOOST_AUTO_TEST_CASE(reports_only_while_all_workers_are_stuck) {
  spawn_handler(1);
  spawn_handler(2);
  await_begun(2);
  tick(limit);
  BOOST_TEST(!canary.are_workers_stuck());
  tick(1);
  BOOST_TEST(canary.are_workers_stuck());
  caf_gossip::worker_canary::note_progress();
  BOOST_TEST(canary.are_workers_stuck(), "a handler on another thread is no progress");
  ++released;
  BOOST_TEST(eventually([&] { return !canary.are_workers_stuck(); }));
}

BOOST_AUTO_TEST_CASE(tolerates_a_backlog_while_handlers_return) {
  // One worker stays stuck. The other one meets a canary, and then works off a backlog.
  spawn_handler(100);
  await_begun(1);
  tick(1);
  for (int number = 1; number < 20; ++number)
    spawn_handler(number);
  for (int handler = 2; handler < 10; ++handler) {
    await_begun(handler);
    tick(2);
    BOOST_TEST(!canary.are_workers_stuck());
    ++released;
  }
  await_begun(10);
  tick(limit + 1);
  BOOST_TEST(canary.are_workers_stuck());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
