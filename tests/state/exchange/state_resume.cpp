/// What a member with a large state gets and sends when it rejoins.
#include "caf_gossip/state/exchange/state_resume.hpp"

#include <cstddef>
#include <cstdint>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/state/state_cluster.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// Node 1 has 200 entries, and the two nodes have declared each other dead.
struct separated_pair {
  separated_pair() {
    nodes.thorough = false;
    nodes.start_all(2);
    BOOST_REQUIRE(nodes.converges_within(10s));
    fill();
    nodes.run_for(1s);
    nodes.set_members(1, {1});
    nodes.set_members(2, {2});
    nodes.run_for(1s);
    BOOST_REQUIRE(keys_on_reader() == 0U);
  }

  void fill() {
    for (int key = 0; key < 200; ++key)
      BOOST_REQUIRE(nodes.set_map(1, "m", std::to_string(key)));
  }

  void remove_first_key() {
    BOOST_REQUIRE(nodes.call(1, [](gossiper& core, time_point now) {
      return core.remove_map_state("m", "0", now).has_value();
    }));
  }

  std::size_t keys_on_reader() { return nodes.at(2).core->get_merged_map("m").value().size(); }

  /// Returns whether all entries were sent again. No removed key may return meanwhile.
  bool is_sent_whole_at_rejoin(std::size_t keys) {
    constexpr std::uint64_t copy_bytes_min = 12'000;
    const auto before = nodes.counted().total().bytes;
    nodes.announce();
    BOOST_TEST(!nodes.run_until([&] { return keys_on_reader() > keys; }, 20ms, 100us));
    nodes.run_for(3s);
    BOOST_TEST(keys_on_reader() == keys);
    BOOST_TEST(nodes.converged());
    return nodes.counted().total().bytes - before >= copy_bytes_min;
  }

  state_cluster nodes{1};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(state_resume, separated_pair)

BOOST_AUTO_TEST_CASE(only_the_difference_is_sent) {
  remove_first_key();
  (void)nodes.set_map(1, "m", "1");
  nodes.renew(1);
  BOOST_TEST(!is_sent_whole_at_rejoin(199));
}

BOOST_AUTO_TEST_CASE(a_key_whose_tombstone_is_forgotten_does_not_return) {
  remove_first_key();
  nodes.run_for(30s);
  BOOST_REQUIRE(nodes.at(1).core->metrics().tombstones == 0U);
  BOOST_TEST(is_sent_whole_at_rejoin(199));
}

BOOST_AUTO_TEST_CASE(the_entries_of_an_earlier_process_do_not_return) {
  nodes.kill(1);
  nodes.start(1);
  fill(); // The same keys and similar sequence numbers, with other values.
  BOOST_TEST(is_sent_whole_at_rejoin(200));
}

BOOST_AUTO_TEST_CASE(a_copy_is_dropped_after_the_retention) {
  nodes.run_for(caf_gossip::state_resume::retention);
  BOOST_TEST(is_sent_whole_at_rejoin(200));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
