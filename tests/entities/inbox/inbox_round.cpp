/// Which failures and crashes park a durable message, and which only delay it.
#include "caf_gossip/entities/inbox/inbox_round.hpp"

#include <algorithm>
#include <cstddef>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/inbox_host.hpp"

namespace caf_gossip::test {

namespace {

struct one_inbox : inbox_host {
  void observe(member_status status, cause_kind reason, const std::string& member = "b") {
    table->evidence().observe(
        {{}, {member, 1, {member, 1}}, {}, status, {reason}, status == member_status::dead});
    table->evidence().set_time(now);
  }

  /// Adds "1" with this mark and "2" behind it, on a host that has run for a day.
  void inherit(message_mark mark) {
    table->evidence().set_time(now);
    now += 24h;
    add("x", "1");
    add("x", "2");
    first().mark = mark;
    first().evidence = detail::message_history{.level = detail::suspicion::alone}.packed();
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(inbox_round, one_inbox)

BOOST_AUTO_TEST_CASE(a_failing_message_delays_only_its_sender_and_is_parked_after_ten_attempts) {
  for (const bool stores_attempts : {true, false}) {
    has_details = stores_attempts;
    actions.clear();
    add("x", "T");
    add("x", "x");
    add("y", "y");
    BOOST_TEST(pass(900ms) == "Ty");
    BOOST_TEST(pass(3min) == "TTTTTTTTTx");
    BOOST_TEST((table->size() == 0 && actions.size() == 1));
    first().payload = "t";
    table->resume("a", now);
    BOOST_TEST(pass(1s) == "t");
  }
}

BOOST_AUTO_TEST_CASE(a_message_whose_commit_is_refused_is_parked_too) {
  add("x", "R");
  add("x", "x");
  BOOST_TEST(pass(3min) == "RxRRRRRRRRRRx");
}

BOOST_AUTO_TEST_CASE(the_chosen_attempts_count_across_restarts) {
  settings.message_attempts = 3;
  add("x", "T");
  BOOST_TEST(pass(2s) == "TT");
  BOOST_TEST((first().attempts == 2U && first().last_error == "failed"));
  restart();
  BOOST_TEST(pass(1min) == "T");
  BOOST_TEST(count(message_mark::parked) == 1U);
}

BOOST_AUTO_TEST_CASE(examples_are_the_oldest_messages_that_are_still_delayed) {
  constexpr auto limit = detail::delayed_messages::examples_max;
  add_backlog(2 * limit, 1, "U");
  pass(2s);
  const auto& summary = delayed(detail::delay_reason::unknown_message);
  BOOST_REQUIRE(summary.count == 2 * limit && summary.examples.size() == limit);
  BOOST_TEST(summary.examples.begin()->second.key == "0");
  stored.at("0").begin()->second.payload = "k";
  pass(10s);
  BOOST_TEST(summary.examples.begin()->second.key == "1");
  BOOST_TEST((!table->has_work("0") && table->has_work("1")));
  stored.at("1").clear();
  table->reread("1", now);
  BOOST_TEST(summary.examples.begin()->second.key == "2");
}

BOOST_AUTO_TEST_CASE(an_unknown_message_keeps_its_place_and_its_attempts) {
  add("x", "U");
  add("x", "x");
  BOOST_TEST(pass(10min) == std::string(24, 'U'));
  const auto& summary = delayed(detail::delay_reason::unknown_message);
  const auto example = summary.examples.at(first().id);
  BOOST_TEST((summary.count == 1U && example.key == "a" && example.attempts == 24U));
  first().payload = "T";
  BOOST_TEST(pass(1min) == "TT");
  BOOST_TEST((table->report().deferred == 24U && table->report().failed == 2U));
  first().payload = "k";
  BOOST_TEST(pass(30s) == "kx");
  BOOST_TEST(summary.count == 0U);
}

BOOST_AUTO_TEST_CASE(later_messages_can_wait_behind_poison_also_after_a_restart) {
  settings.message_attempts = 1;
  settings.blocks_behind_poison = true;
  add("x", "T");
  add("x", "x");
  BOOST_TEST(pass(2min) == "T");
  restart();
  add("y", "y");
  BOOST_TEST(pass(2min) == "y");
  BOOST_TEST(delayed(detail::delay_reason::behind_poison).count == 1U);
  stored["a"].erase(1);
  table->reread("a", now);
  BOOST_TEST(pass(100ms) == "x");
}

BOOST_AUTO_TEST_CASE(an_operator_ends_only_the_backoff_of_the_changed_message) {
  add("x", "T");
  add("x", "x");
  BOOST_TEST(pass(20s) == "TTTTT");
  for (int count = 0; count < 10; ++count) {
    table->reread("a", now);
    BOOST_TEST(pass(100ms).empty());
  }
  BOOST_TEST(pass(15s) == "T");
  first() = {first().id, first().sender, first().payload};
  table->reread("a", now);
  BOOST_TEST(pass(100ms) == "T");
  BOOST_TEST(first().attempts == 1U);
  stored["a"].erase(1);
  table->reread("a", now);
  BOOST_TEST(pass(100ms) == "x");
  BOOST_TEST(delayed(detail::delay_reason::handler_failed).count == 0U);
}

BOOST_AUTO_TEST_CASE(poison_is_parked_after_four_crashes_and_its_neighbors_are_not) {
  for (const std::string poison : {"C", "K"}) {
    stored.clear();
    crashes = 0;
    add("x", "x");
    add("x", poison);
    add("x", "x");
    add("y", "y");
    add("y", "W", "b");
    pass(1min);
    BOOST_TEST(crashes == 4U);
    BOOST_TEST((first().payload == poison && first().mark == message_mark::parked));
    BOOST_TEST((stored["a"].size() == 1U && stored["b"].empty()));
  }
}

BOOST_AUTO_TEST_CASE(a_store_without_details_parks_after_three_crashes) {
  has_details = false;
  add("x", "C");
  add("x", "x");
  add("y", "y");
  BOOST_TEST(pass(1min) == "CCCyx");
  BOOST_TEST(count(message_mark::parked) == 1U);
}

BOOST_AUTO_TEST_CASE(two_kills_during_its_turns_do_not_park_a_message) {
  add("x", "x");
  commits = false;
  for (int kill = 0; kill < 2; ++kill) {
    restart();
    BOOST_TEST(pass(3s) == "x");
  }
  commits = true;
  restart();
  BOOST_TEST(pass(3s) == "x");
}

BOOST_AUTO_TEST_CASE(crashes_while_a_message_waits_only_slow_it_down) {
  add("x", "H");
  pass(10min);
  BOOST_TEST((crashes > 5U && crashes < 15U));
  BOOST_TEST(delayed(detail::delay_reason::host_crashed).count == 1U);
  BOOST_TEST(count(message_mark::parked) == 0U);
}

BOOST_AUTO_TEST_CASE(only_running_messages_stay_marked_and_they_recover_together) {
  add_backlog(200, 20, "W");
  for (int kill = 0; kill < 3; ++kill) {
    restart();
    BOOST_TEST(pass(900ms).size() == 200U);
    BOOST_TEST((stored["0"].begin()->second.mark == message_mark::suspected));
    BOOST_TEST(count(message_mark::none) == 200U * 19);
  }
  BOOST_TEST(table->report().suspects == 200U);
  BOOST_TEST(!lock->has_sharers());
  BOOST_TEST(pass(3s).size() == 600U);
}

BOOST_AUTO_TEST_CASE(a_suspect_runs_alone_only_during_its_turns) {
  inherit(message_mark::suspected);
  first().payload = "W";
  BOOST_REQUIRE(lock->try_lock(detail::wakeup_lock::mode::shared));
  add("y", "y", "b");
  BOOST_TEST(pass(3s) == "y");
  lock->unlock(detail::wakeup_lock::mode::shared);
  BOOST_TEST(pass(500ms) == "W");
  BOOST_TEST(count(message_mark::isolated) == 0U);
  BOOST_REQUIRE(lock->try_lock(detail::wakeup_lock::mode::shared));
  BOOST_TEST(pass(3s).empty());
  lock->unlock(detail::wakeup_lock::mode::shared);
  BOOST_TEST(pass(100ms) == "2");
}

BOOST_AUTO_TEST_CASE(the_turns_of_suspects_are_limited) {
  for (std::size_t key = 0; key <= detail::suspect_turns::holders_max; ++key)
    add("x", "x", std::to_string(key)).mark = message_mark::suspected;
  BOOST_TEST(pass(20ms).size() == detail::suspect_turns::holders_max);
  BOOST_TEST(pass(20ms).size() == 1U);
}

BOOST_AUTO_TEST_CASE(a_suspect_waits_for_its_previous_owner_before_it_runs_alone) {
  inherit(message_mark::suspected);
  BOOST_TEST(pass(1900ms).empty());
  BOOST_TEST(pass(1s) == "12");
}

BOOST_AUTO_TEST_CASE(marks_park_nothing_without_a_crash) {
  inherit(message_mark::isolated);
  BOOST_TEST(pass(9s).empty());
  BOOST_TEST(pass(2s) == "12");
}

BOOST_AUTO_TEST_CASE(a_sender_waits_until_a_dead_member_returns_and_removes_its_mark) {
  inherit(message_mark::isolated);
  add("y", "y");
  observe(member_status::dead, cause_kind::suspicion_timeout);
  BOOST_TEST(pass(4min) == "y");
  observe(member_status::up, cause_kind::gossip);
  BOOST_TEST(pass(9s).empty());
  first().mark = message_mark::suspected;
  BOOST_TEST(pass(3s) == "12");
}

BOOST_AUTO_TEST_CASE(doubt_ends_after_five_minutes_despite_further_deaths) {
  inherit(message_mark::isolated);
  for (int minute = 0; minute < 5; ++minute) {
    observe(member_status::dead, cause_kind::gossip);
    BOOST_TEST(pass(1min).empty());
  }
  BOOST_TEST(pass(3s) == "2");
}

BOOST_AUTO_TEST_CASE(a_closed_port_a_restart_and_a_forgotten_death_leave_no_doubt) {
  inherit(message_mark::isolated);
  observe(member_status::dead, cause_kind::gossip, "forgotten");
  for (const auto status : {member_status::dead, member_status::up})
    for (std::size_t member = 0; member < detail::inbox_evidence::missing_max; ++member)
      observe(status, cause_kind::gossip, std::to_string(member));
  observe(member_status::dead, cause_kind::refused);
  BOOST_TEST(pass(11s) == "2");
}

BOOST_AUTO_TEST_CASE(a_handoff_removes_the_marks) {
  add("x", "x");
  restart();
  serve();
  serve();
  BOOST_TEST(count(message_mark::suspected) == 1U);
  table->release(shard_of("a", settings.shards), now);
  serve();
  BOOST_TEST(count(message_mark::none) == 1U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
