/// Long reads, while a running commit keeps the store's cursor from moving.
#include "caf_gossip/entities/inbox/long_read_pace.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/inbox_host.hpp"

namespace caf_gossip::test {

namespace {

/// Its store takes 100 µs for each row, and its cursor stays at the start.
struct stalled_host : inbox_host {
  stalled_host() {
    unsettled = ++position;
    on_query = [this](const detail::effect_query& query) { charge(query); };
  }

  /// Each inbox gets all messages of one sender before those of the next.
  void add_backlogs(int inboxes, int senders, int messages, const std::string& payload) {
    for (int key = 0; key < inboxes; ++key) {
      for (int sender = 0; sender < senders; ++sender)
        for (int count = 0; count < messages; ++count)
          insert(std::to_string(sender), payload, std::to_string(key));
      table->note(std::to_string(key), source::scan, false, now);
    }
  }

  void charge(const detail::effect_query& query) {
    const auto examined_before = examined;
    std::size_t long_reads = 0;
    for (const auto& inbox : query.inboxes) {
      read(inbox);
      long_reads += inbox.rows_max == detail::page_sizer::long_read_rows ? 1U : 0U;
    }
    const auto rows = std::exchange(examined, examined_before) - examined_before;
    const duration elapsed = 100us * static_cast<std::int64_t>(rows);
    is_store_down = elapsed > deadline;
    timeouts += is_store_down ? 1U : 0U;
    long_reads_max = std::max(long_reads_max, long_reads);
    long_read_time += long_reads > 0 ? elapsed : duration{};
    now += std::min(elapsed, deadline);
  }

  duration deadline = 5s;
  std::size_t timeouts = 0;
  /// In one query.
  std::size_t long_reads_max = 0;
  duration long_read_time{};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(long_read_pace, stalled_host)

BOOST_AUTO_TEST_CASE(a_hint_costs_little_more_than_one_pass_of_its_inbox) {
  add_backlogs(12, 1, 6000, "U");
  for (int key = 0; key < 12; ++key)
    add("y", "y", std::to_string(key));
  BOOST_TEST(std::ranges::count(pass(9s), 'y') == 12);
  BOOST_TEST(examined < 12 * 7200U);
}

BOOST_AUTO_TEST_CASE(browsing_leaves_the_store_to_the_backlogs) {
  add_backlogs(12, 1, 4000, "x");
  // The rows alone take 4.8 s.
  BOOST_TEST(pass(9s).size() == 48'000U);
  BOOST_TEST(long_reads_max == 1U);
  BOOST_TEST((long_read_time < 1s));
}

BOOST_AUTO_TEST_CASE(a_later_backlog_gets_turns_in_a_twentieth_of_the_time) {
  response_time = 50ms;
  add_backlogs(1, 2, 3000, "W");
  std::size_t later_turns = 0;
  on_commit = [&](const std::string&, const inbox_message& message) {
    later_turns += message.sender.key == "1" ? 1U : 0U;
  };
  pass(20s);
  later_turns = 0;
  long_read_time = {};
  pass(60s);
  BOOST_TEST(later_turns >= 5U);
  BOOST_TEST((long_read_time < 8s));
}

BOOST_AUTO_TEST_CASE(long_reads_do_not_delay_the_hints_of_other_inboxes) {
  add_backlogs(8, 1, 4000, "U");
  pass(5s);
  for (int key = 0; key < 40; ++key)
    add("y", "y", "idle " + std::to_string(key));
  for (int key = 0; key < 8; ++key)
    add("z", "z", std::to_string(key));
  BOOST_TEST(std::ranges::count(pass(10ms), 'y') == 40);
  BOOST_TEST(std::ranges::count(pass(5s), 'z') == 7);
  BOOST_TEST(long_reads_max == 1U);
}

BOOST_AUTO_TEST_CASE(an_earlier_hint_gets_all_its_long_reads_first) {
  add_backlogs(6, 1, 2000, "U");
  pass(3s);
  std::string receivers;
  on_commit = [&](const std::string& key, const inbox_message& message) {
    if (message.payload == "y")
      receivers += key;
  };
  // Each search finds a further backlog first.
  for (int key = 0; key < 6; ++key) {
    for (int count = 0; count < 300; ++count)
      insert("other", "U", std::to_string(key));
    add("y", "y", std::to_string(key));
    now += 1ms;
  }
  pass(1s);
  BOOST_TEST(receivers.size() >= 2U);
  pass(5s);
  BOOST_TEST(receivers == "012345");
}

BOOST_AUTO_TEST_CASE(constant_hints_for_one_inbox_leave_long_reads_to_another) {
  add_backlogs(2, 1, 2000, "U");
  pass(3s);
  on_query = [this](const detail::effect_query& query) {
    charge(query);
    table->note("0", source::hint, false, now);
  };
  table->note("0", source::hint, false, now);
  pass(500ms);
  add("y", "y", "1");
  BOOST_TEST(delivers('y', 700ms));
}

BOOST_AUTO_TEST_CASE(long_reads_are_not_mistaken_for_the_latency_of_the_store) {
  add_backlogs(1, 1, 8000, "U");
  for (int count = 0; count < 10; ++count) {
    add("y", "y", "0");
    pass(800ms);
  }
  add_backlog(200, 200, "x");
  for (int step = 0; step < 10; ++step) {
    pass(10ms);
    BOOST_TEST(table->rows_per_query() <= 2048U);
  }
}

BOOST_AUTO_TEST_CASE(a_long_read_beyond_the_deadline_is_rarely_repeated) {
  deadline = 1s;
  response_time = 50ms;
  add_backlogs(3, 1, 15'000, "W");
  for (int key = 0; key < 3; ++key)
    add("y", "y", std::to_string(key));
  pass(20s);
  BOOST_TEST(timeouts >= 1U);
  BOOST_TEST(timeouts <= 3U);
  unsettled.reset();
  BOOST_TEST(std::ranges::count(pass(30s), 'y') == 3);
}

BOOST_AUTO_TEST_CASE(two_held_pages_make_no_long_read_and_any_read_ends_a_stall) {
  using detail::read_kind;
  detail::page_sizer sizer{16};
  const auto read_empty_page = [&](read_kind kind, std::int64_t after, std::int64_t next) {
    inbox_query query{.receiver = {}, .after = {after, history}};
    sizer.plan(query, kind, {}, 16, 1024);
    sizer.on_page({.next = {next, history}, .has_more = true});
  };
  for (int page = 0; page < 3; ++page) {
    BOOST_TEST(!sizer.has_long_reads());
    read_empty_page(read_kind::rest_of_lap, 100, 100);
  }
  read_empty_page(read_kind::lap, 50, 100);
  BOOST_TEST(sizer.is_long(read_kind::rest_of_lap));
  read_empty_page(read_kind::front, 100, 101);
  BOOST_TEST(!sizer.has_long_reads());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
