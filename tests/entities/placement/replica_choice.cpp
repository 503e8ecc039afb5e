#include "caf_gossip/entities/placement/replica_choice.hpp"

#include <cstddef>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

using indexes = std::vector<std::size_t>;

BOOST_AUTO_TEST_SUITE(replica_choice)

BOOST_AUTO_TEST_CASE(takes_the_heaviest_hosts_of_a_single_zone) {
  const std::vector<replica_candidate> hosts{{10, "", 0}, {30, "", 1}, {20, "", 2}};
  BOOST_TEST(choose_replicas(hosts, "", 2) == (indexes{1, 2}));
  BOOST_TEST(choose_replicas(hosts, "", 9) == (indexes{1, 2, 0}));
}

BOOST_AUTO_TEST_CASE(uses_each_zone_once_before_it_uses_one_twice) {
  const std::vector<replica_candidate> hosts{
      {90, "a", 0}, {80, "a", 1}, {70, "b", 2}, {60, "b", 3}, {10, "c", 4}};
  BOOST_TEST(choose_replicas(hosts, "a", 1) == (indexes{2}));
  BOOST_TEST(choose_replicas(hosts, "a", 4) == (indexes{2, 4, 0, 3}));
}

BOOST_AUTO_TEST_CASE(counts_hosts_without_a_zone_as_one_zone) {
  const std::vector<replica_candidate> hosts{{90, "", 0}, {80, "", 1}, {10, "a", 2}};
  BOOST_TEST(choose_replicas(hosts, "", 1) == (indexes{2}));
  BOOST_TEST(choose_replicas(hosts, "b", 2) == (indexes{0, 2}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
