// Replicated tables in the test kit.
#include <chrono>
#include <memory>
#include <set>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/event_based_actor.hpp>

#include "caf_gossip/replicated_data.hpp"
#include "caf_gossip/test_kit.hpp"
#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

struct hosts_with_tables {
  static replicated_set revoked_of(caf::actor_system& sys) {
    return replicated_data::of(sys).expiring_set("revoked").value();
  }

  replicated_set revoked(const node_id& host) { return revoked_of(nodes.system(host)); }

  void require_on_all_hosts(const std::string& key) {
    for (const auto& host : nodes.hosts())
      BOOST_TEST(revoked(host).contains(key).value_or(false), host);
  }

  test_cluster nodes{revoked_of, {.hosts = 3, .seed = 1}};
};

} // namespace

BOOST_AUTO_TEST_SUITE(host_tables)

BOOST_FIXTURE_TEST_CASE(tables_are_loaded_after_each_kind_of_start, hosts_with_tables) {
  BOOST_REQUIRE(revoked("host-1").insert("token", 1h));
  BOOST_REQUIRE(revoked("host-1").await_stored(3, 1s));
  nodes.restart("host-1");
  require_on_all_hosts("token");
  nodes.add_host();
  require_on_all_hosts("token");
  nodes.lose_disk("host-1");
  nodes.restart_all();
  require_on_all_hosts("token");
}

BOOST_FIXTURE_TEST_CASE(a_jump_of_the_clock_reports_all_expiries, hosts_with_tables) {
  const auto removed = std::make_shared<std::set<std::string>>();
  const auto collect_removed_keys = [removed](caf::event_based_actor*) -> caf::behavior {
    return {[removed](const rows_changed& batch) {
      removed->insert(batch.removed.begin(), batch.removed.end());
    }};
  };
  const auto subscriber = spawn_role(nodes.system("host-2"), collect_removed_keys);
  BOOST_REQUIRE(revoked("host-2").subscribe(subscriber));
  for (int number = 0; number < 100; ++number)
    BOOST_REQUIRE(revoked("host-1").insert(std::to_string(number), 24h));
  BOOST_REQUIRE(revoked("host-1").insert("lasting", 400 * 24h));
  nodes.advance(365 * 24h); // Without jumps, each host would run 16 million rounds.
  BOOST_TEST(removed->size() == 100U);
  require_on_all_hosts("lasting");
}

BOOST_FIXTURE_TEST_CASE(the_clock_does_not_jump_over_the_timeout_of_a_wait, hosts_with_tables) {
  nodes.advance(1h);
  BOOST_REQUIRE(revoked("host-1").insert("token", 1h));
  const auto begin = nodes.now();
  BOOST_TEST(!revoked("host-1").await_stored(4, 20s));
  BOOST_TEST((nodes.now() - begin >= 20s && nodes.now() - begin < 21s));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
