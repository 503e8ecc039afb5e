#include "actors/remoting/routing/chooser.hpp"

#include <map>
#include <vector>

#include <boost/test/data/monomorphic.hpp>
#include <boost/test/data/test_case.hpp>
#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/gossip/rendezvous.hpp"
#include "caf_gossip/base/random.hpp"

namespace caf_gossip::test {

namespace data = boost::unit_test::data;

BOOST_AUTO_TEST_SUITE(chooser)

namespace {

constexpr int keys = 20'000;

std::uint64_t place_of(std::uint64_t key, const std::vector<std::uint64_t>& places) {
  return places[caf_gossip::rendezvous(key, places, [](auto place) { return place; })];
}

std::vector<std::uint64_t> random_places(std::uint64_t seed, int count) {
  random_source random{seed};
  std::vector<std::uint64_t> result;
  for (int i = 0; i < count; ++i)
    result.push_back(random.bits());
  return result;
}

} // namespace

BOOST_DATA_TEST_CASE(moves_only_the_keys_of_the_place_that_goes, data::xrange(2, 12), count) {
  const auto before = random_places(7, count);
  auto after = before;
  after.erase(after.begin() + count / 2);
  for (std::uint64_t key = 0; key < keys; ++key)
    if (const auto place = place_of(key, before);
        place != before[static_cast<std::size_t>(count / 2)])
      BOOST_REQUIRE(place_of(key, after) == place);
}

// The share of each place is binomially distributed: six standard deviations never happen.
BOOST_DATA_TEST_CASE(gives_each_place_its_share, data::xrange(1, 20), seed) {
  constexpr int count = 10;
  const auto places = random_places(static_cast<std::uint64_t>(seed), count);
  std::map<std::uint64_t, int> shares;
  for (std::uint64_t key = 0; key < keys; ++key)
    ++shares[place_of(key, places)];
  constexpr int expected = keys / count;
  constexpr int deviation = 42; // sqrt(20000 * 0.1 * 0.9)
  for (const auto& [place, share] : shares)
    BOOST_TEST(std::abs(share - expected) < 6 * deviation);
  BOOST_TEST(shares.size() == places.size());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
