// A wakeup that crashes its host is parked, and takes no other entity with it.
#include "caf_gossip/entities/activation/crash_guard.hpp"

#include <memory>
#include <optional>
#include <set>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

namespace {

struct poisoned_cluster : core_cluster {
  poisoned_cluster() {
    cfg.store = store_kind::conditional;
    survives_wakeup = [this](char host, const std::string& key) {
      // What has started beside the crash does not finish either.
      if (poison.contains(key) && !crashed) {
        crashed = host;
        blocked.insert(host);
        slow_stores.insert(host);
        is_lost = [](const shard_message&) { return true; };
      }
      return crashed != host;
    };
  }

  /// Removes a host that has crashed, and restarts it if a supervisor is there.
  void supervise(duration span, bool restarts = true) {
    for (const auto end = now + span; now < end; pass(25ms)) {
      if (!crashed)
        continue;
      const char host = *std::exchange(crashed, std::nullopt);
      ++crashes;
      cores.erase(host);
      running.erase(host);
      held_calls.clear();
      blocked.clear();
      slow_stores.clear();
      is_lost = {};
      started_after[host] += 1s;
      if (!restarts)
        std::erase(members, host);
      show(members);
    }
  }

  std::string parked_keys() {
    std::string keys;
    for (auto& [name, member] : cores)
      for (const auto& entity : member.parked())
        keys += entity.key;
    return keys;
  }

  void write_reminders(int count, wake_time due) {
    for (int id = 0; id < count; ++id)
      write_row(std::to_string(id), {{}, false, {{"r", due}}});
  }

