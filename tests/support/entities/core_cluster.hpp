/// Entity cores whose messages arrive at once, and a store whose calls can be held back.
#pragma once

#include <algorithm>
#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/control/control_bundle.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"
#include "caf_gossip/entities/turn/reminder_rules.hpp"
#include "caf_gossip/membership/members/vote.hpp"
#include "simulator/entities/scheduled_store.hpp"
#include "simulator/entities/wakeup_index.hpp"
#include "tests/support/membership/seen_roster.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

struct text_payload final : entity_payload {
  explicit text_payload(std::string content) : text(std::move(content)) {}
  /// A text that begins with '-' is a one-way message.
  [[nodiscard]] bool is_request() const override { return !text.starts_with('-'); }
  [[nodiscard]] std::size_t bytes() const override { return text.size(); }
  std::string text;
};

/// An entity appends each message to its state, and responds with the state. An empty message only
/// reads, "quit" deletes, and a message that ends in '!' responds through a durability barrier.
/// "@N" sets a reminder that appends '*' in N ms, and "remember" and "subscribe" change the record.
struct core_cluster : row_database {
  /// The only entity type of its host.
  struct hosted_core : caf_gossip::entity_core {
    hosted_core(core_cluster& cluster, char name)
        : entity_core(cluster.cfg, cluster.policy, static_cast<unsigned>(name),
                      cluster.shared_wakeups),
          calls({cluster.store_calls_max, cluster.cfg.store == store_kind::conditional}, 1) {
      calls.add(*this, cluster);
    }

    scheduled_store calls;
  };

  core_cluster() { cfg.shards = 16; }

  /// The members that `show` presents as blocked.
  std::string blocked_members;

  /// With `majority`, every view that `show` presents has the majority.
  partition_policy policy = partition_policy::everybody;
  /// How much later than the others a process has started.
  std::map<char, std::chrono::microseconds> started_after;
  /// The hosts of the members' addresses.
  std::map<char, std::string> machines;

  member_ref member_named(char name) {
    auto member = lettered(name);
    member.incarnation += static_cast<std::uint64_t>(started_after[name].count());
    return member;
  }

  /// The members `to` learn who is there, and which of those are hosts.
  void show(const std::string& to, const std::string& members, const std::string& hosts) {
    for (const char name : to) {
      auto membership = seen_roster(members);
      membership.self = member_named(name);
      for (auto& member : membership.members) {
        member.rec.incarnation = member_named(member.rec.id[0]).incarnation;
        member.rec.address.host = machines[member.rec.id[0]];
        if (policy == partition_policy::majority)
          member.rec.attrs[vote_attribute] =
              to_string(caf_gossip::vote{.generation = 1, .count = vote_count::majority});
      }
      entity_view view{std::make_shared<membership_snapshot>(membership), {}, true};
      for (const char member : members) {
        if (blocked_members.find(member) != std::string::npos)
          view.blocked.push_back(member_named(member));
        else
          view.reachable.push_back(
              {.member = member_named(member), .is_host = hosts.find(member) != std::string::npos});
      }
      view.wall_offset = wall_offset;
      core(name).set_view(view, now);
    }
    run();
  }
  void show(const std::string& members) { show(members, members, members); }

  /// A new core takes the present `cfg`.
  caf_gossip::entity_core& core(char name) {
    return cores.try_emplace(name, *this, name).first->second;
  }

  void send(char from, const std::string& key, const std::string& text) {
    response.clear();
    core(from).send(key, std::make_unique<text_payload>(text), now);
    run();
  }

  void pass(duration span) {
    for (const auto end = now + span; now < end; run()) {
      now += 25ms;
      for (auto& [name, member] : cores)
        if (now >= member.next_deadline())
          member.tick(now);
    }
  }

  void run() {
    for (bool has_run = true; std::exchange(has_run, false);)
      for (auto& member : cores) {
        for (auto& action : member.second.take_actions()) {
          has_run = true;
          std::visit([&](auto& alternative) { execute(member.first, alternative); }, action);
        }
        has_run |= start_call(member.first) || member.second.pending_actions() > 0;
      }
  }

