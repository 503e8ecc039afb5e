/// A member whose limits are lower than those of a writer.
#include "caf_gossip/state/repair/refusal_retry.hpp"

#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/support/state/state_cluster.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// Node 1 has 50 keys, and node 2 admits 40.
struct lower_limit {
  lower_limit() {
    nodes.frames = 2;
    nodes.start(1);
    nodes.start(3);
    nodes.cfg.state_keys_max = 40;
    nodes.start(2);
    nodes.announce();
    BOOST_REQUIRE(nodes.converges_within(10s));
    for (int key = 0; key < 50; ++key)
      BOOST_REQUIRE(nodes.set_map(1, "m", std::to_string(key)));
    nodes.run_for(5s);
  }
  ~lower_limit() {
    for (const auto& violation : nodes.violations())
      BOOST_ERROR(violation);
  }

  const gossiper& core(int number) { return *nodes.at(number).core; }

  void remove_keys(int count) {
    for (int key = 0; key < count; ++key)
      BOOST_REQUIRE(nodes.call(1, [&](gossiper& writer, time_point now) {
        return writer.remove_map_state("m", std::to_string(key), now).has_value();
      }));
  }

  state_cluster nodes{1};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(refusal_retry, lower_limit)

BOOST_AUTO_TEST_CASE(a_refusing_peer_is_no_holder_and_names_the_limit) {
  BOOST_TEST(core(1).holders() == (state_holders{1, 2}));
  BOOST_TEST((core(1).refusing_peers() == std::vector<node_id>{"n2"}));
  BOOST_TEST(core(2).refusals().at("n1").reason.ends_with("gossip.state-keys-max = 40"));
  BOOST_TEST(core(2).is_whole(), "it has joined before");
  BOOST_TEST(core(3).holders() == (state_holders{2, 2}));
}

BOOST_AUTO_TEST_CASE(refused_entries_are_not_sent_again_and_again) {
  nodes.run_for(1min);
  const auto before = core(2).metrics();
  nodes.run_for(30min);
  BOOST_TEST(core(2).metrics().entries_refused == before.entries_refused);
  BOOST_TEST(core(1).holders().holders == 1U);
}

BOOST_AUTO_TEST_CASE(the_refusal_ends_only_when_all_entries_fit) {
  remove_keys(5);
  nodes.run_for(30s);
  BOOST_TEST(core(1).holders().holders == 1U);
  remove_keys(10);
  BOOST_TEST(nodes.run_until([&] { return core(1).holders().holders == 2; }, 10s));
  BOOST_TEST(nodes.converged());
  BOOST_TEST(core(2).refusals().empty());
}

BOOST_AUTO_TEST_CASE(the_refusal_ends_with_its_owner) {
  nodes.kill(1);
  nodes.announce();
  nodes.run_for(1s);
  BOOST_TEST(core(2).refusals().empty());
}

BOOST_AUTO_TEST_CASE(a_newcomer_is_not_whole_until_it_has_room_whoever_is_its_source) {
  for (int number = 4; number <= 9; ++number) {
    nodes.start(number);
    nodes.announce();
    nodes.run_for(3s);
    BOOST_TEST(!core(number).is_whole());
    BOOST_TEST(core(1).holders().holders == 1U);
  }
  remove_keys(10);
  nodes.run_for(40s);
  for (int number = 4; number <= 9; ++number)
    BOOST_TEST(core(number).is_whole());
  BOOST_TEST(nodes.converged());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
