// A node with a waiting caller asks its peers to confirm the member list.
#include <cstddef>
#include <cstdint>
#include <string>
#include <variant>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/membership/dissemination/dissemination.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// The last node has just been restarted, as in a rolling upgrade.
struct upgraded_cluster {
  explicit upgraded_cluster(std::uint32_t size) : last(size - 1) {
    BOOST_REQUIRE(run.start_converged(size));
    run.kill(last);
    run.run_for(2s);
    run.start(last, {0});
    BOOST_REQUIRE(run.run_until([this] { return run.members_converged(); }, 2min));
    run.run_for(5s);
  }

  [[nodiscard]] bool is_confirmed(std::uint32_t number) const {
    return run.node(number).membership->phase() == gossip_phase::confirmed;
  }

  void request(std::uint32_t number) {
    run.call(number, [](sim_node& node, time_point) { node.membership->request_confirmations(); });
  }

  /// Returns the number of pings that a node sends in these rounds.
  std::size_t pings_in_rounds(std::uint32_t number, int rounds) {
    std::size_t pings = 0;
    run.on_send = [&](const sim_message& message) {
      const auto* payload = std::get_if<membership_payload>(&message.body);
      if (message.from == number && payload != nullptr && std::holds_alternative<ping>(*payload))
        ++pings;
    };
    run.run_for(rounds * run.cfg.gossip_interval + 50ms);
    run.on_send = nullptr;
    return pings;
  }

  simulator run{1};
  const std::uint32_t last;
};

} // namespace

BOOST_AUTO_TEST_SUITE(confirmations)

BOOST_AUTO_TEST_CASE(take_a_round_for_64_peers_and_one_ping_for_each) {
  for (const std::uint32_t size : {100U, 200U})
    BOOST_TEST_CONTEXT(size << " members") {
      upgraded_cluster cluster{size};
      const auto rounds = static_cast<int>(size / confirmations_per_round) + 1;
      for (const auto waiting : {cluster.last, 7U}) {
        BOOST_REQUIRE(!cluster.is_confirmed(waiting));
        cluster.request(waiting);
        BOOST_TEST(cluster.pings_in_rounds(waiting, rounds) < size);
        BOOST_TEST(cluster.is_confirmed(waiting));
      }
      BOOST_TEST(!cluster.is_confirmed(8));
      BOOST_TEST(cluster.run.violations().empty());
    }
}

BOOST_AUTO_TEST_CASE(survive_lost_datagrams_and_a_further_change) {
  upgraded_cluster cluster{100};
  cluster.run.network.loss = 0.05;
  cluster.request(cluster.last);
  BOOST_TEST(cluster.pings_in_rounds(cluster.last, 1) <= 2 * confirmations_per_round);
  BOOST_REQUIRE(cluster.run.set_labels(cluster.last, {{"version", "2"}}).has_value());
  BOOST_TEST(cluster.pings_in_rounds(cluster.last, 12) < 200U);
  BOOST_TEST(cluster.is_confirmed(cluster.last));
}

BOOST_AUTO_TEST_CASE(cost_nothing_after_the_caller_has_got_them) {
  upgraded_cluster cluster{100};
  cluster.request(cluster.last);
  (void)cluster.pings_in_rounds(cluster.last, 2);
  BOOST_REQUIRE(cluster.is_confirmed(cluster.last));
  BOOST_REQUIRE(cluster.run.set_labels(0, {{"version", "2"}}).has_value());
  BOOST_TEST(cluster.pings_in_rounds(cluster.last, 20) < 40U);
}

BOOST_AUTO_TEST_CASE(end_although_the_member_list_keeps_changing) {
  upgraded_cluster cluster{200};
  cluster.request(cluster.last);
  std::size_t pings = 0;
  for (std::size_t change = 0; change < 2 * confirmation_rounds_max; ++change) {
    BOOST_REQUIRE(cluster.run.set_labels(cluster.last, {{"version", std::to_string(change)}}));
    pings = cluster.pings_in_rounds(cluster.last, 3);
    BOOST_REQUIRE(!cluster.is_confirmed(cluster.last));
    BOOST_TEST((change > 0 || pings >= confirmations_per_round));
  }
  BOOST_TEST(pings < confirmations_per_round);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
