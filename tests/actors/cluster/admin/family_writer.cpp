// The exact text that Prometheus reads.
#include "actors/cluster/admin/family_writer.hpp"

#include <array>
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/time/duration_histogram.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(family_writer)

BOOST_AUTO_TEST_CASE(writes_counters_and_gauges) {
  std::string text;
  caf_gossip::family_writer out{text};
  out.begin("sent_total", "messages");
  out.add("", 3);
  out.begin("age_seconds", "age");
  out.add(escaped_label("type", "a\"\\\xff"), 1234567.25);
  BOOST_TEST(text == R"(# HELP caf_gossip_sent_total messages
# TYPE caf_gossip_sent_total counter
caf_gossip_sent_total 3
# HELP caf_gossip_age_seconds age
# TYPE caf_gossip_age_seconds gauge
caf_gossip_age_seconds{type="a\"\\?"} 1234567.25
)");
}

BOOST_AUTO_TEST_CASE(writes_cumulative_buckets) {
  static constexpr std::array bounds{0.00005, 2.5};
  duration_histogram histogram{bounds};
  for (const double seconds : {0.0, 2.5, 1234567.25})
    histogram.add(seconds);
  std::string text;
  caf_gossip::family_writer out{text};
  out.begin("h", "time", "histogram");
  out.add("a=\"1\"", histogram);
  BOOST_TEST(text == R"(# HELP caf_gossip_h time
# TYPE caf_gossip_h histogram
caf_gossip_h_bucket{a="1",le="5e-05"} 1
caf_gossip_h_bucket{a="1",le="2.5"} 2
caf_gossip_h_bucket{a="1",le="+Inf"} 3
caf_gossip_h_sum{a="1"} 1234569.75
caf_gossip_h_count{a="1"} 3
)");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
