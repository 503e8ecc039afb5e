/// Which writes are broadcast, and which are pushed to each peer.
#include "caf_gossip/state/exchange/write_pusher.hpp"

#include <cstdint>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/state/state_cluster.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using pusher = caf_gossip::write_pusher;

/// Node 1 of ten has just used up its broadcasts.
struct steady_writer {
  steady_writer() {
    nodes.frames = 2;
    nodes.start_all(10);
    BOOST_REQUIRE(nodes.converges_within(10s));
    for (int i = 0; i < pusher::broadcast_writes; ++i)
      nodes.set(1, "k");
    nodes.run_for(1s);
  }
  ~steady_writer() {
    for (const auto& violation : nodes.violations())
      BOOST_ERROR(violation);
  }

  /// Returns whether the write has caused a broadcast.
  bool is_broadcast(const std::string& key, duration limit = 10ms) {
    const auto before = nodes.updates();
    BOOST_REQUIRE(nodes.set_map(1, key, "entry"));
    nodes.run_for(limit);
    BOOST_TEST(nodes.converged());
    return nodes.updates() > before;
  }

  state_cluster nodes{1};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(write_pusher, steady_writer)

BOOST_AUTO_TEST_CASE(pushes_at_once_and_no_peer_forwards) {
  BOOST_TEST(!is_broadcast("m"));
  BOOST_TEST(nodes.at(1).core->holders().holders == 9U);
}

BOOST_AUTO_TEST_CASE(leaves_entries_of_the_library_to_the_broadcasts) {
  BOOST_TEST(is_broadcast("caf.names", 100ms));
}

BOOST_AUTO_TEST_CASE(leaves_a_write_after_a_pause_to_the_broadcasts) {
  nodes.run_for(pusher::quiet_rounds * nodes.cfg.gossip_interval);
  BOOST_TEST(is_broadcast("m", 100ms));
}

BOOST_AUTO_TEST_CASE(collects_the_writes_of_a_busy_writer_for_a_limited_time) {
  int pushes = 0;
  nodes.on_request = [&](const state_node& from, const state_outbound& request) {
    pushes += from.number == 1 && request.target.id == "n2" && !request.what.state.members.empty();
  };
  for (int i = 0; i < 1000; ++i, nodes.run_for(2ms))
    nodes.set(1, "k");
  BOOST_TEST(pushes <= pusher::prompt_pushes + 10 + 4);
  BOOST_TEST(!is_broadcast("m", pusher::pause + 10ms));
}

BOOST_AUTO_TEST_CASE(other_peers_supply_a_peer_that_the_writer_cannot_reach) {
  nodes.cut_both(1, 2);
  (void)is_broadcast("m", 1s);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
