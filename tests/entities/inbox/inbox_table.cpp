/// The receivers of durable messages take turns, in bounded memory.
#include "caf_gossip/entities/inbox/inbox_table.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/inbox_host.hpp"

namespace caf_gossip::test {

BOOST_FIXTURE_TEST_SUITE(inbox_table, inbox_host)

BOOST_AUTO_TEST_CASE(slow_receivers_all_start_and_do_not_delay_a_new_message) {
  response_time = 1h;
  add_backlog(5000, 2, "W");
  auto started = pass(500ms).size();
  add("x", "x");
  started += pass(300ms).size();
  BOOST_TEST(stored["a"].empty());
  BOOST_TEST(started + pass(1s).size() == 5001U);
}

BOOST_AUTO_TEST_CASE(a_new_message_overtakes_scanned_and_hinted_backlogs) {
  add_backlog(2000, 1, "s");
  for (int key = 0; key < 2000; ++key)
    add("x", "h", "hinted" + std::to_string(key));
  add("x", "x");
  const auto log = pass(10ms);
  BOOST_TEST(std::ranges::count(log, 'x') == 1);
  BOOST_TEST(std::ranges::count(log, 's') >= std::ranges::count(log, 'h'));
}

BOOST_AUTO_TEST_CASE(large_payloads_are_limited_and_do_not_delay_small_ones) {
  limits.bytes = 1'000'000;
  restart();
  add_backlog(10, 1, std::string(400'000, 'W'));
  BOOST_TEST(pass(500ms) == "WWW");
  add("x", "x");
  BOOST_TEST(pass(10ms) == "x");
  BOOST_TEST(pass(4s).size() == 7U);
}

BOOST_AUTO_TEST_CASE(slow_receivers_of_large_payloads_leave_room_for_new_messages) {
  limits.bytes = limits.express_bytes = 1'000'000;
  response_time = 1h;
  restart();
  add_backlog(10, 1, std::string(400'000, 'W'));
  BOOST_TEST(pass(500ms) == "WWW");
  add("x", std::string(400'000, 'x'));
  BOOST_TEST(pass(20ms) == "x");
  for (const auto* key : {"b", "c", "d"})
    add("x", std::string(400'000, 'W'), key);
  BOOST_TEST(pass(500ms) == "W");
  add("x", std::string(290'000, 'y'));
  BOOST_TEST(pass(20ms) == "y");
}

BOOST_AUTO_TEST_CASE(waiting_rounds_leave_activations_for_hints) {
  settings.running_max = 16;
  add_backlog(20, 1, "W");
  BOOST_TEST(pass(500ms).size() == 14U);
  add("x", "x");
  BOOST_TEST(pass(10ms) == "x");
}

BOOST_AUTO_TEST_CASE(a_restarted_entity_keeps_its_page_unless_it_was_slow) {
  add("x", "W");
  pass(10ms);
  table->deactivated("a", now);
  BOOST_TEST(!table->has_lookups());
  BOOST_TEST(pass(300ms) == "W");
  table->deactivated("a", now);
  BOOST_TEST(table->has_lookups());
}

BOOST_AUTO_TEST_CASE(reads_and_unstarted_rounds_are_limited) {
  add_backlog(2 * limits.unstarted, 1, "x");
  std::size_t rounds = 0;
  while (const auto read = serve()) {
    BOOST_TEST(read <= detail::inbox_table::inboxes_per_read);
    rounds += read;
  }
  BOOST_TEST(rounds == limits.unstarted);
}

BOOST_AUTO_TEST_CASE(uncommitted_messages_are_limited_but_stuck_commits_block_nobody) {
  limits.messages = 40;
  restart();
  commits = false;
  add_backlog(20, 1, "x");
  BOOST_TEST(pass(settings.wait).size() == 10U);
  BOOST_TEST(pass(1s).size() == 10U);
}

BOOST_AUTO_TEST_CASE(a_backlog_on_a_busy_store_leaves_most_of_the_window_to_new_messages) {
  commits = false;
  on_query = [&](const detail::effect_query& query) { now += std::ssize(query.inboxes) * 1ms; };
  add_backlog(1000, 16, "b");
  const auto started = pass(1s).size();
  BOOST_TEST((started > 1024U && started <= 2048U), started << " messages have started");
  add("x", "x");
  BOOST_TEST(pass(10ms) == "x");
}

BOOST_AUTO_TEST_CASE(a_backlog_on_a_distant_store_fills_the_window) {
  on_query = [&](const detail::effect_query&) { now += 100ms; };
  for (int count = 0; count < 10; ++count) {
    add("x", "x");
    pass(1s);
  }
  commits = false;
  add_backlog(1000, 16, "b");
  BOOST_TEST(pass(1s).size() > limits.messages * 3 / 4);
}

BOOST_AUTO_TEST_CASE(queued_inboxes_are_limited) {
  limits.backlog = 100;
  limits.queued = 200;
  restart();
  add_backlog(201, 17, "x");
  BOOST_TEST((table->size() == 200U && table->report().overflows == 1U));
  BOOST_TEST(table->is_backlogged());
  const auto rounds = pass(10ms).size() / 16;
  BOOST_TEST((rounds > 0U && table->size() == 200 - rounds), "the others get their turn first");
}

BOOST_AUTO_TEST_CASE(delayed_inboxes_are_limited) {
  limits.delayed = 10;
  restart();
  add_backlog(12, 1, "U");
  pass(100ms);
  BOOST_TEST((table->size() == 10U && table->report().overflows == 2U));
}

BOOST_AUTO_TEST_CASE(a_held_inbox_starts_no_message_until_it_is_reread_or_the_hold_ends) {
  response_time = 50ms;
  add("x", "W");
  add("x", "x");
  pass(10ms);
  table->hold("a", now + 1h, now);
  table->resume("a", now);
  BOOST_TEST(pass(1min).empty());
  table->reread("a", now);
  BOOST_TEST(pass(100ms) == "x");
  table->hold("a", now + 1s, now);
  add("x", "y");
  BOOST_TEST(pass(1s).empty());
  BOOST_TEST(pass(100ms) == "y");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
