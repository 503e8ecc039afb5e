// `in-partition=auto`: which entity types stop in a minority, and how a new cluster starts.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/membership/bootstrap_pause.hpp"
#include "caf_gossip/membership/members/vote.hpp"
#include "caf_gossip/membership/partition_rule.hpp"
#include "caf_gossip/node_messages.hpp"
#include "tests/actors/entities/majority_fixture.hpp"
#include "tests/support/table_store.hpp"

namespace caf_gossip::test {

namespace {

struct scratch : transient_state {
  int total = 0;
};

caf::behavior make_scratch(caf::stateful_actor<scratch>* self, const std::string&) {
  return {[self](int more) { return compat::state_of(self).total += more; }};
}

bool has_part(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

struct default_nodes : entity_fixture {
  void isolate_third() {
    world.advance(5s);
    cut_off(2);
    world.advance(60s);
  }

  bool does_anybody_vote() {
    return std::ranges::any_of(facade(0).snapshot()->members,
                               [](const auto& member) { return vote_of(member.rec).has_value(); });
  }

  void expect_refusal() {
    const auto reason = failure(2, caf::make_message(name(1), 1));
    BOOST_TEST(not_delivered(reason));
    const auto text = from_caf(reason).text;
    BOOST_TEST(has_part(text, "'a' at 127.0.0.1:5000, 'b' at 127.0.0.1:5001"), text);
    BOOST_TEST(has_part(text, "gossipctl remove-voter"), text);
  }
};

/// Nodes that register their types before they start.
struct cold_nodes {
  void start(settings options, std::chrono::milliseconds wait) {
    options.emplace_back("actors-enabled", caf::config_value{true});
    options.emplace_back("seeds", caf::config_value{seeds});
    auto& node = world.add("n" + std::to_string(nodes.size()), options);
    nodes.push_back(&node);
    users.push_back(node.facade().entities<std::string>("user", count_for, {.wait = wait}).value());
    bosses.push_back(node.facade()
                         .singleton("boss", spawn_boss, {.settle = 1ms, .waiting = {.wait = wait}})
                         .value());
    BOOST_REQUIRE(node.start().code() == errc::none);
  }

  bool advance_to(bootstrap_wait stage) {
    return world.advance_until(
        [&] { return bootstrap_wait_of(*nodes[0]->facade().snapshot()) == stage; }, 30s);
  }

  /// Both an entity and the singleton refuse after the `wait` of 1 s.
  void expect_refusals(std::size_t node, const std::string& part) {
    std::vector<answer<int>> results;
    for (int i = 0; i < 10; ++i)
      results.push_back(nodes[node]->ask<int>(users[node], entity_fixture::name(i), 1));
    const auto singleton = nodes[node]->ask<void>(bosses[node], 1);
    world.advance(1100ms);
    for (const auto& result : results)
      BOOST_TEST(has_part(result.text(), part), result.text());
    BOOST_TEST(has_part(singleton.text(), part), singleton.text());
  }

  deterministic_actors world;
  std::vector<std::string> seeds{to_string(deterministic_actors::at(0))};
  std::vector<caf::actor> bosses;
  std::vector<virtual_node*> nodes;
  std::vector<caf::actor> users;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(default_strategy, default_nodes)

BOOST_AUTO_TEST_CASE(stops_states_in_memory_on_the_smaller_side) {
  run_on_all();
  isolate_third();
  expect_refusal();
  BOOST_TEST(add(0, name(1)) == 1);
  reconnect(2);
  world.advance(60s);
  BOOST_TEST(add(2, name(1)) == 2);
}

BOOST_AUTO_TEST_CASE(blames_the_network_until_an_isolated_node_has_lost_the_others) {
  run_on_all();
  const auto boss = facade(2).singleton("boss", spawn_boss).value();
  world.advance(5s);
  cut_off(2);
  world.advance(15s);
  const auto entity = nodes[2]->ask<int>(users[2], name(1), 1);
  const auto singleton = nodes[2]->ask<void>(boss, 1);
  world.advance(6s);
  for (const auto& text : {entity.text(), singleton.text()})
    BOOST_TEST(has_part(text, "hears no other member; check its network"), text);
}

BOOST_AUTO_TEST_CASE(resumes_on_the_last_survivor_after_the_command_of_the_refusal) {
  run_on_all({.copies = 2});
  const auto boss = facade(2).singleton("boss", spawn_boss).value();
  BOOST_TEST(add(0, name(1)) == 1);
  isolate_third();
  expect_refusal();
  for (const std::size_t lost : {0U, 1U})
    nodes[2]->ask<void>(nodes[2]->owner().membership(), remove_voter{nodes[lost]->where()});
  world.advance(5s);
  // The removed hosts may have changed the state while this node was cut off.
  BOOST_TEST(has_part(from_caf(failure(2, caf::make_message(name(1), 1))).text,
                      "`gossipctl entities accept-loss user`"));
  BOOST_TEST(facade(2).accept_loss("user").value() == shard_count);
  world.advance(5s);
  BOOST_TEST(add(2, name(1)) == 2);
  BOOST_TEST(nodes[2]->ask<void>(boss, 1).code() == errc::none);
}

BOOST_AUTO_TEST_CASE(stops_write_behind_on_the_smaller_side) {
  run_on_all({.store = std::make_shared<table_store>(), .save_after = 1s});
  isolate_third();
  expect_refusal();
}

BOOST_AUTO_TEST_CASE(runs_write_through_on_both_sides_without_votes) {
  run_on_all({.store = std::make_shared<table_store>()});
  isolate_third();
  BOOST_TEST(add(2, name(1)) == 1);
  BOOST_TEST(add(0, name(2)) == 1);
  BOOST_TEST(!does_anybody_vote());
}

BOOST_AUTO_TEST_CASE(runs_transient_states_on_both_sides_without_votes) {
  for (std::size_t node = 0; node < 3; ++node)
    users[node] = facade(node).entities<std::string>("user", make_scratch).value();
  isolate_third();
  BOOST_TEST(add(2, name(1)) == 1);
  BOOST_TEST(add(0, name(1)) == 1);
  BOOST_TEST(!does_anybody_vote());
}

BOOST_AUTO_TEST_CASE(resolves_each_type_on_its_own) {
  run_on_all();
  const entity_options stored{.store = std::make_shared<table_store>()};
  const auto guests = facade(2).entities<std::string>("guest", count_for, stored).value();
  isolate_third();
  expect_refusal();
  BOOST_TEST(nodes[2]->ask<int>(guests, name(1), 1).value() == 1);
}

BOOST_AUTO_TEST_CASE(holds_a_returning_host_whose_majority_lacks_the_type) {
  run_on(1);
  run_on(2);
  world.advance(5s);
  BOOST_TEST(add(2, name(1)) == 1);
  isolate_third();
  BOOST_TEST(add(1, name(1)) == 2);
  reconnect(2);
  cut_off(1);
  world.wires->silent.insert(nodes[1]->sys().node());
  world.advance(60s);
  const auto reason = failure(2, caf::make_message(name(1), 1));
  BOOST_TEST(not_delivered(reason));
  BOOST_TEST(has_part(from_caf(reason).text, "the hosts that had the newest states"));
  reconnect(1);
  world.wires->silent.clear();
  world.advance(60s);
  BOOST_TEST(add(2, name(1)) == 3);
}

BOOST_AUTO_TEST_CASE(neither_stops_a_sender_nor_makes_it_vote) {
  run_on(2, {.store = std::make_shared<table_store>()});
  users[0] = facade(0).entities<std::string>("user").value();
  world.advance(5s);
  BOOST_TEST(add(0, name(1)) == 1);
  BOOST_TEST(!does_anybody_vote());
}

BOOST_AUTO_TEST_CASE(names_the_lost_voters_to_the_caller_of_a_singleton) {
  const auto boss = facade(2).singleton("boss", spawn_boss).value();
  isolate_third();
  const auto result = nodes[2]->ask<void>(boss, 1);
  world.advance(6s);
  BOOST_TEST(has_part(result.text(), "'a' at 127.0.0.1:5000"), result.text());
  BOOST_TEST(has_part(result.text(), "gossipctl remove-voter"), result.text());
}

BOOST_FIXTURE_TEST_CASE(takes_over_from_hosts_with_the_old_defaults, everybody_fixture) {
  run_on_all({.copies = 0});
  int total = 0;
  const auto add_to_all = [&](std::size_t node) {
    world.advance(5s);
    ++total;
    for (int i = 0; i < 60; ++i)
      BOOST_TEST(add(node, name(i)) == total);
  };
  add_to_all(0);
  for (std::size_t old = 0; old < 3; ++old) {
    const auto current = nodes.size();
    auto& node =
        world.add("new-" + std::to_string(old),
                  {{"actors-enabled", caf::config_value{true}},
                   {"seeds", caf::config_value{std::vector{to_string(nodes.back()->where())}}}});
    nodes.push_back(&node);
    users.push_back(node.facade().entities<std::string>("user", count_for).value());
    BOOST_REQUIRE(node.start().code() == errc::none);
    add_to_all(current);
    const auto left = nodes[old]->stop();
    add_to_all(current);
    BOOST_TEST(left.code() == errc::none, left.text());
  }
}

BOOST_FIXTURE_TEST_CASE(does_not_count_the_wait_for_survivors_against_wait, cold_nodes) {
  start({}, 300ms);
  start({}, 300ms);
  BOOST_REQUIRE(advance_to(bootstrap_wait::timed));
  std::vector<answer<int>> results;
  for (int i = 0; i < 20; ++i)
    results.push_back(nodes[0]->ask<int>(users[0], entity_fixture::name(i), 1));
  const auto singleton = nodes[1]->ask<void>(bosses[1], 1);
  world.advance(350ms);
  for (int i = 20; i < 40; ++i)
    results.push_back(nodes[0]->ask<int>(users[0], entity_fixture::name(i), 1));
  BOOST_TEST(!results.front().arrived());
  BOOST_TEST(!singleton.arrived());
  world.advance(10s);
  for (const auto& result : results)
    BOOST_TEST(result.code() == errc::none, result.text());
  BOOST_TEST(singleton.code() == errc::none, singleton.text());
}

BOOST_FIXTURE_TEST_CASE(refuses_after_wait_while_members_are_missing, cold_nodes) {
  for (std::size_t node = 0; node < 2; ++node) {
    start({{"bootstrap-expect", caf::config_value{3}}}, 1s);
    world.advance(5s);
    expect_refusals(node, "fewer members than gossip.bootstrap-expect");
  }
}

BOOST_FIXTURE_TEST_CASE(refuses_after_wait_while_a_seed_is_silent, cold_nodes) {
  const auto silent = deterministic_actors::at(9);
  world.network.cut(deterministic_actors::at(0), silent);
  seeds.push_back(to_string(silent));
  start({}, 1s);
  BOOST_REQUIRE(advance_to(bootstrap_wait::open_ended));
  world.advance(1s);
  expect_refusals(0, "`gossipctl remove-voter " + to_string(silent) + "`");
  seeds.pop_back();
  start({}, 1s);
  world.advance(5s);
  for (const std::size_t node : {0U, 1U})
    expect_refusals(node, "does not respond, so an older cluster may still run");
  world.network.mend(deterministic_actors::at(0), silent);
  world.advance(10s);
  BOOST_TEST(nodes[1]->ask<int>(users[1], "anna", 1).value() == 1);
}

BOOST_AUTO_TEST_CASE(limits_the_pause_of_a_bootstrap_that_never_ends) {
  caf_gossip::detail::bootstrap_pause pause;
  const time_point begin{1h};
  auto now = begin;
  for (; now < begin + 5min; now += 1s) {
    pause.update(bootstrap_wait::timed, now);
    pause.update(bootstrap_wait::open_ended, now + 500ms);
  }
  BOOST_TEST((pause.earliest_expiry(5s, now) == begin + 35s));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
