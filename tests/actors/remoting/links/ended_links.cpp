// Links and monitors between nodes keep no memory after they have ended.
#include <cstddef>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/actor_cast.hpp>

#include "actors/cluster/threads/ending.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// Each node has an actor, and a proxy of the other node's actor.
struct linkable_pair : reaching_nodes {
  linkable_pair() : reaching_nodes(2) {
    for (auto* node : nodes) {
      actors.push_back(spawn_role(node->sys(), [](caf::event_based_actor* actor) {
        return caf::behavior{[](int number) { return number + 1; },
                             [actor](caf::delete_atom) { actor->quit(); }};
      }));
      BOOST_REQUIRE(node->facade().publish(node->id(), actors.back()).has_value());
    }
    world.advance(1s);
    proxies = {facade(0).find("b").value(), facade(1).find("a").value()};
  }

  caf::event_based_actor& self(std::size_t node) {
    return *caf::actor_cast<caf::event_based_actor*>(actors[node]);
  }
  void link_from(std::size_t node) {
    self(node).link_to(proxies[node]);
    world.advance(3s);
  }
  void monitor_from(std::size_t node) {
    compat::monitor(self(node), caf::actor_cast<caf::strong_actor_ptr>(proxies[node]));
    world.advance(3s);
  }
  void reconnect() {
    world.wires->cut(actors[0].node(), actors[1].node());
    world.advance(3s);
  }
  /// Even a weak reference keeps the whole memory of an actor.
  static std::size_t references(const caf::actor_addr& actor) {
    return caf::actor_cast<caf::actor_control_block*>(actor)->weak_refs;
  }
  std::vector<std::size_t> all_references() {
    return {references(actors[0].address()), references(actors[1].address()),
            references(proxies[0].address()), references(proxies[1].address())};
  }

  void expect_no_remains_after_exit() {
    const std::vector addresses{actors[0].address(), proxies[1].address()};
    compat::tell(actors[0], caf::delete_atom{});
    actors[0] = proxies[1] = nullptr;
    world.advance(3s);
    for (const auto& address : addresses)
      BOOST_TEST(references(address) == 1U);
    BOOST_TEST(nodes[0]->ask<int>(proxies[0], 1).value() == 2);
  }

  std::vector<caf::actor> actors;
  std::vector<caf::actor> proxies;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(ended_links, linkable_pair)

BOOST_AUTO_TEST_CASE(free_an_actor_that_has_linked) {
  link_from(0);
  expect_no_remains_after_exit();
}

BOOST_AUTO_TEST_CASE(free_an_actor_that_was_linked_to) {
  link_from(1);
  expect_no_remains_after_exit();
}

BOOST_AUTO_TEST_CASE(free_an_actor_that_has_monitored_and_was_monitored) {
  monitor_from(0);
  monitor_from(1);
  expect_no_remains_after_exit();
}

BOOST_AUTO_TEST_CASE(leave_nothing_whichever_side_unlinks) {
  const auto before = all_references();
  for (const std::size_t node : {0U, 1U}) {
    link_from(0);
    self(node).unlink_from(proxies[node]);
    world.settle();
    reconnect();
    BOOST_TEST(all_references() == before, node);
  }
}

BOOST_AUTO_TEST_CASE(spare_a_live_link_which_does_not_grow_with_new_connections) {
  link_from(0);
  const auto before = all_references();
  reconnect();
  reconnect();
  BOOST_TEST(all_references() == before);
  kill(world, actors[0]);
  BOOST_TEST(has_ended(self(1)));
}

BOOST_AUTO_TEST_CASE(still_report_an_exit_from_before_the_first_connection) {
  world.wires->unreachable = {actors[0].node(), actors[1].node()};
  link_from(0);
  proxies[1] = nullptr;
  kill(world, actors[0]);
  world.advance(10s);
  world.wires->unreachable.clear();
  world.advance(10s);
  BOOST_TEST(has_ended(self(1)));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
