// A `call_table` with a model of its store. Each step of 10 ms serves each lane once.
#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/services/call_table.hpp"
#include "caf_gossip/entities/services/pause_lease.hpp"

using namespace caf_gossip;
using namespace std::chrono_literals;

namespace {

using outcome = detail::attempt_outcome::kind;
using refusal_counts = std::map<errc, int>;

/// The payload selects the provider: "ok", "fail", "hang", "crash", "quota", or "huge" for a
/// response that the store refuses.
struct queue_host {
  queue_host() {
    config.service = {2, 30s, 5min};
    restart();
  }

  detail::call_queue& queue() { return table->queue(detail::call_queue_key()); }
  detail::call_report report() { return queue().report(); }
  void restart() {
    actions.clear();
    hanging.clear();
    evidence = {};
    table = new_table();
    queue().note(now);
  }
  /// A new owner of an empty store.
  void clear() {
    stored.clear();
    leases.clear();
    starts.clear();
    restart();
  }
  std::int64_t add(const std::string& payload, int count = 1) {
    for (; count > 0; --count) {
      ++position;
      stored[position] = {{position, 7}, {"order", std::to_string(position)}, payload};
    }
    queue().note(now);
    return position;
  }
  /// Like `add`, in the format of a withdrawable call.
  std::int64_t add_request(const std::string& payload, int count = 1) {
    return add(detail::encode_request({7, "", payload}), count);
  }
  void withdraw(std::int64_t call) {
    stored[add(detail::encode_withdrawal(7))].sender.key = std::to_string(call);
  }
  /// The queue migrates. Returns the previous owner, whose actions also go to `actions`.
  std::unique_ptr<detail::call_table> migrate() {
    table->drain(shard, now);
    for (const auto since = now; table->delays_handoff(shard, now - since);)
      pass(10ms);
    table->release(shard);
    auto previous = std::exchange(table, new_table());
    queue().note(now);
    return previous;
  }
  /// Lets `previous` use the store for a moment.
  void run_as(std::unique_ptr<detail::call_table>& previous, const std::function<void()>& input) {
    table.swap(previous);
    input();
    pass(300ms);
    table.swap(previous);
  }
  /// Both owners run, as on the two sides of a partition.
  void pass_beside(std::unique_ptr<detail::call_table>& other, duration span) {
    for (const auto end = now + span; now < end;) {
      const auto step = now;
      for (int side = 0; side < 2; ++side, table.swap(other)) {
        now = step;
        pass(10ms);
      }
    }
  }
  std::unique_ptr<detail::call_table> new_owner() {
    auto result = new_table();
    result->queue(detail::call_queue_key()).note(now);
    return result;
  }
  std::unique_ptr<detail::call_table> new_table() {
    auto result =
        std::make_unique<detail::call_table>(config, actions, evidence, deliveries, random);
    result->set_clock(wall_offset);
    return result;
  }
  detail::planned_attempt plan_of(std::int64_t call) {
    return table->plans(std::vector{call}, now).at(0);
  }
  /// As an operator does in the store.
  void reset_call(std::int64_t call) {
    stored[call].attempts = 0;
    stored[call].evidence = 0;
  }
  /// The shortest time in which one more than `count` attempts have begun.
  [[nodiscard]] duration shortest_span(std::size_t count) const {
    std::vector<time_point> times;
    for (const auto& [call, attempts] : starts)
      times.insert(times.end(), attempts.begin(), attempts.end());
    std::ranges::sort(times);
    duration shortest = 24h;
    for (auto index = count; index < times.size(); ++index)
      shortest = std::min(shortest, times[index] - times[index - count]);
    return shortest;
  }
  /// A new owner gets `count` new calls that hang, and two of them take the slots. Returns the
  /// position of the third call.
  std::int64_t fill_slots(int count, std::size_t context_bytes = 0) {
    clear();
    pass(1s);
    marks = 0;
    const auto third = add("hang", count) - count + 3;
    for (auto& [place, call] : stored)
      call.context.assign(context_bytes, ' ');
    pass(100ms);
    BOOST_REQUIRE(hanging.size() == 2U);
    return third;
  }
  /// Ends the oldest attempt, and lets the queue react.
  void free_slot() {
    respond(hanging.at(0));
    hanging.erase(hanging.begin());
    pass(20ms);
  }
  /// Keeps `open` calls open, and lets each attempt take `latency`. Returns for how long the queue
  /// has reported a wait for a slot.
  duration serve(std::size_t open, duration latency, duration span) {
    duration reported{};
    for (const auto end = now + span; now < end; pass(10ms)) {
      if (stored.size() < open)
        add("hang", static_cast<int>(open - stored.size()));
      while (!hanging.empty() && starts[hanging[0].request->id.position].back() + latency <= now) {
        respond(hanging[0]);
        hanging.erase(hanging.begin());
      }
      reported += table->delay(now).slot_wait > 0s ? 10ms : 0ms;
    }
    return reported;
  }
  void respond(const entity_action::start_call& call) {
    queue().finish(call, {outcome::response, call.request->payload}, now);
  }

  void pass(duration span) {
    for (const auto end = now + span; now < end;) {
      table->dispatch(now);
      if (now >= table->query_due())
        look_up();
      table->dispatch(now);
      for (const auto& action : std::exchange(actions, {}))
        if (const auto* offer = std::get_if<entity_action::offer>(&action))
          table->on_reply(execute(table->take_request(offer->lane, now)), now);
        else if (const auto* call = std::get_if<entity_action::start_call>(&action);
                 call != nullptr && !run(*call))
          break;
      now = std::max<time_point>(now + 10ms,
                                 std::min({table->query_due(), table->next_deadline(), end}));
    }
  }

  /// Returns false after a crash.
  bool run(const entity_action::start_call& call) {
    auto request = *call.request;
    if (const auto durable = detail::decode_request(call.request->payload))
      request.payload = durable->values;
    starts[request.id.position].push_back(now);
    BOOST_REQUIRE(!config.service || confirmed.contains(request.id.position));
    if (request.payload == "crash") {
      restart();
      return false;
    }
    if (request.payload == "hang")
      hanging.push_back(call);
    else if (request.payload == "fail")
      queue().finish(call, {outcome::failure, "down"}, now);
    else if (const auto rejection = request.payload == "quota" ? quota() : std::nullopt)
      queue().finish(call, *rejection, now);
    else
      respond(call);
    return true;
  }

  /// Returns false for a refusal.
  bool call_lease(const detail::lease_call& call) {
    ++lease_calls;
    auto& [holder, expiry] = leases[call.name];
    if (holder != call.holder && expiry > now)
      return !call.term;
    holder = call.holder;
    expiry = call.term ? now + *call.term : time_point{};
    return true;
  }

