#include "actors/stores/store_monitor.hpp"

#include <chrono>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/admin/entity_metrics.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

struct monitored_store {
  void call(store_call kind, duration latency, bool has_failed = false) {
    monitor.begin_call(now);
    monitor.end_call(kind, has_failed, now, now + latency);
    now += latency;
  }

  entity_census stats() {
    entity_census result;
    needs_timer = monitor.add_to(result, now);
    return result;
  }

  caf_gossip::store_monitor monitor;
  time_point now{1h};
  bool needs_timer = false;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(store_monitor, monitored_store)

BOOST_AUTO_TEST_CASE(fast_calls_change_nothing_that_is_gossiped) {
  call(store_call::wakeups, 1ms);
  call(store_call::write, 999ms);
  monitor.count_rows(std::vector<write_result>{{write_status::done}});
  BOOST_TEST((stats() == entity_census{} && !needs_timer));
}

BOOST_AUTO_TEST_CASE(reports_a_call_while_it_hangs_and_for_a_while_afterwards) {
  monitor.begin_call(now);
  BOOST_TEST((stats().store_delay_ms == 0U && needs_timer));
  now += 7s;
  call(store_call::write, 0s);
  BOOST_TEST(stats().store_delay_ms == 4000U);
  BOOST_TEST((monitor.metrics(now).blocked_for == 7s));
  monitor.end_call(store_call::load, false, now - 7s, now);
  call(store_call::load, 1ms);
  BOOST_TEST((stats().store_delay_ms == 4000U && needs_timer));
  now += 10s;
  BOOST_TEST((stats().store_delay_ms == 0U && !needs_timer));
}

BOOST_AUTO_TEST_CASE(counts_failures_and_conflicts_for_prometheus) {
  call(store_call::write, 3ms);
  monitor.count_rows(std::vector<write_result>{
      {write_status::conflict}, {write_status::conflict}, {write_status::refused}});
  call(store_call::load, 20ms, true);
  auto host = stats();
  BOOST_TEST(host.store_conflicts == 2U);
  BOOST_TEST(host.store_failures == 2U);
  host.kind = "a\"\\\xff";
  host.dropped = 4;
  const auto text = entity_metrics_text({host}, {{"user", monitor.metrics(now)}});
  for (const auto* line :
       {R"(caf_gossip_store_call_seconds_bucket{type="user",call="write",le="0.0025"} 0)",
        R"(caf_gossip_store_call_seconds_bucket{type="user",call="write",le="0.005"} 1)",
        R"(caf_gossip_store_call_seconds_sum{type="user",call="load"} 0.02)",
        R"(caf_gossip_store_failures_total{type="user",call="load"} 1)",
        R"(caf_gossip_store_writes_total{type="user",outcome="conflict"} 2)",
        R"(# TYPE caf_gossip_entities_dropped_total counter)",
        R"(caf_gossip_entities_dropped_total{type="a\"\\?"} 4)"})
    BOOST_TEST(text.find('\n' + std::string{line} + '\n') != std::string::npos, line);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
