#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/telemetry/collector/prometheus.hpp>

#include "actors/caf_1/cluster/module/metrics_export.hpp"
#include "caf_gossip/cluster.hpp"
#include "tests/support/net/eventually.hpp"

namespace caf_gossip::test {

namespace {

bool shows(const caf::telemetry::metric_registry& registry, const std::string& sample) {
  caf::telemetry::collector::prometheus exporter;
  const auto text = '\n' + std::string{exporter.collect_from(registry)};
  return text.find('\n' + sample) != std::string::npos;
}

} // namespace

BOOST_AUTO_TEST_SUITE(caf_metrics)

BOOST_AUTO_TEST_CASE(counters_and_gauges_keep_their_names_and_labels) {
  caf::telemetry::metric_registry registry;
  metrics_export sut{registry};
  const std::string counter = "# HELP caf_gossip_lost_total lost messages\n"
                              "# TYPE caf_gossip_lost_total counter\ncaf_gossip_lost_total ";
  const std::string gauge = R"(caf_gossip_states{kind="x",type="a \"b\", }"} )";
  sut.update(counter + "3\n# TYPE caf_gossip_states gauge\n" + gauge + "7\n"
             + "# TYPE caf_gossip_call_seconds histogram\ncaf_gossip_call_seconds_sum 2\n");
  BOOST_TEST(shows(registry, "# HELP caf_gossip_lost_total lost messages\n"));
  BOOST_TEST(shows(registry, "caf_gossip_lost_total 3 "));
  BOOST_TEST(shows(registry, gauge + "7"));
  BOOST_TEST(!shows(registry, "caf_gossip_call"));
  sut.update(counter + "5\n");
  BOOST_TEST(shows(registry, "caf_gossip_lost_total 5 "));
  BOOST_TEST(shows(registry, gauge + "0"));
}

BOOST_AUTO_TEST_CASE(a_running_node_appears_in_the_registry_of_its_system) {
  caf::actor_system_config cfg;
  load(cfg);
  cfg.set("gossip.bind-address", "127.0.0.1").set("gossip.port", 0);
  caf::actor_system sys{cfg};
  BOOST_REQUIRE(cluster::of(sys).start().has_value());
  const auto is_shown = [&] { return shows(sys.metrics(), "caf_gossip_members{status=\"up\"} 1"); };
  BOOST_TEST(eventually(is_shown));
  BOOST_TEST(shows(sys.metrics(), "caf_gossip_actors_messages_failed_total 0 "));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
