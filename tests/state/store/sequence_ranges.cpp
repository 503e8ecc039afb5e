/// Sets of sequence numbers, and which writes a store claims to hold.
#include "caf_gossip/state/store/sequence_ranges.hpp"

#include <cstdint>

#include <boost/test/unit_test.hpp>

#include "tests/support/state/gossiper_fixture.hpp"

namespace caf_gossip::test {

namespace {

using range_list = std::vector<sequence_range>;

} // namespace

BOOST_AUTO_TEST_SUITE(sequence_ranges)

BOOST_AUTO_TEST_CASE(merge_when_they_touch) {
  range_list ranges;
  add_range(ranges, {4, 6});
  add_range(ranges, {8, 9});
  add_range(ranges, {2, 2});
  BOOST_TEST((ranges == range_list{{4, 6}, {8, 9}}));
  BOOST_TEST((!has_sequence(ranges, 4) && has_sequence(ranges, 5) && has_sequence(ranges, 6)));
  BOOST_TEST(prefix_of(ranges) == 0U);
  add_range(ranges, {0, 4});
  add_range(ranges, {6, 8});
  BOOST_TEST((ranges == range_list{{0, 9}}));
}

BOOST_AUTO_TEST_CASE(forget_the_oldest_range_but_not_the_prefix) {
  range_list ranges;
  for (std::uint64_t i = 0; i <= held_writes::ranges_max; ++i)
    add_range(ranges, {2 * i, 2 * i + 1});
  BOOST_TEST(ranges.size() == held_writes::ranges_max);
  BOOST_TEST((prefix_of(ranges) == 1 && !has_sequence(ranges, 3) && has_sequence(ranges, 5)));
}

BOOST_FIXTURE_TEST_CASE(of_a_store_end_at_the_last_write_that_it_has_seen, one_store) {
  const auto owner = sut.owner_hash("b");
  merge("b", {{"k", entry("v", 5)}, {"heartbeat", entry("", 50)}});
  BOOST_TEST((sut.held_of(owner).ranges == range_list{{4, 5}}));
  sut.add_held(owner, {0, 1000});
  BOOST_TEST((sut.held_of(owner).ranges == range_list{{0, 5}}));
}

BOOST_FIXTURE_TEST_CASE(of_a_peer_are_adopted_only_for_equal_entries, one_store) {
  const auto owner = sut.owner_hash("b");
  merge("b", {{"k", entry("v", 5)}});
  const auto sum = sut.held_of(owner).sum;
  sut.adopt_held({{owner, sum + 1, {{0, 5}}}});
  BOOST_TEST(prefix_of(sut.held_of(owner).ranges) == 0U);
  sut.adopt_held({{owner, sum, {{0, 5}}}});
  BOOST_TEST(prefix_of(sut.held_of(owner).ranges) == 5U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
