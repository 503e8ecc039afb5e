// The settings of a node that has only the cluster layer.
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/settings.hpp>

#include "caf_gossip/cluster_main.hpp"
#include "caf_gossip/net/memory_transport.hpp"
#include "tests/support/actors/deterministic_actors.hpp"
#include "tests/support/captured_stderr.hpp"

namespace caf_gossip::test {

namespace {

bool names_the_remedy(const std::string& text, const std::string& setting) {
  return text.find(setting + " needs remote actors or entities") != std::string::npos
         && text.find("link caf_gossip::actors") != std::string::npos;
}

} // namespace

BOOST_AUTO_TEST_SUITE(cluster_alone)

BOOST_AUTO_TEST_CASE(turns_actors_off_by_default) {
  net::memory_network network;
  caf::actor_system_config cfg;
  load_module(cfg,
              {[&](const config&) { return std::make_shared<net::memory_transport>(network); }});
  virtual_system sys{cfg};
  BOOST_TEST(!cluster_module::of(sys)->status().value().actors_enabled);
  end_module(sys);
}

BOOST_AUTO_TEST_CASE(joins_and_gets_ready_without_a_directory) {
  deterministic_actors world;
  auto& first = world.add("a");
  auto& second = world.add("b", {deterministic_actors::through_first()});
  first.start();
  second.start();
  const auto node = member_access::of(second.sys());
  BOOST_TEST(world.advance_until([&] { return node.is_joined() && node.is_ready(); }));
}

BOOST_AUTO_TEST_CASE(refuses_settings_that_ask_for_remote_actors) {
  deterministic_actors world;
  const std::pair enabled{"actors-enabled", caf::config_value{true}};
  const auto member = world.add("a", {enabled}).facade().status().error();
  BOOST_TEST(member.code == errc::invalid_config);
  BOOST_TEST(names_the_remedy(member.text, "gossip.actors-enabled = true"), member.text);
  const auto client =
      world.add("b", {enabled, {"mode", caf::config_value{"client"}}}).facade().status().error();
  BOOST_TEST(client.code == errc::invalid_config);
  BOOST_TEST(names_the_remedy(client.text, "gossip.mode = \"client\""), client.text);
}

BOOST_AUTO_TEST_CASE(lets_main_refuse_them_before_the_start) {
  caf::actor_system_config cfg;
  load_cluster(cfg);
  caf::put(cfg.content, "gossip.actors-enabled", true);
  BOOST_TEST(caf_gossip::detail::check_settings(cfg, true).has_value());
  BOOST_TEST(!caf_gossip::detail::check_settings(cfg, false).has_value());
}

BOOST_AUTO_TEST_CASE(warns_of_settings_that_only_tune_higher_layers) {
  deterministic_actors world;
  const captured_stderr output;
  auto& node =
      world.add("a", {{"host-weight", caf::config_value{7}}, {"zone", caf::config_value{"z"}}});
  BOOST_TEST(node.start().code() == errc::none);
  BOOST_TEST(names_the_remedy(output.text(), "gossip.host-weight"), output.text());
  BOOST_TEST(output.text().find("zone") == std::string::npos);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
