// The program's own CAF metrics at /metrics.
#include <cstddef>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/telemetry/collector/prometheus.hpp>
#include <caf/telemetry/metric_registry.hpp>

#include "caf_gossip/member_access.hpp"
#include "tests/support/german_locale.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/net/http_talk.hpp"

namespace caf_gossip::test {

namespace {

struct scraped_node {
  scraped_node() { BOOST_REQUIRE(member_access::of(sys).start().has_value()); }

  static caf::actor_system_config& configure(caf::actor_system_config& cfg) {
    load_cluster(cfg);
    return cfg.set("gossip.bind-address", "127.0.0.1")
        .set("gossip.port", 0)
        .set("gossip.admin-address", "127.0.0.1:0");
  }

  /// Requires that each family and each series occurs once.
  void scrape() {
    text = talk_to(port_of(member_access::of(sys).admin_address().value()),
                   "GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
               .body;
    std::istringstream lines{text};
    std::set<std::string> seen;
    for (std::string line; std::getline(lines, line);)
      BOOST_REQUIRE_MESSAGE(seen.insert(line.substr(0, line.rfind(' '))).second, line);
  }

  void check_line(const std::string& line) const {
    BOOST_TEST(text.find('\n' + line + '\n') != std::string::npos, line << " in:\n" << text);
  }

  caf::actor_system_config cfg;
  caf::actor_system sys{configure(cfg)};
  caf::telemetry::metric_registry& registry = sys.metrics();
  const std::vector<double> bounds{0.5};
  std::string text;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(program_metrics, scraped_node)

BOOST_AUTO_TEST_CASE(appear_beside_one_copy_of_the_metrics_of_the_node) {
  auto* hits = registry.counter_instance("shop", "hits", {{"tier", "a"}}, "cache hits", "1", true);
  registry.counter_instance("shop", "hits", {{"tier", "b"}}, "cache hits", "1", true)->inc(7);
  registry.gauge_singleton("shop", "queue-size", "queued", "bytes")->value(12);
  registry.histogram_singleton<double>("shop", "wait", bounds, "waited", "seconds")->observe(0.25);
  BOOST_REQUIRE(eventually([&] {
    caf::telemetry::collector::prometheus exporter;
    return exporter.collect_from(registry).find("caf_gossip_joined") != std::string::npos;
  }));
  scrape();
  for (const auto* line : {"# TYPE caf_gossip_joined gauge", "# HELP shop_hits_total cache hits",
                           "# TYPE shop_hits_total counter", R"(shop_hits_total{tier="a"} 0)",
                           R"(shop_hits_total{tier="b"} 7)", "shop_queue_size_bytes 12",
                           R"(shop_wait_seconds_bucket{le="+Inf"} 1.000000)",
                           "# TYPE caf_system_running_actors gauge"})
    check_line(line);
  hits->inc(3);
  scrape();
  check_line(R"(shop_hits_total{tier="a"} 3)");
}

BOOST_AUTO_TEST_CASE(their_texts_and_names_stay_valid) {
  registry.gauge_instance("1 shop", "a/b", {{"the path", "\"} 1\nx\\\xff"}}, "two\nlines\\");
  scrape();
  check_line(R"(# HELP _1_shop_a_b two\nlines\\)");
  check_line(R"(_1_shop_a_b{the_path="\"} 1\nx\\\\xff"} 0)");
}

BOOST_AUTO_TEST_CASE(a_family_with_a_repeated_name_is_left_out) {
  registry.gauge_singleton("shop", "open-carts", "first")->value(1);
  registry.gauge_singleton("shop", "open.carts", "second")->value(2);
  registry.histogram_singleton<double>("shop", "wait", bounds, "first");
  registry.gauge_singleton("shop", "wait-count", "second");
  registry.histogram_instance<double>("shop", "size", {{"le", "x"}}, bounds, "reserved label");
  scrape();
  check_line("shop_open_carts 1");
  for (const std::string name : {"shop_open_carts", "shop_wait_count", "shop_size"})
    check_line("# left out " + name + ": its name or a label's name is not unique");
}

BOOST_AUTO_TEST_CASE(their_numbers_ignore_the_locale) {
  registry.gauge_singleton<double>("shop", "load", "load")->value(0.5);
  const german_locale locale;
  scrape();
  check_line("shop_load 0.500000");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
