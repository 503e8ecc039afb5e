/// When a caller repeats a keyed request.
#include "caf_gossip/entities/keyed/retry_schedule.hpp"

#include <chrono>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/turn/mailbox_rules.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

using enum detail::attempt_failure;

BOOST_AUTO_TEST_SUITE(retry_schedule)

BOOST_AUTO_TEST_CASE(pauses_double_up_to_their_limit_and_end_before_the_deadline) {
  const time_point now{1h};
  detail::retry_schedule retries{now + 30s};
  for (const auto pause : {20ms, 40ms, 80ms, 160ms, 320ms, 640ms, 640ms})
    BOOST_TEST((retries.failed(transient, false, now, 0) == now + pause));
  BOOST_TEST((retries.failed(transient, false, now, 0.5) == now + 480ms));
  BOOST_TEST((retries.failed(transient, false, now + 29500ms, 0) == never));
  BOOST_TEST((retries.attempt_deadline(now) == now + 12s));
  BOOST_TEST((retries.attempt_deadline(now + 20s) == now + 30s));
  BOOST_TEST(!retries.is_in_doubt());
}

BOOST_AUTO_TEST_CASE(overload_is_retried_only_in_doubt_and_disconnects_only_twice) {
  detail::retry_schedule retries{never};
  BOOST_TEST((retries.failed(permanent, false, {}, 0) == never));
  BOOST_TEST((retries.failed(overload, false, {}, 0) == never));
  BOOST_TEST((retries.failed(disconnect, true, {}, 0) != never));
  BOOST_TEST((retries.failed(overload, false, {}, 0) != never));
  BOOST_TEST((retries.failed(disconnect, true, {}, 0) == time_point{1280ms}));
  BOOST_TEST(!retries.may_crash_hosts());
  BOOST_TEST((retries.failed(disconnect, true, {}, 0) == never));
  BOOST_TEST(retries.may_crash_hosts());
  BOOST_TEST(retries.is_in_doubt());
}

BOOST_AUTO_TEST_CASE(a_request_that_awaits_a_reply_outlasts_any_number_of_disconnects) {
  detail::retry_schedule retries{never};
  for (const auto kind :
       {disconnect, disconnect, detail::classify_failure(detail::response_deferred()), disconnect,
        disconnect, disconnect})
    BOOST_TEST((retries.failed(kind, true, {}, 0) != never));
  BOOST_TEST(!retries.may_crash_hosts());
}

BOOST_AUTO_TEST_CASE(shed_requests_count_as_overload) {
  const entity_config config{.request_age_max = 1s};
  for (const auto& shed : {detail::request_expiry(config, 2s, [] { return false; }),
                           detail::arrival_expiry(config, {1, 0}, 2s),
                           detail::mailbox_overflow(config, {config.mailbox_max, 0}, 0)})
    BOOST_TEST((detail::classify_failure(shed.value()) == overload));
  BOOST_TEST((detail::classify_failure({errc::timeout, "no owner"}) == transient));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
