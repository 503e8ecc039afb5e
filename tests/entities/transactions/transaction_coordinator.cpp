/// The limits and the fairness of transaction rounds.
#include "caf_gossip/entities/transactions/transaction_coordinator.hpp"

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

using limits = detail::transaction_coordinator;

struct named_call final : detail::transaction_call {
  expected<detail::transaction_output> run(std::span<const std::optional<entity_record>>) override {
    return detail::transaction_output{key.id};
  }
};

/// The store responds within one step of a millisecond.
struct coordinated {
  void submit(const std::string& id, const std::vector<std::string>& keys) {
    auto call = std::make_unique<named_call>();
    call->key.id = id;
    call->age_max = age_max;
    for (const auto& key : keys)
      call->participants.push_back({"t", key});
    coordinator.submit(std::move(call), now);
  }

  static std::vector<std::string> numbers(std::size_t first, std::size_t count) {
    std::vector<std::string> keys(count);
    for (auto& key : keys)
      key = std::to_string(first++);
    return keys;
  }

  void lend(detail::loan_ref loan) {
    using enum detail::factory_status;
    loan.factory = loan.factory == wanted ? run_factory() : inactive_status;
    const auto due = now + grant_delay + extra_delays[loan.key] + busy_time(loan.key);
    grants.emplace(lent_since.try_emplace(loan.key, due).first->second, loan);
  }

  void pass(duration span) {
    for (const auto end = now + span; now < end; now += 1ms) {
      for (; !grants.empty() && grants.begin()->first <= now; grants.erase(grants.begin()))
        coordinator.granted("t", {grants.begin()->second}, now);
      auto actions = coordinator.proceed(now);
      for (const auto& loan : actions.notices["t"].released)
        lent_since.erase(loan.key);
      for (auto& loan : actions.notices["t"].borrowed)
        lend(loan);
      warnings += actions.uninitialized.size();
      for (const auto& result : actions.responses)
        results[result.call->key.id] = result.response;
      if (actions.round)
        coordinator.on_reply(detail::round_reply{detail::transaction_rows{
                                 {rounds.emplace_back(actions.round->rows.size()), row},
                                 {actions.round->receipts.size(), std::nullopt}}},
                             now);
      const auto groups = std::move(actions.commit).value_or(detail::write_request{}).groups;
      if (!groups.empty())
        commit_end = now + group_time * static_cast<int>(groups.size());
      releases += actions.notices["t"].released.size();
      for (const auto& group : groups)
        writes.push_back(group.front().row);
      for (const auto& group : groups)
        outcomes.push_back({group.front().added_receipts.contains("bad") ? write_status::refused
                                                                         : write_status::done});
      if (!outcomes.empty() && !holds_commits && now >= commit_end)
        coordinator.on_reply(detail::write_reply{std::exchange(outcomes, {})}, now);
    }
  }

  [[nodiscard]] bool has_failed(const std::string& id, errc code) const {
    return results.contains(id) && !results.at(id) && results.at(id).error().code == code;
  }

