// When the exporter repeats a request.
#include <chrono>
#include <cstdint>
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/entities/tracing/export_pause.hpp"

namespace caf_gossip::test {

namespace {

/// At 12:00:00 on 5 March 2027.
std::int64_t retry_seconds(const std::string& value, const std::string& date = "") {
  const auto now = std::chrono::system_clock::from_time_t(1'804'248'000);
  return detail::parse_retry_after(value, date, now) / std::chrono::seconds{1};
}

std::int64_t pause_ms(std::uint32_t attempt, int retry_after_seconds, double random) {
  return detail::export_pause(attempt, std::chrono::seconds{retry_after_seconds}, random)
         / std::chrono::milliseconds{1};
}

} // namespace

BOOST_AUTO_TEST_SUITE(export_requests)

BOOST_AUTO_TEST_CASE(retry_after_is_seconds_or_a_date) {
  for (const char* value : {"90", "Fri, 05 Mar 2027 12:01:30 GMT", "Friday, 05-Mar-27 12:01:30 GMT",
                            "Fri Mar  5 12:01:30 2027"})
    BOOST_TEST(retry_seconds(value) == 90, value);
  for (const char* value : {"", "-1", "soon", "Fri, 05 Mar 2027 11:00:00 GMT", "Fri, 05 Mar"})
    BOOST_TEST(retry_seconds(value) == 0, value);
}

BOOST_AUTO_TEST_CASE(a_date_counts_on_the_clock_of_the_collector) {
  const std::string end = "Fri, 05 Mar 2027 12:00:10 GMT";
  BOOST_TEST(retry_seconds(end, "Fri, 05 Mar 2027 11:59:00 GMT") == 70);
  BOOST_TEST(retry_seconds(end, "today") == 10);
}

BOOST_AUTO_TEST_CASE(retry_after_has_a_limit) {
  for (const char* value : {"300", "301", "99999999999999999999", "Fri, 31 Dec 9999 23:59:59 GMT"})
    BOOST_TEST(retry_seconds(value) == 300, value);
}

BOOST_AUTO_TEST_CASE(jitter_only_lengthens_a_pause) {
  BOOST_TEST(pause_ms(1, 0, 0) == 250);
  BOOST_TEST(pause_ms(4, 1, 0) == 2000);
  BOOST_TEST(pause_ms(4, 0, 1) == 3000);
  BOOST_TEST(pause_ms(1, 120, 0) == 120'000);
  BOOST_TEST(pause_ms(1, 120, 0.5) == 126'000);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
