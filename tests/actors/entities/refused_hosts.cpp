// A member that announces a revision before 0.8.0 is refused, and no shard runs on both sides.
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/extension/extension.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "tests/actors/entities/entity_fixture.hpp"

namespace caf_gossip::test {

namespace {

constexpr std::size_t old_node = 2;
const std::string refusal = "member 'c' runs a caf_gossip before 0.8.0";

/// The node "c" poses as an older release. Like such a node, it refuses nobody itself.
struct mixed_releases : entity_fixture {
  void announce(std::uint8_t revision) {
    const auto gate =
        to_bytes(published_actor{gate_name, remoting::gate_number, {}, false, revision});
    nodes[old_node]->owner().state()->with([&](gossiper& core, time_point now) {
      BOOST_REQUIRE(core.set_entry(map_entry_key(actors_key, "1"), *gate, now));
    });
    world.advance(1s);
  }

  std::uint64_t shards_on(std::size_t node) { return facade(node).hosting().value().shards; }

  std::string findings() {
    std::vector<finding> found;
    for (const auto& layer : nodes[0]->owner().extensions())
      layer->diagnose(found, true);
    std::string text;
    for (const auto& entry : found)
      if (entry.advice.starts_with("stop either"))
        text += entry.what + '\n';
    return text;
  }

  /// Returns an entity that the node takes `owner` for the owner of.
  std::string entity_of(std::size_t node, const node_id& owner) {
    for (const auto& [entity, found] : owners(node))
      if (found == owner)
        return entity;
    BOOST_FAIL(owner + " owns no entity");
    return {};
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(refused_hosts, mixed_releases)

BOOST_AUTO_TEST_CASE(no_message_passes_and_both_sides_learn_why) {
  counting_actor old_role;
  counting_actor new_role;
  auto old_actor = old_role.in(*nodes[old_node]);
  auto new_actor = new_role.in(*nodes[0]);
  BOOST_REQUIRE(facade(old_node).publish("old", old_actor) && facade(0).publish("new", new_actor));
  world.advance(1s);
  const auto call = [&](std::size_t from, const std::string& name) {
    const auto response = nodes[from]->ask<int>(caf::actor{facade(from).find(name).value()}, 1);
    world.advance(6s);
    return response.text();
  };
  announce(remoting_revision_min);
  BOOST_TEST((call(0, "old") + call(old_node, "new") + findings() == ""));
  announce(remoting_revision_min - 1);
  for (const auto& text : {call(0, "old"), call(old_node, "new"), findings()})
    BOOST_TEST(text.find(refusal) != std::string::npos, text);
  BOOST_TEST(call(1, "new") == "");
  kill(world, old_actor);
  kill(world, new_actor);
}

BOOST_AUTO_TEST_CASE(new_hosts_start_no_shard_until_the_old_host_is_gone) {
  const entity_options options{.accept_loss = true}; // Only the old host has the states.
  run_on(old_node, options);
  world.advance(1s);
  BOOST_TEST(add(old_node, "anna") == 1);
  announce(remoting_revision_min - 1);
  run_on(0, options);
  run_on(1, options);
  const auto request = nodes[0]->ask<int>(users[0], std::string{"anna"}, 1);
  world.advance(60s);
  BOOST_TEST(request.code() != errc::none);
  BOOST_TEST(shards_on(0) + shards_on(1) == 0U);
  BOOST_TEST(shards_on(old_node) == shard_count);
  cut_off(old_node);
  world.advance(60s);
  BOOST_TEST(shards_on(0) + shards_on(1) == shard_count);
  BOOST_TEST(findings() == "");
}

BOOST_AUTO_TEST_CASE(an_old_host_takes_no_shard_from_running_hosts) {
  run_on(0);
  run_on(1);
  world.advance(1s);
  for (int id = 0; id < 60; ++id)
    BOOST_TEST(add(0, name(id)) == 1);
  announce(remoting_revision_min - 1);
  run_on(old_node);
  world.advance(30s);
  const auto request = nodes[old_node]->ask<int>(users[old_node], entity_of(old_node, "c"), 1);
  world.advance(60s);
  BOOST_TEST(request.code() != errc::none);
  BOOST_TEST(shards_on(old_node) == 0U);
  for (int id = 0; id < 60; ++id)
    BOOST_TEST(add(1, name(id)) == 2);
}

BOOST_AUTO_TEST_CASE(new_hosts_start_no_shard_while_the_old_host_leaves) {
  run_on(old_node);
  world.advance(1s);
  BOOST_TEST(add(old_node, "anna") == 1);
  announce(remoting_revision_min - 1);
  run_on(0);
  run_on(1);
  world.advance(1s);
  (void)nodes[old_node]->stop();
  world.advance(1s);
  BOOST_REQUIRE(nodes[0]->services().directory()->index().find(region_name("user"))->size() == 2U);
  BOOST_TEST(shards_on(0) + shards_on(1) == 0U);
  world.advance(120s);
  BOOST_TEST(shards_on(0) + shards_on(1) == shard_count);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
