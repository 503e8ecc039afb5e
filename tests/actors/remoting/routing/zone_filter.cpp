// Routers and lookups that prefer the own zone.
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/remoting/directory/member_memo.hpp"
#include "tests/actors/remoting/routing/job_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// Three nodes without a zone, and these:
constexpr std::size_t west = 3;
constexpr std::size_t east = 4;
constexpr std::size_t also_east = 5;

struct zoned_nodes : job_nodes {
  zoned_nodes() {
    for (const std::string zone : {"west", "east", "east"})
      add({{"actors-enabled", caf::config_value{true}}, {"zone", caf::config_value{zone}}});
    BOOST_REQUIRE(world.advance_until([this] { return know_each_other(); }, 10s));
    world.advance(2s);
  }

  template <class Policy>
  caf::actor router_in_east(Policy policy) {
    return facade(east).router("worker", prefer_zone{policy}).value();
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(zone_filter, zoned_nodes)

BOOST_AUTO_TEST_CASE(find_returns_an_actor_of_this_node_then_of_its_zone) {
  hire(west);
  hire(0);
  BOOST_TEST((facade(east).find("worker").value()->node() == system_of(west)));
  hire(also_east);
  BOOST_TEST((facade(east).find("worker").value()->node() == system_of(also_east)));
  hire(east);
  std::vector<caf::node_id> order;
  const auto all = facade(east).find_all("worker").value();
  for (const auto& actor : all)
    order.push_back(actor->node());
  BOOST_TEST(
      (order == std::vector{system_of(east), system_of(also_east), system_of(west), system_of(0)}));
}

BOOST_AUTO_TEST_CASE(the_memo_evaluates_each_member_once) {
  const std::vector<node_id> owners{"a", "a", "b", "a", "c", "b", "b"};
  std::vector<node_id> asked;
  member_memo sut{[&](const node_id& id) { return asked.emplace_back(id) == "b"; }};
  for (const auto& owner : owners)
    BOOST_TEST(sut.holds_for(owner) == (owner == "b"));
  BOOST_TEST(asked == (std::vector<node_id>{"a", "b", "c"}));
}

BOOST_AUTO_TEST_CASE(a_router_leaves_its_zone_only_while_that_has_no_actor) {
  std::vector<counting_actor> roles(3);
  std::vector<caf::actor> actors;
  for (std::size_t i = 0; i < roles.size(); ++i)
    publish(west + i, actors.emplace_back(roles[i].in(*nodes[west + i])));
  const auto shares_after = [&](const caf::actor& router) {
    for (int i = 0; i < 6; ++i)
      BOOST_TEST(nodes[east]->ask<int>(router, i).value() == i + 1);
    std::vector<std::size_t> shares;
    for (auto& role : roles)
      shares.push_back(std::exchange(role.numbers, {}).size());
    return shares;
  };
  using counts = std::vector<std::size_t>;
  BOOST_TEST(shares_after(facade(east).router("worker", {}).value()) == (counts{2, 2, 2}));
  const auto sut = router_in_east(route::round_robin{});
  BOOST_TEST(shares_after(sut) == (counts{0, 3, 3}));
  kill(world, actors[1]);
  kill(world, actors[2]);
  world.advance(1s);
  BOOST_TEST(shares_after(sut) == (counts{6, 0, 0}));
  publish(also_east, actors[2] = roles[2].in(*nodes[also_east]));
  BOOST_TEST(shares_after(sut) == (counts{0, 0, 6}));
  kill(world, actors[0]);
  kill(world, actors[2]);
}

BOOST_AUTO_TEST_CASE(an_idle_router_uses_other_zones_when_its_own_has_no_room) {
  const auto& remote = hire(west);
  const auto& near = hire(also_east);
  const auto sut = router_in_east(route::idle{2});
  std::vector<answer<int>> answers;
  for (int job = 0; job < 3; ++job)
    answers.push_back(nodes[east]->ask<int>(sut, job));
  BOOST_TEST(near.seen == (std::vector{0, 1}));
  BOOST_TEST(remote.seen == (std::vector{2}));
  finish(near);
  finish(near);
  finish(remote);
}

BOOST_AUTO_TEST_CASE(a_broadcast_cannot_prefer_a_zone) {
  const auto refused = facade(east).router("worker", prefer_zone{route::broadcast{}});
  BOOST_REQUIRE(!refused.has_value());
  BOOST_TEST((refused.error().code == errc::invalid_argument));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
