// When positions settle, and the limits of the gaps.
#include "actors/stores/postgres/statements/inbox_floors.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/stores/postgres/expiry_floor.hpp"

namespace caf_gossip::test {

namespace {

using floor_limits = postgres::inbox_floors;
using range_list = std::vector<postgres::position_range>;

struct settled_floors {
  settled_floors() {
    BOOST_TEST(!floors.confirm(view(), {1, 100'000, 100'000}));
    floors.settle(view(), {});
  }

  floor_limits::view view() { return floors.begin(now); }
  range_list ranges(const std::string& key = "a") { return floors.ranges(view(), {"t", key}, 0); }

  floor_limits::time_point now;
  postgres::inbox_floors floors{7};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(inbox_floors, settled_floors)

BOOST_AUTO_TEST_CASE(a_position_settles_when_the_writers_of_its_time_have_ended) {
  const auto stale = view();
  BOOST_TEST(floors.confirm(view(), {1, 200'000, 200'000}));
  floors.settle(view(), {"x", "y"});
  floors.settle(stale, {"w"});
  BOOST_TEST(floors.confirm(view(), {1, 300'000, 300'000}));
  floors.settle(view(), {"y", "z"});
  BOOST_TEST(view().settled == 100'000);
  floors.settle(view(), {"z"});
  BOOST_TEST(view().settled == 200'000);
}

BOOST_AUTO_TEST_CASE(gaps_merge_and_end_with_their_history) {
  const auto before = view();
  for (const auto gap : range_list{{0, 500}, {2000}, {500, 1000}, {1100, 1200}})
    floors.add_gap(before, {"t", "a"}, gap);
  BOOST_TEST((ranges() == range_list{{1000, 2000}, {100'000}}));
  now += floor_limits::history_age_max;
  floors.settle(view(), {});
  floors.add_gap(before, {"t", "a"}, {});
  BOOST_TEST((ranges() == range_list(1)));
}

BOOST_AUTO_TEST_CASE(a_sequence_that_cannot_be_read_allows_no_gap) {
  BOOST_TEST(!floors.confirm(view(), {1, {}, 100'000}));
  floors.settle(view(), {});
  floors.add_gap(view(), {"t", "a"}, {});
  BOOST_TEST((ranges() == range_list(1)));
}

BOOST_AUTO_TEST_CASE(gaps_and_inboxes_are_limited) {
  for (std::int64_t start = 1; start < 50'000; start += 1000)
    floors.add_gap(view(), {"t", "a"}, {start, start + 500});
  BOOST_TEST(ranges().size() == floor_limits::gaps_max + 1);
  for (std::size_t key = 0; key < floor_limits::inboxes_max; ++key)
    floors.add_gap(view(), {"t", std::to_string(key)}, {});
  BOOST_TEST((ranges() == range_list(1) && ranges("10000") == range_list{{100'000}}));
  BOOST_TEST(floors.evictions() == floor_limits::inboxes_max / 2);
}

BOOST_AUTO_TEST_CASE(the_floor_of_receipts_needs_many_deletions_and_expires) {
  postgres::expiry_floor floor;
  const auto lowest = floor.get(now);
  floor.advance(postgres::expiry_floor::deletions_min - 1, 50);
  BOOST_TEST(floor.get(now) == lowest);
  floor.advance(1, 60);
  BOOST_TEST(floor.get(now) == 60);
  BOOST_TEST(floor.get(now + postgres::expiry_floor::age_max) == lowest);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
