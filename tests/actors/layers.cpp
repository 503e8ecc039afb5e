// A program that links the full library, and loads all layers or only the cluster layer.
#include <initializer_list>
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/settings.hpp>

#include "caf_gossip/entities.hpp"
#include "caf_gossip/net/memory_transport.hpp"
#include "tests/actors/started_nodes.hpp"
#include <caf/stateful_actor.hpp>

namespace caf_gossip::test {

namespace {

template <class T>
bool needs_load(const expected<T>& result) {
  return !result && result.error().code == errc::disabled
         && result.error().text.find("call caf_gossip::load") != std::string::npos;
}

caf::behavior echo(caf::stateful_actor<int>*, const int& id) {
  return {[id](int) { return id; }};
}

struct loaded_configuration {
  explicit loaded_configuration(std::initializer_list<void (*)(caf::actor_system_config&)> loads) {
    for (auto* const load_layers : loads)
      load_layers(cfg);
    load_module(
        cfg, {[this](const config&) { return std::make_shared<net::memory_transport>(network); }});
    caf::put(cfg.content, "gossip.actors-enabled", false);
  }

  /// Runs an actor system, and counts the extensions of its module, of which the tables are one.
  std::size_t extensions() {
    virtual_system sys{cfg};
    const auto count = cluster_module::of(sys)->extensions().size();
    end_module(sys);
    return count;
  }

  net::memory_network network;
  caf::actor_system_config cfg;
};

} // namespace

BOOST_AUTO_TEST_SUITE(layers)

BOOST_AUTO_TEST_CASE(load_adds_each_extension_once_in_any_order) {
  BOOST_TEST(loaded_configuration({load_cluster, load_cluster}).extensions() == 1U);
  BOOST_TEST(loaded_configuration({load_cluster, load}).extensions() == 4U);
  BOOST_TEST(loaded_configuration({load, load_cluster}).extensions() == 4U);
  BOOST_TEST(loaded_configuration({load, load}).extensions() == 4U);
}

BOOST_AUTO_TEST_CASE(one_configuration_serves_two_systems) {
  loaded_configuration full{load};
  BOOST_TEST(full.extensions() == 4U);
  BOOST_TEST(full.extensions() == 4U);
}

BOOST_AUTO_TEST_CASE(calls_of_higher_layers_are_disabled_after_load_cluster) {
  deterministic_actors world;
  world.extensions = {};
  auto& member = world.add("a");
  BOOST_REQUIRE(member.start().code() == errc::none);
  auto node = member.facade();
  const auto actor = caf::actor_cast<caf::actor>(member.record().handle());
  BOOST_TEST(needs_load(node.publish("name", actor)));
  BOOST_TEST(needs_load(node.find("name")));
  BOOST_TEST(needs_load(node.watch("name", actor)));
  BOOST_TEST(needs_load(node.topic("news")));
  BOOST_TEST(needs_load(node.router("name", route::round_robin{})));
  BOOST_TEST(needs_load(node.singleton("name", [actor](caf::actor_system&) { return actor; })));
  BOOST_TEST(needs_load(node.entities<int>("type", echo)));
  BOOST_TEST(needs_load(node.entities_of()));
  BOOST_TEST(needs_load(node.list_entities<int>("type")));
  BOOST_TEST(needs_load(node.describe_entity<int>("type", 1)));
  BOOST_TEST(needs_load(node.list_messages({.type = "type"})));
  BOOST_TEST(needs_load(node.drain()));
  BOOST_TEST(needs_load(node.hosting()));
  BOOST_TEST(!node.directory());
  BOOST_TEST(!node.entity_inspector());
  BOOST_TEST(node.actor_metrics().names == 0U);
  node.unwatch(actor);
  BOOST_TEST(node.set("key", 7).has_value());
}

BOOST_AUTO_TEST_CASE(hosts_do_not_wait_for_a_member_of_the_cluster_layer) {
  started_nodes nodes{2, {{"actors-enabled", caf::config_value{true}}}};
  nodes.world.extensions = {};
  nodes.add();
  BOOST_REQUIRE(nodes.world.advance_until([&] { return nodes.know_each_other(); }));
  const auto entities = nodes.facade(0).entities<int>("type", echo).value();
  BOOST_REQUIRE(nodes.facade(1).entities<int>("type", echo));
  for (int id = 0; id < 20; ++id) {
    const auto response = nodes[0].ask<int>(entities, id, 0);
    BOOST_REQUIRE(nodes.world.advance_until([&] { return response.arrived(); }, 2s));
    BOOST_TEST(response.value() == id);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
