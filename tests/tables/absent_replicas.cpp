/// What a table keeps for a replica that is away, and what becomes of that replica's old writes.
#include <chrono>
#include <cstddef>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/tables/tables.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// Node 2 is cut off after the start.
template <data::table_kind Kind>
struct two_against_one {
  explicit two_against_one(const data::table_limits& limits = {}) {
    for (auto& node : world.nodes)
      node.options.limits = limits;
    world.start_all();
    move_to_side(1);
  }

  void move_to_side(int side) {
    world.nodes[2].side = side;
    world.update_members();
    world.run(1s);
  }

  void put(std::size_t node, const std::string& key) {
    BOOST_REQUIRE(world[node].put(world.at(node), key, "v").has_value());
    world.run(1s);
  }

  void erase_and_sweep(const std::string& key) {
    BOOST_REQUIRE(world[0].erase(world.at(0), key).has_value());
    world.run(200s);
  }

  bool has(std::size_t node, const std::string& key) {
    return world[node].get(world.at(node), key).value().has_value();
  }

  void add_for_days(int days) {
    for (int day = 0; day < days; ++day) {
      for (std::size_t node = 0; node < 3; ++node)
        BOOST_REQUIRE(world[node].add(world.at(node), "k", 1).has_value());
      world.skip(24h);
      world.run(70s);
    }
  }

  table_world world{1, 3, options_of(Kind), real_formats()};
};

using split_map = two_against_one<data::table_kind::map>;
using split_counters = two_against_one<data::table_kind::counters>;

} // namespace

BOOST_AUTO_TEST_SUITE(absent_replicas)

BOOST_FIXTURE_TEST_CASE(a_tombstone_stays_until_each_holder_has_seen_it, split_map) {
  put(2, "k");
  erase_and_sweep("k");
  BOOST_TEST(world[0].statistics().rows == 1U);
  move_to_side(0);
  world.run(200s);
  BOOST_TEST(!has(2, "k"));
  BOOST_TEST(world[0].statistics().rows == 0U);
  BOOST_TEST(world[2].findings(world.at(2)).empty());
}

BOOST_FIXTURE_TEST_CASE(a_removed_holder_drops_and_reports_what_may_be_erased, split_map) {
  put(2, "erased");
  world.dismiss(2);
  erase_and_sweep("erased");
  BOOST_TEST(world[0].statistics().rows == 0U);
  put(2, "later");
  move_to_side(0);
  world.run(10s);
  for (std::size_t node = 0; node < 3; ++node)
    BOOST_TEST((!has(node, "erased") && has(node, "later")));
  BOOST_TEST(world[2].statistics().rows_dropped == 1U);
  BOOST_TEST(has_finding(world, 2, data::problem::dropped_writes));
}

BOOST_AUTO_TEST_CASE(a_full_table_names_the_absent_holder) {
  split_map sut{{.rows_max = 1}};
  sut.put(0, "first");
  sut.erase_and_sweep("first");
  const auto refusal = sut.world[0].put(sut.world.at(0), "second", "v").error();
  BOOST_TEST(refusal.code == errc::limit_reached);
  BOOST_TEST(refusal.text.find("'n2'") != std::string::npos);
}

BOOST_FIXTURE_TEST_CASE(no_increment_is_lost_in_a_partition_of_a_week, split_counters) {
  add_for_days(7);
  move_to_side(0);
  world.run(200s);
  for (std::size_t node = 0; node < 3; ++node)
    BOOST_TEST(world[node].total(world.at(node), "k").value() == 21U);
  BOOST_TEST(world[0].statistics().rows <= 4U);
}

BOOST_FIXTURE_TEST_CASE(a_removed_holder_reports_the_increments_that_it_loses, split_counters) {
  world.dismiss(2);
  add_for_days(7);
  move_to_side(0);
  world.run(10s);
  BOOST_TEST(world[2].total(world.at(2), "k").value() >= 14U);
  BOOST_TEST(has_finding(world, 2, data::problem::dropped_writes));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
