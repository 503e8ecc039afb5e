#include "actors/entities/admin/entity_findings.hpp"

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/messages/inspection_messages.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip::test {

namespace {

using texts = std::vector<std::string>;

texts read(const entity_reports& reports) {
  texts result;
  for (const auto& found : caf_gossip::entity_findings(reports))
    result.push_back(found.what);
  return result;
}

entity_census host_of(const std::string& type, const node_id& member) {
  entity_census host;
  host.kind = type;
  host.member = member;
  return host;
}

} // namespace

BOOST_AUTO_TEST_SUITE(entity_findings)

BOOST_AUTO_TEST_CASE(reports_conditions_of_entities_while_they_last_and_counters_once) {
  auto host = host_of("user", "a");
  host.unsaved = 9;
  BOOST_TEST(read({{host}}) == texts{}, "write-behind always has some");
  const auto before = host;
  host.store_failures = 1;
  host.store_conflicts = 2;
  host.dropped = 3;
  const std::string prefix = "entity type user on a: ";
  BOOST_TEST(read({{host}, {before}})
             == (texts{prefix + "1 store calls or rows failed since the last check, in the store",
                       prefix + "2 write conflicts since the last check",
                       prefix + "3 messages were dropped since the last check"}));
  BOOST_TEST(read({.hosts = {host}, .old_errors = {host}}) == texts{});
  BOOST_TEST(read({.hosts = {host}, .before = {before}, .old_errors = {host}}).size() == 3U);
  auto restarted = before;
  restarted.dropped = 1;
  BOOST_TEST(read({{restarted}, {host}})
             == texts{prefix + "1 messages were dropped since the last check"});
  host.unreadable = 5;
  host.overdue_reminders = 6;
  host.stalled_shards = 7;
  const auto unreadable = prefix + "5 states cannot be read";
  BOOST_TEST(
      read({{host}, {host}})
      == (texts{unreadable, prefix + "6 reminders are overdue", prefix + "7 shards are stalled"}));
  host.store_delay_ms = 4000;
  BOOST_TEST(read({{host}, {host}})
             == (texts{prefix + "a call to the store takes 4 s or more; 9 states are not saved",
                       unreadable}));
  host.problem = "the database is away";
  host.store_failing = 1;
  BOOST_TEST(read({{host}, {host}})
             == (texts{prefix + "the database is away; 9 states are not saved", unreadable}));
}

BOOST_AUTO_TEST_CASE(the_findings_of_0_8_0_get_their_entities_from_their_texts) {
  using ids = std::set<std::string>;
  const auto entities_of = [](const std::string& text) {
    const std::vector<std::map<std::string, std::string>> released{
        {{"what", text}, {"advice", "y"}, {"topic", "other"}}};
    return findings_in(to_bytes(released).value()).value().at(0).entities;
  };
  BOOST_TEST((entities_of(R"(entity "a \"b\": c": its handler has failed)") == ids{R"(a "b": c)"}));
  BOOST_TEST((entities_of("parked, for example to entity -7; entity 12 has a backlog")
              == ids{"-7", "12"}));
  BOOST_TEST(entities_of("no reminder fires, and no entity is reactivated").empty());
}

BOOST_AUTO_TEST_CASE(a_merged_finding_lists_the_entities_of_the_text_that_it_keeps) {
  entity_reports reports;
  for (const std::string id : {"7", "12"})
    reports.published.push_back({.what = "entity " + id + ": x",
                                 .advice = "y",
                                 .cause = "x",
                                 .types = {"user"},
                                 .hosts = {"a"},
                                 .entities = {id}});
  auto host = host_of("cart", "a");
  host.problem = "x; the row of the entity 3 fails";
  host.is_store_problem = true;
  host.store_failures = 1;
  reports.hosts = {host};
  std::vector<std::string> ids;
  for (const auto& found : caf_gossip::entity_findings(reports))
    ids.insert(ids.end(), found.entities.begin(), found.entities.end());
  BOOST_TEST((ids == std::vector<std::string>{"3", "12"}));
}

BOOST_AUTO_TEST_CASE(a_host_blames_the_store_whatever_its_text_says) {
  const auto source_of = [](const std::string& problem, bool is_store_problem) {
    auto host = host_of("user", "a");
    host.problem = problem;
    host.is_store_problem = is_store_problem;
    host = decode_stats(encode_stats(host)).value();
    BOOST_TEST(host.problem == problem);
    host.store_failures = 1;
    return problem_source_of(host);
  };
  BOOST_TEST((source_of("x", true) == problem_source::store));
  BOOST_TEST((source_of("x has failed: y", false) == problem_source::other));
}

BOOST_AUTO_TEST_CASE(tells_databases_apart_and_limits_the_names_of_many_hosts) {
  entity_reports reports;
  for (const auto* type : {"cart", "order", "service:card"}) {
    const std::string database = type == std::string{"cart"} ? "red" : "blue";
    reports.profiles[type] = {"", store_kind::conditional, database, database};
    for (int number = 10; number < 40; ++number) {
      auto& host = reports.hosts.emplace_back(host_of(type, std::to_string(number)));
      host.store_failing = 1;
      host.problem = database + " has failed: refused";
    }
  }
  const std::string hosts = " on 10, 11, 12, 13, 14, 15 and 24 more: ";
  BOOST_TEST(read(reports)
             == (texts{"entity type cart" + hosts + "red has failed: refused",
                       "entity type order and service card" + hosts + "blue has failed: refused"}));
}

BOOST_AUTO_TEST_CASE(merges_the_hosts_of_one_cause_and_adds_rate_and_age) {
  auto stats = host_of("order", "a");
  stats.inbox_messages = 2;
  stats.delivered_per_minute = 45;
  entity_reports reports{{stats, stats, stats}};
  reports.hosts[0].inbox_age_seconds = 70;
  reports.hosts[2].kind = "cart";
  const auto add = [&](const char* type, const char* host, finding found) {
    found.types = {type};
    found.hosts = {host};
    reports.published.push_back(std::move(found));
  };
  add("order", "a", {"late", "", "late"});
  add("order", "b", {"late to 7", "", "late"});
  add("order", "a", {"scan", "", "scan"});
  add("cart", "a", {"late", "", "late"});
  add("order", "a", {"stuck", ""});
  for (const auto* type : {"cart", "order"})
    add(type, "b", {.what = "paused", .advice = "", .topic = finding_topic::paused_wakeups});
  reports.feeds.push_back(
      {.type = "order", .head = 5, .followers = {{"sum", "order", "cart", 0, 60, 2}}});
  const std::string figures = " (in all: 4 waiting, oldest 70 s, 0 parked, 1.5 delivered/s)";
  const auto merged = read(reports);
  BOOST_REQUIRE_EQUAL(merged.size(), 5U);
  BOOST_TEST(merged[0] == "entity type order on a, b: late to 7" + figures);
  BOOST_TEST(merged[1] == "entity type order on a: scan" + figures);
  BOOST_TEST(merged[2].starts_with("entity type cart on a: late; follower 'sum' lags by 5"));
  BOOST_TEST(merged[3] == "entity type order on a: stuck");
  BOOST_TEST(merged[4] == "entity types cart, order on b: paused; 6 durable messages wait too");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