  void look_up() {
    detail::effect_query query;
    table->fill(query, now);
    expected<detail::effect_rows> rows;
    for (const auto& call : query.leases)
      rows->is_lease_refused = rows->is_lease_refused || !call_lease(call);
    for (const auto& change : query.marks)
      if (const auto found = stored.find(change.id->position);
          found != stored.end() && !skips_marks) {
        ++marks;
        durable_marks += change.is_durable ? 1 : 0;
        found->second.mark = change.mark;
        found->second.attempts = change.failure->attempts;
        found->second.evidence = change.failure->evidence;
        found->second.last_error = change.failure->text;
      }
    for (const auto& inbox : query.inboxes)
      rows->inboxes.push_back(read(inbox));
    if (on_query)
      on_query(rows);
    table->finish(rows, now);
  }

  inbox_page read(const inbox_query& query) {
    inbox_page page{.next = query.after, .has_details = has_details};
    auto next = stored.lower_bound(query.from_position.value_or(query.after.position + 1));
    for (auto left = query.rows_max; left > 0 && next != stored.end(); --left, ++next, ++examined) {
      page.next.position = std::min(next->first, settled);
      if (query.needs_confirmation)
        confirmed.insert(next->first);
      if (next->second.mark != message_mark::parked)
        page.messages.push_back(next->second);
    }
    page.has_more = next != stored.end();
    return page;
  }

  detail::store_reply execute(const detail::store_request& request) {
    const auto* write = std::get_if<detail::write_request>(&request);
    if (write == nullptr)
      return detail::round_reply{detail::transaction_rows{{{"", tag}}, {}}};
    const auto status = commit(write->groups.at(0).at(0));
    return detail::write_reply{{{loses_acknowledgments ? write_status::unknown : status, "no"}}};
  }

  write_status commit(const entity_change& change) {
    if (refuses_commits || std::ranges::count(change.sent, "huge", &outbox_message::payload) > 0)
      return write_status::refused;
    if (!commits || change.row.expected_tag != tag
        || !std::ranges::all_of(change.consumed,
                                [&](auto id) { return stored.contains(id.position); })
        || std::ranges::any_of(change.unmarked,
                               [&](auto id) { return stored[id.position].evidence != 0; }))
      return write_status::conflict;
    tag = change.row.tag;
    ++(change.is_asynchronous ? asynchronous_commits : synchronous_commits);
    for (const auto id : change.consumed)
      stored.erase(id.position);
    for (const auto& response : change.sent) {
      BOOST_REQUIRE(responses.insert(std::stoll(response.receiver.key)).second);
      if (const auto reply = detail::decode_reply(response.payload))
        ++refusals[detail::decode_refusal(reply->response).value().code];
    }
    return write_status::done;
  }

  entity_config config;
  entity_actions actions;
  detail::inbox_evidence evidence;
  detail::delivery_report deliveries;
  random_source random{1};
  std::unique_ptr<detail::call_table> table;
  const shard_id shard = shard_of(detail::call_queue_key(), config.shards);
  duration wall_offset = std::chrono::years{57};
  /// Returns the rejection of a call with the payload "quota".
  std::function<std::optional<detail::attempt_outcome>()> quota;
  /// The calls that a failover cannot lose any more. No other call may reach a provider.
  std::set<std::int64_t> confirmed;
  bool has_details = true;
  time_point now{1h};
  std::map<std::int64_t, inbox_message> stored;
  /// The holder and the expiry, by name.
  std::map<std::string, std::pair<std::string, time_point>> leases;
  int lease_calls = 0;
  int asynchronous_commits = 0;
  int synchronous_commits = 0;
  std::int64_t position = 0;
  std::int64_t settled = INT64_MAX;
  write_tag tag = no_row;
  bool commits = true;
  bool loses_acknowledgments = false;
  bool refuses_commits = false;
  bool skips_marks = false;
  int marks = 0;
  int durable_marks = 0;
  refusal_counts refusals;
  std::size_t examined = 0;
  std::function<void(expected<detail::effect_rows>&)> on_query;
  std::map<std::int64_t, std::vector<time_point>> starts;
  std::vector<entity_action::start_call> hanging;
  std::set<std::int64_t> responses;
};

/// A provider that admits 20 calls a second, and a service with the default options.
struct quota_host : queue_host {
  enum class meter : std::uint8_t { fixed_window, token_bucket };

  /// Returns how long the calls take. `pause` is nothing for plain errors, and 0 for the exact
  /// wait.
  duration rush(meter kind, int calls, std::optional<duration> pause, double limit = 0) {
    config.service = {.concurrency = 8, .retry_max = 5min, .calls_per_second = limit};
    restart();
    responses.clear();
    attempts = rejections = 0;
    now += 1min + random.below(1000) * 1ms;
    quota = [=, this]() -> std::optional<detail::attempt_outcome> {
      ++attempts;
      const auto wait = kind == meter::fixed_window ? wait_for_window() : wait_for_token();
      if (wait == 0s)
        return std::nullopt;
      ++rejections;
      return {
          {pause ? outcome::throttled : outcome::failure, "HTTP 429", pause > 0s ? *pause : wait}};
    };
    const auto start = now;
    add("quota", calls);
    while (!stored.empty() && now < start + 1h)
      pass(1s);
    BOOST_TEST(responses.size() == static_cast<std::size_t>(calls));
    return now - start;
  }
  duration wait_for_window() {
    const auto second = now.time_since_epoch() / 1s;
    return ++by_second[second] <= 20 ? 0s : 1s - now.time_since_epoch() % 1s;
  }
  duration wait_for_token() {
    const auto next = std::max(empty_at, now - 1s) + 50ms;
    empty_at = next <= now ? next : empty_at;
    return std::max<duration>(next - now, 0s);
  }

