// The schedules of the batching clocks, in virtual time.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/time/action_schedule.hpp"
#include "actors/cluster/time/request_timeouts.hpp"
#include "caf_gossip/base/random.hpp"

namespace caf_gossip::test {

namespace {

using handle = std::shared_ptr<int>;

time_point after_ms(std::uint64_t count) {
  return time_point{std::chrono::milliseconds{count}};
}

/// Logs its number, and is disposed when that is 0.
struct logged_action {
  handle number;
  std::vector<int>* log = nullptr;

  void run() const { log->push_back(*number); }
  [[nodiscard]] bool disposed() const { return *number == 0; }
};

} // namespace

BOOST_AUTO_TEST_SUITE(timer_tables)

BOOST_AUTO_TEST_CASE(expire_exactly_the_requests_that_were_not_cancelled) {
  random_source random{1};
  const std::vector<handle> actors{std::make_shared<int>(0), std::make_shared<int>(1)};
  request_timeouts<handle> timeouts;
  std::map<std::pair<int, std::uint64_t>, time_point> model;
  for (std::uint64_t step = 0; step < 20'000; ++step) {
    const auto& actor = actors[random.below(2)];
    const auto id = 1 + step / 4 + random.below(8);
    if (const auto choice = random.below(100); choice < 50) {
      const auto due = after_ms(step + random.below(step % 1000 < 500 ? 200 : 5));
      timeouts.add(actor, id, due);
      auto& modelled = model.try_emplace({*actor, id}, due).first->second;
      modelled = std::min(modelled, due);
    } else if (choice < 90) {
      timeouts.cancel(actor.get(), id);
      model.erase({*actor, id});
    } else if (choice == 90) {
      timeouts.remove(actor.get());
      std::erase_if(model, [&](const auto& entry) { return entry.first.first == *actor; });
    } else {
      const auto next = timeouts.advance(after_ms(step), [&](const handle& owner, auto expired) {
        const auto entry = model.extract({*owner, expired});
        BOOST_REQUIRE(entry && entry.mapped() <= after_ms(step));
      });
      BOOST_REQUIRE(next > after_ms(step));
      BOOST_REQUIRE(std::ranges::all_of(model, [&](auto& entry) { return entry.second >= next; }));
    }
  }
}

BOOST_AUTO_TEST_CASE(keep_a_requester_until_its_last_deadline_or_its_exit) {
  const auto actor = std::make_shared<int>();
  const auto unexpected = [](const handle&, std::uint64_t) { BOOST_ERROR("it was cancelled"); };
  request_timeouts<handle> timeouts;
  for (const std::uint64_t id : {10U, 20U}) {
    timeouts.add(actor, id, after_ms(id));
    timeouts.cancel(actor.get(), id);
  }
  BOOST_CHECK(timeouts.advance(after_ms(19), unexpected) == after_ms(20));
  BOOST_TEST(actor.use_count() == 2);
  BOOST_CHECK(timeouts.advance(after_ms(20), unexpected) == never);
  BOOST_TEST(actor.use_count() == 1);
  timeouts.add(actor, 30, after_ms(30));
  timeouts.remove(actor.get());
  BOOST_TEST(actor.use_count() == 1);
}

BOOST_AUTO_TEST_CASE(run_actions_by_time_and_then_in_the_order_of_adding) {
  std::vector<int> log;
  action_schedule<logged_action> actions;
  for (const int number : {20, 10, 30, 11, 0, 21, 12})
    actions.add(after_ms(static_cast<unsigned>(number) / 10),
                {std::make_shared<int>(number), &log});
  BOOST_CHECK(actions.advance(after_ms(2)) == after_ms(3));
  BOOST_TEST(log == (std::vector{10, 11, 12, 20, 21}));
}

BOOST_AUTO_TEST_CASE(drop_disposed_actions_long_before_their_time) {
  action_schedule<logged_action> actions;
  const auto number = std::make_shared<int>(1);
  actions.add(after_ms(5000), {number});
  BOOST_CHECK(actions.advance(after_ms(0)) == after_ms(5000));
  *number = 0;
  BOOST_CHECK(actions.advance(after_ms(100)) == never);
  BOOST_TEST(number.use_count() == 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
