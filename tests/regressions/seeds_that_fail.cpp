/// Seeds that are down, start again, leave, or are on the other side of a partition.
#include <chrono>
#include <cstdint>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "simulator/simulator.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// The node with the lower number has the lower id.
simulator with_nodes(std::uint32_t count, std::uint64_t seed = 1) {
  simulator result{seed};
  while (result.size() < count)
    result.add();
  return result;
}

bool become_one(simulator& nodes, duration limit) {
  const bool result = nodes.run_until([&] { return nodes.converged(); }, limit);
  for (const auto& violation : nodes.violations())
    BOOST_ERROR(violation);
  return result;
}

/// The first nodes become members without state. Node 0 is their seed.
void start_members(simulator& nodes, std::uint32_t count) {
  nodes.with_state = false;
  for (std::uint32_t number = 0; number < count; ++number)
    nodes.start(number, {0});
  BOOST_REQUIRE(become_one(nodes, 5s));
}

} // namespace

BOOST_AUTO_TEST_SUITE(seeds_that_fail)

BOOST_AUTO_TEST_CASE(the_second_seed_joins_the_node_that_it_has_waited_for) {
  auto nodes = with_nodes(3);
  for (const std::uint32_t number : {0U, 1U})
    nodes.start(number, {2, 1});
  BOOST_TEST(become_one(nodes, 10s), nodes.divergence());
}

BOOST_AUTO_TEST_CASE(the_second_seed_forgets_the_nodes_that_have_come_and_gone) {
  auto nodes = with_nodes(3);
  nodes.start(1, {2, 1});
  for (int i = 0; i < 20; ++i) {
    nodes.start(0, {2, 1});
    nodes.run_for(1s);
    nodes.kill(0);
    nodes.move(0);
    nodes.run_for(7s);
  }
  nodes.start(0, {2, 1});
  BOOST_TEST(become_one(nodes, 10s), nodes.divergence());
}

BOOST_AUTO_TEST_CASE(a_refusal_is_forgotten_when_its_cluster_is_gone) {
  auto nodes = with_nodes(2);
  nodes.cfg.members_max = 1;
  nodes.start(1, {});
  nodes.cfg = {};
  nodes.start(0, {0, 1});
  nodes.run_for(1min);
  nodes.kill(1);
  nodes.run_for(1min);
  BOOST_TEST(!nodes.node(0).membership->is_joined(), "the cluster may go on without that member");
  nodes.start(1, {0, 1});
  BOOST_TEST(become_one(nodes, 10s), nodes.divergence());
}

BOOST_AUTO_TEST_CASE(a_seed_that_admits_nobody_is_not_taken_for_one_that_joins) {
  auto nodes = with_nodes(3);
  nodes.cfg.rejoin_when_declared_dead = false;
  nodes.start(1, {});
  nodes.start(2, {1});
  BOOST_REQUIRE(become_one(nodes, 5s));
  nodes.pause(2, 20s);
  nodes.run_for(21s);
  BOOST_REQUIRE(!nodes.node(2).membership->is_joined());
  nodes.start(0, {2});
  nodes.run_for(1min);
  BOOST_TEST(!nodes.node(0).membership->is_joined());
}

BOOST_AUTO_TEST_CASE(the_larger_side_stays_when_the_seed_is_on_the_other) {
  int renumbered = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    auto nodes = with_nodes(5, seed);
    start_members(nodes, 5);
    const auto larger_side = [&] {
      std::vector<member_ref> result;
      for (const std::uint32_t number : {2U, 3U, 4U})
        result.push_back(nodes.node(number).membership->self());
      return result;
    };
    const auto before = larger_side();
    for (const std::uint32_t number : {0U, 1U})
      nodes.network.set_group(number, 1);
    nodes.run_for(1min + seed * 83ms);
    nodes.network.heal();
    BOOST_REQUIRE_MESSAGE(become_one(nodes, 10s), nodes.divergence());
    renumbered += larger_side() == before ? 0 : 1;
  }
  BOOST_TEST(renumbered == 0);
}

BOOST_AUTO_TEST_CASE(sides_that_have_both_grown_find_each_other) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    auto nodes = with_nodes(6, seed);
    start_members(nodes, 4);
    for (const std::uint32_t number : {0U, 1U, 4U})
      nodes.network.set_group(number, 1);
    nodes.run_for(1min);
    nodes.start(4, {0});
    nodes.start(5, {2});
    nodes.run_for(10s);
    nodes.network.heal();
    BOOST_TEST(become_one(nodes, 1min), nodes.divergence());
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
