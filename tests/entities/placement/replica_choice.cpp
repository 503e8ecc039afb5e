#include "caf_gossip/entities/placement/replica_choice.hpp"

#include <cstddef>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

using indexes = std::vector<std::size_t>;

BOOST_AUTO_TEST_SUITE(replica_choice)

BOOST_AUTO_TEST_CASE(takes_the_heaviest_hosts_of_a_single_zone) {
  const std::vector<replica_candidate> hosts{{10, {""}, 0}, {30, {""}, 1}, {20, {""}, 2}};
  BOOST_TEST(choose_replicas(hosts, {""}, 2) == (indexes{1, 2}));
  BOOST_TEST(choose_replicas(hosts, {""}, 9) == (indexes{1, 2, 0}));
}

BOOST_AUTO_TEST_CASE(uses_each_zone_once_before_it_uses_one_twice) {
  const std::vector<replica_candidate> hosts{
      {90, {"a"}, 0}, {80, {"a"}, 1}, {70, {"b"}, 2}, {60, {"b"}, 3}, {10, {"c"}, 4}};
  BOOST_TEST(choose_replicas(hosts, {"a"}, 1) == (indexes{2}));
  BOOST_TEST(choose_replicas(hosts, {"a"}, 4) == (indexes{2, 4, 0, 3}));
}

BOOST_AUTO_TEST_CASE(counts_hosts_without_a_zone_as_one_zone) {
  const std::vector<replica_candidate> hosts{{90, {""}, 0}, {80, {""}, 1}, {10, {"a"}, 2}};
  BOOST_TEST(choose_replicas(hosts, {""}, 1) == (indexes{2}));
  BOOST_TEST(choose_replicas(hosts, {"b"}, 2) == (indexes{0, 2}));
}

BOOST_AUTO_TEST_CASE(uses_each_machine_once_before_it_uses_one_twice) {
  const std::vector<replica_candidate> hosts{
      {90, {"", "x"}, 0}, {80, {"", "y"}, 1}, {70, {"", "y"}, 2}, {10, {"", "z"}, 3}};
  BOOST_TEST(choose_replicas(hosts, {"", "x"}, 4) == (indexes{1, 3, 0, 2}));
}

BOOST_AUTO_TEST_CASE(spreads_the_copies_of_one_zone_over_its_machines) {
  const std::vector<replica_candidate> hosts{
      {90, {"a", "x"}, 0}, {80, {"a", "y"}, 1}, {10, {"b", "z"}, 2}};
  BOOST_TEST(choose_replicas(hosts, {"a", "x"}, 2) == (indexes{2, 1}));
}

// Zones behind one gateway advertise the same host.
BOOST_AUTO_TEST_CASE(prefers_another_zone_to_another_machine) {
  const std::vector<replica_candidate> hosts{{90, {"a", "y"}, 0}, {10, {"b", "x"}, 1}};
  BOOST_TEST(choose_replicas(hosts, {"a", "x"}, 1) == (indexes{1}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
