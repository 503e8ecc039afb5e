/// In a large cluster, a member without a heartbeat counts as having an empty one.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/state/store/map_codec.hpp"
#include "simulator/client_world.hpp"
#include "tests/support/state/gossiper_fixture.hpp"
#include "tests/support/state/state_cluster.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

constexpr auto large_cluster = caf_gossip::state_store::large_cluster;

gossip_member_state heartbeat_of(const caf_gossip::member_heartbeat& counts,
                                 std::uint64_t sequence = 1) {
  return {{std::string{heartbeat_key}, {encode_heartbeat(counts).value(), sequence, 0}}};
}

struct large_store : one_store {
  explicit large_store(std::size_t members = large_cluster) {
    while (sut.members().size() < members)
      sut.admit("m" + std::to_string(sut.members().size()), 1);
  }
};

/// The hash that an earlier release has for these members, after each has sent its heartbeat.
std::uint64_t hash_with_real_heartbeats(const caf_gossip::state_store& model) {
  one_store real;
  real.sut.open("a");
  real.sut.set_incarnation(model.incarnation_of("a"));
  BOOST_REQUIRE(real.sut.set_own(heartbeat_key, encode_heartbeat({}).value(), real.now));
  for (const auto& id : model.members())
    if (id != "a") {
      real.sut.admit(id, model.incarnation_of(id));
      real.merge(id, heartbeat_of({}, 7));
    }
  return real.sut.hash();
}

} // namespace

BOOST_AUTO_TEST_SUITE(implied_heartbeats)

BOOST_AUTO_TEST_CASE(begin_with_the_sixteenth_member_and_last_until_the_store_is_opened_again) {
  large_store store{15};
  BOOST_TEST(store.sut.get(heartbeat_key).empty());
  BOOST_TEST(store.sut.wire_hash() == store.sut.mirror_hash());
  store.sut.admit("last", 1);
  BOOST_TEST(store.sut.get(heartbeat_key).size() == 16U);
  BOOST_TEST(store.sut.get("b", heartbeat_key).value() == gossip_key_value{encode_map({})});
  BOOST_TEST(store.sut.entries() == 0U);
  store.sut.forget("last");
  BOOST_TEST(store.sut.get(heartbeat_key).size() == 15U);
  store.sut.open("a");
  BOOST_TEST(store.sut.get(heartbeat_key).empty());
}

BOOST_FIXTURE_TEST_CASE(give_the_hash_of_real_empty_heartbeats, large_store) {
  const auto hash_is_real = [&] { return sut.wire_hash() == hash_with_real_heartbeats(sut); };
  BOOST_TEST(hash_is_real());
  for (const auto* id : {"b", "c", "m3"})
    merge(id, heartbeat_of({}));
  merge("b", heartbeat_of({}, 2));
  BOOST_TEST(hash_is_real(), "some have arrived");
  sut.forget("b");
  sut.forget("m4");
  BOOST_TEST(hash_is_real(), "members with and without a real one have left");
  sut.admit("c", 2);
  sut.admit("m5", 2);
  sut.admit("new", 1);
  BOOST_TEST(hash_is_real(), "members have restarted or joined");
  BOOST_REQUIRE(sut.drop("m3", std::string{heartbeat_key}));
  BOOST_TEST(hash_is_real(), "a real one was dropped");
  sut.set_incarnation(2);
  BOOST_TEST(hash_is_real(), "this node has rejoined before its first round");
  BOOST_REQUIRE(sut.set_own(heartbeat_key, encode_map({}), now));
  sut.set_incarnation(3);
  BOOST_TEST(hash_is_real(), "and after it");
}

BOOST_FIXTURE_TEST_CASE(give_way_to_a_heartbeat_with_counts, large_store) {
  const auto idle = sut.wire_hash();
  const auto busy = heartbeat_of({{{"worker", 3}}});
  merge("b", busy);
  BOOST_TEST(sut.wire_hash() != idle);
  BOOST_TEST(sut.get("b", heartbeat_key).value().value == busy.begin()->second.value);
  merge("b", heartbeat_of({}, 2));
  BOOST_TEST(sut.wire_hash() == idle);
}

BOOST_FIXTURE_TEST_CASE(are_not_passed_on_unless_they_replace_counts, large_store) {
  delta_target peer{"c", 2};
  merge("b", heartbeat_of({}));
  merge("b", heartbeat_of({}, 2));
  BOOST_TEST(sut.has_delta_for(peer), "a client copies all entries");
  peer.omits_implied_heartbeats = true;
  BOOST_TEST(!sut.has_delta_for(peer));
  merge("b", heartbeat_of({{{"worker", 3}}}, 3));
  BOOST_TEST(sut.has_delta_for(peer));
  peer.watermark = sut.revision();
  merge("b", heartbeat_of({}, 4));
  BOOST_TEST(sut.has_delta_for(peer));
}

BOOST_AUTO_TEST_CASE(let_counts_and_their_end_reach_all_members) {
  for_state_seeds("actor counts in a large cluster", 2, [](trial& run, state_cluster& nodes) {
    const auto publish = [&](const caf_gossip::member_heartbeat& counts) {
      run.require(nodes.at(7).core->set_actor_counts(counts).has_value(), "is accepted");
      const auto has_counts = [&](int reader) {
        const auto seen = nodes.at(reader).core->get_state("n7", heartbeat_key);
        return seen && decode_heartbeat(seen->value) == counts;
      };
      run.require(
          nodes.run_until([&] { return std::ranges::all_of(nodes.living(), has_counts); }, 1min),
          "all members read the counts");
      run.require(nodes.converges_within(1min), "the stores become equal");
    };
    nodes.frames = 2;
    nodes.start_all(20);
    publish({{{"worker", 3}}});
    nodes.start(21);
    nodes.announce();
    publish({{{"worker", 3}}});
    publish({});
  });
}

BOOST_AUTO_TEST_CASE(let_a_client_converge_without_counting_it_as_a_member) {
  simulator world{1};
  client_world clients{world};
  for (std::size_t i = 0; i < large_cluster + 2; ++i)
    world.start(world.add(), {0});
  BOOST_REQUIRE(world.run_until([&] { return world.converged(); }, 1min));
  const auto number = clients.add({0});
  BOOST_REQUIRE(world.set(5, "k", "v"));
  world.run_for(30s);
  BOOST_TEST(clients.divergence() == "");
  const auto& client = *world.node(number).state;
  BOOST_TEST(client.get_state("k").value().size() == 1U);
  BOOST_TEST(client.get_state(heartbeat_key).value().size() == large_cluster + 2);
  const auto repairs = client.metrics().repairs;
  world.run_for(1min);
  BOOST_TEST(client.metrics().repairs == repairs, "it does not read everything again");
  BOOST_TEST(world.violations() == std::vector<std::string>{});
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
