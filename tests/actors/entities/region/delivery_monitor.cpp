#include "actors/entities/region/delivery_monitor.hpp"

#include <chrono>
#include <cstddef>
#include <string>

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

  detail::delivery_monitor monitor{[](const std::string& key) { return key; }, time_point{}};
  detail::delivery_sample sample;
  entity_stats stats;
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

BOOST_AUTO_TEST_CASE(an_old_message_keeps_its_text_until_its_age_doubles) {
  stats.inbox_messages = 1;
  sample = {.oldest_key = "anna", .oldest_age = 14s};
  BOOST_TEST(findings_at(1s) == "");
  sample.oldest_age = 59s;
  BOOST_TEST(findings_at(2s) == "a durable message to entity anna has waited for 30 s or more\n");
  BOOST_TEST(stats.inbox_age_seconds == 59U);
  sample.oldest_age = -1h; // The database's clock is ahead.
  BOOST_TEST((findings_at(3s).empty() && stats.inbox_age_seconds == 0U));
}

BOOST_AUTO_TEST_CASE(each_lasting_delay_is_named_with_its_reason) {
  for (auto& delayed : sample.delivery.delayed) {
    delayed.count = 2;
    delayed.since = time_point{1s};
  }
  BOOST_TEST(findings_at(5s) == "");
  BOOST_TEST(stats.delayed_messages == 2 * sample.delivery.delayed.size());
  for (std::size_t index = 0; index < sample.delivery.delayed.size(); ++index)
    BOOST_TEST(mentions(findings_at(6s),
                        std::string{to_string(static_cast<detail::delay_reason>(index))}));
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

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