  static constexpr std::array meters{meter::fixed_window, meter::token_bucket};
  std::map<std::int64_t, int> by_second;
  time_point empty_at{};
  int attempts = 0;
  int rejections = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(call_queue, queue_host)

BOOST_AUTO_TEST_CASE(an_outage_of_days_backs_off_and_parks_nothing) {
  add("fail");
  pass(72h);
  const auto times = starts[1];
  BOOST_TEST((times.at(1) - times[0] <= 1s && times.at(8) - times[7] >= 8s));
  std::set<duration> pauses;
  for (std::size_t index = 20; index < times.size(); ++index)
    pauses.insert(times[index] - times[index - 1]);
  BOOST_TEST((*pauses.begin() >= 149s && *pauses.begin() < 160s));
  BOOST_TEST((*pauses.rbegin() > 290s && *pauses.rbegin() <= 5min));
  BOOST_TEST((stored[1].attempts == times.size() && report().running == 0U));
  restart();
  table->set_paused(true);
  pass(1s);
  BOOST_TEST((report().oldest_error == "down" && report().failing == 1U && starts[1] == times));
  table->set_paused(false);
  stored[1].payload = "ok";
  pass(1s);
  BOOST_TEST((responses.size() == 1U && stored.empty() && report().failing == 0U));
}

BOOST_AUTO_TEST_CASE(a_new_call_passes_100000_failing_calls) {
  add("fail", 100'000);
  for (auto& [place, call] : stored)
    call.attempts = 9;
  pass(300ms);
  BOOST_TEST(report().open == 100'000U);
  examined = 0;
  add("ok");
  pass(60ms);
  BOOST_TEST((responses.size() == 1U && examined < 20U));
  for (const auto cursor_limit : {position, std::int64_t{0}}) {
    settled = cursor_limit;
    queue().reread();
    pass(20ms);
    const auto healthy = add("ok");
    pass(100ms);
    BOOST_TEST(responses.contains(healthy));
    pass(5s);
  }
}

BOOST_AUTO_TEST_CASE(new_calls_and_retries_share_the_slots) {
  add("hang", 10);
  pass(320s);
  add("ok", 500);
  pass(30s);
  BOOST_TEST(responses.size() == 500U);
  stored[1].payload = "ok";
  add("hang", 500);
  pass(10min);
  BOOST_TEST(responses.contains(1));
}

BOOST_AUTO_TEST_CASE(a_timeout_frees_the_slot_and_a_late_response_counts_once) {
  add("hang", 3);
  pass(29s);
  BOOST_TEST(hanging.size() == 2U);
  pass(3s);
  BOOST_TEST((hanging.size() == 4U && responses.empty()));
  queue().finish(hanging[0], {outcome::failure, "outdated"}, now);
  BOOST_TEST(report().oldest_error == "no response within the timeout of 30000 ms");
  for (const auto& call : hanging)
    respond(call);
  pass(1s);
  BOOST_TEST((responses.size() == 3U && report().completed == 3U && !queue().is_busy()));
}

BOOST_AUTO_TEST_CASE(a_blocking_call_keeps_at_most_two_slots) {
  config.service = {3, 30s, 5min, true};
  restart();
  add("hang");
  pass(1h);
  BOOST_TEST((hanging.size() == 2U && report().overdue == 2U));
  add("hang");
  add("ok");
  pass(1h);
  BOOST_TEST((hanging.size() == 3U && responses.empty()));
  respond(hanging[2]);
  pass(1s);
  BOOST_TEST((responses == std::set<std::int64_t>{2, 3}));
}

BOOST_AUTO_TEST_CASE(only_the_call_that_crashes_its_host_is_parked) {
  config.service->concurrency = 8;
  restart();
  add("hang", 5);
  const auto poison = add("crash");
  pass(10min);
  BOOST_TEST((starts[poison].size() == 4U && deliveries.parked == 1U));
  BOOST_REQUIRE(stored.size() == 6U);
  for (const auto& [place, call] : stored)
    BOOST_TEST((call.mark == message_mark::parked) == (place == poison));
}

BOOST_AUTO_TEST_CASE(a_call_that_crashes_other_hosts_is_parked) {
  add("hang");
  for (int round = 0; round < 60; ++round, pass(1s))
    for (const auto& call : std::exchange(hanging, {}))
      queue().finish(call, {outcome::lost_host, "lost"}, now);
  BOOST_TEST((starts[1].size() == 4U && stored[1].mark == message_mark::parked));
}

BOOST_AUTO_TEST_CASE(the_warning_about_a_parked_call_names_its_trace) {
  const std::string trace_id(32, 'a');
  stored[add("hang")].context = "00-" + trace_id + "-00000000000000a1-01";
  pass(1s);
  queue().finish(hanging.at(0), {outcome::poison, "expired"}, now);
  BOOST_TEST(std::get<entity_action::warn>(actions.back()).text.ends_with(" trace_id=" + trace_id));
}

BOOST_AUTO_TEST_CASE(handoffs_and_crashes_between_attempts_park_nothing) {
  add("fail");
  add("hang");
  for (unsigned round = 1; round <= 6; ++round, restart()) {
    pass(100ms);
    table->drain(shard, now);
    pass(20s);
    BOOST_TEST((starts[1].size() == round && starts[2].size() == round));
    table->release(shard);
    table->give_up_leases();
    pass(100ms);
  }
}

BOOST_AUTO_TEST_CASE(failed_commits_repeat_no_call) {
  commits = false;
  add("ok", 50);
  pass(10s);
  BOOST_TEST(starts.size() == 8U);
  stored.erase(2);
  commits = loses_acknowledgments = true;
  pass(1min);
  BOOST_TEST((responses.size() == 49U && report().open == 0U));
  for (const auto& [place, times] : starts)
    BOOST_TEST(times.size() == 1U);
}

BOOST_AUTO_TEST_CASE(a_response_that_the_store_refuses_delays_no_other) {
  add("huge");
  add("ok", 3);
  pass(10s);
  BOOST_TEST(responses.size() == 3U);
  BOOST_TEST(report().oldest_error == "the store has refused its response: no");
}

BOOST_AUTO_TEST_CASE(a_call_starts_only_if_the_store_still_has_it) {
  add("fail", 2);
  pass(100ms);
  on_query = [](auto& rows) { rows = fail(errc::timeout, "down"); };
  pass(3s);
  BOOST_TEST(starts[2].size() == 1U);
  on_query = nullptr;
  stored.erase(1);
  pass(100ms);
  BOOST_TEST((starts[1].size() == 1U && starts[2].size() == 2U && report().open == 1U));
}

BOOST_AUTO_TEST_CASE(a_hold_covers_only_its_calls) {
  const std::vector held{add("hang")};
  pass(1s);
  BOOST_TEST((queue().hold(held, now + 1min, now) == 1));
  add("ok");
  pass(50s);
  BOOST_TEST(
      (!queue().hold(held, now + 1min, now) && hanging.size() == 1U && responses.contains(2)));
  queue().reread();
  pass(3s);
  BOOST_TEST(hanging.size() == 2U);
}

BOOST_AUTO_TEST_CASE(an_operator_ends_a_backoff_or_removes_a_call) {
  add("fail", 3);
  pass(1h + 1s);
  stored.erase(1);
  stored[2].payload = stored[3].payload = "ok";
  reset_call(2);
  queue().reread();
  pass(100ms);
  BOOST_TEST((responses == std::set<std::int64_t>{2} && report().oldest_position == 3));
}

BOOST_AUTO_TEST_CASE(a_failure_without_a_text_leaves_a_last_error) {
  add("hang");
  pass(1s);
  queue().finish(hanging.at(0), {outcome::failure, ""}, now);
  pass(100ms);
  BOOST_TEST(stored[1].last_error == "an error without a text");
}

BOOST_AUTO_TEST_CASE(an_outdated_page_reopens_no_call) {
  add("hang");
  pass(1s);
  on_query = [&](auto&) { queue().finish(hanging.at(0), {outcome::committed}, now); };
  queue().reread();
  look_up();
  BOOST_TEST(report().open == 0U);
}

BOOST_AUTO_TEST_CASE(a_lagging_cursor_hides_no_call) {
  settled = 0;
  auto late = stored.extract(add("ok"));
  add("fail", 600);
  add("ok");
  pass(10s);
  BOOST_TEST(responses.size() == 1U);
  stored.insert(std::move(late));
  queue().note(now);
  pass(1s);
  BOOST_TEST(responses.size() == 2U);
}

BOOST_AUTO_TEST_CASE(calls_beyond_the_limit_wait_in_the_store) {
  config.service->calls_max = 256;
  restart();
  add("ok", 1000);
  table->set_paused(true);
  pass(1s);
  BOOST_TEST((report().open == 256U && report().overflows == 1U));
  table->set_paused(false);
  pass(1min);
  BOOST_TEST(responses.size() == 1000U);
}

BOOST_FIXTURE_TEST_CASE(retries_use_a_quota, quota_host) {
  for (const auto kind : meters) {
    for (int round = 0; round < 3; ++round) {
      const auto seconds = rush(kind, 1000, std::nullopt) / 1s;
      BOOST_TEST(seconds <= 120, "1 000 calls: " << seconds << " s");
    }
    const auto seconds = rush(kind, 10'000, std::nullopt) / 1s;
    BOOST_TEST(seconds <= 1200, "10 000 calls: " << seconds << " s");
  }
}

BOOST_FIXTURE_TEST_CASE(pauses_and_the_limit_avoid_rejections, quota_host) {
  const auto check = [&](duration time, duration time_max) {
    BOOST_TEST((time <= time_max && rejections * 10 < attempts),
               time / 1s << " s, " << rejections << " rejections in " << attempts << " attempts");
  };
  for (const auto kind : meters) {
    for (const auto pause : {0s, 1s, 2s})
      check(rush(kind, 1000, pause), 60s);
    check(rush(kind, 10'000, 1s), 600s);
    check(rush(kind, 1000, std::nullopt, 20), 60s);
    BOOST_TEST(rejections == 0);
  }
}

BOOST_AUTO_TEST_CASE(no_second_exceeds_the_limit) {
  for (const double limit : {0.1, 2.5, 500.0}) {
    config.service = {.concurrency = 64, .calls_per_second = limit};
    clear();
    add("ok", static_cast<int>(limit * 30));
    pass(32s);
    const auto shortest = shortest_span(static_cast<std::size_t>(std::ceil(limit)));
    BOOST_TEST((stored.empty() && shortest >= std::max(1.0s, 1.0s / limit)), limit);
  }
}

BOOST_AUTO_TEST_CASE(a_pause_holds_all_calls_across_a_crash_until_an_operator_retries) {
  add("hang");
  pass(1s);
  const auto next = add("ok");
  pass(1s);
  add_request("ok");
  on_query = [&](auto&) { // A slot is reserved, but its attempt has not begun.
    if (report().running == 2)
      queue().finish(hanging.at(0), {outcome::throttled, "HTTP 429", 1000h}, now);
  };
  pass(1h);
  on_query = nullptr;
  BOOST_TEST((starts.size() == 2U && plan_of(0).due_in_ms / 60'000 == 23h / 1min));
  now += 5h;
  wall_offset -= 5h; // The monotonic clock of another host.
  restart();
  pass(1h);
  BOOST_TEST((starts.size() == 2U && plan_of(next + 1).due_in_ms / 60'000 == 22h / 1min));
  reset_call(1);
  queue().reread();
  pass(1s);
  BOOST_TEST((starts[1].size() == 2U && responses.size() == 2U));
}

BOOST_AUTO_TEST_CASE(pauses_neither_park_nor_grow) {
  for (const auto delay : {2s, 0s, -5s}) {
    quota = [delay] { return detail::attempt_outcome{outcome::throttled, "HTTP 429", delay}; };
    clear();
    const auto call = add("quota");
    pass(100500ms); // A step for the probe follows each pause.
    BOOST_TEST(starts[call].size() == (delay > 0s ? 50U : 100U));
    BOOST_TEST((stored[call].mark == message_mark::none && stored[call].last_error == "HTTP 429"));
  }
}

BOOST_AUTO_TEST_CASE(one_pause_sets_no_limit_and_a_learned_limit_ends) {
  int attempts = 0;
  std::set<int> rejected{4};
  quota = [&]() -> std::optional<detail::attempt_outcome> {
    if (!rejected.contains(++attempts))
      return std::nullopt;
    return {{outcome::throttled, "HTTP 429", 2s}};
  };
  add("quota", 50);
  pass(4s);
  BOOST_TEST(stored.empty());
  rejected = {attempts + 4};
  add("quota", 1000);
  pass(10s); // Three calls a second, for 12 s.
  BOOST_TEST((stored.size() > 960U && stored.size() < 990U), stored.size());
  pass(10s);
  BOOST_TEST(stored.empty());
}

BOOST_AUTO_TEST_CASE(a_running_attempt_keeps_its_slot_across_migrations_and_delays_no_other) {
  const std::vector slow{add("hang")};
  pass(1s);
  const auto drained_at = now;
  auto first = migrate();
  BOOST_TEST((now - drained_at < 600ms && first->holds_leases()));
  BOOST_TEST((queue().hold(slow, now, now) == 0));
  pass(1s);
  BOOST_TEST(!migrate()->holds_leases());
  add("ok", 20);
  add("hang", 2);
  pass(20s);
  BOOST_TEST((responses.size() == 20U && hanging.size() == 2U && starts[1].size() == 1U));
  BOOST_TEST((report().running == 2U && report().failing == 0U && plan_of(1).is_running));
  BOOST_TEST((queue().hold(slow, now, now) == 1 && first->reports().at(0).open == 0U));
  run_as(first, [&] { respond(hanging[0]); });
  BOOST_TEST((responses.contains(1) && !first->holds_leases()));
  pass(1s);
  BOOST_TEST((hanging.size() == 3U && starts[1].size() == 1U && report().open == 2U));
}

BOOST_AUTO_TEST_CASE(a_lease_ends_with_a_failure_a_pause_a_stop_or_its_time) {
  const auto time_until_repetition = [&](const std::function<void()>& input) {
    stored.clear();
    restart();
    const auto call = add("hang");
    pass(1s);
    auto previous = migrate();
    pass(1s);
    const auto start = now;
    if (input)
      run_as(previous, input);
    BOOST_TEST(previous->holds_leases() == !input);
    while (starts[call].size() < 2 && now < start + 1h)
      pass(100ms);
    BOOST_TEST((stored[call].attempts == 2U && stored[call].mark == message_mark::suspected));
    return std::chrono::round<std::chrono::seconds>(now - start).count();
  };
  const auto finish = [&](outcome result) {
    return [=, this] { queue().finish(hanging.at(0), {result, "down", 10s}, now); };
  };
  BOOST_TEST(time_until_repetition(finish(outcome::failure)) <= 1);
  BOOST_TEST(time_until_repetition(finish(outcome::throttled)) == 10);
  BOOST_TEST(time_until_repetition([&] { table->give_up_leases(); }) <= 1);
  BOOST_TEST(time_until_repetition(nullptr) == 28);
}

BOOST_AUTO_TEST_CASE(a_clock_that_is_behind_prolongs_no_lease_beyond_the_timeout) {
  add("hang");
  pass(1s);
  wall_offset -= 24h;
  (void)migrate();
  pass(32s);
  BOOST_TEST(starts[1].size() == 2U);
}

BOOST_AUTO_TEST_CASE(a_queue_that_returns_continues_its_attempt) {
  add("hang");
  pass(1s);
  table = migrate();
  queue().note(now);
  pass(5s);
  respond(hanging.at(0));
  pass(1s);
  BOOST_TEST((responses.size() == 1U && starts[1].size() == 1U && report().open == 0U));
}

BOOST_AUTO_TEST_CASE(a_store_without_leases_delays_the_handoff) {
  has_details = false;
  add("hang");
  pass(1s);
  const auto drained_at = now;
  (void)migrate();
  BOOST_TEST((now - drained_at > 28s));
}

BOOST_AUTO_TEST_CASE(a_new_owner_makes_none_of_10000_withdrawn_calls) {
  const auto last = add_request("ok", 10'000);
  for (std::int64_t call = 1; call < last; ++call)
    withdraw(call);
  restart();
  pass(5s);
  BOOST_TEST((refusals == refusal_counts{{errc::withdrawn, 9999}} && stored.empty()));
  BOOST_TEST((starts.size() == 1U && responses.contains(last) && report().completed == 10'000U));
}

BOOST_AUTO_TEST_CASE(the_mark_of_a_second_owner_prevents_the_denial_of_attempts) {
  withdraw(add_request("ok"));
  look_up();
  look_up();
  BOOST_REQUIRE(queue().writer().size() == 1U);
  stored[1].evidence = 1;
  pass(5s);
  BOOST_TEST((refusals == refusal_counts{{errc::outcome_unknown, 1}} && stored.empty()));
}

BOOST_AUTO_TEST_CASE(a_store_without_details_denies_no_attempt) {
  has_details = false;
  withdraw(add_request("ok"));
  pass(1s);
  BOOST_TEST((refusals == refusal_counts{{errc::outcome_unknown, 1}} && starts.empty()));
}

BOOST_AUTO_TEST_CASE(only_the_response_of_a_provider_commits_asynchronously) {
  add_request("ok");
  pass(1s);
  BOOST_TEST((asynchronous_commits == 1 && synchronous_commits == 0));
  withdraw(add_request("fail"));
  pass(10s);
  BOOST_TEST((stored.empty() && asynchronous_commits == 1 && synchronous_commits > 0));
  config.service.reset(); // The queue of a transaction.
  restart();
  add_request("ok");
  pass(1s);
  BOOST_TEST((stored.empty() && asynchronous_commits == 1));
}

BOOST_AUTO_TEST_CASE(an_attempt_needs_its_mark_and_the_first_mark_is_durable) {
  skips_marks = true;
  add_request("fail");
  pass(10s);
  BOOST_TEST(starts.empty());
  skips_marks = false;
  pass(1min);
  BOOST_TEST((starts[1].size() > 3U && durable_marks == 1));
}

BOOST_AUTO_TEST_CASE(pauses_under_a_light_load_slow_a_later_burst_only_briefly) {
  detail::call_pacer pacer{0};
  for (int pause = 0; pause < 2; ++pause, now += 2s) {
    pacer.started(now);
    pacer.started(now);
    pacer.throttled(1s, now);
  }
  BOOST_TEST(pacer.allowance(now) == 1U);
  BOOST_TEST(pacer.allowance(now + 3s) > 1000U);
}

BOOST_AUTO_TEST_CASE(the_first_mark_after_a_crash_is_durable) {
  add_request("hang");
  pass(1s);
  BOOST_TEST(durable_marks == 1);
  restart();
  pass(10s);
  BOOST_TEST((starts[1].size() == 2U && durable_marks == 2));
}

BOOST_AUTO_TEST_CASE(a_withdrawal_waits_for_a_call_that_the_pass_has_missed) {
  settled = 0;
  auto late = stored.extract(add_request("ok"));
  withdraw(1);
  look_up();
  stored.insert(std::move(late));
  pass(1s);
  BOOST_TEST((refusals == refusal_counts{{errc::withdrawn, 1}} && stored.empty()));
}

BOOST_AUTO_TEST_CASE(withdrawals_outlast_failed_commits) {
  for (bool* const fault : {&refuses_commits, &loses_acknowledgments})
    for (const bool has_call : {true, false}) {
      *fault = true;
      withdraw(has_call ? add_request("ok") : 0);
      pass(10s);
      *fault = false;
      pass(1min);
      BOOST_TEST(stored.empty());
    }
  BOOST_TEST((refusals == refusal_counts{{errc::withdrawn, 2}} && starts.empty()));
}

BOOST_AUTO_TEST_CASE(a_withdrawal_waits_for_the_attempts_of_the_previous_owner) {
  add_request("hang", 2);
  pass(1s);
  auto previous = migrate();
  withdraw(1);
  withdraw(2);
  pass(5s);
  BOOST_TEST(responses.empty());
  run_as(previous, [&] {
    queue().finish(hanging.at(0), {outcome::response, "ok"}, now);
    queue().finish(hanging.at(1), {outcome::failure, "down"}, now);
  });
  pass(3s);
  BOOST_TEST((refusals == refusal_counts{{errc::outcome_unknown, 1}} && responses.size() == 2U));
  BOOST_TEST((hanging.size() == 2U && stored.empty()));
}

BOOST_AUTO_TEST_CASE(a_pause_delays_no_withdrawal) {
  add_request("hang");
  pass(1s);
  withdraw(1);
  pass(1s);
  queue().finish(hanging.at(0), {outcome::throttled, "HTTP 429", 1h}, now);
  withdraw(add_request("ok"));
  pass(1s);
  BOOST_TEST((refusals == refusal_counts{{errc::withdrawn, 1}, {errc::outcome_unknown, 1}}));
}

BOOST_AUTO_TEST_CASE(an_operator_ends_a_pause_whose_call_is_withdrawn) {
  add_request("hang");
  pass(1s);
  withdraw(1);
  pass(1s);
  queue().finish(hanging.at(0), {outcome::throttled, "HTTP 429", 1h}, now);
  const auto next = add("ok");
  pass(1min);
  BOOST_TEST((responses == std::set<std::int64_t>{1}));
  queue().reread(); // As after a discard.
  pass(1min);
  BOOST_TEST(!responses.contains(next));
  leases.erase(detail::pause_lease_of(config.type));
  queue().reread();
  pass(1s);
  BOOST_TEST(responses.contains(next));
}

BOOST_AUTO_TEST_CASE(withdrawals_beyond_the_limit_wait_for_the_next_generation) {
  config.service->calls_max = 4;
  restart();
  for (int call = 101; call <= 105; ++call)
    withdraw(call);
  pass(1s);
  BOOST_TEST((stored.size() == 1U && report().overflows == 1U));
  queue().reread();
  pass(1s);
  BOOST_TEST(stored.empty());
}

// -- first attempts without a mark ----------------------------------------------------------------

BOOST_AUTO_TEST_CASE(new_calls_with_a_free_slot_start_from_the_page_that_finds_them) {
  add("ok"); // It is adopted.
  pass(1s);
  BOOST_TEST((responses.size() == 1U && marks == 1 && durable_marks == 0));
  add("hang", 3);
  look_up();
  BOOST_TEST(actions.size() == 2U);
  pass(1s);
  BOOST_TEST((marks == 1 && hanging.size() == 2U && hanging.at(0).request->attempts == 1U));
  respond(hanging.at(0));
  pass(1s);
  BOOST_TEST((marks == 2 && hanging.size() == 3U && stored[4].mark == message_mark::suspected));
}

BOOST_AUTO_TEST_CASE(a_new_call_overtakes_no_waiting_call) {
  config.service->concurrency = 1;
  restart();
  add("hang", 2);
  pass(1s);
  add("hang");
  on_query = [&](auto&) { respond(hanging.at(0)); };
  look_up();
  on_query = nullptr;
  pass(1s);
  BOOST_TEST((starts.contains(2) && !starts.contains(3)));
}

BOOST_AUTO_TEST_CASE(a_page_starts_no_call_that_an_operator_has_held_or_refused) {
  pass(1s);
  const std::vector held{position + 1};
  BOOST_TEST(!queue().hold(held, now + 1min, now));
  queue().note(now);
  pass(1s);
  add("ok");
  pass(10s);
  BOOST_TEST(starts.empty());
  stored.clear();
  for (const bool is_released : {true, false}) { // Otherwise the hold ends by its time.
    pass(1min);
    const std::vector refused{add("ok")};
    if (is_released) {
      BOOST_TEST(!queue().hold(refused, now + 1min, now));
      const auto hidden = stored.extract(position);
      pass(1s);
      stored.emplace(hidden.key(), hidden.mapped());
      queue().note(now);
    }
    on_query = [&](auto&) {
      stored.clear();
      if (is_released)
        queue().reread();
      else
        BOOST_TEST(!queue().hold(refused, now, now));
    };
    look_up();
    on_query = nullptr;
    pass(1s);
    BOOST_TEST(starts.empty(), is_released);
  }
}

BOOST_AUTO_TEST_CASE(a_page_starts_no_call_during_a_drain_or_a_pause_or_beyond_the_rate) {
  const auto starts_after = [&](const std::function<void()>& input) {
    stored.clear();
    restart();
    pass(1s);
    add("hang", 2);
    on_query = [&](auto&) { input(); };
    look_up();
    on_query = nullptr;
    return actions.size();
  };
  BOOST_TEST(starts_after([] {}) == 2U);
  BOOST_TEST(starts_after([&] { table->drain(shard, now); }) == 0U);
  BOOST_TEST(starts_after([&] { table->set_paused(true); }) == 0U);
  config.service->calls_per_second = 1;
  BOOST_TEST(starts_after([] {}) == 0U); // It has no permit.
  config.service = {.concurrency = 8, .calls_per_second = 10};
  clear();
  add("ok");
  pass(300ms);
  add("hang", 2);
  look_up();
  BOOST_TEST(actions.size() == 1U);
}

BOOST_AUTO_TEST_CASE(poison_that_starts_unmarked_is_parked_after_one_more_crash) {
  for (const int calls_before : {0, 1, 600}) { // The next owner needs one page, or several.
    config.service = {.concurrency = 1000, .timeout = 30s, .retry_max = 5min};
    stored.clear();
    restart();
    add("fail", calls_before);
    pass(1s);
    const auto poison = add("crash");
    pass(10min);
    BOOST_TEST((starts[poison].size() == 5U && stored[poison].mark == message_mark::parked),
               calls_before << ": " << starts[poison].size());
  }
}

BOOST_AUTO_TEST_CASE(a_queue_that_returns_adopts_the_calls_of_the_owner_in_between) {
  pass(1s);
  table->release(shard);
  add("ok");
  pass(1s);
  BOOST_TEST((responses.size() == 1U && marks == 1));
}

BOOST_AUTO_TEST_CASE(a_call_that_an_operator_retries_gets_its_mark) {
  pass(1s);
  stored[add("hang")].last_error = "its host has crashed repeatedly while it ran";
  pass(1s);
  BOOST_TEST((hanging.size() == 1U && stored[1].mark == message_mark::suspected));
}

BOOST_AUTO_TEST_CASE(a_page_from_before_the_first_failure_is_no_retry_of_an_operator) {
  settled = 0; // Each page repeats the call.
  for (const auto result : {outcome::failure, outcome::throttled, outcome::lost_host}) {
    clear();
    pass(1s);
    const auto call = add("hang");
    pass(1s);
    queue().note(now);
    on_query = [&](auto&) { queue().finish(hanging.at(0), {result, "down", 1h}, now); };
    look_up();
    on_query = nullptr;
    pass(result == outcome::throttled ? 59min : duration{300ms});
    BOOST_TEST((starts[call].size() == 1U && report().failing == 1U));
  }
}

BOOST_AUTO_TEST_CASE(an_attempt_of_another_owner_is_never_denied) {
  for (const std::string fault : {"crash", "partition"})
    for (const detail::call_number number : {6U, 7U}) {
      refusals.clear();
      restart();
      pass(1s);
      const auto call = add(detail::encode_request({number, "", "hang"}));
      pass(1s);
      BOOST_TEST((stored[call].attempts > 0) == detail::is_withdrawable(number));
      auto stale = std::exchange(table, new_table());
      stored[add(detail::encode_withdrawal(number))].sender.key = std::to_string(call);
      pass(5s);
      if (fault == "partition")
        run_as(stale, [&] { queue().finish(hanging.at(0), {outcome::failure, "down"}, now); });
      BOOST_TEST((refusals == refusal_counts{{errc::outcome_unknown, 1}} && stored.empty()), fault);
    }
}

// -- cached calls ---------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(a_free_slot_starts_a_waiting_call_without_a_query) {
  const auto third = fill_slots(20);
  on_query = [](auto&) { BOOST_ERROR("a query has run"); };
  for (auto call = third; call <= position; ++call) {
    free_slot();
    BOOST_TEST((hanging.size() == 2U && hanging.back().request->id.position == call));
    BOOST_TEST(hanging.back().request->attempts == 1U);
  }
}

BOOST_AUTO_TEST_CASE(a_burst_of_several_pages_needs_no_mark) {
  config.service->concurrency = 16;
  restart();
  pass(1s);
  add("ok", 600);
  pass(1s);
  BOOST_TEST((responses.size() == 600U && marks == 0));
}

BOOST_AUTO_TEST_CASE(adopted_calls_and_withdrawable_calls_are_not_cached) {
  add("ok", 5);
  pass(100ms);
  BOOST_TEST((responses.size() == 5U && marks == 5));
  add_request("ok", 5);
  pass(100ms);
  BOOST_TEST((responses.size() == 10U && durable_marks == 5));
}

BOOST_AUTO_TEST_CASE(a_cached_call_is_read_again_once_its_row_may_have_changed) {
  const auto starts_removed_call = [&](const std::function<void()>& input) {
    const auto call = fill_slots(4);
    stored.erase(call);
    input();
    free_slot();
    pass(3s);
    return starts.contains(call);
  };
  BOOST_TEST(starts_removed_call([] {}));
  BOOST_TEST(!starts_removed_call([&] { (void)queue().hold(std::array{position - 1}, now, now); }));
  BOOST_TEST(!starts_removed_call([&] {
    queue().reread();
    on_query = [](auto& rows) { rows->inboxes.back().has_more = true; }; // The pass goes on.
    look_up();
    on_query = nullptr;
  }));
  BOOST_TEST(!starts_removed_call([&] { now += detail::call_cache::age_max - 100ms; }));
  BOOST_TEST(!starts_removed_call([&] {
    queue().note(now);
    on_query = [](auto& rows) { rows = fail(errc::timeout, "down"); };
    look_up();
    on_query = nullptr;
  }));
}

BOOST_AUTO_TEST_CASE(the_age_of_a_cached_call_counts_from_before_its_read) {
  fill_slots(3);
  free_slot();
  const auto call = add("hang");
  on_query = [&](auto&) { now += detail::call_cache::age_max; };
  look_up();
  on_query = nullptr;
  stored.erase(call);
  free_slot();
  pass(1s);
  BOOST_TEST(!starts.contains(call));
}

BOOST_AUTO_TEST_CASE(the_commit_of_a_second_owner_ends_the_cache_and_reveals_its_pause) {
  for (const bool has_paused : {false, true}) {
    clear();
    add("ok");
    pass(2s); // The permit of the adoption ends.
    const auto last = add("hang", 4);
    pass(20ms);
    ++tag;
    if (has_paused)
      leases[detail::pause_lease_of(config.type)] = {detail::pause_holder, now + 1h};
    free_slot();
    add("hang");
    if (!has_paused)
      stored.erase(last);
    free_slot();
    pass(100ms);
    BOOST_TEST((!starts.contains(last) && starts.contains(position) != has_paused));
  }
}

BOOST_AUTO_TEST_CASE(a_cached_call_that_gets_a_mark_is_never_started_from_the_cache) {
  pass(1s);
  add_request("ok"); // Its query marks the next call too.
  const auto call = add("hang");
  pass(50ms);
  queue().finish(hanging.at(0), {outcome::throttled, "HTTP 429", 100ms}, now);
  pass(500ms);
  BOOST_TEST((hanging.size() == 2U && stored[call].attempts == 2U));
}

BOOST_AUTO_TEST_CASE(no_cached_call_starts_while_the_queue_may_not_run_it) {
  const auto starts_after = [&](const std::function<void()>& input) {
    const auto call = fill_slots(4);
    input();
    free_slot();
    pass(500ms);
    return starts.contains(call);
  };
  BOOST_TEST(starts_after([] {}));
  BOOST_TEST(!starts_after([&] { table->drain(shard, now); }));
  BOOST_TEST(!starts_after([&] { table->release(shard); }));
  BOOST_TEST(!starts_after([&] { table->set_paused(true); }));
  BOOST_TEST(!starts_after([&] { (void)queue().hold(std::array{position - 1}, now + 1h, now); }));
  BOOST_TEST(!starts_after([&] {
    queue().finish(hanging.at(1), {outcome::throttled, "HTTP 429", 600ms}, now);
  }));
}

BOOST_AUTO_TEST_CASE(a_withdrawal_stops_a_cached_call) { // A purge withdraws any call.
  fill_slots(3);
  const auto call = add(detail::encode_request({6, "", "ok"}));
  pass(20ms);
  stored[add(detail::encode_withdrawal(6))].sender.key = std::to_string(call);
  pass(20ms);
  free_slot();
  free_slot();
  pass(1s);
  BOOST_TEST((!starts.contains(call) && refusals == refusal_counts{{errc::outcome_unknown, 1}}));
}

BOOST_AUTO_TEST_CASE(cached_calls_and_marked_calls_share_the_rate_limit) {
  config.service = {.concurrency = 8, .calls_per_second = 10};
  clear();
  pass(1s);
  for (int round = 0; round < 4; ++round) {
    add_request("ok");
    add("ok");
  }
  on_query = [&](auto&) { table->dispatch(now); };
  pass(2s);
  BOOST_TEST((responses.size() == 8U && marks == durable_marks));
  BOOST_TEST((shortest_span(1) >= 50ms && shortest_span(2) >= 150ms));
}

BOOST_AUTO_TEST_CASE(calls_beyond_the_bytes_of_the_cache_get_their_marks) {
  constexpr auto bytes_max = detail::call_cache::bytes_max;
  for (const auto& [bytes, cached] : {std::pair{bytes_max / 4, 3}, {bytes_max, 0}}) {
    fill_slots(7, bytes);
    for (int round = 0; round < 5; ++round)
      free_slot();
    BOOST_TEST((starts.size() == 7U && marks == 5 - cached), marks);
    marks = 0;
    stored[add("hang")].context.assign(bytes_max / 2, ' '); // The cache has its bytes back.
    pass(20ms);
    free_slot();
    BOOST_TEST((starts.size() == 8U && marks == 0));
  }
}

// -- why calls wait -------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(a_lasting_wait_for_slots_is_reported_until_it_ends) {
  for (const double limit : {0.0, 1000.0}) {
    config.service = {.concurrency = 8, .calls_per_second = limit};
    clear();
    BOOST_TEST((serve(256, 50ms, 9s) == 0s && serve(256, 50ms, 4s) > 0s));
    BOOST_TEST((serve(256, 50ms, 20s) == 20s));
    const auto delay = table->delay(now);
    BOOST_TEST((delay.slot_wait > 1s && delay.slot_wait < 2s && !delay.is_paused));
    serve(4, 50ms, 3s);
    BOOST_TEST((serve(4, 50ms, 10s) == 0s));
  }
}

BOOST_AUTO_TEST_CASE(bursts_and_short_waits_are_not_reported) {
  config.service->concurrency = 8;
  restart();
  for (int burst = 0; burst < 5; ++burst)
    BOOST_TEST((serve(256, 50ms, 6s) + serve(1, 50ms, 10s) == 0s));
  BOOST_TEST((serve(12, 50ms, 30s) == 0s));
}

BOOST_AUTO_TEST_CASE(the_rate_limit_and_a_pause_are_no_wait_for_slots) {
  config.service = {.concurrency = 8, .calls_per_second = 20};
  for (const duration latency : {50ms, 400ms}) { // The second keeps nearly all slots busy.
    clear();
    BOOST_TEST((serve(256, latency, 1min) == 0s && !table->delay(now).is_paused));
  }
  config.service = {.concurrency = 8};
  clear();
  BOOST_TEST((serve(256, 50ms, 20s) > 0s));
  const auto rejected = hanging.at(0);
  hanging.erase(hanging.begin());
  queue().finish(rejected, {outcome::throttled, "HTTP 429", 1min}, now);
  BOOST_TEST((serve(256, 50ms, 30s) == 0s && table->delay(now).is_paused));
  stored.erase(rejected.request->id.position);
  restart(); // Only the lease has the pause.
  BOOST_TEST((serve(256, 50ms, 20s) == 0s && table->delay(now).is_paused));
  BOOST_TEST((serve(256, 50ms, 18s) == 0s && !table->delay(now).is_paused));
}

// -- the pace of several owners -------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(the_limit_holds_through_migrations_and_crashes_whatever_the_clocks) {
  for (const double limit : {1.0 / 60, 2.0, 500.0}) {
    config.service = {.concurrency = 64, .calls_per_second = limit};
    clear();
    const auto calls = static_cast<int>(std::ceil(limit * 30)) + 2;
    add("ok", calls);
    for (const auto end = now + 5min; now < end && !stored.empty();) {
      pass(random.below(4000) * 1ms);
      wall_offset += random.below(2) == 0 ? 1h : -1h;
      random.below(2) == 0 ? restart() : (void)migrate();
    }
    const auto shortest = shortest_span(static_cast<std::size_t>(std::ceil(limit)));
    BOOST_TEST((stored.empty() && shortest >= std::max(1.0s, 1.0s / limit)), limit);
  }
}

BOOST_AUTO_TEST_CASE(two_owners_share_the_limit_and_one_continues_alone) {
  config.service = {.concurrency = 8, .calls_per_second = 2};
  clear();
  add("ok", 60);
  auto other = new_owner();
  pass_beside(other, 20s);
  BOOST_TEST(responses.size() >= 38U);
  table = std::move(other);
  pass(15s);
  BOOST_TEST((stored.empty() && shortest_span(2) >= 1s));
}

BOOST_AUTO_TEST_CASE(a_frozen_owner_begins_no_attempt_with_its_expired_permit) {
  config.service->calls_per_second = 1;
  clear();
  add("ok", 5);
  on_query = [&](auto&) { now += report().running > 0 ? 1min : 0min; };
  while (marks == 0)
    look_up();
  BOOST_TEST(actions.empty());
  on_query = nullptr;
  pass(6s);
  BOOST_TEST(stored.empty());
}

BOOST_AUTO_TEST_CASE(a_store_that_is_slower_than_a_permit_stops_no_service) {
  config.service->calls_per_second = 1;
  clear();
  add("ok", 5);
  on_query = [&](auto&) { now += 3s; };
  pass(1min);
  BOOST_TEST(stored.empty());
}

BOOST_AUTO_TEST_CASE(a_pause_outlasts_its_call_its_owner_and_a_wrong_clock) {
  for (const bool is_call_gone : {true, false})
    for (const duration clock_error : {0h, 2h}) {
      clear();
      const auto rejected = add("hang");
      pass(1s);
      queue().finish(hanging.at(0), {outcome::throttled, "HTTP 429", 1h}, now);
      BOOST_TEST(table->has_unwritten_marks());
      const auto end = now + 1h;
      pass(1s);
      if (is_call_gone)
        stored.erase(rejected);
      wall_offset += clock_error;
      restart();
      const auto next = add("ok");
      pass(2h);
      BOOST_TEST((starts[next].at(0) >= end && starts[next].at(0) <= end + 11s));
    }
}

BOOST_AUTO_TEST_CASE(a_pause_reaches_the_other_side_of_a_partition_within_a_second) {
  for (const double limit : {0.0, 20.0}) {
    config.service = {.concurrency = 2, .retry_max = 1s, .calls_per_second = limit};
    clear();
    add("hang");
    pass(2s);
    auto other = new_owner();
    stored.clear();
    add("fail", 10);
    table.swap(other); // The second owner gets the permit, and the first is rejected late.
    pass(5s);
    table.swap(other);
    queue().finish(hanging.at(0), {outcome::throttled, "HTTP 429", 1min}, now);
    pass_beside(other, 1100ms);
    starts.clear();
    pass_beside(other, 58s);
    BOOST_TEST(starts.empty(), limit);
    pass_beside(other, 3s);
    BOOST_TEST(!starts.empty(), limit);
  }
}

BOOST_AUTO_TEST_CASE(a_pause_is_stored_although_the_store_fails_at_first) {
  add("hang");
  pass(1s);
  on_query = [&](auto& rows) {
    leases.clear();
    rows = fail(errc::timeout, "down");
  };
  queue().finish(hanging.at(0), {outcome::throttled, "HTTP 429", 1h}, now);
  pass(5s);
  on_query = nullptr;
  pass(1s);
  stored.clear();
  restart();
  add("ok");
  pass(59min);
  BOOST_TEST(responses.empty());
}

BOOST_AUTO_TEST_CASE(an_operator_ends_the_pause_of_a_previous_owner_for_all_owners) {
  add("hang");
  pass(1s);
  queue().finish(hanging.at(0), {outcome::throttled, "HTTP 429", 1h}, now);
  auto first = migrate();
  stored.clear();
  add("ok");
  pass(1min);
  BOOST_TEST(responses.empty());
  leases.erase(detail::pause_lease_of(config.type));
  queue().reread();
  pass(100ms);
  BOOST_TEST(responses.size() == 1U);
  table = std::move(first);
  add("ok");
  pass(100ms);
  BOOST_TEST(responses.size() == 2U);
}

BOOST_AUTO_TEST_CASE(a_mark_that_another_owner_takes_back_ends_no_pause) {
  settled = 0; // Each page repeats the call.
  add("hang");
  pass(1s);
  queue().finish(hanging.at(0), {outcome::throttled, "HTTP 429", 1h}, now);
  pass(1s);
  stored[1].attempts = 0;
  add("ok");
  pass(59min);
  BOOST_TEST(responses.empty());
}

BOOST_AUTO_TEST_CASE(a_pause_that_only_its_row_records_holds) {
  add("hang");
  pass(1s);
  queue().finish(hanging.at(0), {outcome::throttled, "HTTP 429", 1h}, now);
  pass(1s);
  leases.clear(); // Only the row records the pause.
  restart();
  pass(59min);
  BOOST_TEST(starts[1].size() == 1U);
}

BOOST_AUTO_TEST_CASE(permits_cost_nothing_without_a_limit_and_little_at_a_high_rate) {
  const auto lease_calls_in_10_s = [&](const std::optional<detail::call_settings>& service) {
    config.service = service;
    clear();
    lease_calls = 0;
    for (int round = 0; round < 100; ++round, pass(100ms))
      add("ok", 50);
    BOOST_TEST(stored.empty());
    return lease_calls;
  };
  BOOST_TEST(lease_calls_in_10_s(std::nullopt) == 0);
  BOOST_TEST(lease_calls_in_10_s({{.concurrency = 64}}) == 1); // For the adoption.
  BOOST_TEST(lease_calls_in_10_s({{.concurrency = 64, .calls_per_second = 1000}}) <= 28);
}

BOOST_AUTO_TEST_CASE(keys_never_change) {
  BOOST_TEST(detail::key_of_call({1, 7}, {"order", "17"}) == "151b84cd83c273f8815e266b1a90ceee");
}

BOOST_AUTO_TEST_SUITE_END()
