// Long reads of the shared state, and the writes between their pages.
#include "actors/cluster/state/state_copy.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

constexpr std::size_t map_size = entry_page::entries_max + 100;

std::string map_key_at(std::size_t index) {
  return std::to_string(10'000 + index);
}

/// Each member has a map of more than one page.
struct large_maps : two_nodes {
  large_maps() {
    for (auto* member : nodes)
      for (std::size_t index = 0; index < map_size; ++index)
        BOOST_REQUIRE(member->facade().set_map_state("map", map_key_at(index), {1}));
    BOOST_REQUIRE(facade(0).set_state("map2", {1}));
    world.advance(5s);
  }

  shared_gossiper& state = *nodes[1]->owner().state();
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(state_copy, large_maps)

BOOST_AUTO_TEST_CASE(the_pages_add_up_to_the_whole) {
  const auto whole = state.read([](const gossiper& core) { return core.read_updates("", true); });
  BOOST_TEST(whole.size() > 2 * map_size);
  BOOST_CHECK(copy_entries(state, {.key = "", .is_prefix = true}) == whole);
  BOOST_CHECK(facade(1).get_merged_map_state("map")
              == state.read([](const gossiper& core) { return core.get_merged_map("map"); }));
  for (const auto index : {0U, 1U})
    BOOST_TEST(facade(index).get_map_keys("map").value().size() == map_size);
  BOOST_TEST(facade(0).get_map_keys("map2").value().empty());
}

BOOST_AUTO_TEST_CASE(a_page_is_limited_in_entries_and_bytes) {
  const auto first_page = [&](std::string_view key) {
    return state.read([&](const gossiper& core) { return core.store().read_page({key}, {}); });
  };
  BOOST_TEST(first_page("map").entries.size() == entry_page::entries_max);
  for (std::size_t index = 0; index < 20; ++index)
    BOOST_REQUIRE(facade(1).set_map_state("large", map_key_at(index),
                                          byte_buffer(entry_page::bytes_max / 16)));
  BOOST_TEST(first_page("large").entries.size() == 16U);
  BOOST_TEST(copy_entries(state, {"large"}).size() == 20U);
}

BOOST_AUTO_TEST_CASE(keeps_the_unchanged_entries_while_others_change) {
  std::vector<std::string> copied;
  visit_entries(state, {.key = "map", .is_own_only = true}, [&](const gossip_update& entry) {
    if (copied.empty()) { // The first of these is where the first page ends.
      BOOST_REQUIRE(facade(1).remove_map_state("map", map_key_at(entry_page::entries_max - 1)));
      BOOST_REQUIRE(facade(1).remove_map_state("map", map_key_at(map_size - 1)));
    }
    copied.push_back(entry.map_key.value());
  });
  BOOST_TEST_REQUIRE(copied.size() == map_size - 1);
  for (std::size_t index = 0; index < copied.size(); ++index)
    BOOST_TEST(copied[index] == map_key_at(index));
}

// A subscriber gets these changes as updates, and must not get them twice.
BOOST_AUTO_TEST_CASE(a_snapshot_leaves_out_what_changes_between_its_pages) {
  const auto revision = state.read([](const gossiper& core) { return core.revision(); });
  std::size_t copied = 0;
  visit_entries(state, {.key = "map", .revision_max = revision}, [&](const gossip_update& entry) {
    if (copied++ == 0) {
      BOOST_REQUIRE(facade(0).set_map_state("map", map_key_at(map_size - 1), {2}));
      BOOST_REQUIRE(facade(0).set_map_state("map", map_key_at(map_size), {2}));
      world.advance(1s);
    }
    BOOST_TEST((entry.value == byte_buffer{1} && entry.revision == revision));
  });
  BOOST_TEST(copied == 2 * map_size - 1);
}

BOOST_AUTO_TEST_CASE(a_stopped_node_returns_an_error_instead_of_an_empty_map) {
  const auto stopping = nodes[1]->stop();
  BOOST_REQUIRE(world.advance_until([&] { return stopping.arrived(); }));
  BOOST_TEST(copy_merged_map(state, "map").error().code == errc::already_stopped);
  BOOST_TEST(copy_map_keys(state, "map").error().code == errc::already_stopped);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