  detail::transaction_coordinator coordinator{16, 1};
  time_point now{1h};
  duration grant_delay{};
  std::map<std::string, duration> extra_delays;
  std::function<duration(const std::string&)> busy_time = [](auto&) { return duration{}; };
  std::map<std::string, time_point> lent_since;
  detail::factory_status inactive_status = detail::factory_status::committed;
  std::function<detail::factory_status()> run_factory;
  std::size_t warnings = 0;
  stored_state row;
  std::optional<duration> age_max;
  duration group_time{};
  time_point commit_end{};
  bool holds_commits = false;
  /// Of the commit in flight.
  std::vector<write_result> outcomes;
  /// The first of each group.
  std::vector<store_write> writes;
  std::size_t releases = 0;
  std::multimap<time_point, detail::loan_ref> grants;
  std::map<std::string, expected<std::string>> results;
  /// The number of rows in each.
  std::vector<std::size_t> rounds;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(transaction_coordinator, coordinated)

BOOST_AUTO_TEST_CASE(participants_and_waiting_calls_are_limited) {
  submit("none", {});
  submit("many", numbers(0, limits::participants_max + 1));
  for (const auto& id : numbers(0, limits::waiting_max))
    submit(id, {id});
  submit("last", {"a"});
  pass(2ms);
  BOOST_TEST(has_failed("none", errc::invalid_argument));
  BOOST_TEST(has_failed("many", errc::invalid_argument));
  BOOST_TEST(has_failed("last", errc::limit_reached));
  BOOST_TEST(rounds.at(0) == limits::batch_rows_max);
}

BOOST_AUTO_TEST_CASE(a_new_participant_stays_lent_while_another_runs_its_factory) {
  int factory_runs = 0;
  inactive_status = detail::factory_status::not_run;
  run_factory = [&] {
    ++factory_runs;
    return detail::factory_status::committed;
  };
  submit("pair", {"a", "b"});
  pass(1ms);
  grants.begin()->second.factory = detail::factory_status::committed;
  pass(50ms);
  BOOST_TEST((results.contains("pair") && results.at("pair").has_value()));
  BOOST_TEST(factory_runs == 1);
  BOOST_TEST(lent_since.empty());
}

BOOST_AUTO_TEST_CASE(rounds_shrink_when_rows_are_large) {
  row.state.resize(limits::batch_bytes_max / 2);
  submit("first", {"a"});
  pass(10ms);
  submit("second", {"b"});
  submit("third", {"c"});
  pass(10ms);
  BOOST_TEST(rounds.size() == 3U);
}

BOOST_AUTO_TEST_CASE(a_refused_transaction_fails_alone) {
  for (const auto* id : {"first", "bad", "last"})
    submit(id, {"a"});
  pass(50ms);
  BOOST_TEST(has_failed("bad", errc::invalid_argument));
  BOOST_TEST((results.at("first") && results.at("last")));
}

BOOST_AUTO_TEST_CASE(calls_for_a_stuck_participant_expire_and_later_ones_fail_at_once) {
  grant_delay = 1h;
  submit("early", {"a"});
  pass(1100ms);
  submit("late", {"a"});
  pass(1ms);
  BOOST_TEST((has_failed("late", errc::timeout) && !results.contains("early")));
  pass(limits::wait_max);
  BOOST_TEST(has_failed("early", errc::timeout));
  BOOST_TEST((coordinator.next_deadline() == never));
}

BOOST_AUTO_TEST_CASE(a_transaction_gets_late_participants_that_others_use_in_turn) {
  grant_delay = 100ms;
  submit("first", {"a"});
  pass(50ms);
  submit("both", {"a", "b"});
  for (const auto& id : numbers(0, 400)) {
    submit(id, {"a"});
    submit(id, {"b"});
    pass(1ms);
  }
  BOOST_TEST(results.contains("both"));
}

BOOST_AUTO_TEST_CASE(a_wide_transaction_gets_busy_participants_also_beside_narrow_ones) {
  random_source random{1};
  for (const auto await : {30ms, 300ms, 3000ms})
    for (const bool has_competition : {false, true}) {
      busy_time = [&](auto&) {
        return await * static_cast<int>(random.bits() % 200) / 100 - await;
      };
      results.clear();
      submit("wide", numbers(0, 100));
      for (const auto& id : numbers(0, 30)) {
        if (has_competition)
          submit(id, numbers(random.bits() % 99, 2));
        pass(await / 10 + 2ms);
      }
      BOOST_TEST(results.at("wide").has_value());
      pass(3 * await + 200ms);
      BOOST_TEST(lent_since.empty());
    }
}

BOOST_AUTO_TEST_CASE(a_reservation_ends_when_a_participant_gets_stuck) {
  extra_delays = {{"a", 200ms}};
  submit("wide", {"a", "b", "fast"});
  pass(100ms);
  BOOST_TEST(!lent_since.contains("fast"));
  extra_delays = {{"b", 1h}};
  pass(400ms);
  BOOST_TEST(lent_since.contains("fast"));
  pass(300ms);
  for (int step = 0; step < 50; ++step, pass(100ms))
    BOOST_REQUIRE(!lent_since.contains("fast"));
  BOOST_TEST(has_failed("wide", errc::timeout));
}

BOOST_AUTO_TEST_CASE(after_many_new_participants_the_next_needs_one_load) {
  inactive_status = detail::factory_status::not_run;
  std::size_t factory_runs = 0;
  run_factory = [&] {
    ++factory_runs;
    return detail::factory_status::committed;
  };
  const auto loads_for = [&](const std::vector<std::string>& keys) {
    rounds.clear();
    submit(keys.front(), keys);
    pass(20ms);
    BOOST_TEST(results.at(keys.front()).has_value());
    return rounds.size();
  };
  BOOST_TEST(loads_for(numbers(0, limits::new_streak_min)) == 2U);
  BOOST_TEST(loads_for({"new"}) == 1U);
  row.state = encode_record({}, "stored");
  loads_for({"presumed new"});
  loads_for({"stored"});
  BOOST_TEST(factory_runs == limits::new_streak_min + 2);
}

BOOST_AUTO_TEST_CASE(a_new_participant_gets_its_factory_or_a_report) {
  using enum detail::factory_status;
  inactive_status = not_run;
  const auto outcome = [&](detail::factory_status status, const std::string& state = {}) {
    row = {};
    run_factory = [&] {
      row.state = state;
      return status;
    };
    results.clear();
    submit("call", {"a"});
    pass(20ms);
    return std::pair{results.at("call").has_value(), std::exchange(warnings, 0) > 0};
  };
  BOOST_TEST(!outcome(migrating).first);
  BOOST_TEST(outcome(unavailable).first);
  BOOST_TEST((outcome(committed) == std::pair{true, false}));
  BOOST_TEST((outcome(failed) == std::pair{false, false}));
  for (const auto status : {unknown, declined, unavailable, migrating})
    BOOST_TEST((outcome(status) == std::pair{true, true}));
  BOOST_TEST(outcome(committed, encode_record({}, "opened")).first);
  BOOST_TEST(writes.back().state == row.state);
  BOOST_TEST(!outcome(unavailable).first);
}

BOOST_AUTO_TEST_CASE(the_suffix_of_a_notice_has_a_fixed_format) {
  using namespace std::string_literals;
  detail::entity_notice notice{.borrowed = {{"a", 1}}, .granted = {{"b", 2}}};
  for (const auto& wrong : {""s, "\1\0"s, "\1\0\77\0"s, "\1\0\2\0\0"s})
    BOOST_TEST(!decode_notice_suffix(wrong, notice));
  BOOST_TEST(decode_notice_suffix("\1\0\5thrown\0"s, notice));
  BOOST_TEST((notice.borrowed[0].factory == detail::factory_status::wanted));
  BOOST_TEST((notice.granted[0].factory == detail::factory_status::failed));
  BOOST_TEST(encode_notice_suffix(notice) == "\1\0\5thrown\0"s);

  detail::entity_notice inquiry;
  for (const auto& wrong : {"p"s, "p\2\0\0\0x"s, "q\1\0\0\0x"s})
    BOOST_TEST(!decode_notice_suffix(wrong, inquiry));
  BOOST_TEST(decode_notice_suffix("p\2\0\0\0\0xs\1\0\0\0y"s, inquiry));
  BOOST_TEST((inquiry.parked == std::vector{"\0x"s} && inquiry.survived == std::vector{"y"s}));
  BOOST_TEST(encode_notice_suffix(inquiry) == "p\2\0\0\0\0xs\1\0\0\0y"s);
}

BOOST_AUTO_TEST_CASE(slow_participants_wait_for_each_other) {
  extra_delays = {{"a", 800ms}, {"b", 1600ms}, {"c", 2400ms}};
  submit("all", {"a", "b", "c", "fast"});
  pass(limits::wait_max + 1s);
  BOOST_TEST(results.at("all").has_value());
}

BOOST_AUTO_TEST_CASE(a_slow_participant_is_released_when_no_transaction_names_it) {
  extra_delays = {{"slow", 6s}, {"stuck", 1h}};
  submit("expired", {"slow"});
  pass(4s);
  submit("other", {"stuck"});
  pass(2s + limits::hold_max + 2 * limits::renewal_interval);
  BOOST_TEST(releases == 1U);
}

BOOST_AUTO_TEST_CASE(transactions_of_any_width_proceed_while_all_hosts_are_slow) {
  const auto accounts = numbers(0, 6);
  random_source random{1};
  for (const auto& account : accounts)
    extra_delays[account] = 900ms + 200ms * std::stoi(account);
  std::vector<std::vector<std::string>> calls;
  std::set<std::size_t> unfinished;
  for (std::size_t number = 0; number < 200; ++number) {
    unfinished.insert(number);
    submit(std::to_string(number),
           calls.emplace_back(number % 10 == 0 ? accounts : numbers(random.bits() % 5, 2)));
    pass(250ms);
    // The callers retry, and each succeeds within 15 s.
    for (const auto& [id, result] : std::exchange(results, {}))
      if (result)
        unfinished.erase(std::stoul(id));
      else
        submit(id, calls.at(std::stoul(id)));
    BOOST_REQUIRE(unfinished.empty() || number < *unfinished.begin() + 60);
  }
}

BOOST_AUTO_TEST_CASE(loans_are_renewed_less_often_while_the_hosts_are_slow) {
  grant_delay = 1s;
  submit("wide", numbers(0, 32));
  pass(3s);
  grant_delay = 1h;
  submit("next", {"a"});
  pass(4s);
  BOOST_TEST(grants.size() >= 10U);
  BOOST_TEST(grants.size() <= 12U);
}

BOOST_AUTO_TEST_CASE(the_next_batch_builds_on_the_commit_in_flight_unless_that_fails) {
  for (const std::string first : {"good", "bad"}) {
    writes.clear();
    holds_commits = true;
    submit(first, {"a"});
    pass(5ms);
    submit("next", {"a"});
    pass(5ms);
    BOOST_TEST(writes.size() == 1U);
    holds_commits = false;
    pass(10ms);
    BOOST_TEST(writes.at(1).expected_tag == (first == "good" ? writes[0].tag : row.tag));
  }
  BOOST_TEST(rounds.size() == 3U);
}

BOOST_AUTO_TEST_CASE(a_hot_participant_is_released_regularly) {
  for (const auto& id : numbers(0, 100)) {
    holds_commits = !holds_commits;
    submit(id, {"a"});
    pass(1ms);
  }
  BOOST_TEST(releases < writes.size() / 2);
  BOOST_TEST(releases >= writes.size() / (limits::loan_commits_max + 1));
}

BOOST_AUTO_TEST_CASE(overload_is_shed_and_the_other_calls_succeed_in_time) {
  age_max = 800ms;
  group_time = 10ms;
  std::size_t successes = 0;
  for (std::size_t index = 0; index < 5800; ++index) {
    submit(std::to_string(index), numbers(index, 1));
    pass(1ms);
    if (index >= 1800 && !has_failed(std::to_string(index - 800), errc::limit_reached))
      successes += results.at(std::to_string(index - 800)) ? 1U : 0U;
  }
  BOOST_TEST(successes > 360U);
}

BOOST_AUTO_TEST_CASE(an_expired_call_is_retried_after_an_outage_but_not_after_overload) {
  group_time = 10ms;
  submit("first", {"a"});
  pass(20ms);
  for (const auto code : {errc::limit_reached, errc::timeout}) {
    for (const auto& id : numbers(0, 1000))
      submit(id, {id});
    pass(10s);
    BOOST_TEST(has_failed("999", code));
    holds_commits = true;
  }
}

BOOST_AUTO_TEST_CASE(calls_that_an_outage_has_piled_up_are_no_overload) {
  group_time = 10ms;
  submit("first", {"a"});
  pass(20ms);
  holds_commits = true;
  submit("lost", {"a"});
  pass(6s);
  outcomes.at(0).status = write_status::unknown;
  holds_commits = false;
  // The second burst expires later than twice the outage after its end.
  for (const auto code : {errc::timeout, errc::limit_reached}) {
    results.clear();
    for (const auto& id : numbers(1000, 1000))
      submit(id, {id});
    pass(12s);
    BOOST_TEST(has_failed("1999", code));
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