  /// Host a writes the mark of the last attempt, and loses the shard before it can remove it.
  void strand_last_mark(const std::string& key) {
    cfg.save_after = 50ms;
    policy = partition_policy::oldest;
    auto crash_on_poison =
        std::exchange(survives_wakeup, [](char, const std::string&) { return false; });
    write_row(key, {{}, false, {{"r", wall() - 60'000}}});
    detail::set_crash_mark(store[key].state, {1, false});
    show("abc", "abc", "a");
    pass(500ms);
    stop_a_in_a_partition();
    BOOST_REQUIRE(detail::crash_mark_of(store[key].state).attempts == 2);
    survives_wakeup = std::move(crash_on_poison);
  }

  /// Host a begins to write the mark of the last attempt. The write waits for `finish_calls_of_a`.
  void begin_last_mark(const std::string& key) {
    policy = partition_policy::oldest;
    write_row(key, {{}, false, {{"r", wall() - 60'000}}});
    detail::set_crash_mark(store[key].state, {1, false});
    slow_stores = {'a'};
    show("abc", "abc", "a");
    for (pass(500ms); loads == 0; pass(100ms))
      release_call('a');
    BOOST_REQUIRE((held_calls['a'].size() == 1U && write_batches.empty() && wakeups.empty()));
  }

  void stop_a_in_a_partition() {
    show("a");
    pass(500ms);
    BOOST_REQUIRE(core('a').is_stopped());
  }

  void finish_calls_of_a() {
    slow_stores.clear();
    while (!held_calls['a'].empty())
      release_call('a');
  }

  void keep_showing(const std::string& living, const std::string& hosts) {
    for (int second = 0; second < 10; ++second, pass(1s))
      show(living, living, hosts);
  }

  std::string members = "a";
  std::set<std::string> poison{"17"};
  std::optional<char> crashed;
  int crashes = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(crash_guard, poisoned_cluster)

BOOST_AUTO_TEST_CASE(parks_a_reminder_after_three_crashes_and_none_beside_it) {
  write_reminders(100, wall() + 5000);
  show(members);
  supervise(1min);
  BOOST_TEST(crashes == 3);
  BOOST_TEST(parked_keys() == "17");
  BOOST_TEST(warnings.back().key.value_or("") == "17");
  for (int id = 0; id < 100; ++id)
    BOOST_TEST(state_of(std::to_string(id)) == (id == 17 ? "x" : "x*"));
  send('a', "17", "");
  BOOST_TEST(response == "x", "its requests still run");
}

BOOST_AUTO_TEST_CASE(keeps_it_parked_on_its_next_owner_until_it_is_resumed) {
  cfg.idle = 1s;
  write_reminders(20, wall());
  show(members);
  supervise(10s);
  show("ab", "ab", "b");
  supervise(10s);
  BOOST_TEST((crashes == 2 && core('b').parked().size() == 1U));
  poison.clear();
  BOOST_TEST(core('b').resume_parked("3", now) == 0U);
  BOOST_TEST(core('b').resume_parked("17", now) == 1U);
  pass(100ms);
  BOOST_TEST((state_of("17") == "x*" && parked_keys().empty()));
}

BOOST_AUTO_TEST_CASE(parks_each_of_several_and_one_behind_a_failing_reminder) {
  write_reminders(30, wall());
  write_row("17", {{}, false, {{"bad", wall() - 1}, {"r", wall()}}});
  failing_reminders = {"bad"};
  poison = {"2", "4"};
  survives_wakeup = [this, next = survives_wakeup](char host, const std::string& key) {
    if (key == "17" && !wakeups.back().postponed.empty())
      poison.insert(key);
    const bool survives = next(host, key);
    poison.erase("17");
    return survives;
  };
  show(members);
  supervise(1min);
  BOOST_TEST(parked_keys() == "1724");
  BOOST_TEST(crashes <= 6);
}

BOOST_AUTO_TEST_CASE(parks_a_remembered_entity_and_rejects_its_messages) {
  for (int id = 0; id < 50; ++id)
    write_row(std::to_string(id), {{}, true});
  show(members);
  supervise(20s);
  BOOST_TEST((crashes == 2 && parked_keys() == "17"));
  send('a', "17", "");
  BOOST_TEST(last_error.starts_with("the entity is parked"));
  for (const auto& [key, row] : store)
    BOOST_TEST(detail::crash_mark_of(row.state).attempts == (key == "17" ? 2 : 0), key);
}

BOOST_AUTO_TEST_CASE(acquits_a_suspected_factory_that_fails_cleanly) {
  write_row("17", {{}, true});
  detail::set_crash_mark(store["17"].state, {1, true});
  survives_wakeup = [this](char host, const std::string& key) {
    running[host].erase(key);
    core(host).terminated(key);
    return false;
  };
  show(members);
  pass(500ms);
  BOOST_TEST(wakeups.size() == 1U);
  BOOST_TEST(detail::crash_mark_of(store["17"].state).attempts == 0);
}

BOOST_AUTO_TEST_CASE(takes_no_discarded_commit_for_a_crash) {
  write_reminders(1, wall());
  survives_wakeup = [this](char, const std::string& key) {
    if (wakeups.size() <= 3)
      store[key].tag += 1000; // A transaction has changed the row, and has kept the mark.
    return true;
  };
  show(members);
  pass(20s);
  BOOST_TEST(parked_keys().empty());
  BOOST_TEST((wakeups.size() == 4U && state_of("0") == "x*"));
}

BOOST_AUTO_TEST_CASE(acquits_a_suspect_that_returns_while_the_store_refuses_its_row) {
  write_reminders(1, wall());
  detail::set_crash_mark(store["0"].state, {1, false});
  survives_wakeup = [this](char, const std::string& key) {
    if (wakeups.size() == 1)
      refused_keys.insert(key);
    return true;
  };
  show(members);
  pass(10s);
  refused_keys.clear();
  pass(10s);
  BOOST_TEST((parked_keys().empty() && state_of("0") == "x*"));
}

BOOST_AUTO_TEST_CASE(lists_a_suspected_factory_while_wakeups_are_paused) {
  write_row("17", {{}, true});
  detail::set_crash_mark(store["17"].state, {1, true});
  core('a').set_wakeups_paused(true);
  show(members);
  send('a', "17", "");
  BOOST_TEST((last_error.starts_with("the entity is parked") && parked_keys() == "17"));
  BOOST_TEST(core('a').resume_parked("17", now) == 1U);
  send('a', "17", "");
  BOOST_TEST(response == "x");
}

BOOST_AUTO_TEST_CASE(ends_when_a_request_moves_the_reminder) {
  write_reminders(20, wall());
  show(members);
  supervise(10s);
  poison.clear();
  send('a', "17", "@1000");
  BOOST_TEST(parked_keys().empty());
  pass(1s);
  BOOST_TEST(state_of("17") == "x*");
}

BOOST_AUTO_TEST_CASE(costs_a_punctual_reminder_no_write) {
  show(members);
  send('a', "anna", "@5000");
  pass(5s);
  BOOST_TEST((state_of("anna") == "*" && write_batches.size() == 2U));
}

BOOST_AUTO_TEST_CASE(keeps_all_states_with_replicas_alone) {
  cfg.store = store_kind::none;
  cfg.replicas = 1;
  for (const auto* hosts : {"ab", "abc", "abcd"}) {
    cores.clear();
    running.clear();
    members = hosts;
    crashes = 0;
    show(members);
    for (int id = 0; id < 50; ++id)
      send('a', std::to_string(id), "1");
    send('a', "17", "@1000");
    supervise(20s, false);
    BOOST_TEST((crashes <= 2 && parked_keys() == "17"), hosts);
    for (int id = 0; id < 50; ++id) {
      send(members[0], std::to_string(id), "");
      BOOST_TEST(response == "1");
    }
  }
  BOOST_TEST(losses.empty());
}

BOOST_AUTO_TEST_CASE(lets_no_other_type_of_the_host_run_beside_a_suspect) {
  write_reminders(20, wall());
  shared_wakeups = std::make_shared<detail::host_wakeups>();
  BOOST_REQUIRE(shared_wakeups->lock.try_lock(detail::wakeup_lock::mode::exclusive));
  poison.clear();
  show(members);
  pass(1s);
  BOOST_TEST(wakeups.empty());
  shared_wakeups->lock.unlock(detail::wakeup_lock::mode::exclusive);
  pass(100ms);
  BOOST_TEST(fired.size() == 20U);
}

BOOST_AUTO_TEST_CASE(lets_nothing_run_until_the_mark_of_a_passivated_suspect_is_durably_gone) {
  cfg.save_after = 2s;
  cfg.idle = 50ms;
  for (const auto* key : {"anna", "bert"}) {
    write_row(key, {{}, false, {{"r", wall() - 60'000}}});
    detail::set_crash_mark(store[key].state, {1, false});
  }
  show("a");
  pass(1500ms);
  BOOST_TEST(fired.size() == 1U);
  pass(5s);
  BOOST_TEST(fired.size() == 2U);
}

BOOST_AUTO_TEST_CASE(takes_its_mark_back_when_the_host_stops_in_a_partition) {
  policy = partition_policy::oldest;
  survives_wakeup = [](char, const std::string&) { return false; };
  write_row("anna", {{}, false, {{"r", wall() - 60'000}}});
  detail::set_crash_mark(store["anna"].state, {1, false});
  show("abc", "abc", "a");
  pass(500ms);
  BOOST_TEST(detail::crash_mark_of(store["anna"].state).attempts == 2);
  stop_a_in_a_partition();
  survives_wakeup = {};
  keep_showing("abc", "a");
  BOOST_TEST((parked_keys().empty() && state_of("anna") == "x*"));
}

BOOST_AUTO_TEST_CASE(takes_no_mark_of_a_living_host_for_a_crash) {
  strand_last_mark("anna");
  keep_showing("abc", "b");
  BOOST_TEST((parked_keys().empty() && state_of("anna") == "x*"));
}

BOOST_AUTO_TEST_CASE(recognizes_its_mark_when_the_shard_returns) {
  strand_last_mark("anna");
  keep_showing("abc", "a");
  BOOST_TEST((parked_keys().empty() && state_of("anna") == "x*"));
}

BOOST_AUTO_TEST_CASE(resumes_a_passivated_entity_when_the_writer_of_its_mark_returns) {
  cfg.idle = 1s;
  strand_last_mark("anna");
  keep_showing("bc", "b");
  BOOST_TEST((parked_keys() == "anna" && running['b'].empty()));
  keep_showing("abc", "b");
  BOOST_TEST((parked_keys().empty() && state_of("anna") == "x*"));
}

BOOST_AUTO_TEST_CASE(repeats_only_the_attempt_that_the_host_has_survived) {
  strand_last_mark("17");
  keep_showing("abc", "b");
  members = "abc";
  supervise(1min);
  BOOST_TEST((crashes == 1 && parked_keys() == "17"));
}

BOOST_AUTO_TEST_CASE(takes_no_mark_that_is_stored_after_its_host_has_stopped_for_a_crash) {
  cfg.save_after = 50ms;
  begin_last_mark("anna");
  stop_a_in_a_partition();
  finish_calls_of_a();
  BOOST_REQUIRE(detail::crash_mark_of(store["anna"].state).attempts == 2);
  keep_showing("abc", "b");
  BOOST_TEST((parked_keys().empty() && state_of("anna") == "x*"));
}

BOOST_AUTO_TEST_CASE(allows_one_more_attempt_at_most_if_that_mark_is_never_stored) {
  begin_last_mark("17");
  stop_a_in_a_partition();
  keep_showing("abc", "b");
  BOOST_REQUIRE(crashed.has_value());
  finish_calls_of_a();
  members = "abc";
  supervise(1min);
  BOOST_TEST((crashes == 2 && parked_keys() == "17"));
}

BOOST_AUTO_TEST_CASE(allows_one_more_attempt_at_most_if_another_owner_has_written_its_mark_first) {
  begin_last_mark("17");
  detail::set_crash_mark(store["17"].state, {2, false});
  store["17"].tag += 1000;
  for (; running['a'].contains("17"); pass(100ms))
    release_call('a');
  stop_a_in_a_partition();
  finish_calls_of_a();
  keep_showing("abc", "b");
  members = "abc";
  supervise(1min);
  BOOST_TEST((crashes == 1 && parked_keys() == "17"));
}

BOOST_AUTO_TEST_CASE(reports_no_survival_while_the_last_attempt_runs) {
  survives_wakeup = [](char, const std::string&) { return false; };
  write_reminders(1, wall());
  detail::set_crash_mark(store["0"].state, {1, false});
  show("ab", "ab", "a");
  pass(500ms);
  BOOST_REQUIRE(wakeups.size() == 1U);
  core('a').receive(member_named('b'), detail::entity_notice{.parked = {"0"}}, now);
  BOOST_TEST(core('a').pending_actions() == 0U);
}

BOOST_AUTO_TEST_CASE(forgets_the_oldest_survived_mark_at_the_limit) {
  entity_actions actions;
  detail::mark_inquiry inquiry{actions};
  for (std::size_t id = 0; id <= detail::mark_inquiry::marks_max; ++id)
    inquiry.remember(std::to_string(id));
  inquiry.respond(member_named('b'), {"0", "1"});
  BOOST_TEST(std::get<entity_action::notify>(actions.at(0)).notice->survived
             == std::vector<std::string>{"1"});
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
