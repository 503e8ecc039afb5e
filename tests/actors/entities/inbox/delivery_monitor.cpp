#include "actors/entities/inbox/delivery_monitor.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

struct monitored_deliveries {
  std::string findings_at(duration elapsed) {
    std::string text;
    for (const auto& found : monitor.update(sample, stats, time_point{elapsed}))
      text += found.what + '\n';
    return text;
  }

  detail::delivery_monitor monitor{[](const std::string& key) { return key; },
                                   [](const std::string& key) { return "id:" + key; },
                                   time_point{}};
  detail::delivery_sample sample;
  entity_census stats;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(delivery_monitor, monitored_deliveries)

BOOST_AUTO_TEST_CASE(the_rate_and_thrashing_cover_only_recent_periods) {
  sample.delivery.delivered = 50;
  sample.evictions.premature = 9;
  BOOST_TEST(findings_at(5s) == "");
  BOOST_TEST(stats.delivered_per_minute == 600U);
  sample.evictions.premature = 10;
  BOOST_TEST(mentions(findings_at(15s), "evicted"));
  BOOST_TEST((stats.delivered_per_minute == 200U && monitor.is_changing()));
  BOOST_TEST(findings_at(30s) == "");
  BOOST_TEST((stats.delivered_per_minute == 0U && !monitor.is_changing()));
}

BOOST_AUTO_TEST_CASE(an_old_message_is_a_finding) {
  stats.inbox_messages = 1;
  sample = {.oldest_age = 14s, .oldest = detail::sampled_inbox{"anna"}};
  BOOST_TEST(findings_at(1s) == "");
  sample.oldest_age = 59s;
  BOOST_TEST(findings_at(2s) == "a durable message to entity anna has waited for 15 s or more\n");
  sample.oldest.reset();
  BOOST_TEST(findings_at(2s) == "a durable message has waited for 15 s or more\n");
  BOOST_TEST(stats.inbox_age_seconds == 59U);
  sample.oldest_age = -1h; // The database's clock is ahead.
  BOOST_TEST((findings_at(3s).empty() && stats.inbox_age_seconds == 0U));
}

BOOST_AUTO_TEST_CASE(a_finding_lists_each_entity_that_it_names) {
  stats.inbox_messages = 1;
  sample = {.oldest_age = 59s, .oldest = detail::sampled_inbox{"anna"}};
  sample.longest = detail::sampled_inbox{"bert"};
  sample.interrupted_key = "carl";
  sample.evictions.oversized_key = "dora";
  sample.evictions.oversized_bytes = 1;
  std::vector<std::set<std::string>> named;
  for (const auto& found : monitor.update(sample, stats, time_point{1s}))
    named.push_back(found.entities);
  BOOST_TEST(
      (named == decltype(named){{"id:carl"}, {std::string{"id:anna"}, "id:bert"}, {"id:dora"}}));
}

BOOST_AUTO_TEST_CASE(each_lasting_delay_is_named_with_its_reason) {
  for (auto& delayed : sample.delivery.delayed) {
    delayed.count = 2;
    delayed.since = time_point{1s};
  }
  BOOST_TEST(findings_at(5s) == "");
  BOOST_TEST(stats.delayed_messages == 2 * sample.delivery.delayed.size());
  for (const auto* reason :
       {"handler fails", "gets no response", "cannot handle them", "cannot start", "full inbox",
        "host has crashed", "block their senders"})
    BOOST_TEST(mentions(findings_at(6s), reason), reason);
  BOOST_TEST(!mentions(findings_at(6s), "_"));
}

BOOST_AUTO_TEST_CASE(names_a_failing_scan_suspects_and_an_oversized_entity) {
  sample.scan_failure = "timeout";
  sample.delivery.suspects = 3;
  sample.evictions.oversized_key = "big";
  sample.evictions.oversized_bytes = 9;
  for (const auto* text : {"fails: timeout", "suspected after a crash", "big alone exceeds"})
    BOOST_TEST(mentions(findings_at(1s), text), text);
  BOOST_TEST((stats.scan_failing == 1U && stats.suspected_messages == 3U));
}

BOOST_AUTO_TEST_CASE(a_delay_explains_the_age_and_length_of_only_its_own_inbox) {
  stats.inbox_messages = 9;
  for (std::size_t index = 0; index < sample.delivery.delayed.size(); ++index) {
    sample = {.oldest_age = 1min};
    sample.oldest = sample.longest = detail::sampled_inbox{"anna", true};
    sample.delivery.delayed[index] = {1, time_point{}};
    sample.delivery.delayed[index].add_example({1}, {"anna"});
    BOOST_TEST(std::ranges::count(findings_at(9s), '\n') == 1);
    BOOST_TEST(mentions(findings_at(9s), "; entity anna has a backlog"));
    sample.oldest = detail::sampled_inbox{"ben"};
    BOOST_TEST(mentions(findings_at(9s), "\na durable message to entity ben has waited"));
    sample.is_paused = true;
    BOOST_TEST(!mentions(findings_at(9s), "ben"));
  }
}

BOOST_AUTO_TEST_CASE(a_parked_message_that_blocks_no_sender_is_named) {
  stats.parked_messages = 1;
  sample.parked_key = "anna";
  BOOST_TEST(findings_at(1s) == "durable messages are parked, for example to entity anna\n");
  sample.parked_error = "no tax rate [entity_failed]";
  BOOST_TEST(findings_at(1s).ends_with("to entity anna: no tax rate\n"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