  /// Lets the oldest held call of a member reach the store and return.
  void release_call(char name) {
    BOOST_REQUIRE(!held_calls[name].empty());
    const auto call = std::move(held_calls[name].front());
    held_calls[name].pop_front();
    call();
    run();
  }

  /// As another owner would.
  void write_row(const std::string& key, const record_header& header) {
    const auto record = encode_record(header, "x");
    store[key] = {record, first_write_tag + ++rows_written_};
    wake_times.apply({key, record, no_row, store[key].tag, shard_of(key, cfg.shards),
                      wake_times_of(record).stored()});
  }
  [[nodiscard]] std::string state_of(const std::string& key) const {
    return std::string{decode_record(store.at(key).state).value().state};
  }

  /// Gives the oldest queued wakeup a worker.
  void run_wakeup() {
    BOOST_REQUIRE(!queued_wakeups.empty());
    const auto [host, action] = queued_wakeups.front();
    queued_wakeups.pop_front();
    handle_wakeup(host, action);
    run();
  }

  [[nodiscard]] wake_time wall() const {
    return std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch() + wall_offset)
        .count();
  }

  template <class Message>
  void lose() {
    is_lost = [](const shard_message& message) { return std::holds_alternative<Message>(message); };
  }

  entity_config cfg;
  time_point now{1h};
  duration wall_offset = std::chrono::years{50};
  std::map<char, hosted_core> cores;
  /// If set, the cores are entity types of one process.
  std::shared_ptr<detail::host_wakeups> shared_wakeups;
  std::function<bool(const shard_message&)> is_lost;
  /// Sees each control message first, and may change it. Returns whether it arrives.
  std::function<bool(char from, char to, shard_message&)> intercept;
  /// Activations ignore passivations in a slower mode.
  passivation_mode slowest_passivation = passivation_mode::if_idle;
  bool ignores_passivation = false;
  /// The activations of these members read no message.
  std::set<char> blocked;
  std::map<std::string, std::vector<entity_message>> mailboxes;
  /// Wakeups get no outcome.
  bool ignores_wakeups = false;
  /// Wakeups wait for a worker, until `run_wakeup`.
  bool queues_wakeups = false;
  std::deque<std::pair<char, entity_action::wake>> queued_wakeups;
  /// Reminders with these names stay due.
  std::set<std::string> failing_reminders;
  /// Is called before a wakeup's turn. If it returns false, the turn never ends.
  std::function<bool(char, const std::string&)> survives_wakeup;
  /// The names of the reminders, also of those that have failed.
  std::vector<std::string> fired;
  std::vector<entity_action::wake> wakeups;
  std::map<char, std::map<std::string, std::string>> running;
  std::map<char, std::map<std::string, record_header>> headers;
  std::map<char, std::map<activation_index, std::string>> indexes;

  std::map<std::string, stored_state> store;
  wakeup_index wake_times;
  /// The store calls of these members wait for `release_call`.
  std::set<char> slow_stores;
  std::map<char, std::deque<std::function<void()>>> held_calls;
  std::size_t store_calls_max = 1;
  bool is_store_down = false;
  /// Writes are committed, and reported as unknown.
  bool loses_results = false;
  std::set<std::string> refused_keys;
  /// The write of a locked row is unknown. A damaged row fails its whole load or write batch.
  std::set<std::string> locked_keys;
  std::set<std::string> damaged_keys;
  /// A batch with more bytes of states times out.
  std::size_t batch_capacity = std::string::npos;
  std::vector<std::size_t> write_batches;
  std::size_t loads = 0;
  std::size_t checks = 0;
  std::size_t polled_rows = 0;

  /// The last one; "?" for a failure.
  std::string response;
  std::size_t responses = 0;
  /// Of responses and rejections.
  std::string last_error;
  std::vector<errc> rejected;
  std::vector<entity_action::report_loss> losses;
  std::size_t refused_shards = 0;
  std::vector<entity_action::warn> warnings;

