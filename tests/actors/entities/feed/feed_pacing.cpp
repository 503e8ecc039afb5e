// The pure parts of the feed's hosts.
#include <chrono>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/feed/feed_schedule.hpp"
#include "caf_gossip/entities/feed/feed_tail.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;
using detail::feed_cursor, detail::feed_job, detail::feed_progress, detail::feed_tail;

namespace {

struct schedule_fixture {
  /// Runs the next job, and returns the milliseconds that it has waited.
  long run(const feed_job& wanted, const expected<feed_progress>& result) {
    const auto due = std::max(now, schedule.next_deadline());
    const auto waited = due - std::exchange(now, due);
    BOOST_REQUIRE(schedule.take(now) == wanted);
    schedule.finish(result, now);
    return waited / 1ms;
  }

  const feed_job number{feed_job::kind::number};
  const feed_job deliver{feed_job::kind::deliver, "totals"};
  detail::feed_schedule schedule;
  time_point now{1h};
};

/// Has the positions 11 to 16, in two batches.
feed_tail sample_tail(std::size_t payload_bytes = 1) {
  detail::feed_page page;
  for (int position = 11; position <= 16; ++position) {
    page.next = {position, position <= 13 ? 1 : 2};
    page.events.push_back(
        {page.next, 0, {"account", std::to_string(position % 2)}, std::string(payload_bytes, 'x')});
  }
  feed_tail tail{{10, 7}};
  tail.append(page);
  return tail;
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(feed_pacing, schedule_fixture)

BOOST_AUTO_TEST_CASE(numbering_is_prompt_then_spaced_then_polled) {
  schedule.request(number, now);
  BOOST_TEST(run(number, feed_progress{1}) == 0);
  schedule.request(number, now);
  BOOST_TEST((!schedule.is_idle() && !schedule.take(now + 19ms)));
  for (int busy = 0; busy < 3; ++busy)
    BOOST_TEST(run(number, feed_progress{0, true}) == 20);
  BOOST_TEST(run(number, feed_progress{1}) == 20);
  BOOST_TEST(schedule.is_idle());
  BOOST_TEST(run(number, feed_progress{}) == 1000);
}

BOOST_AUTO_TEST_CASE(a_full_inbox_and_an_outage_back_off_despite_notices) {
  for (const auto& result : std::vector<expected<feed_progress>>{
           feed_progress{0, true}, fail(errc::invalid_state, "down")}) {
    schedule = detail::feed_schedule{};
    for (const long pause : {0, 20, 40, 80, 160, 320, 640, 1000, 1000}) {
      schedule.request(deliver, now);
      BOOST_TEST(run(deliver, result) == pause);
    }
    BOOST_TEST(schedule.is_idle());
  }
}

BOOST_AUTO_TEST_CASE(a_rebuild_continues_at_once_but_yields_to_numbering) {
  schedule.request(deliver, now);
  run(deliver, feed_progress{1000, true});
  schedule.request(number, now += 1ms);
  now += 1ms;
  BOOST_TEST(run(deliver, feed_progress{1000, true}) == 0);
  BOOST_TEST(run(number, feed_progress{1}) == 0);
  BOOST_TEST(run(deliver, feed_progress{5}) == 0);
}

BOOST_AUTO_TEST_CASE(passing_a_held_source_is_progress_and_a_long_count_has_a_pause) {
  schedule.request(deliver, now);
  run(deliver, feed_progress{.has_more = true, .skipped = 1000});
  BOOST_TEST(run(deliver, feed_progress{.events = 9, .has_more = true, .counted_rows = 50'000})
             == 0);
  BOOST_TEST(run(deliver, feed_progress{}) == 500);
}

BOOST_AUTO_TEST_CASE(a_page_of_the_tail_ends_with_a_batch) {
  const auto tail = sample_tail();
  const auto first = tail.read({10, 7}, {}, 1);
  BOOST_TEST((first.events.size() == 3U && first.has_more && first.next == feed_cursor{13, 1}));
  const auto odd = tail.read(first.next, {"account", "1"}, 1);
  BOOST_TEST((odd.events.size() == 1U && !odd.has_more && odd.next == tail.head()));
  BOOST_TEST(tail.read({10, 7}, {"order"}, 1).events.empty());
  for (const feed_cursor foreign : {feed_cursor{9, 7}, {10, 8}, {13, 2}, {17, 2}})
    BOOST_TEST(!tail.contains(foreign));
}

BOOST_AUTO_TEST_CASE(the_tail_keeps_only_what_is_needed_and_fits) {
  auto tail = sample_tail(feed_tail::bytes_max / 4);
  tail.trim(10);
  BOOST_TEST((!tail.contains({{12, 1}}) && tail.contains({{13, 1}})));
  tail.trim(15);
  BOOST_TEST((!tail.contains({{14, 2}}) && tail.contains({{15, 2}})));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
