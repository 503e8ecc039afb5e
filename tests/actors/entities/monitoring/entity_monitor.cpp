/// The test plays the activations on node "a", and reads the findings on node "b".
#include "actors/entities/monitoring/entity_monitor.hpp"

#include <algorithm>
#include <cstdint>
#include <list>
#include <set>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/admin/entity_findings.hpp"
#include "actors/entities/admin/entity_metrics.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/monitoring/region_reports.hpp"
#include "seam/mailbox.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

namespace {

using texts = std::vector<std::string>;
using monitor_type = caf_gossip::entity_monitor;

compat::message_signature sample_signature() {
  const auto message = caf::make_message(caf::tick_atom{}, 1.5);
  return compat::signature_of(compat::make_element(nullptr, {}, message)->content());
}

entity_kind_type printing_type() {
  entity_kind_type type;
  type.print_key = [](const std::string& key) { return key; };
  return type;
}

struct monitored_nodes : two_nodes {
  struct activation {
    std::string key;
    monitor_type::probe probe{key};
  };

  void turn(const std::string& key, duration length, monitor_type::turn_sample sample = {1ms}) {
    activation entity{key};
    monitor.begin_turn(entity.probe, message, world.now() - length);
    monitor.end_turn(entity.probe, sample, world.now());
  }

  void fail(request_failure kind, int count, const std::string& text) {
    for (int i = 0; i < count; ++i)
      monitor.count_failure(kind, "e" + std::to_string(i), text, &message);
  }

  /// Ticks twice a second.
  void run(duration span) {
    auto node = facade(0);
    for (const auto end = world.now() + span; world.now() < end; world.advance(500ms))
      wants_ticks = monitor.tick(node, notices, world.now());
  }

  texts findings() {
    texts result;
    for (const auto& found : published_entity_findings(facade(1)))
      result.push_back(found.what + " -> " + found.advice);
    return result;
  }

  bool has_finding(const std::string& text) {
    return std::ranges::any_of(findings(),
                               [&](const auto& found) { return mentions(found, text); });
  }

  /// The sequence number of the published findings; 0 without findings.
  std::uint64_t last_update() {
    const auto entries = nodes[0]->owner().state()->read([](const gossiper& core) {
      return core.read_updates(std::string{entity_faults_key}, false);
    });
    return entries.empty() ? 0 : entries.front().sequence_number;
  }

  texts logged() {
    world.settle();
    texts result;
    for (const auto& event : log.told<gossip_input_refused>())
      result.push_back(event.reason);
    return result;
  }

