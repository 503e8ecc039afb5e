/// The senders of one inbox take turns, and each keeps its order.
#include "caf_gossip/entities/inbox/sender_rotation.hpp"

#include <algorithm>
#include <cstddef>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/random.hpp"
#include "tests/support/entities/inbox_host.hpp"

namespace caf_gossip::test {

BOOST_FIXTURE_TEST_SUITE(sender_rotation, inbox_host)

BOOST_AUTO_TEST_CASE(failing_senders_do_not_delay_a_healthy_one) {
  for (int sender = 0; sender < 3000; ++sender)
    add(std::to_string(sender), "U");
  add("x", "x");
  BOOST_TEST(delivers('x', 1s));
  add("y", "y");
  BOOST_TEST(delivers('y', 50ms));
  pass(1s);
  BOOST_TEST(table->report().deferred == 6000U);
  BOOST_TEST(examined < 12'000U);
  restart();
  add("z", "z");
  BOOST_TEST(delivers('z', 1s));
  BOOST_TEST(delayed(detail::delay_reason::unknown_message).count == 3000U);
}

BOOST_AUTO_TEST_CASE(a_long_backlog_does_not_delay_another_sender) {
  for (const bool has_cursor : {true, false}) {
    has_details = has_cursor;
    stored.clear();
    restart();
    for (int count = 0; count < 10'000; ++count)
      add("x", "W");
    add("y", "y");
    BOOST_TEST(pass(1500ms) == "WyW");
  }
}

BOOST_AUTO_TEST_CASE(long_backlogs_alternate_and_each_row_is_read_a_few_times) {
  for (const auto* sender : {"x", "y", "z"})
    for (int count = 0; count < 3000; ++count)
      add(sender, sender);
  const auto log = pass(2s);
  BOOST_TEST(log.size() == 9000U);
  BOOST_TEST(std::ranges::count(log.substr(0, 4500), 'z') >= 1000);
  BOOST_TEST(examined < 3 * 9000U);
}

BOOST_AUTO_TEST_CASE(a_running_commit_does_not_hide_a_healthy_sender) {
  unsettled = ++position;
  for (int count = 0; count < 20'000; ++count)
    add("x", "U");
  add("y", "y");
  BOOST_TEST(pass(900ms) == "Uy");
}

BOOST_AUTO_TEST_CASE(two_backlogs_do_not_hide_a_third_sender_while_the_cursor_stands_still) {
  unsettled = ++position;
  for (const auto* sender : {"x", "y"})
    for (int count = 0; count < 500; ++count)
      add(sender, "W");
  add("z", "z");
  BOOST_TEST(delivers('z', 10s));
}

BOOST_AUTO_TEST_CASE(the_search_for_other_senders_leaves_the_store_to_a_backlog) {
  for (int count = 0; count < 30'000; ++count)
    insert("x", "x");
  restart();
  const auto delivered = pass(300ms).size();
  BOOST_TEST(delivered > 100U);
  BOOST_TEST(examined <= 6 * delivered);
}

BOOST_AUTO_TEST_CASE(a_slow_receiver_finds_another_sender_without_a_hint) {
  for (int count = 0; count < 3000; ++count)
    insert("x", "W");
  insert("y", "y");
  restart();
  BOOST_TEST(delivers('y', 10s));
}

BOOST_AUTO_TEST_CASE(the_search_takes_a_twentieth_of_the_time_of_a_slow_receiver) {
  response_time = 2s;
  for (int count = 0; count < 30'000; ++count)
    insert("x", "W");
  restart();
  int searches = 0;
  on_query = [&](const auto& query) {
    now += 200ms;
    searches += !query.inboxes.empty() && !query.inboxes.front().skipped_senders.empty() ? 1 : 0;
  };
  pass(40s);
  BOOST_TEST(searches > 0);
  BOOST_TEST(searches <= 10);
}

BOOST_AUTO_TEST_CASE(a_varying_latency_does_not_keep_the_search_small) {
  for (int count = 0; count < 40'000; ++count)
    insert("x", "U");
  int queries = 0;
  on_query = [&](const auto&) { now += ++queries % 2 == 0 ? 100ms : 700ms; };
  for (int count = 0; count < 8; ++count) {
    add("x", "x", "other");
    pass(1s);
  }
  add("y", "y");
  BOOST_TEST(delivers('y', 10s));
}

BOOST_AUTO_TEST_CASE(reads_keep_their_size_while_the_cursor_stands_still) {
  unsettled = ++position;
  for (int count = 0; count < 20'000; ++count)
    add("x", "U");
  for (const auto* sender : {"1", "2", "3"}) {
    pass(200ms);
    add(sender, "y");
    BOOST_TEST(pass(10ms) == "y");
  }
}

BOOST_AUTO_TEST_CASE(failing_senders_do_not_keep_the_pages_of_an_adopted_inbox_small) {
  for (int sender = 0; sender < 3000; ++sender)
    insert(std::to_string(sender), "U");
  insert("x", "x");
  restart();
  BOOST_TEST(delivers('x', 600ms));
}

BOOST_AUTO_TEST_CASE(the_next_owner_guards_a_message_behind_failing_senders) {
  for (const bool counts_attempts : {true, false}) {
    has_details = counts_attempts;
    stored.clear();
    for (int sender = 0; sender < 600; ++sender)
      insert(std::to_string(sender), "U");
    const auto& message = insert("x", "W");
    response_time = 1h;
    for (int owner = 0; owner < (counts_attempts ? 2 : 1); ++owner) {
      restart();
      BOOST_TEST(delivers('W', 2s));
    }
    BOOST_TEST((message.mark == message_mark::suspected));
  }
}

BOOST_AUTO_TEST_CASE(a_suspect_stays_marked_when_a_later_message_has_its_turn_first) {
  insert("x", "W");
  const auto& suspect = insert("x", "W");
  insert("y", "y").mark = message_mark::suspected;
  restart();
  BOOST_TEST(delivers('y', 1500ms));
  BOOST_TEST((suspect.mark == message_mark::suspected));
  BOOST_TEST(table->report().suspects == 1U);
}

BOOST_AUTO_TEST_CASE(a_restored_database_is_read_from_its_start) {
  position = 100;
  add("x", "U");
  pass(100ms);
  stored.clear();
  position = 0;
  ++history;
  add("x", "1");
  add("y", "y");
  position = 200;
  add("x", "2");
  BOOST_TEST(pass(2s) == "y12");
}

BOOST_AUTO_TEST_CASE(a_message_that_is_resumed_without_a_notice_is_found) {
  add("x", "x").mark = message_mark::parked;
  add("y", "U");
  pass(1s);
  first().mark = message_mark::none;
  BOOST_TEST(delivers('x', 90s));
}

BOOST_AUTO_TEST_CASE(lagging_senders_are_limited) {
  limits.lagging_senders = settings.inbox_max = 2;
  restart();
  for (const auto* sender : {"1", "2", "3", "4"})
    add(sender, "U");
  pass(100ms);
  add("x", "x");
  BOOST_TEST(!delivers('x', 2s));
  BOOST_TEST(table->report().overflows > 0U);
  first().payload = "k";
  BOOST_TEST(delivers('x', 2s));
}

BOOST_AUTO_TEST_CASE(the_order_holds_with_late_commits_failures_conflicts_and_restarts) {
  response_time = 80ms;
  on_commit = [this](const std::string& key, const inbox_message& message) {
    const auto oldest = std::ranges::find_if(
        stored[key], [&](const auto& row) { return row.second.sender == message.sender; });
    BOOST_REQUIRE(oldest != stored[key].end() && oldest->second.id == message.id);
  };
  for (unsigned seed = 1; seed <= 12; ++seed) {
    random_source random{seed};
    has_details = seed % 4 != 0;
    decltype(stored)::mapped_type::node_type late;
    for (int step = 0; step < 200; ++step) {
      const auto sender = std::to_string(random.below(2 + seed));
      if (late && late.mapped().sender.key == sender) {
        stored["a"].insert(std::exchange(late, {}));
        unsettled.reset();
      }
      for (auto left = 1 + random.below(12); left > 0; --left)
        add(sender, random.below(8) > 0 ? "x" : random.below(4) > 0 ? "W" : "U");
      if (!late && random.below(8) == 0)
        late = stored["a"].extract(*(unsettled = position));
      conflicts = random.below(40) == 0;
      is_store_down = random.below(20) == 0;
      history += random.below(50) == 0 ? 1U : 0U;
      if (has_details && step % 90 == 89)
        restart();
      pass(10ms * (1 + random.below(20)));
      for (auto& [place, message] : stored["a"])
        if (message.payload == "U" && (step == 199 || random.below(15) == 0))
          message.payload = "k";
    }
    unsettled.reset();
    conflicts = is_store_down = false;
    pass(50s);
    BOOST_TEST(stored["a"].empty(), "seed " << seed);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
