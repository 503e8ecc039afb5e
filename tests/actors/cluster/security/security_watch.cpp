// What a node says about its protection.
#include "actors/cluster/membership/security/security_watch.hpp"

#include <boost/test/unit_test.hpp>

#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

namespace {

config listening_on(std::string host, std::string keyring_file = {}) {
  config cfg;
  cfg.bind_address = std::move(host);
  cfg.security_keyring_file = std::move(keyring_file);
  return cfg;
}

const settings keyed{{"security-keyring-file", caf::config_value{std::string{"keys"}}}};
const settings open_to_all{{"bind-address", caf::config_value{std::string{"0.0.0.0"}}},
                           {"advertise", caf::config_value{std::string{"127.0.0.1:7000"}}},
                           {"security-insecure", caf::config_value{true}}};

} // namespace

BOOST_AUTO_TEST_SUITE(security_watch)

BOOST_AUTO_TEST_CASE(keys_or_loopback_make_the_cluster_safe) {
  for (const auto* host : {"127.0.0.1", "127.0.0.9", "::1", "localhost"})
    BOOST_TEST(risks_of(listening_on(host)).empty(), host);
  for (const auto* host : {"0.0.0.0", "::", "10.0.0.1", "127.example.org", "example.org"}) {
    BOOST_TEST(risks_of(listening_on(host)).size() == 1U, host);
    BOOST_TEST(risks_of(listening_on(host, "keys")).empty(), host);
  }
}

BOOST_AUTO_TEST_CASE(a_list_of_nodes_counts_only_where_members_must_be_listed) {
  auto cfg = listening_on("127.0.0.1");
  cfg.security_nodes_file = "nodes";
  BOOST_TEST(risks_of(cfg).size() == 1U);
  cfg.security_trust = "listed";
  BOOST_TEST(risks_of(cfg).empty());
}

BOOST_AUTO_TEST_CASE(a_node_without_protection_says_so_every_minute) {
  deterministic_actors world;
  auto& node = world.add("a", open_to_all);
  world.settle();
  auto all = node.subscribed(start_with::replay);
  BOOST_TEST(all.told<security_warning>().size() == 1U);
  world.advance(150s);
  BOOST_REQUIRE(all.told<security_warning>().size() == 3U);
  const auto reason = all.told<security_warning>().back().reason;
  BOOST_TEST(reason.find("0.0.0.0") != std::string::npos, reason);
}

BOOST_AUTO_TEST_CASE(keys_are_read_again_every_minute_and_on_demand) {
  deterministic_actors world;
  auto& node = world.add("a", keyed);
  auto all = node.subscribed();
  world.advance(61s);
  BOOST_TEST(node.network().reloads == 1U);
  BOOST_TEST(all.told<security_warning>().empty());
  node.network().refuse_reload = error{errc::invalid_config, "line 1 is no key"};
  world.advance(60s);
  BOOST_REQUIRE(all.told<security_warning>().size() == 1U);
  BOOST_TEST(all.told<security_warning>().front().reason == "line 1 is no key");
  BOOST_TEST(node.facade().reload_keys().error().text == "line 1 is no key");
  BOOST_TEST(node.network().reloads == 3U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
