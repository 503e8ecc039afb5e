/// A probe ends when the responses that were in the inbox are handled, or cannot be handled.
#include "caf_gossip/entities/inbox/response_probe.hpp"

#include <cstddef>
#include <optional>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/inbox_host.hpp"

namespace caf_gossip::test {

namespace {

/// The payload "a" is a response. `insert` stores a message whose hint is lost.
struct probed_host : inbox_host {
  void read_for_probes() {
    detail::effect_query query;
    probes.fill(query, now);
    reads += query.inboxes.size();
    expected<detail::effect_rows> rows;
    for (const auto& inbox : query.inboxes)
      rows->inboxes.push_back(read(inbox));
    if (is_store_down)
      rows = fail(errc::timeout, "is down");
    for (const auto& key : probes.finish(rows, now))
      table->note(key, source::hint, false, now);
  }

  /// Returns whether the probe of the entity "a" ends within this time.
  bool ends_within(duration limit) {
    BOOST_REQUIRE(probes.start("a", 7, now));
    for (const auto end = now + limit; now < end; log += pass(10ms)) {
      read_for_probes();
      if (const auto results = probes.take_results(); !results.empty())
        return results.front().handled_until == 7;
    }
    return false;
  }

  detail::response_probe probes{settings, *table};
  std::size_t reads = 0;
  std::string log;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(response_probe, probed_host)

BOOST_AUTO_TEST_CASE(an_inbox_without_responses_costs_one_read) {
  response_time = 1h;
  add("x", "W");
  BOOST_TEST(pass(1s) == "W");
  BOOST_TEST(ends_within(10ms));
  BOOST_TEST(reads == 1U);
}

BOOST_AUTO_TEST_CASE(waits_for_responses_behind_pages_of_other_messages) {
  for (const bool is_builtin : {true, false}) {
    has_details = is_builtin;
    for (int count = 0; count < 3000; ++count)
      insert("x", count % 1000 == 999 ? "a" : "m");
    insert("y", std::string(100'000, 'm'));
    insert("y", std::string(100'000, 'a'));
    BOOST_TEST(ends_within(10s));
    BOOST_TEST(stored["a"].empty());
  }
}

BOOST_AUTO_TEST_CASE(does_not_wait_for_other_messages_or_for_later_responses) {
  response_time = 100ms;
  insert("x", "W");
  insert("x", "a");
  BOOST_TEST(!ends_within(50ms));
  for (int count = 0; count < 100; ++count) {
    add("x", "W");
    add("x", "a");
  }
  BOOST_TEST(ends_within(1s));
  BOOST_TEST(log.starts_with("Wa"));
}

BOOST_AUTO_TEST_CASE(waits_for_the_commit_and_for_the_store) {
  insert("x", "a");
  is_store_down = true;
  BOOST_TEST(!ends_within(2min));
  is_store_down = commits = false;
  BOOST_TEST(!ends_within(2min));
  BOOST_TEST(log == "a");
  commits = true;
  BOOST_TEST(ends_within(1s));
}

BOOST_AUTO_TEST_CASE(does_not_wait_for_parked_or_failing_responses) {
  for (int count = 0; count < 100; ++count)
    insert("parked", "a").mark = message_mark::parked;
  insert("failed", "a").attempts = 1;
  insert("throws", "T");
  insert("throws", "a");
  insert("unknown", "U");
  insert("unknown", "a");
  insert("crashes", "a").mark = message_mark::isolated;
  const auto healthy = insert("healthy", "a").id.position;
  stored["a"][healthy - 1].evidence = detail::message_history{0, detail::suspicion::alone}.packed();
  BOOST_TEST(ends_within(300ms));
  BOOST_TEST(!stored["a"].contains(healthy));
}

BOOST_AUTO_TEST_CASE(does_not_wait_for_a_blocked_sender) {
  settings.blocks_behind_poison = true;
  insert("x", "T").mark = message_mark::parked;
  insert("x", "a");
  BOOST_TEST(ends_within(50ms));
  BOOST_TEST(log == "");
}

BOOST_AUTO_TEST_CASE(waits_for_a_response_that_was_in_its_turn_during_a_crash) {
  auto& response = insert("x", "a");
  response.mark = message_mark::suspected;
  response.attempts = 1;
  response.evidence = detail::message_history{0, detail::suspicion::in_turn}.packed();
  BOOST_TEST(ends_within(5s));
  BOOST_TEST(log == "a");
}

BOOST_AUTO_TEST_CASE(gives_up_behind_a_message_that_stays_open) {
  response_time = 1h;
  insert("x", "W");
  insert("y", "a");
  BOOST_TEST(!ends_within(detail::response_probe::open_message_max));
  BOOST_TEST(ends_within(2s));
  BOOST_TEST(reads < 150U);
}

BOOST_AUTO_TEST_CASE(a_read_from_before_the_release_of_its_shard_does_not_count) {
  BOOST_TEST(probes.start("a", 1, now));
  detail::effect_query query;
  probes.fill(query, now);
  probes.release(shard_of("a", settings.shards));
  insert("x", "a");
  BOOST_TEST(probes.start("a", 7, now));
  BOOST_TEST(probes.finish(detail::effect_rows{.inboxes = {inbox_page{}}}, now).empty());
  BOOST_TEST(ends_within(1s));
  BOOST_TEST(log == "a");
}

BOOST_AUTO_TEST_CASE(probes_and_their_queries_are_limited) {
  for (std::size_t key = 0; key < detail::response_probe::probes_max; ++key)
    BOOST_REQUIRE(probes.start(std::to_string(key), 1, now));
  BOOST_TEST(!probes.start("a", 1, now));
  BOOST_TEST(table->report().overflows == 1U);
  read_for_probes();
  BOOST_TEST(reads == 128U);
  BOOST_TEST(probes.start("a", 1, now));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