  const std::string name = "user";
  const entity_kind_type type = printing_type();
  const entity_config config{};
  region_reports reports{nodes[0]->sys(), name, type, config};
  monitor_type monitor{nodes[0]->sys(), name, reports, false};
  host_notices notices;
  const compat::message_signature message = sample_signature();
  const std::string message_text = compat::to_text(nodes[0]->sys(), message);
  recorder log = nodes[0]->subscribed();
  bool wants_ticks = false;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(entity_monitor, monitored_nodes)

BOOST_AUTO_TEST_CASE(gossips_and_logs_nothing_on_a_healthy_busy_host) {
  for (int second = 0; second < 30; ++second) {
    for (int i = 0; i < 100; ++i)
      turn("e" + std::to_string(i), 900ms, {2s});
    fail(request_failure::application_error, 20, "insufficient funds");
    fail(request_failure::unavailable, 3, "migrating");
    run(1s);
    BOOST_TEST(last_update() == 0U);
  }
  BOOST_TEST(logged() == texts{});
  BOOST_TEST(!wants_ticks);
}

BOOST_AUTO_TEST_CASE(keeps_totals_while_recent_counters_expire) {
  turn("anna", 3ms);
  turn("anna", 3ms, {});
  monitor.note_commit(20ms, world.now());
  fail(request_failure::overloaded, 2, "");
  fail(request_failure::application_error, 1, "");
  world.advance(10s);
  BOOST_TEST(monitor.measure(world.now()).recent.requests == 3U, "one turn, and two were shed");
  world.advance(1h);
  const auto measured = monitor.measure(world.now());
  BOOST_TEST(measured.recent.requests == 0U);
  const auto text = entity_metrics_text({}, {}, {{name, measured.total, 4, 5}});
  for (const std::string line :
       {R"(requests_total{type="user"} 3)", R"(failures_total{type="user",cause="overloaded"} 2)",
        R"(failures_total{type="user",cause="application_error"} 1)",
        R"(failures_total{type="user",cause="parked"} 0)",
        R"(mailbox_seconds_bucket{type="user",le="0.001"} 1)",
        R"(handler_seconds_bucket{type="user",le="0.0025"} 0)",
        R"(handler_seconds_bucket{type="user",le="0.005"} 2)",
        R"(commit_seconds_sum{type="user"} 0.02)", R"(stuck{type="user"} 4)",
        R"(parked{type="user"} 5)"})
    BOOST_TEST(mentions(text, "\ncaf_gossip_entities_" + line + "\n"), line);
}

BOOST_AUTO_TEST_CASE(ranks_recent_entities_among_thousands) {
  for (int i = 0; i < 3000; ++i) {
    turn("e" + std::to_string(i), 1ms, {1ms, false, 10});
    if (i % 10 == 0)
      turn("busy", 1ms);
    if (i == 1000)
      turn("slow", 80ms);
    if (i == 2000)
      turn("large", 1ms, {1ms, false, 5000});
  }
  world.advance(30s);
  turn("slow", 5ms);
  const auto top = monitor.rank(2, world.now());
  BOOST_TEST(top.busiest.size() == 2U);
  BOOST_TEST((top.busiest.at(0).key == "busy" && top.busiest.at(0).value == 300U));
  BOOST_TEST((top.slowest.at(0).key == "slow" && top.slowest.at(0).value == 80'000'000U));
  BOOST_TEST((top.largest.at(0).key == "large" && top.largest.at(0).value == 5000U));
  const auto later = monitor.rank(2, world.now() + 1min);
  BOOST_TEST((later.busiest.empty() && later.slowest.empty() && !later.largest.empty()));
}

BOOST_AUTO_TEST_CASE(names_a_stuck_handler_until_it_returns) {
  BOOST_TEST((mentions(message_text, "tick") && mentions(message_text, "double")), message_text);
  activation entity{"anna"};
  monitor.begin_turn(entity.probe, message, world.now());
  run(4s);
  BOOST_TEST((findings().empty() && wants_ticks));
  run(3s);
  const auto text = "stuck: its handler has been running for 5 s or more; message " + message_text;
  BOOST_TEST(
      entity_findings({.hosts = {}, .published = published_entity_findings(facade(1))}).at(0).what
      == "entity type user on a: entity anna: " + text);
  BOOST_TEST(monitor.rank(1, world.now()).slowest.at(0).value == 7'000'000'000U);
  run(35s);
  const auto before = last_update();
  run(30s);
  BOOST_TEST((last_update() == before && has_finding("for 40 s or more")));
  BOOST_TEST(logged() == texts{"entity user anna: " + text});
  monitor.end_turn(entity.probe, {1ms}, world.now());
  run(2s);
  BOOST_TEST((findings().size() == 1U && has_finding("anna: slow: its handler took 72000 ms")));
  run(60s);
  BOOST_TEST((findings().empty() && !wants_ticks));
}

BOOST_AUTO_TEST_CASE(names_blocked_entities_until_they_consume_a_message_or_terminate) {
  std::list<activation> entities(9);
  const auto offer = [&](activation& entity, const monitor_type::turn_sample& sample) {
    monitor.begin_turn(entity.probe, message, world.now());
    monitor.end_turn(entity.probe, sample, world.now());
  };
  activation oldest{"oldest"};
  offer(oldest, {1ms, true, 0, 1});
  run(1s);
  for (auto& entity : entities)
    offer(entity, {1ms, true, 0, 1});
  run(3s);
  offer(oldest, {std::nullopt, false, 0, 1});
  offer(oldest, {4s, true, 0, 2});
  run(4s);
  BOOST_TEST(monitor.stuck_count(world.now()) == 10U);
  BOOST_TEST(mentions(findings().at(0), "entity oldest: stuck: it awaits a response"));
  BOOST_TEST((findings().size() == 4U && has_finding("at least 8 entities are stuck")));
  offer(oldest, {1ms, false, 0, 1});
  monitor.remove(entities.front().probe);
  offer(entities.front(), {1ms, true, 0, 1});
  BOOST_TEST(monitor.stuck_count(world.now() + 1min) == 8U);
  entities.clear();
  run(2s);
  BOOST_TEST(findings() == texts{});
}

BOOST_AUTO_TEST_CASE(limits_the_log_and_the_gossip_of_continuing_failures) {
  fail(request_failure::handler_failed, 100, "boom\n");
  run(2s);
  BOOST_TEST(logged().size() == entity_faults::log_lines_max);
  BOOST_TEST(logged().at(0) == "entity user e0: boom?; message " + message_text);
  BOOST_TEST(findings().size() == entity_faults::named_max);
  BOOST_TEST(has_finding("90 % of recent requests failed in their entity, for example entity"));
  run(9s);
  fail(request_failure::handler_failed, 100, "boom");
  run(1s);
  const auto before = last_update();
  for (int round = 0; round < 20; ++round) {
    fail(request_failure::handler_failed, 100, "boom " + std::to_string(round));
    run(9s);
  }
  BOOST_TEST((last_update() == before));
  BOOST_TEST(mentions(logged().at(5), "(95 similar lines suppressed)"));
  run(90s);
  BOOST_TEST(findings() == texts{});
}

BOOST_AUTO_TEST_CASE(reports_each_kind_of_fault) {
  fail(request_failure::unhandled, 1, "no handler");
  fail(request_failure::mailbox_full, 1, "too many");
  fail(request_failure::expired, 1, "too late");
  turn("queued", 1ms, {4s});
  for (int i = 0; i < 30; ++i)
    turn("refusing", 1ms);
  fail(request_failure::application_error, 20, "card declined");
  notices = {{{"p1", "crashed"}, {"p2", ""}, {"p3", ""}, {"p4", ""}}, true, "staging", false};
  run(2s);
  for (const auto* text :
       {"e0: no handler; message", "e0: too many", "e0: too late", "queued: old queue",
        "-> set entity_options::request_age_max a little below the callers' timeout",
        "entity p1 is parked: crashed", "1 more entities are parked", "wakeups are paused",
        "staging; that cluster fires"})
    BOOST_TEST(has_finding(text), text);
  BOOST_TEST(!has_finding("card declined"));
  BOOST_TEST(logged().size() == 4U);
}

BOOST_AUTO_TEST_CASE(ends_shares_and_queueing_soon_after_their_last_occurrence) {
  fail(request_failure::store_unavailable, 20, "away");
  turn("queued", 1ms, {4s});
  run(9s);
  BOOST_TEST(findings().size() == 2U);
  run(3s);
  BOOST_TEST((findings().empty() && !wants_ticks));
}

BOOST_AUTO_TEST_CASE(reports_shares_that_add_up_to_at_most_all_requests) {
  fail(request_failure::unavailable, 20, "migrating");
  run(2s);
  BOOST_TEST(has_finding("90 % of recent requests reached no host"));
  fail(request_failure::overloaded, 15, "full");
  run(2s);
  BOOST_TEST(has_finding("50 % of recent requests reached no host"));
  BOOST_TEST(has_finding("25 % of recent requests were rejected because of overload"));
  fail(request_failure::handler_failed, 100, "in a timer");
  run(2s);
  BOOST_TEST(has_finding("50 % of recent requests failed in their entity"));
  BOOST_TEST(has_finding(" 5 % of recent requests reached no host"));
}

BOOST_AUTO_TEST_CASE(reports_retries_apart_from_failures_and_only_while_they_last) {
  const error overload{errc::limit_reached, "full"};
  BOOST_TEST((attempt_failure_kind_of(overload, false) == request_failure::overloaded));
  fail(attempt_failure_kind_of(overload, true), 20, "full");
  turn("queued", 1ms, {.mailbox_time = 4s, .is_durable = true});
  run(2s);
  BOOST_TEST(findings().size() == 1U);
  BOOST_TEST(has_finding("90 % of recent attempts are being retried"));
  BOOST_TEST(monitor.measure(world.now()).total.requests == 1U);
  run(2 * monitor_type::counter_period);
  BOOST_TEST(findings() == texts{});
}

BOOST_AUTO_TEST_CASE(leads_to_the_entity_whose_mailbox_is_full) {
  fail(request_failure::mailbox_full, 20, "too many");
  run(2s);
  BOOST_TEST(has_finding("-> find the stuck or flooded entity with `gossipctl top`"));
  BOOST_TEST(!has_finding("add hosts"));
}

BOOST_AUTO_TEST_CASE(lets_doctor_explain_the_overdue_reminders_of_this_host) {
  const auto diagnosed = [&](const std::string& entity_type, const node_id& member) {
    entity_census host;
    host.kind = entity_type;
    host.member = member;
    host.overdue_reminders = 2;
    const auto found = entity_findings({{host}, {}, published_entity_findings(facade(1))}).at(0);
    return found.what + " -> " + found.advice;
  };
  const std::string unexplained = "2 reminders are overdue -> check the store";
  fail(request_failure::handler_failed, 1, "wakeups are paused");
  run(2s);
  BOOST_TEST(mentions(diagnosed(name, "a"), unexplained));
  notices.parked = {{"anna", "crashed"}};
  run(2s);
  BOOST_TEST(mentions(diagnosed(name, "a"), "are parked -> see `gossipctl entities parked`"));
  notices.are_wakeups_paused = true;
  run(2s);
  BOOST_TEST(!mentions(diagnosed(name, "a"), "overdue"), "the pause has its own finding");
  BOOST_TEST(has_finding("no entity is reactivated -> run `gossipctl wakeups"));
  BOOST_TEST(mentions(diagnosed(name, "b"), unexplained));
  BOOST_TEST(mentions(diagnosed("order", "a"), unexplained));
}

BOOST_AUTO_TEST_CASE(does_not_recommend_an_age_limit_that_is_set) {
  monitor_type limited{nodes[0]->sys(), name, reports, true};
  limited.count_failure(request_failure::expired, "anna", "too late", nullptr);
  auto node = facade(0);
  limited.tick(node, {}, world.now());
  world.advance(1s);
  BOOST_TEST((has_finding("anna: too late ->") && !has_finding("request_age_max")));
}

BOOST_AUTO_TEST_CASE(publishes_the_first_findings_if_all_are_too_large) {
  auto node = facade(0);
  publish_entity_findings(node, name, std::vector<finding>(40, {std::string(4000, 'x'), "advice"}));
  world.advance(1s);
  BOOST_TEST(findings().size() == 10U);
}

BOOST_AUTO_TEST_CASE(a_finding_keeps_its_topic_whatever_its_texts_say) {
  using enum finding_topic;
  auto node = facade(0);
  const std::string resume = "fix the handler, and then run `gossipctl entities resume TYPE ID`";
  publish_entity_findings(node, name,
                          {{.what = "x", .advice = "y", .topic = parked_entity},
                           {.what = "x", .advice = "y", .topic = calls},
                           {.what = "calls to x", .advice = resume}});
  world.advance(1s);
  const auto published = published_entity_findings(node);
  BOOST_REQUIRE(published.size() == 3U);
  BOOST_TEST((published[0].topic == parked_entity && published[1].topic == calls
              && published[2].topic == other));
  BOOST_TEST(published[0].advice == "y");
}

BOOST_AUTO_TEST_CASE(a_finding_lists_its_entities_whatever_its_text_says) {
  auto node = facade(0);
  const std::set<std::string> ids{"7", "a b"};
  auto with_long_id = ids;
  with_long_id.emplace(2000, 'x');
  publish_entity_findings(node, name,
                          {{.what = "x", .advice = "y", .entities = with_long_id},
                           {.what = "entity 8: x", .advice = "y"}});
  world.advance(1s);
  const auto published = published_entity_findings(facade(1));
  BOOST_REQUIRE(published.size() == 2U);
  BOOST_TEST((published[0].entities == ids && published[1].entities.empty()));
}

BOOST_AUTO_TEST_CASE(findings_list_an_id_in_the_notation_of_the_routes) {
  notices.parked.emplace_back().key = "a";
  monitor.report_refusal("b", "too large");
  run(2s);
  std::set<std::string> ids;
  for (const auto& found : published_entity_findings(facade(1)))
    ids.insert(found.entities.begin(), found.entities.end());
  BOOST_TEST((ids == std::set<std::string>{"hex:61", "hex:62"}));
}

BOOST_AUTO_TEST_CASE(classifies_errors_by_their_cause_before_their_code) {
  using enum request_failure;
  const auto caused = [](failure_cause cause) {
    return error{errc::limit_reached, "x [unreadable]", cause};
  };
  BOOST_TEST((failure_kind_of(caused(failure_cause::store)) == store_unavailable));
  BOOST_TEST((failure_kind_of(caused(failure_cause::conflict)) == write_conflict));
  BOOST_TEST((failure_kind_of(caused(failure_cause::handler)) == handler_failed));
  BOOST_TEST((failure_kind_of({errc::application_error, ""}) == application_error));
  BOOST_TEST((failure_kind_of({errc::limit_reached, ""}) == overloaded));
  BOOST_TEST((failure_kind_of({errc::timeout, ""}) == unavailable));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
