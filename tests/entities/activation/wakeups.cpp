// Activations without a message: for reminders, and for remembered and subscribed entities.
#include <algorithm>
#include <deque>
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

namespace {

struct stored_cluster : core_cluster {
  stored_cluster() {
    cfg.store = store_kind::conditional;
    cfg.idle = 100ms;
  }

  void step_clock(duration step) {
    wall_offset += step;
    show("a");
  }
  /// Returns how often the reminder of this entity fires meanwhile.
  std::size_t firings(const std::string& key, duration span) {
    const auto before = state_of(key).size();
    pass(span);
    return state_of(key).size() - before;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(wakeups, stored_cluster)

BOOST_FIXTURE_TEST_CASE(fire_on_time_after_a_passivation_and_a_migration, core_cluster) {
  cfg.idle = 100ms;
  show("ab", "ab", "a");
  send('a', "anna", "@1000");
  pass(500ms);
  show("ab", "ab", "b");
  pass(475ms);
  BOOST_TEST(running['b'].empty());
  pass(25ms);
  BOOST_TEST(running['b']["anna"] == "*");
  pass(1min);
  BOOST_TEST(wakeups.size() == 1U);
  BOOST_TEST((core('b').next_deadline() == never));
}

BOOST_AUTO_TEST_CASE(are_read_from_the_store_only_shortly_before_their_time) {
  show("a");
  send('a', "anna", "@60000");
  pass(55s);
  BOOST_TEST(polled_rows == 0U);
  pass(5s - 25ms);
  BOOST_TEST((polled_rows > 0 && wakeups.empty()));
  pass(25ms);
  BOOST_TEST(state_of("anna") == "*");
}

BOOST_AUTO_TEST_CASE(fire_once_from_a_backlog_that_exceeds_all_limits) {
  cfg.running_max = 500;
  const auto count = detail::wakeup_driver::prefetched_max + 3 * wakeup_poller::page_rows;
  for (std::size_t id = 0; id < count; ++id)
    write_row(std::to_string(id), {{}, false, {{"r", wall() - 60'000}}});
  show("a");
  BOOST_TEST(polled_rows == detail::wakeup_driver::prefetched_max);
  pass(25ms);
  BOOST_TEST(core('a').stats().overdue_reminders > 0U);
  pass(8s);
  BOOST_TEST(wakeups.size() == count);
  BOOST_TEST(
      std::ranges::all_of(store, [&](const auto& row) { return state_of(row.first) == "x*"; }));
  BOOST_TEST(core('a').stats().overdue_reminders == 0U);
}

BOOST_AUTO_TEST_CASE(are_repeated_more_and_more_rarely_and_count_as_overdue) {
  show("a");
  ignores_wakeups = true;
  send('a', "anna", "@0");
  pass(2min);
  BOOST_TEST(wakeups.size() == 8U); // after 0, 1, 3, 7, 15, 31, 61 and 91 s
  BOOST_TEST(core('a').stats().overdue_reminders == 1U);
  ignores_wakeups = false;
  pass(wakeup_schedule::retry_max);
  BOOST_TEST(state_of("anna") == "*");
  BOOST_TEST(core('a').stats().overdue_reminders == 0U);
}

BOOST_AUTO_TEST_CASE(give_each_failing_reminder_its_own_backoff) {
  write_row("anna", {{}, false, {{"bad", wall() + 3000}, {"tick", wall() + 3000, 500}}});
  failing_reminders = {"bad"};
  show("a");
  pass(35s);
  BOOST_TEST(std::ranges::count(fired, "bad") == 6); // after 0, 1, 3, 7, 15 and 31 s
  BOOST_TEST(std::ranges::count(fired, "tick") == 65);
}

BOOST_AUTO_TEST_CASE(leave_the_workers_to_requests_during_a_storm) {
  for (int id = 0; id < 2000; ++id)
    write_row(std::to_string(id), {{}, false, {{"r", wall() - 60'000}}});
  cfg.idle = 1h;
  queues_wakeups = true;
  show("a");
  for (int turn = 0; turn < 100; ++turn) {
    pass(100ms);
    BOOST_TEST_REQUIRE(queued_wakeups.size() <= 8U);
    run_wakeup();
  }
  BOOST_TEST(queued_wakeups.size() == detail::wakeup_window::limit_min);
  std::size_t most_queued = 0;
  for (int round = 0; round < 100; ++round, pass(25ms))
    for (; !queued_wakeups.empty(); run_wakeup())
      most_queued = std::max(most_queued, queued_wakeups.size());
  BOOST_TEST(most_queued > 100U, "quick handlers get a wider window");
  BOOST_TEST(fired.size() == 2000U);
}

BOOST_AUTO_TEST_CASE(leave_the_workers_to_the_storm_of_another_type) {
  shared_wakeups = std::make_shared<detail::host_wakeups>();
  detail::wakeup_window other_type{shared_wakeups};
  for (activation_index index = 0; other_type.has_room(); ++index)
    other_type.sent(index, now);
  for (int id = 0; id < 20; ++id)
    write_row(std::to_string(id), {{}, false, {{"r", wall() + 3000}}});
  cfg.idle = 1h;
  queues_wakeups = true;
  show("a");
  pass(4s);
  BOOST_TEST(queued_wakeups.size() == 1U);
}

BOOST_AUTO_TEST_CASE(wait_for_their_turn_among_many_types) {
  shared_wakeups = std::make_shared<detail::host_wakeups>();
  std::deque<detail::wakeup_window> other_types;
  while (other_types.size() < detail::wakeup_window::busy_windows_min)
    for (auto& window = other_types.emplace_back(shared_wakeups); window.try_admit(now);)
      window.sent(0, now);
  write_row("anna", {{}, false, {{"r", wall() + 3000}}});
  show("a");
  pass(4s);
  BOOST_TEST(fired.empty());
  BOOST_TEST((core('a').next_deadline() <= now + detail::wakeup_window::turn_poll));
  other_types.pop_back();
  pass(50ms);
  BOOST_TEST(fired.size() == 1U);
}

BOOST_AUTO_TEST_CASE(begin_a_storm_with_a_narrow_window_after_quick_wakeups) {
  for (int id = 0; id < 600; ++id)
    write_row(std::to_string(id), {{}, false, {{"r", wall() + (id < 500 ? 3000 : 6000)}}});
  cfg.idle = 1h;
  queues_wakeups = true;
  show("a");
  for (int round = 0; round < 200; ++round, pass(25ms))
    while (!queued_wakeups.empty())
      run_wakeup();
  BOOST_TEST(fired.size() == 500U);
  pass(2s);
  BOOST_TEST(queued_wakeups.size() == 8U);
}

BOOST_AUTO_TEST_CASE(wait_while_they_are_paused) {
  write_row("anna", {{}, true, {{"r", wall()}}});
  core('a').set_wakeups_paused(true);
  show("a");
  pass(1min);
  BOOST_TEST(running['a'].empty());
  core('a').set_wakeups_paused(false);
  pass(25ms);
  BOOST_TEST(state_of("anna") == "x*");
}

BOOST_AUTO_TEST_CASE(report_a_store_that_is_away_and_follow_its_return_soon) {
  write_row("anna", {{}, false, {{"r", wall() + 10'000}}});
  show("a");
  is_store_down = true;
  pass(1min);
  BOOST_TEST(core('a').stats().problem == "the store has failed: is down");
  BOOST_TEST(warnings.size() == 1U);
  is_store_down = false;
  pass(1100ms);
  BOOST_TEST(state_of("anna") == "x*");
  BOOST_TEST(core('a').stats().problem.empty());
}

BOOST_AUTO_TEST_CASE(fire_if_another_owner_has_set_them_while_the_entity_is_active) {
  cfg.idle = 1h;
  show("a");
  send('a', "anna", "1");
  write_row("anna", {{}, false, {{"r", wall() + 1000}}});
  pass(3s);
  BOOST_TEST(state_of("anna") == "x*");
}

BOOST_AUTO_TEST_CASE(fire_if_another_owner_has_set_them_for_a_passivated_subscriber) {
  show("a");
  send('a', "anna", "subscribe");
  pass(2min);
  BOOST_TEST(wakeups.empty());
  write_row("anna", {{}, false, {{"r", wall() + 1000}}, {"news"}});
  pass(wakeup_poller::rescan_interval + 2s);
  BOOST_TEST(state_of("anna") == "x*");
}

BOOST_AUTO_TEST_CASE(come_once_on_each_new_owner_for_remembered_and_subscribed_entities) {
  cfg.idle = 1h;
  for (const auto kind : {store_kind::none, store_kind::conditional}) {
    cfg.store = kind;
    cores.clear();
    wakeups.clear();
    show("ab", "ab", "a");
    send('a', "anna", "remember");
    send('a', "bert", "subscribe");
    send('a', "carl", "1");
    show("ab", "ab", "b");
    pass(100ms);
    BOOST_TEST((running['b'].size() == 2U && !running['b'].contains("carl")));
    pass(3min);
    BOOST_TEST(wakeups.size() == 2U);
    running.clear();
  }
}

BOOST_AUTO_TEST_CASE(bring_a_remembered_entity_back_after_its_failure) {
  cfg.idle = 1h;
  show("a");
  send('a', "anna", "remember");
  running['a'].clear();
  core('a').terminated("anna");
  pass(100ms);
  BOOST_TEST(running['a'].contains("anna"));
}

BOOST_AUTO_TEST_CASE(do_not_bring_back_a_remembered_entity_whose_first_row_was_refused) {
  show("a");
  refused_keys = {"anna"};
  send('a', "anna", "remember");
  pass(10s);
  BOOST_TEST(wakeups.empty());
}

BOOST_AUTO_TEST_CASE(come_once_a_second_while_the_store_refuses_their_change) {
  write_row("anna", {{}, false, {{"r", wall() + 3000}}, {"news"}});
  show("a");
  pass(3s - 25ms);
  wakeups.clear();
  refused_keys = {"anna"};
  pass(10s);
  const auto attempts = write_batches.size() - 2; // The first wakeup has set and removed its mark.
  BOOST_TEST((attempts >= 5 && attempts <= 11 && wakeups.size() <= attempts), attempts);
}

BOOST_FIXTURE_TEST_CASE(follow_a_step_of_the_time_of_day, core_cluster) {
  show("a");
  send('a', "anna", "@3600000");
  pass(1s);
  BOOST_TEST((core('a').next_deadline() <= now + 10s));
  wall_offset += 1h;
  show("a");
  pass(25ms);
  BOOST_TEST(running['a']["anna"] == "*");
}

BOOST_AUTO_TEST_CASE(stay_periodic_after_a_clock_that_was_ahead_is_corrected) {
  write_row("in memory", {{}, false, {{"r", wall(), 1000}}});
  write_row("only stored", {{}, false, {{"r", wall(), 20'000}}});
  write_row("once", {{}, false, {{"r", wall() + 5'000'000}}});
  step_clock(1h);
  pass(2s);
  step_clock(-1h);
  pass(2s);
  BOOST_TEST(firings("in memory", 10s) == 10U);
  BOOST_TEST(firings("only stored", 40s) == 2U);
  BOOST_TEST(state_of("once") == "x");
}

BOOST_AUTO_TEST_CASE(resume_at_the_activation_if_the_clock_of_the_last_owner_was_ahead) {
  write_row("anna", {{}, false, {{"r", wall() + 3'600'000, 1000}}});
  show("a");
  send('a', "anna", "");
  pass(4500ms);
  BOOST_TEST(state_of("anna") == "x*****");
}

BOOST_AUTO_TEST_CASE(do_not_fire_again_for_a_step_that_is_shorter_than_their_period) {
  cfg.idle = 1h;
  write_row("anna", {{}, false, {{"r", wall(), 30'000}}});
  show("a");
  BOOST_TEST(firings("anna", 1s) == 1U);
  step_clock(-20s);
  BOOST_TEST(firings("anna", 48s) == 0U);
  BOOST_TEST(firings("anna", 2s) == 1U);
}

BOOST_AUTO_TEST_CASE(are_retried_although_the_clock_is_set_back) {
  write_row("anna", {{}, false, {{"r", wall()}}});
  ignores_wakeups = true;
  step_clock(1h);
  pass(2s);
  ignores_wakeups = false;
  step_clock(-1h);
  BOOST_TEST(firings("anna", 2s) == 1U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
