// When and where the exporter repeats a request.
#include <chrono>
#include <cstdint>
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/entities/tracing/export_pause.hpp"
#include "caf_gossip/net/http_url.hpp"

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

std::string redirected(const std::string& location) {
  const auto url = net::resolve_location({{"c:443", true}, "/v1/traces?a=b/c"}, location);
  return url ? net::origin_text(url->origin) + url->target : "invalid";
}

} // namespace

BOOST_AUTO_TEST_SUITE(export_requests)

BOOST_AUTO_TEST_CASE(retry_after_is_seconds_or_a_date) {
  for (const char* value : {"90", "Fri, 05 Mar 2027 12:01:30 GMT", "Friday, 05-Mar-27 12:01:30 GMT",
                            "Fri Mar  5 12:01:30 2027"})
    BOOST_TEST(retry_seconds(value) == 90, value);
  for (const char* value : {"", "-1", "soon", "Fri, 05 Mar 2027 11:00:00 GMT", "Fri, 05 Mar 2028"})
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

BOOST_AUTO_TEST_CASE(a_location_may_be_relative) {
  BOOST_TEST(redirected("/x?y=http://z#f") == "https://c:443/x?y=http://z");
  BOOST_TEST(redirected("spans") == "https://c:443/v1/spans");
  BOOST_TEST(redirected("../../v2/./traces/") == "https://c:443/v2/traces/");
  BOOST_TEST(redirected("?d") == "https://c:443/v1/traces?d");
  BOOST_TEST(redirected("//D:1") == "https://d:1/");
  BOOST_TEST(redirected("HTTP://[::1]/X") == "http://[::1]:80/X");
  for (const char* location : {"", "ftp://c/", "mailto:a", "https://u@c/", "/a b", "//unix:1"})
    BOOST_TEST(redirected(location) == "invalid", location);
}

BOOST_AUTO_TEST_CASE(the_host_field_omits_the_default_port) {
  BOOST_TEST(net::host_field({"c:443", true}) == "c");
  BOOST_TEST(net::host_field({"[::1]:80", false}) == "[::1]");
  BOOST_TEST(net::host_field({"c:80", true}) == "c:80");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
