// CAF 0.17 lets the module count the actors that the program itself spawns by name.
#include <cstdint>
#include <map>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/send.hpp>

#include "tests/actors/cluster/state/factory_system.hpp"

namespace caf_gossip::test {

namespace {

using boost::unit_test::description;
using counts = std::map<std::string, std::int64_t>;

} // namespace

BOOST_AUTO_TEST_SUITE(local_spawns)

BOOST_FIXTURE_TEST_CASE(counts_the_actors_that_were_spawned_by_name, factory_system,
                        *description("S2.6.2")) {
  BOOST_TEST(now() == counts{});
  auto first = spawn("worker");
  auto second = spawn("worker");
  auto third = spawn("clerk");
  BOOST_TEST(now() == (counts{{"clerk", 1}, {"worker", 2}}));
  caf::anon_send_exit(first, caf::exit_reason::kill);
  caf::anon_send_exit(third, caf::exit_reason::kill);
  run();
  BOOST_TEST(now() == (counts{{"clerk", 0}, {"worker", 1}}));
  caf::anon_send_exit(second, caf::exit_reason::kill);
  run();
  BOOST_TEST(now() == (counts{{"clerk", 0}, {"worker", 0}}));
}

// A configuration may serve one system after the other: nobody is counted twice.
BOOST_FIXTURE_TEST_CASE(counts_once_in_a_second_system, factory_system) {
  end_module(*sys);
  sys.reset();
  sys.emplace(cfg);
  auto only = spawn("worker");
  BOOST_TEST(now() == (counts{{"worker", 1}}));
  caf::anon_send_exit(only, caf::exit_reason::kill);
  run();
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
