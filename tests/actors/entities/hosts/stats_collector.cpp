// The statistics of a cluster that is too large to gossip each change.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/entities/admin/entity_metrics.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/hosts/stats_collector.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "tests/actors/entities/entity_fixture.hpp"

namespace caf_gossip::test {

namespace {

/// Nodes 0 to 2 host 20 entities, and four more host nothing.
struct seven_members : entity_fixture {
  seven_members() {
    while (nodes.size() < 7)
      started_nodes::add({{"actors-enabled", caf::config_value{true}}});
    world.advance(2s);
    run_on_all();
    world.advance(1s);
    activate(20);
  }

  void activate(int count) {
    std::vector<answer<int>> responses;
    for (int i = 0; i < count; ++i)
      responses.push_back(nodes[0]->ask<int>(users[0], name(i), 1));
    world.advance(600ms);
    for (const auto& response : responses)
      BOOST_TEST(response.code() == errc::none);
  }

  /// A call cannot wait under this scheduler, so the second one has the responses.
  std::vector<entity_census> read(std::size_t node) {
    BOOST_REQUIRE(facade(node).entities_of("user").has_value());
    world.settle();
    return facade(node).entities_of("user").value();
  }

  static std::uint64_t running_in(const std::vector<entity_census>& hosts) {
    std::uint64_t sum = 0;
    for (const auto& host : hosts)
      sum += host.running;
    return sum;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(stats_collector, seven_members)

BOOST_AUTO_TEST_CASE(asks_the_hosts_instead_of_gossiping) {
  BOOST_TEST(read(6).size() == 3U);
  BOOST_TEST(running_in(read(6)) == 20U);
  activate(30);
  BOOST_TEST(running_in(read(6)) == 30U);
  BOOST_TEST(running_in(read(0)) == 30U);
  BOOST_TEST(facade(6).entities_of("unknown").value().empty());
  BOOST_TEST(published_entity_stats(facade(6), "user").value().empty());
  const auto metrics = entity_metrics_text(facade(0), nodes[0]->services().entities());
  BOOST_TEST(metrics.find("} " + std::to_string(read(0).at(0).slots) + "\n") != std::string::npos);
  world.advance(70s);
  BOOST_TEST(!published_entity_stats(facade(6), "user").value().empty());
}

BOOST_AUTO_TEST_CASE(gossips_nothing_for_a_host_that_joins_slowly) {
  auto& late = world.add(
      "late", {{"actors-enabled", caf::config_value{true}}, deterministic_actors::through_first()});
  world.network.cut(late.where(), nodes[0]->where());
  BOOST_REQUIRE(late.facade().entities<std::string>("user", count_for).has_value());
  late.start();
  world.advance(1s);
  world.network.mend(late.where(), nodes[0]->where());
  world.advance(6s);
  BOOST_TEST(read(6).size() == 4U);
  BOOST_TEST(published_entity_stats(facade(6), "user").value().empty());
}

BOOST_AUTO_TEST_CASE(serves_repeated_reads_from_its_cache) {
  read(6);
  const auto sent = world.wires->letters;
  read(6);
  BOOST_TEST(world.wires->letters == sent);
}

BOOST_AUTO_TEST_CASE(marks_a_host_that_does_not_respond) {
  read(6);
  world.advance(1s);
  world.wires->stalled = {nodes[1]->sys().node()};
  read(6);
  const auto held = world.wires->held.size();
  read(6);
  BOOST_TEST(world.wires->held.size() == held);
  world.advance(1s);
  const auto hosts = read(6);
  BOOST_TEST(running_in(hosts) == 20U);
  BOOST_TEST(hosts.at(0).problem == "");
  BOOST_TEST(hosts.at(1).problem.starts_with("its statistics are outdated"));
  world.wires->go_on();
  BOOST_TEST(read(6).at(1).problem == "");
}

BOOST_AUTO_TEST_CASE(forgets_a_host_that_has_left) {
  read(6);
  nodes[2]->stop();
  started_nodes::add({{"actors-enabled", caf::config_value{true}}});
  world.advance(3s);
  BOOST_TEST(read(6).size() == 2U);
  BOOST_TEST(read(6).at(0).slots + read(6).at(1).slots == shard_count);
}

BOOST_AUTO_TEST_CASE(gossips_for_a_member_without_actors) {
  started_nodes::add({{"actors-enabled", caf::config_value{false}}});
  world.advance(6s);
  BOOST_TEST(running_in(read(7)) == 20U);
}

BOOST_AUTO_TEST_CASE(samples_the_hosts_and_then_asks_only_one_that_matches) {
  for (std::size_t node = 3; node < 7; ++node)
    BOOST_REQUIRE(facade(node).entities<std::string>("user", count_for).has_value());
  world.advance(2s);
  const auto& sent = nodes[0]->services().directory()->wire()->counters().messages_sent;
  const auto before = sent.load();
  const auto finds_host_after = [this](duration pause) {
    world.advance(pause);
    const bool is_found = nodes[0]->services().entities().stats().has_other_host(
        nodes[0]->sys(), "user", [](const entity_census& host) { return host.slots > 0; });
    world.settle();
    return is_found;
  };
  BOOST_TEST(!finds_host_after(1ms));
  BOOST_TEST(sent - before == 3U);
  BOOST_TEST(finds_host_after(500ms));
  BOOST_TEST(!finds_host_after(4s), "the responses are too old, and no sample is due");
  BOOST_TEST(sent - before == 4U);
}

BOOST_AUTO_TEST_CASE(the_entries_of_a_host_are_marked_for_direct_broadcasts) {
  const auto is_direct = [](std::string_view key, const std::string& map_key) {
    return detail::is_host_entry(map_entry_key(key, map_key));
  };
  for (const auto key : {host_profile_key, candidate_profile_key, write_behind_key,
                         entity_stats_key, entity_health_key, entity_faults_key})
    BOOST_TEST(is_direct(key, "user"));
  BOOST_TEST(is_direct("caf.reports", "v1"), "0.8.0 publishes it as a host entry");
  BOOST_TEST(std::ranges::count_if(facade(0).get_map_keys(actors_key).value(),
                                   [&](const auto& key) { return is_direct(actors_key, key); })
             == 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
