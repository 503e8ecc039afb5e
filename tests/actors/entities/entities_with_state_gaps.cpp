// Entities and singletons under `majority`, on a node that knows the actors of too few voters.
#include <string>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/state/store/key.hpp"
#include "tests/actors/entities/majority_fixture.hpp"

namespace caf_gossip::test {

namespace {

void keep_only_heartbeats(net::outbound& frame) {
  auto* payload = std::get_if<state_payload>(&frame.message.body);
  gossip_state* state = nullptr;
  if (auto* request = std::get_if<gossip_request>(payload))
    state = &request->state;
  else if (auto* response = std::get_if<gossip_response>(payload);
           response != nullptr && response->state)
    state = &*response->state;
  if (state != nullptr)
    for (auto& [id, member] : state->members)
      std::erase_if(member.entries, [](const auto& entry) { return entry.first != heartbeat_key; });
}

/// Node 2 has the votes of the others, but not their shared state.
struct stateless_minority : majority_fixture {
  void write_entities() {
    world.advance(2s);
    for (int id = 0; id < 20; ++id)
      BOOST_TEST(add(0, name(id)) == 1);
  }

  void write_and_withhold_states() {
    write_entities();
    for (const std::size_t node : {0U, 1U})
      nodes[node]->network().rewrite = [minority = nodes[2]->where()](net::outbound& frame) {
        if (frame.target == minority)
          keep_only_heartbeats(frame);
      };
  }

  /// Node 2 keeps its members, because it misses none of them.
  void rejoin() {
    const auto incarnation = facade(2).self().incarnation;
    nodes[0]->ask<void>(nodes[0]->owner().membership(), down_member{nodes[2]->where()});
    world.advance(90s);
    BOOST_REQUIRE(facade(2).self().incarnation > incarnation);
  }

  void block_majority() {
    write_entities();
    blocked = {facade(0).self().id, facade(1).self().id};
    BOOST_REQUIRE(facade(2).block_members(blocked).has_value());
    world.advance(3s);
  }

  /// Writes through both sides, and then lets the states through.
  void expect_no_lost_write(duration recovery = 40s) {
    std::vector<int> acknowledged(20, 1);
    for (const std::size_t node : {2U, 0U})
      for (int id = 0; auto& count : acknowledged) {
        const auto response = nodes[node]->ask<int>(users[node], name(id++), 1);
        world.advance(300ms);
        if (response.arrived() && response.code() == errc::none)
          BOOST_TEST(response.value() >= ++count);
      }
    BOOST_TEST(facade(2).entities_of().value().back().problem.starts_with("this node lacks"));
    for (const auto& member : blocked)
      BOOST_REQUIRE(facade(2).unblock_member(member).has_value());
    for (auto* node : nodes)
      node->network().rewrite = nullptr;
    world.advance(recovery);
    for (int id = 0; const auto count : acknowledged)
      BOOST_TEST(add(2, name(id++)) > count);
    BOOST_TEST(facade(2).entities_of().value().back().problem == "");
  }

  /// Withheld entries were acknowledged, so only anti-entropy brings them, which has backed off.
  static constexpr duration repair_delay = 150s;

  std::vector<node_id> blocked;
};

} // namespace

BOOST_AUTO_TEST_SUITE(entities_with_state_gaps)

BOOST_FIXTURE_TEST_CASE(lose_no_write_if_a_host_loses_the_state_of_the_majority,
                        stateless_minority) {
  run_on_all({.copies = 1});
  block_majority();
  expect_no_lost_write();
}

BOOST_FIXTURE_TEST_CASE(lose_no_write_if_a_host_starts_without_that_state, stateless_minority) {
  run_on(0, {.copies = 1});
  run_on(1, {.copies = 1});
  block_majority();
  run_on(2, {.copies = 1});
  expect_no_lost_write();
}

BOOST_FIXTURE_TEST_CASE(and_singletons_start_no_second_instance_without_it, stateless_minority) {
  run_on_all();
  for (const std::size_t node : {0U, 2U})
    BOOST_REQUIRE(facade(node).singleton("boss", spawn_boss).has_value());
  block_majority();
  world.advance(10s);
  BOOST_TEST(facade(0).find("boss").has_value());
  BOOST_TEST(!facade(2).find("boss").has_value());
}

BOOST_FIXTURE_TEST_CASE(run_beside_a_majority_of_members_without_actors, majority_fixture) {
  for (int added = 0; added < 4; ++added, world.advance(1s))
    started_nodes::add({{"actors-enabled", caf::config_value{false}}});
  for (std::size_t node = 0; node < 3; ++node)
    run_on(node, {.copies = 1});
  world.advance(1s);
  BOOST_TEST(add(2, name(1)) == 1);
}

BOOST_FIXTURE_TEST_CASE(lose_no_write_if_a_rejoin_brings_only_heartbeats, stateless_minority) {
  run_on_all({.copies = 1});
  write_and_withhold_states();
  rejoin();
  expect_no_lost_write(repair_delay);
}

BOOST_FIXTURE_TEST_CASE(lose_no_write_if_a_healed_partition_brings_only_heartbeats,
                        stateless_minority) {
  run_on_all({.copies = 1});
  write_and_withhold_states();
  cut_off(2);
  world.advance(30s);
  reconnect(2);
  world.advance(90s);
  expect_no_lost_write(repair_delay);
}

BOOST_FIXTURE_TEST_CASE(and_singletons_start_no_second_instance_on_heartbeats, stateless_minority) {
  run_on_all();
  BOOST_REQUIRE(facade(0).singleton("boss", spawn_boss).has_value());
  write_and_withhold_states();
  rejoin();
  BOOST_REQUIRE(facade(2).singleton("boss", spawn_boss).has_value());
  world.advance(30s);
  BOOST_TEST(facade(0).find("boss").has_value());
  BOOST_TEST(!facade(2).find("boss").has_value());
}

BOOST_FIXTURE_TEST_CASE(stop_in_a_minority_that_also_lacks_states, stateless_minority) {
  for (int added = 0; added < 2; ++added, world.advance(1s))
    started_nodes::add({{"actors-enabled", caf::config_value{true}}});
  run_on_all({.copies = 1});
  block_majority();
  const auto events = nodes[2]->subscribed();
  cut_off(1);
  cut_off(2);
  world.network.mend(nodes[1]->where(), nodes[2]->where());
  world.network.mend(nodes[2]->where(), nodes[1]->where());
  world.advance(30s);
  BOOST_TEST(facade(2).members().size() == 2U);
  BOOST_TEST(events.told<side_changed>().size() == 1U);
}

BOOST_FIXTURE_TEST_CASE(start_while_most_voters_drain_before_they_leave, majority_fixture) {
  counting_actor silent;
  const auto callee = silent.in(*nodes[0]);
  BOOST_REQUIRE(facade(0).publish("silent", callee).has_value());
  world.advance(1s);
  for (const std::size_t node : {1U, 2U}) {
    nodes[node]->ask<int>(facade(node).find("silent").value(), std::string{"delays the leave"});
    nodes[node]->stop();
  }
  run_on(0);
  world.advance(300ms);
  BOOST_TEST(facade(0).members().size() == 3U);
  BOOST_TEST(add(0, name(1)) == 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
