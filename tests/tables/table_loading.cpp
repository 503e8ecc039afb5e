/// When a table loads, and the catalog that answers for tables that are not open.
#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/tables/table_catalog.hpp"
#include "tests/support/tables/new_cluster.hpp"
#include "tests/support/tables/tables.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

struct three_nodes {
  void revoke(std::size_t node, const char* token = "token") {
    BOOST_REQUIRE(world[node].insert(world.at(node), token, world.at(node).wall + 1h).has_value());
  }

  errc await_stored(std::size_t node, std::size_t members) {
    const auto id = world[node].await_stored(world.at(node), members, 2s).value();
    world.run(2s);
    return code_of(world.nodes[node].completions.at(id));
  }

  void crash(std::size_t node) {
    world.crash(node);
    world.update_members();
    world.run(1s);
  }

  /// Revokes a token, and crashes all nodes.
  void revoke_and_crash() {
    world.start_all();
    revoke(0);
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
  table.set_members({}, new_cluster());
  BOOST_TEST(table.is_ready({}));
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
  world.lose_disk(0);
  start(0);
  BOOST_TEST(code_of(is_revoked(0)) == errc::invalid_state);
  start(1);
  BOOST_TEST(!world[0].is_loaded(), "a node without its disk makes no majority");
  start(2);
  BOOST_TEST(is_revoked(0).value());
}

BOOST_AUTO_TEST_CASE(a_restart_of_all_needs_a_majority) {
  revoke_and_crash();
  start(0);
  BOOST_TEST(is_revoked(0).error().text.find("no majority") != std::string::npos);
  start(1);
  BOOST_TEST(is_revoked(0).value());
  BOOST_TEST(is_revoked(1).value());
}

BOOST_AUTO_TEST_CASE(voters_without_the_table_make_no_majority_of_it) {
  start(1, false);
  start(2, false);
  start(0);
  revoke(0);
  BOOST_TEST(await_stored(0, 0) == errc::none);
  crash(0);
  world.open_table(1);
  world.run(3s);
  BOOST_TEST(is_revoked(1).error().text.find("lacks 'n0'") != std::string::npos);
  start(0);
  BOOST_TEST(is_revoked(1).value());
}

BOOST_AUTO_TEST_CASE(any_majority_has_the_confirmed_writes) {
  for (const std::size_t witness : {1U, 2U}) {
    three_nodes sut;
    sut.world.start_all();
    sut.crash(0);
    sut.revoke(2);
    BOOST_TEST(sut.await_stored(2, 0) == errc::none);
    sut.world.crash(1);
    sut.world.crash(2);
    sut.start(0);
    sut.start(witness);
    BOOST_TEST(sut.is_revoked(0).value());
  }
}

BOOST_AUTO_TEST_CASE(a_replica_that_regains_the_majority_is_unready_until_it_has_caught_up) {
  world.start_all();
  world.nodes[2].side = 1;
  world.update_members();
  revoke(0);
  world.run(1s);
  BOOST_TEST(world[2].is_ready(world.at(2)), "a minority goes on with local reads");
  world.nodes[2].side = 0;
  world.update_members();
  BOOST_TEST(!world[2].is_ready(world.at(2)));
  BOOST_TEST(has_finding(world, 2, data::problem::catching_up));
  world.run(100ms);
  BOOST_TEST((world[2].is_ready(world.at(2)) && is_revoked(2).value()));
}

BOOST_AUTO_TEST_CASE(a_rejoin_does_not_wait_for_a_lost_pull) {
  world.start_all();
  world.drops = [](auto, auto to, const auto&) { return to == 2; };
  revoke(0);
  world.run(300ms);
  world.drops = [](auto from, auto, const auto&) { return from == 2; };
  revoke(0, "second"); // The gap starts a pull, whose request is lost.
  world.run(300ms);
  world.drops = nullptr;
  world.start(2, false); // A new incarnation with the same replica.
  world.update_members();
  world.run(100ms);
  BOOST_TEST(is_revoked(2).value());
}

BOOST_AUTO_TEST_CASE(a_minority_confirms_only_what_asks_for_less) {
  world.start_all();
  crash(1);
  crash(2);
  revoke(0);
  BOOST_TEST(await_stored(0, 0) == errc::timeout);
  BOOST_TEST(has_finding(world, 0, data::problem::no_quorum));
  BOOST_TEST(await_stored(0, 1) == errc::none);
  start(1);
  BOOST_TEST(await_stored(0, 0) == errc::none);
}

BOOST_AUTO_TEST_CASE(one_disk_of_three_loads_only_by_force) {
  revoke_and_crash();
  world.nodes[0].disk.clear();
  world.nodes[1].disk.clear();
  world.start_all();
  BOOST_TEST(is_revoked(2).error().text.find("are gone") != std::string::npos);
  world[0].force_load(world.at(0));
  world.run(3s);
  BOOST_TEST(is_revoked(0).value());
  BOOST_TEST(is_revoked(1).value());
}

BOOST_AUTO_TEST_CASE(the_survivor_of_two_confirms_again_after_a_forced_load) {
  start(0);
  start(1);
  crash(1);
  revoke(0);
  BOOST_TEST(await_stored(0, 0) == errc::timeout);
  world[0].force_load(world.at(0));
  BOOST_TEST(await_stored(0, 0) == errc::none);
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

BOOST_AUTO_TEST_CASE(a_journal_without_an_entry_in_the_voter_set_needs_all_its_replicas) {
  revoke_and_crash();
  for (std::size_t node = 0; node < 3; ++node) { // As 0.8.0 has left the disks.
    auto journal = world.nodes[node].disk;
    world.lose_disk(node);
    world.nodes[node].disk = std::move(journal);
  }
  start(0);
  start(1);
  BOOST_TEST(is_revoked(0).error().text.find("only 2 of its 3 replicas") != std::string::npos);
  start(2);
  BOOST_TEST(is_revoked(0).value());
}

BOOST_AUTO_TEST_CASE(an_old_disk_does_not_block_the_load_after_a_scale_down) {
  world.start_all();
  for (const std::size_t node : {2U, 1U}) {
    crash(node);
    world.dismiss(node);
    world.run(1s);
  }
  start(1);
  revoke(0);
  BOOST_TEST(await_stored(0, 0) == errc::none);
  world.crash(0);
  world.crash(1);
  start(2);
  BOOST_TEST(!world[2].is_loaded());
  start(0);
  start(1);
  BOOST_TEST(is_revoked(2).value());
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
  table.set_members({}, new_cluster());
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
  start(0, false);
  start(1, false);
  world.open_table(0);
  world.run(3s);
  revoke(0, "first");
  world.run(1s);
  world.open_table(1);
  world[1].set_bytes_of_others(world[1].options().limits.bytes_max + 1000);
  world.run(3s);
  revoke(0);
  world.run(1s);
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
  table.set_members({}, new_cluster());
  table.set_bytes_of_others(catalog.bytes_of_others("other", 0));
  BOOST_TEST(code_of(table.put({}, "k", "v")) == errc::limit_reached);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
