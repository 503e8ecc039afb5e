#include "actors/entities/inspection/report_json.hpp"

#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <nlohmann/json.hpp>

#include "actors/entities/admin/entity_json.hpp"
#include "actors/entities/monitoring/request_counters.hpp"
#include "actors/entities/services/call_json.hpp"

namespace caf_gossip::test {

namespace {

using nlohmann::json;

/// 100 requests in `span_ms`, whose handlers took `seconds` each.
host_report report_with(const std::string& id, std::uint64_t span_ms, double seconds) {
  type_report report;
  report.type = "user";
  report.counter_ms = report.ranking_ms = span_ms;
  report.requests = 100;
  report.failures["expired"] = 10;
  report.failures["retried"] = 20;
  duration_histogram times{request_counters::time_bounds};
  for (int i = 0; i < 100; ++i)
    times.add(seconds);
  report.handler_buckets = times.counts();
  report.commit_buckets = {7};
  report.stuck_count = 1;
  report.parked_count = 2;
  report.busiest = {{id, "", 60, ""}, {id + "2", "", 1, ""}};
  report.slowest = {{"hex:" + id, id, static_cast<std::uint64_t>(seconds * 1e9), "(int)"}};
  report.parked = {{id, "", 0, "crashed"}};
  return {{report}};
}

survey<host_report> two_of_three_hosts() {
  return {{{"a", report_with("anna", 10'000, 0.75)}, {"b", report_with("bert", 2000, 60)}},
          {{"c", {errc::timeout, "no response"}}}};
}

} // namespace

BOOST_AUTO_TEST_SUITE(report_json)

BOOST_AUTO_TEST_CASE(merges_rates_latencies_and_rankings_of_all_hosts) {
  BOOST_TEST(top_json(two_of_three_hosts(), 2) == json::parse(R"json({
    "types": [{
      "type": "user", "requests_per_second": 60, "failures_per_second": {"expired": 6},
      "retries_per_second": 12,
      "mailbox_seconds": null, "handler_seconds": {"p50": 1, "p99": 10}, "commit_seconds": null,
      "stuck": 2, "parked": 4,
      "busiest": [{"id": "bert", "host": "b", "per_second": 30},
                  {"id": "anna", "host": "a", "per_second": 6}],
      "slowest": [{"id": "hex:bert", "label": "bert", "host": "b", "seconds": 60, "message": "(int)"},
                  {"id": "hex:anna", "label": "anna", "host": "a", "seconds": 0.75, "message": "(int)"}],
      "largest": []}],
    "missing": [{"host": "c", "reason": "no response"}]})json"));
}

BOOST_AUTO_TEST_CASE(ranks_an_entity_once_although_several_hosts_have_run_it) {
  auto reports = two_of_three_hosts();
  auto& first = reports.responses.at("a").types.front();
  auto& second = reports.responses.at("b").types.front();
  first.busiest = {{"other", "", 50, ""}, {"order", "", 40, ""}};
  second.busiest = {{"order", "", 4, ""}};
  first.slowest = {{"order", "", 1'000'000'000, "(add)"}};
  second.slowest = {{"order", "", 2'000'000'000, "(checkout)"}};
  first.largest = {{"order", "", 47, ""}, {"", "(a long id)", 9, ""}};
  second.largest = {{"order", "", 30, ""}, {"", "(a long id)", 8, ""}};
  const auto top = top_json(reports, 3)["types"][0];
  BOOST_TEST(top["busiest"] == json::parse(R"([{"id": "order", "host": "a", "per_second": 6},
                                               {"id": "other", "host": "a", "per_second": 5}])"));
  BOOST_TEST(top["slowest"] == json::parse(R"json([
    {"id": "order", "host": "b", "seconds": 2, "message": "(checkout)"}])json"));
  BOOST_TEST(top["largest"] == json::parse(R"json([
    {"id": "order", "host": "a", "bytes": 47},
    {"id": "", "label": "(a long id)", "host": "a", "bytes": 9},
    {"id": "", "label": "(a long id)", "host": "b", "bytes": 8}])json"));
}

BOOST_AUTO_TEST_CASE(lists_parked_entities_and_counts_those_that_were_left_out) {
  const auto parked = parked_json(two_of_three_hosts());
  BOOST_TEST(parked["entities"].at(1)
             == (json{{"type", "user"}, {"id", "bert"}, {"host", "b"}, {"reason", "crashed"}}));
  BOOST_TEST(parked["total"] == 4);
  BOOST_TEST(resumed_json({{{"a", {1}}, {"b", {2}}}, {}})["resumed"] == 3);
}

BOOST_AUTO_TEST_CASE(omits_the_attempts_of_a_previous_owner_from_the_running_calls) {
  survey<calls_response> hosts;
  detail::queue_status queue{"loan", "hex:calls:move", "transaction", "move"};
  queue.calls.running = 256;
  hosts.responses["previous"].queues = {queue};
  queue.calls.open = 400;
  hosts.responses["owner"].queues = {queue};
  const auto row = calls_json(hosts, {})["calls"].at(0);
  BOOST_TEST((row["open"] == 400 && row["running"] == 256 && row["host"] == "owner"), row);
}

BOOST_AUTO_TEST_CASE(a_host_says_whether_its_problem_is_the_store) {
  std::vector<entity_census> hosts(2);
  hosts[1].is_store_problem = true;
  const auto listed = entity_hosts_json(hosts);
  BOOST_TEST(!listed.at(0).at("is_store_problem").get<bool>());
  BOOST_TEST(listed.at(1).at("is_store_problem").get<bool>());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