private:
  write_tag rows_written_ = 0;

  void execute(char at, entity_action::send_control& action) {
    const char to = action.to.id[0];
    if (intercept && !intercept(at, to, action.message))
      return;
    const auto bytes = detail::encode_bundle({action.from, {{cfg.type, action.message}}});
    action.message = detail::decode_bundle(bytes).value().entries.at(0).message;
    if (!is_lost || !is_lost(action.message))
      core(to).receive(action.from, std::move(action.message), now);
  }
  void execute(char, entity_action::forward& action) {
    core(action.to.id[0]).receive(std::move(action.message), now);
  }
  void execute(char at, entity_action::recall& action) {
    auto messages = core(action.from.id[0]).recall(action.request);
    if (!messages)
      return;
    for (auto& message : *messages)
      core(at).receive(std::move(message), now);
    core(at).recall_acknowledged(action.request.number, now);
  }
  /// The tests play the coordinators themselves, so only inquiries about crash marks arrive.
  void execute(char at, entity_action::notify& action) {
    if (!action.notice->parked.empty() || !action.notice->survived.empty())
      core(action.to.id[0]).receive(member_named(at), *action.notice, now);
  }
  void execute(char, entity_action::reject& action) {
    rejected.push_back(action.reason.code);
    last_error = action.reason.text;
  }
  void execute(char at, entity_action::activate& action) {
    const auto record = decode_record(action.state).value();
    running[at][action.key] = record.state;
    headers[at][action.key] = record;
    indexes[at][action.index] = action.key;
  }
  void execute(char at, entity_action::deliver& action) {
    const auto& key = action.message.header.key;
    BOOST_TEST(indexes[at][action.index] == key);
    if (blocked.contains(at))
      return mailboxes[key].push_back(std::move(action.message));
    const auto& text = static_cast<text_payload&>(*action.message.payload).text;
    auto& state = running[at].at(key);
    auto& header = headers[at].at(key);
    if (text.starts_with('@'))
      (void)put_reminder(header, {"r", wall() + std::stol(text.substr(1))});
    else if (text == "remember")
      header.is_remembered = true;
    else if (text == "subscribe")
      header.topics = {"news"};
    else
      state = text == "quit" ? "" : state + text;
    turn_result result;
    result.outputs.push_back({std::make_unique<text_payload>(state), text.ends_with('!')});
    if (!text.empty())
      result.record = record_change::replaced{encode_record(header, state)};
    core(at).commit(key, result, now);
  }
  void execute(char at, entity_action::wake& action) {
    wakeups.push_back(action);
    if (queues_wakeups)
      queued_wakeups.emplace_back(at, action);
    else
      handle_wakeup(at, action);
  }
  void handle_wakeup(char at, const entity_action::wake& action) {
    core(at).wakeup_started(action.key, now);
    if (ignores_wakeups || !running[at].contains(action.key)
        || (survives_wakeup && !survives_wakeup(at, action.key)))
      return;
    auto& header = headers[at].at(action.key);
    auto& state = running[at][action.key];
    entity_turn turn{cfg, encode_record(header, state)};
    wakeup_outcome outcome{action.now, action.postponed, wall()};
    if (const auto* due = due_reminder(header, wall(), action.postponed)) {
      outcome.fired = {due->name, due->due};
      fired.push_back(due->name);
    }
    if (outcome.fired && !failing_reminders.contains(outcome.fired->name)) {
      advance_reminder(turn.edit_header(), outcome.fired->name, wall());
      state += '*';
    }
    turn.note_wakeup(std::move(outcome));
    turn.prepare(turn_end::normal, [&]() -> serialized_state { return typed_bytes{{}, state}; });
    auto result = turn.finish();
    header = turn.header();
    core(at).commit(action.key, result, now);
  }
  void execute(char at, entity_action::abandon& action) {
    if (running[at].erase(action.key) > 0)
      core(at).terminated(action.key);
  }
  void execute(char at, entity_action::passivate& action) {
    BOOST_TEST(indexes[at][action.index] == action.key);
    if (!ignores_passivation && action.mode >= slowest_passivation
        && running[at].erase(action.key) > 0)
      core(at).terminated(action.key);
  }
  static void execute(char, entity_action::release_shard&) {}
  void execute(char at, entity_action::reap& action) {
    core(at).reaped(action.key, std::exchange(mailboxes[action.key], {}), now);
  }
  void execute(char, entity_action::respond& action) {
    ++responses;
    response = action.failure ? "?" : static_cast<text_payload&>(*action.payload).text;
    if (action.failure)
      last_error = action.failure->text;
  }

  void call_store(char at, std::function<void()> call) {
    if (slow_stores.contains(at))
      held_calls[at].push_back(std::move(call));
    else
      call();
  }
  bool start_call(char at) {
    const auto call = cores.at(at).calls.start(now);
    if (call)
      call_store(at, [=, this] {
        cores.at(at).calls.execute(*call);
        cores.at(at).calls.finish(*call, now);
      });
    return call != nullptr;
  }
  void execute(char at, entity_action::offer& action) { cores.at(at).calls.offer(0, action, now); }
  void execute(char at, entity_action::write_finally& action) {
    call_store(at, [=, this] {
      for (const auto& row : action.writes)
        apply(row);
    });
  }

  std::vector<expected<stored_state>> load(const std::vector<std::string>& keys) override {
    std::vector<expected<stored_state>> rows(keys.size(), fail(errc::timeout, "is down"));
    const bool is_damaged =
        std::ranges::any_of(keys, [this](const auto& key) { return damaged_keys.contains(key); });
    for (std::size_t i = 0; i < rows.size() && !is_store_down && !is_damaged; ++i, ++loads)
      rows[i] = row_of(keys[i]);
    return rows;
  }
  expected<std::vector<write_tag>> check(const std::vector<std::string>& keys) override {
    expected<std::vector<write_tag>> tags;
    for (const auto& key : keys)
      tags->push_back(row_of(key).tag);
    checks += keys.size();
    return is_store_down ? fail(errc::timeout, "is down") : tags;
  }
  std::vector<write_result> write(const std::vector<store_write>& writes) override {
    write_batches.push_back(writes.size());
    std::size_t bytes = 0;
    bool is_damaged = false;
    for (const auto& row : writes) {
      bytes += row.state.size();
      is_damaged |= damaged_keys.contains(row.key);
    }
    std::vector<write_result> results(writes.size(), {write_status::unknown, "failed"});
    for (std::size_t i = 0; i < writes.size() && !is_damaged && bytes <= batch_capacity; ++i)
      results[i] = apply(writes[i]);
    return results;
  }
  expected<std::vector<wakeup>> poll(const wakeup_query& query) override {
    const auto rows = wake_times.select(query);
    polled_rows += rows.size();
    if (is_store_down)
      return fail(errc::timeout, "is down");
    return rows;
  }
  /// It is never held back, so that tests can count the other calls.
  void execute(char at, entity_action::poll& action) {
    core(at).on_reply(detail::store_lane::poll, detail::poll_reply{poll(*action.query)}, now);
  }
  void execute(char, entity_action::report_loss& action) { losses.push_back(action); }
  void execute(char, entity_action::warn& action) { warnings.push_back(action); }
  void execute(char, entity_action::report_refusal& action) { refused_shards += action.shards; }
  static void execute(char, entity_action::report_side&) {}
  // These need a transactional store.
  static void execute(char, entity_action::deliver_durable&) {}
  static void execute(char, entity_action::replay&) {}
  static void execute(char, entity_action::suspend&) {}
  static void execute(char, entity_action::resume&) {}
  static void execute(char, entity_action::hint&) {}
  static void execute(char, entity_action::start_call&) {}

  [[nodiscard]] stored_state row_of(const std::string& key) const {
    return store.contains(key) ? store.at(key) : stored_state{};
  }
  write_result apply(const store_write& row) {
    if (is_store_down)
      return {write_status::unknown, "is down"};
    if (locked_keys.contains(row.key))
      return {write_status::unknown, "is locked"};
    if (refused_keys.contains(row.key))
      return {write_status::refused, "row too long"};
    if (const auto tag = row_of(row.key).tag;
        cfg.store == store_kind::conditional && tag != row.expected_tag && tag != row.tag)
      return {write_status::conflict};
    store[row.key] = {row.state, row.tag};
    wake_times.apply(row);
    return loses_results ? write_result{write_status::unknown, "connection closed"}
                         : write_result{write_status::done};
  }
};

} // namespace caf_gossip::test
