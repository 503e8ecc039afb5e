/// The only member that knows of a newcomer dies.
#include <chrono>
#include <cstdint>

#include <boost/test/unit_test.hpp>

#include "simulator/simulator.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(forgotten_newcomer)

BOOST_AUTO_TEST_CASE(asks_the_other_members) {
  using namespace std::chrono_literals;
  for (const bool is_up : {false, true}) {
    simulator nodes{1};
    BOOST_REQUIRE(nodes.start_converged(3));
    for (const std::uint32_t other : {1U, 2U})
      nodes.network.cut(0, other);
    const auto newcomer = nodes.add();
    nodes.start(newcomer, {0});
    const auto& core = *nodes.node(newcomer).membership;
    BOOST_REQUIRE(nodes.run_until(
        [&] { return core.table().members().size() == 4 && core.is_joined() == is_up; }, 1s, 10us));
    nodes.kill(0);
    BOOST_TEST(nodes.run_until([&] { return nodes.converged(); }, 15s), nodes.divergence());
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
