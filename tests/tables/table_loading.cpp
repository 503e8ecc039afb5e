/// When a table loads, and the catalog that answers for tables that are not open.
#include <chrono>
#include <optional>
#include <set>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/tables/table_catalog.hpp"
#include "tests/support/tables/tables.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

struct three_nodes {
  three_nodes() {
    for (auto& node : world.nodes)
      node.options.members_min = data::default_members_min(0, 3);
  }

  /// Revokes a token, and crashes all nodes.
  void revoke_and_crash() {
    world.start_all();
    BOOST_REQUIRE(world[0].insert(world.at(0), "token", world.at(0).wall + 1h).has_value());
    world.run(1s);
    for (std::size_t node = 0; node < 3; ++node)
      world.crash(node);
  }

  void start(std::size_t node, bool opens_table = true) {
    world.start(node, opens_table);
    world.update_members();
    world.run(3s);
  }

  expected<bool> is_revoked(std::size_t node) {
    return world[node].contains(world.at(node), "token");
  }

  table_world world{1, 3, options_of(data::table_kind::expiring_set), real_formats()};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(table_loading, three_nodes)

BOOST_AUTO_TEST_CASE(a_single_node_loads_as_soon_as_it_has_joined) {
  data::replica table{options_of(data::table_kind::map), 1};
  BOOST_TEST(code_of(table.get({}, "k")) == errc::invalid_state);
  BOOST_TEST(code_of(table.put({}, "k", "v")) == errc::invalid_state);
  table.set_members({}, {});
  BOOST_TEST(table.is_ready({}));
  BOOST_TEST(data::default_members_min(0, 0) == 1U);
  BOOST_TEST(data::default_members_min(0, 1) == 1U);
  BOOST_TEST(data::default_members_min(5, 1) == 5U);
}

BOOST_AUTO_TEST_CASE(members_without_the_table_do_not_delay_its_creation) {
  start(1, false);
  start(2, false);
  start(0);
  BOOST_TEST(world[0].is_loaded());
  BOOST_TEST(world[0].statistics().replicas == 1U);
}

BOOST_AUTO_TEST_CASE(a_silent_member_delays_the_creation) {
  world.drops = [](auto from, auto, const auto&) { return from == 2; };
  world.start_all();
  BOOST_TEST(has_finding(world, 0, data::problem::not_loaded));
  const auto early = world[0].await_loaded(world.at(0), 1s).value();
  const auto patient = world[0].await_loaded(world.at(0), 10s).value();
  world.run(2s);
  world.drops = nullptr;
  world.run(3s);
  BOOST_TEST(code_of(world.nodes[0].completions.at(early)) == errc::timeout);
  BOOST_TEST(code_of(world.nodes[0].completions.at(patient)) == errc::none);
}

BOOST_AUTO_TEST_CASE(a_first_node_without_its_disk_waits_for_the_rows) {
  revoke_and_crash();
  world.nodes[0].disk.clear();
  start(0);
  BOOST_TEST(code_of(is_revoked(0)) == errc::invalid_state);
  start(1, false);
  BOOST_TEST(!world[0].is_loaded());
  world.open_table(1);
  world.run(3s);
  BOOST_TEST(!world[0].is_loaded());
  start(2);
  BOOST_TEST(is_revoked(0).value());
}

BOOST_AUTO_TEST_CASE(a_restart_of_all_needs_all_replicas) {
  revoke_and_crash();
  world.nodes[0].options.members_min = 1;
  start(0);
  BOOST_TEST(is_revoked(0).error().text.find("only 1 of its 3 replicas") != std::string::npos);
  start(1);
  BOOST_TEST(is_revoked(0).error().text.find("only 2 of its 3 replicas") != std::string::npos);
  start(2);
  BOOST_TEST(is_revoked(0).value());
  BOOST_TEST(is_revoked(1).value());
}

BOOST_AUTO_TEST_CASE(the_table_waits_for_a_replica_that_has_outlived_a_majority) {
  world.start_all();
  world.crash(0);
  world.crash(1);
  world.update_members();
  BOOST_REQUIRE(world[2].insert(world.at(2), "token", world.at(2).wall + 1h).has_value());
  world.run(1s);
  world.crash(2);
  start(0);
  start(1);
  BOOST_TEST(code_of(is_revoked(0)) == errc::invalid_state);
  BOOST_TEST(code_of(is_revoked(1)) == errc::invalid_state);
  start(2);
  BOOST_TEST(is_revoked(0).value());
}

BOOST_AUTO_TEST_CASE(a_rejoin_does_not_wait_for_a_lost_pull) {
  world.start_all();
  const auto revoke = [&](const char* token) {
    BOOST_REQUIRE(world[0].insert(world.at(0), token, world.at(0).wall + 1h).has_value());
    world.run(300ms);
  };
  world.drops = [](auto, auto to, const auto&) { return to == 2; };
  revoke("token");
  world.drops = [](auto from, auto, const auto&) { return from == 2; };
  revoke("second"); // The gap starts a pull, whose request is lost.
  world.drops = nullptr;
  world[2].rejoin(world.at(2));
  world.update_members();
  world.run(100ms);
  BOOST_TEST(is_revoked(2).value());
}

BOOST_AUTO_TEST_CASE(the_awaited_majority_follows_the_replicas) {
  world.start_all();
  world.crash(1);
  world.crash(2);
  BOOST_REQUIRE(world[0].insert(world.at(0), "token", world.at(0).wall + 1h).has_value());
  const auto id = world[0].await_stored(world.at(0), 0, 5s).value();
  world.run(1s);
  BOOST_TEST(!world.nodes[0].completions.contains(id));
  world.update_members();
  BOOST_TEST(code_of(world.nodes[0].completions.at(id)) == errc::none);
}

BOOST_AUTO_TEST_CASE(one_disk_suffices_once_all_replicas_are_back) {
  revoke_and_crash();
  world.nodes[0].disk.clear();
  world.nodes[1].disk.clear();
  world.start_all();
  BOOST_TEST(is_revoked(0).value());
}

BOOST_AUTO_TEST_CASE(three_nodes_load_in_any_order_although_one_disk_is_lost) {
  for (std::size_t lost = 0; lost < 3; ++lost) {
    revoke_and_crash();
    world.nodes[lost].disk.clear();
    for (std::size_t node = 0; node < 3; ++node) {
      start(node);
      BOOST_TEST(is_revoked(node).value_or(true));
    }
    BOOST_TEST(is_revoked(lost).value());
  }
}

BOOST_AUTO_TEST_CASE(a_sole_seed_without_its_disk_waits_for_survivors) {
  world.start_all();
  BOOST_REQUIRE(world[1].insert(world.at(1), "token", world.at(1).wall + 1h).has_value());
  world.crash(0);
  auto& seed = world.nodes[0];
  seed.disk.clear();
  seed.side = 1;
  seed.options.members_min = 1;
  seed.survivors_deadline = world.at(0).now + 1250ms;
  world.start(0);
  world.run(1s);
  BOOST_TEST(code_of(is_revoked(0)) == errc::invalid_state);
  seed.side = 0;
  world.update_members();
  world.run(100ms);
  BOOST_TEST(is_revoked(0).value());
}

BOOST_AUTO_TEST_CASE(a_founder_loads_when_the_wait_for_survivors_ends) {
  world.nodes[0].options.members_min = 1;
  world.nodes[0].survivors_deadline = world.at(0).now + 500ms;
  world.start(0);
  world.run(500ms);
  BOOST_TEST(world[0].is_loaded());
}

BOOST_AUTO_TEST_CASE(the_first_upgraded_node_creates_a_table) {
  data::replica table{world.nodes[0].options, 1};
  table.set_members({}, {});
  BOOST_TEST(!table.is_loaded());
  table.set_members({}, {}, 2);
  BOOST_TEST(table.is_loaded());
}

BOOST_AUTO_TEST_CASE(two_of_five_seeds_restart_after_a_scale_down) {
  for (auto& node : world.nodes)
    node.options.members_min = data::default_members_min(0, 5);
  world.start_all();
  BOOST_REQUIRE(world[0].insert(world.at(0), "token", world.at(0).wall + 1h).has_value());
  world.crash(2);
  world.update_members();
  world.run(1s);
  world.crash(1);
  world.update_members();
  world.run(1s);
  world.crash(0);
  start(0);
  BOOST_TEST(!world[0].is_loaded());
  start(1);
  BOOST_TEST(is_revoked(0).value());
}

BOOST_AUTO_TEST_CASE(a_frozen_member_without_the_table_is_not_remembered_as_a_replica) {
  start(1, false);
  start(0);
  world.drops = [](auto from, auto, const auto&) { return from == 2; };
  start(2, false);
  world.crash(0);
  world.drops = nullptr;
  start(0);
  BOOST_TEST(world[0].is_loaded());
}

BOOST_AUTO_TEST_CASE(an_operator_can_force_the_load) {
  revoke_and_crash();
  start(0);
  world[0].force_load(world.at(0));
  BOOST_TEST(is_revoked(0).value());
}

BOOST_AUTO_TEST_CASE(a_table_of_another_kind_is_reported_and_left_alone) {
  world.nodes[2].options.kind = data::table_kind::map;
  start(0);
  start(1);
  start(2);
  BOOST_TEST(!world[2].is_loaded());
  BOOST_TEST(has_finding(world, 0, data::problem::other_kind));
  BOOST_TEST(code_of(world[0].get(world.at(0), "k")) == errc::invalid_argument);
  data::replica map{options_of(data::table_kind::map), 1};
  BOOST_TEST(code_of(map.restore(world.nodes[0].disk.at(0))) == errc::invalid_argument);
}

BOOST_AUTO_TEST_CASE(a_lone_replica_with_a_damaged_journal_loads_only_by_force) {
  data::replica table{options_of(data::table_kind::map), 1};
  table.report_damage("a wrong checksum");
  table.set_members({}, {});
  BOOST_TEST(!table.is_loaded());
  table.force_load({});
  BOOST_TEST(table.is_loaded());
}

BOOST_AUTO_TEST_CASE(the_catalog_refuses_conflicts_and_too_many_tables) {
  auto options = options_of(data::table_kind::map);
  BOOST_TEST(code_of(data::table_catalog{std::nullopt}.open(options)) == errc::invalid_config);
  data::table_catalog catalog{std::set<std::string>{}, 1};
  BOOST_TEST(catalog.open(options).value());
  BOOST_TEST(!catalog.open(options).value());
  options.is_durable = false;
  BOOST_TEST(code_of(catalog.open(options)) == errc::invalid_argument);
  BOOST_TEST(code_of(catalog.open(options_of(data::table_kind::counters)))
             == errc::invalid_argument);
  options.name = "../other";
  BOOST_TEST(code_of(catalog.open(options)) == errc::invalid_argument);
  options.name = "other";
  BOOST_TEST(code_of(catalog.open(options)) == errc::limit_reached);
}

BOOST_AUTO_TEST_CASE(a_small_table_loads_and_receives_beside_a_full_one) {
  const auto revoke = [&](const char* token) {
    BOOST_REQUIRE(world[0].insert(world.at(0), token, world.at(0).wall + 1h).has_value());
    world.run(1s);
  };
  start(0, false);
  start(1, false);
  world.open_table(0);
  world.run(3s);
  revoke("first");
  world.open_table(1);
  world[1].set_bytes_of_others(world[1].options().limits.bytes_max + 1000);
  world.run(3s);
  revoke("token");
  BOOST_TEST(is_revoked(1).value());
  BOOST_TEST(world[1].is_ready(world.at(1)));
}

BOOST_AUTO_TEST_CASE(the_tables_share_the_memory_of_the_node) {
  data::table_catalog catalog{std::set<std::string>{}};
  auto options = options_of(data::table_kind::map);
  options.limits.bytes_max = 1000;
  BOOST_TEST(catalog.open(options).value());
  options.name = "other";
  BOOST_TEST(catalog.open(options).value());
  BOOST_TEST(catalog.bytes_of_others("sample", 950) == 0U);
  data::replica table{options, 1};
  table.set_members({}, {});
  table.set_bytes_of_others(catalog.bytes_of_others("other", 0));
  BOOST_TEST(code_of(table.put({}, "k", "v")) == errc::limit_reached);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
