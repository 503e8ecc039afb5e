/// How durable messages are retried and parked, and how many are in memory.
#include "caf_gossip/entities/effects/inbox_table.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

using limits = detail::inbox_table;

struct one_inbox {
  one_inbox() { restart(false); }

  void restart(bool is_inherited) {
    table.emplace(settings, actions, nullptr, [](const std::string&) { return false; })
        .note("a", is_inherited);
  }

  void add(const std::string& sender, const std::string& payload) {
    stored.push_back({{++position}, {"t", sender}, payload});
  }

  /// Every entity finds the stored messages. Returns how many inboxes were read.
  std::size_t serve() {
    std::size_t count = 0;
    while (table->has_lookups()) {
      detail::effect_query query;
      table->fill(query);
      for (const auto& change : query.marks)
        for (auto& message : stored)
          if (change.id.value_or(message.id) == message.id)
            message.mark = change.mark;
      expected<detail::effect_rows> rows;
      for (const auto& inbox : query.inboxes) {
        auto& page = rows->inboxes.emplace_back().messages;
        for (const auto& message : stored)
          if (message.mark != message_mark::parked
              && !std::ranges::binary_search(inbox.skipped_senders, message.sender))
            page.push_back(message);
      }
      count += query.inboxes.size();
      table->finish(rows, now);
    }
    return count;
  }

  /// Returns the payloads that have run: 'T' throws, 'C' crashes, and the store refuses 'R'.
  std::string pass(duration span) {
    const error failure{errc::entity_failed, "failed"};
    std::string log;
    for (const auto end = now + span; now < end; now += 100ms)
      for (serve(); table->next_ready(now); serve()) {
        const auto message = table->begin("a").message;
        log += message->payload;
        table->handled("a", log.back() == 'T' ? std::optional{failure} : std::nullopt, now);
        if (log.back() == 'C')
          restart(true);
        else if (log.back() == 'R')
          table->discarded("a", &failure, now);
        else if (log.back() != 'T')
          table->committed(
              "a", std::erase_if(stored, [&](const auto& row) { return row.id == message->id; }),
              now);
      }
    return log;
  }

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
    stored.front().mark = mark;
  }

  void note_entities(std::size_t count, bool is_inherited = false) {
    for (std::size_t key = 0; key < count; ++key)
      table->note(std::to_string(key), is_inherited);
  }

  entity_config settings;
  entity_actions actions;
  std::optional<detail::inbox_table> table;
  std::vector<inbox_message> stored;
  std::int64_t position = 0;
  time_point now{1h};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(inbox_table, one_inbox)

BOOST_AUTO_TEST_CASE(a_failing_message_delays_only_its_sender_and_is_parked_after_ten_attempts) {
  add("x", "T");
  add("x", "x");
  add("y", "y");
  BOOST_TEST(pass(900ms) == "Ty");
  BOOST_TEST(pass(3min) == "TTTTTTTTTx");
  BOOST_TEST((table->empty() && actions.size() == 1));
  stored.at(0).payload = "t";
  table->resume("a");
  BOOST_TEST(pass(1s) == "t");
}

BOOST_AUTO_TEST_CASE(a_message_whose_commit_is_refused_is_parked_too) {
  add("x", "R");
  add("x", "x");
  BOOST_TEST(pass(3min) == "RRRRRRRRRRx");
}

BOOST_AUTO_TEST_CASE(a_message_is_parked_after_three_crashes_and_its_neighbors_are_not) {
  add("x", "C");
  add("x", "x");
  add("y", "y");
  BOOST_TEST(pass(1min) == "CCCyx");
  BOOST_TEST((stored.at(0).mark == message_mark::parked));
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
  stored.front().mark = message_mark::suspected;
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

BOOST_AUTO_TEST_CASE(guarded_rounds_and_their_marks_are_limited) {
  for (std::size_t count = 0; count <= limits::marks_per_round; ++count)
    add("x", "x");
  restart(true);
  note_entities(limits::guarded_rounds_max, true);
  serve();
  BOOST_TEST((stored.at(limits::marks_per_round - 1).mark == message_mark::suspected));
  BOOST_TEST((stored.back().mark == message_mark::none));
  std::size_t ready = 0;
  while (table->next_ready(now))
    ++ready;
  BOOST_TEST(ready == limits::guarded_rounds_max);
}

BOOST_AUTO_TEST_CASE(the_inboxes_of_one_read_are_limited) {
  note_entities(limits::inboxes_per_read);
  detail::effect_query query;
  table->fill(query);
  BOOST_TEST((query.inboxes.size() == limits::inboxes_per_read && table->has_lookups()));
}

BOOST_AUTO_TEST_CASE(a_handoff_removes_the_marks) {
  add("x", "x");
  restart(true);
  serve();
  BOOST_TEST((stored.at(0).mark == message_mark::suspected));
  table->release(shard_of("a", settings.shards));
  serve();
  BOOST_TEST((stored.at(0).mark == message_mark::none));
}

BOOST_AUTO_TEST_CASE(failing_senders_are_limited) {
  for (std::size_t sender = 0; sender < limits::failing_senders_max; ++sender)
    add(std::to_string(sender), "T");
  BOOST_TEST(pass(100ms).size() == limits::failing_senders_max);
  add("x", "x");
  table->note("a", false);
  BOOST_TEST(pass(100ms).empty());
}

BOOST_AUTO_TEST_CASE(entities_and_rounds_are_limited) {
  note_entities(limits::entities_max);
  BOOST_TEST(serve() == limits::entities_max);
  add("x", "x");
  note_entities(limits::rounds_max + 1);
  BOOST_TEST(serve() == limits::rounds_max);
}

BOOST_AUTO_TEST_CASE(the_bytes_of_pages_are_limited) {
  add("x", std::string(limits::page_bytes_max, 'x'));
  BOOST_TEST(serve() == 1U);
  note_entities(1);
  BOOST_TEST(serve() == 0U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
