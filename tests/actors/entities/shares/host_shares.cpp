// Weights and drains on whole nodes.
#include <cstddef>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/hosts/published_share.hpp"
#include "actors/entities/shares/share_commands.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "tests/actors/entities/entity_fixture.hpp"

namespace caf_gossip::test {

namespace {

struct weighted_hosts : entity_fixture {
  host_status status(std::size_t node) { return facade(node).hosting().value(); }

  /// Writes to 20 entities while their shards move. No write may fail or get lost.
  void serve(std::size_t sender) {
    std::vector<answer<int>> responses;
    for (int round = 0; round < 5; ++round, world.advance(20ms))
      for (int id = 0; id < 20; ++id)
        responses.push_back(nodes[sender]->ask<int>(users[sender], name(id), 1));
    world.advance(2s);
    for (const auto& response : responses) {
      BOOST_TEST_REQUIRE(response.code() == errc::none, response.text());
      BOOST_TEST(response.value() == writes++ / 20 + 1);
    }
  }

  void add_host(const std::string& setting, const caf::config_value& value) {
    started_nodes::add({{"actors-enabled", caf::config_value{true}}, {setting, value}});
    users.emplace_back();
    run_on(users.size() - 1);
    world.advance(3s);
  }

  int writes = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(host_shares, weighted_hosts)

BOOST_AUTO_TEST_CASE(a_drained_host_still_calls_entities_and_gets_its_shards_back) {
  run_on_all({.copies = 1});
  serve(2);
  const auto before = status(2);
  BOOST_REQUIRE(facade(2).drain());
  BOOST_TEST(!status(2).is_drained);
  serve(2);
  BOOST_TEST((status(2) == host_status{100, false, true, true}));
  BOOST_TEST(facade(2).is_ready());
  BOOST_REQUIRE(facade(2).undrain());
  serve(0);
  BOOST_TEST((status(2) == before));
  BOOST_TEST(detail::share_findings(nodes[0]->sys()).empty());
}

BOOST_AUTO_TEST_CASE(the_last_host_is_not_drained_and_a_drained_one_takes_over) {
  run_on(0, {.copies = 1});
  run_on(1, {.copies = 1});
  serve(0);
  BOOST_REQUIRE(facade(0).drain());
  serve(0);
  BOOST_TEST((status(0).is_drained && status(0).keeps_replicas));
  BOOST_TEST(facade(1).drain().error().text.starts_with("cannot drain: no other host"));
  (void)nodes[1]->stop();
  serve(0);
  BOOST_TEST(status(0).shards == shard_count);
  BOOST_TEST(status(0).problem.starts_with("no other host"));
}

BOOST_AUTO_TEST_CASE(draining_all_hosts_at_once_loses_nothing) {
  run_on_all();
  serve(0);
  for (std::size_t node = 0; node < 3; ++node)
    BOOST_REQUIRE(facade(node).drain());
  serve(0);
  for (std::size_t node = 0; node < 3; ++node)
    BOOST_TEST((status(node).shards > 1000 && !status(node).is_drained));
}

BOOST_AUTO_TEST_CASE(a_weight_comes_from_the_setting_and_then_from_the_call) {
  run_on(0);
  users[1] = facade(1).entities<std::string>("user").value();
  add_host("host-weight", caf::config_value{2});
  serve(1);
  BOOST_TEST((status(3).shards > 50 && status(3).shards < 110));
  BOOST_REQUIRE(facade(3).set_host_weight(300));
  serve(1);
  const auto heavier = status(3);
  BOOST_TEST((heavier.shards > 2950 && heavier.shards < 3200));
  (void)nodes[3]->stop();
  world.advance(5s);
  BOOST_REQUIRE(nodes[3]->start().code() == errc::none);
  world.advance(3s);
  serve(1);
  BOOST_TEST((status(3) == heavier));
}

BOOST_AUTO_TEST_CASE(a_cap_reaches_the_other_members) {
  add_host("host-share-capped", caf::config_value{true});
  BOOST_TEST(detail::published_shares(facade(0)).at("d").share().is_capped);
}

BOOST_AUTO_TEST_CASE(a_weight_that_cannot_be_published_is_refused) {
  add_host("state-keys-max", caf::config_value{32});
  for (int key = 0; key < 32; ++key)
    (void)facade(3).set(std::to_string(key), key);
  BOOST_TEST(facade(3).set_host_weight(5).error().code == errc::limit_reached);
  BOOST_TEST(status(3).weight == 100U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
