/// The protocol of loaded replicas: repair, acknowledgements, limits, disks, clocks, subscriptions.
#include "caf_gossip/tables/replica.hpp"

#include <chrono>
#include <string>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/support/tables/tables.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using data::problem;

template <data::table_kind Kind>
struct three_replicas {
  /// Call it before `start_all`.
  data::table_limits& limits(std::size_t node) { return world.nodes[node].options.limits; }

  errc put(std::size_t node, const std::string& key, const std::string& value = "v") {
    return code_of(world[node].put(world.at(node), key, value));
  }

  void fill(std::size_t node, std::size_t rows) {
    for (std::size_t number = 0; number < rows; ++number)
      BOOST_REQUIRE(put(node, token_key(number)) == errc::none);
  }

  std::string get(std::size_t node, const std::string& key) {
    return world[node].get(world.at(node), key).value().value_or("");
  }

  errc finish(std::size_t node, const expected<data::wait_id>& id) {
    world.run(5s);
    return code_of(world.nodes[node].completions.at(id.value()));
  }

  errc await_stored(std::size_t node, std::size_t members) {
    return finish(node, world[node].await_stored(world.at(node), members, 5s));
  }

  template <class Body>
  void drop_to(std::size_t node) {
    world.drops = [node](auto, auto to, const data::message& msg) {
      return to == node && std::holds_alternative<Body>(msg.body);
    };
  }

  table_world world{1, 3, options_of(Kind), real_formats()};
};

using maps = three_replicas<data::table_kind::map>;
using sets = three_replicas<data::table_kind::expiring_set>;

} // namespace

BOOST_FIXTURE_TEST_SUITE(replica, maps)

BOOST_AUTO_TEST_CASE(pushes_a_single_write_at_once_and_batches_the_next) {
  world.start_all();
  put(0, "k");
  world.run(1ms);
  BOOST_TEST(get(2, "k") == "v");
  for (const auto* value : {"second", "third"}) {
    put(0, "k", value);
    world.run(1ms);
  }
  world.run(data::push_interval);
  BOOST_TEST(get(2, "k") == "third");
  world.run(10s);
  BOOST_TEST(world[2].statistics().rows_received == 2U);
}

BOOST_AUTO_TEST_CASE(pulls_after_a_gap_and_keeps_only_so_many_early_pushes) {
  limits(2).queue_bytes_max = 1;
  world.start_all();
  drop_to<data::push>(2);
  for (const auto* key : {"lost", "kept", "dropped"}) {
    put(0, key);
    world.run(10ms);
    world.drops = nullptr;
  }
  BOOST_TEST(world[2].statistics().lag == 3U);
  BOOST_TEST(world[2].statistics().pushes_dropped == 1U);
  world.run(250ms);
  BOOST_TEST(world[2].statistics().rows == 3U);
}

BOOST_AUTO_TEST_CASE(gets_the_last_write_of_a_crashed_node_from_a_third_node) {
  world.start_all();
  drop_to<data::push>(2);
  put(0, "k");
  world.run(10ms);
  world.crash(0);
  world.update_members();
  world.run(2 * data::round_interval);
  BOOST_TEST(get(2, "k") == "v");
}

BOOST_AUTO_TEST_CASE(discards_an_interrupted_pull_and_refuses_pulls_while_busy) {
  limits(0).batch_bytes = 200;
  limits(0).queue_bytes_max = 1000;
  world.start(0);
  for (const auto* prefix : {"a", "b", "c", "d", "e", "f", "g", "h"}) {
    put(0, prefix, std::string(200, 'v'));
    world.run(10ms);
  }
  drop_to<data::page_request>(0);
  world.start_all();
  BOOST_TEST(world[0].statistics().pulls_refused == 1U);
  BOOST_TEST(world[1].statistics().rows + world[2].statistics().rows == 0U);
  world.drops = nullptr;
  world.run(3 * data::page_timeout);
  BOOST_TEST(world[1].statistics().rows + world[2].statistics().rows == 16U);
}

BOOST_AUTO_TEST_CASE(ignores_other_nodes_and_earlier_incarnations) {
  world.start_all();
  auto earlier = world.nodes[1].self;
  --earlier.incarnation;
  for (const auto& sender : {earlier, member_ref{"stranger", 1, {}}})
    world[0].receive(world.at(0), sender, {{.table = "sample"}, data::status{0, true}});
  BOOST_TEST(world[0].take_outcome().messages.empty());
  BOOST_TEST(world[0].statistics().messages_ignored == 2U);
}

BOOST_AUTO_TEST_CASE(await_stored_counts_synced_disks) {
  world.nodes[2].options.is_durable = false;
  world.start_all();
  put(0, "k");
  BOOST_TEST(await_stored(0, 2) == errc::none);
  BOOST_TEST(await_stored(0, 3) == errc::timeout);
  put(2, "k");
  BOOST_TEST(await_stored(2, 3) == errc::none);
  world.sync_time = 1h;
  put(0, "k");
  BOOST_TEST(await_stored(0, 1) == errc::timeout);
}

BOOST_AUTO_TEST_CASE(await_stored_survives_lost_messages) {
  world.start_all();
  put(0, "k");
  const auto id = world[0].await_stored(world.at(0), 3, 5s);
  world.loss = 1;
  world.run(100ms);
  world.loss = 0;
  BOOST_TEST(finish(0, id) == errc::none);
}

BOOST_AUTO_TEST_CASE(waiters_and_subscriptions_have_limits) {
  limits(0).waiters_max = limits(0).subscriptions_max = 1;
  world.start_all();
  BOOST_TEST(code_of(world[0].await_loaded(world.at(0), 1s)) == errc::none);
  BOOST_TEST(code_of(world[0].await_loaded(world.at(0), 1s)) == errc::limit_reached);
  const auto id = world[0].subscribe(true).value();
  BOOST_TEST(code_of(world[0].subscribe(true)) == errc::limit_reached);
  world[0].unsubscribe(id);
  BOOST_TEST(code_of(world[0].subscribe(true)) == errc::none);
}

BOOST_AUTO_TEST_CASE(hands_over_its_last_writes_and_refuses_further_writes) {
  world.start_all();
  world.nodes[1].is_disk_full = world.nodes[2].is_disk_full = true;
  put(0, "k");
  BOOST_TEST(finish(0, world[0].hand_over(world.at(0), 5s, 5s)) == errc::timeout);
  BOOST_TEST(put(0, "late") == errc::already_stopped);
  world.nodes[1].is_disk_full = false;
  world.run(10s);
  BOOST_TEST(finish(0, world[0].hand_over(world.at(0), 5s, 5s)) == errc::none);
}

BOOST_AUTO_TEST_CASE(the_last_replica_hands_over_to_its_own_disk) {
  world.start(0);
  put(0, "k");
  BOOST_TEST(finish(0, world[0].hand_over(world.at(0), 5s, 5s)) == errc::none);
  world.crash(0);
  world.start(0);
  BOOST_TEST(get(0, "k") == "v");
}

BOOST_AUTO_TEST_CASE(a_receiver_without_room_confirms_nothing_until_rows_are_deleted) {
  limits(2).rows_max = 4;
  world.start_all();
  fill(0, 10);
  BOOST_TEST(await_stored(0, 3) == errc::timeout);
  BOOST_TEST(world[2].is_ready(world.at(2)), "a full table must not stop all gateways at once");
  BOOST_TEST(has_finding(world, 2, problem::no_room));
  world.run(100s);
  BOOST_TEST(world[0].statistics().rows == 10U);
  for (std::size_t number = 4; number < 10; ++number)
    BOOST_TEST(world[0].erase(world.at(0), token_key(number)).has_value());
  world.run(200s);
  BOOST_TEST(!has_finding(world, 2, problem::no_room));
  BOOST_TEST(has_finding(world, 2, problem::at_limit));
}

BOOST_AUTO_TEST_CASE(stages_only_about_twice_its_limit) {
  limits(0).batch_bytes = limits(1).bytes_max = 1000;
  world.start(0);
  fill(0, 200);
  world.run(1s);
  world.start_all();
  BOOST_TEST(has_finding(world, 1, problem::no_room));
  BOOST_TEST(world[1].statistics().rows_received < 40U);
}

BOOST_AUTO_TEST_CASE(a_full_disk_refuses_writes_until_a_snapshot_is_stored) {
  world.start_all();
  world.nodes[0].is_disk_full = true;
  put(1, "k");
  world.run(1s);
  BOOST_TEST(get(0, "k") == "v");
  BOOST_TEST(put(0, "k") == errc::store_unavailable);
  BOOST_TEST(has_finding(world, 0, problem::storage));
  world.nodes[0].is_disk_full = false;
  world.run(15s);
  BOOST_TEST(world.nodes[0].disk.at(0).content.rows.size() == 1U);
  BOOST_TEST(put(0, "k") == errc::none);
}

BOOST_AUTO_TEST_CASE(a_slow_disk_refuses_writes_and_a_long_journal_is_compacted) {
  limits(0).queue_bytes_max = 1000;
  limits(0).batch_bytes = 500;
  world.start_all();
  for (int count = 0; count < 100; ++count) {
    put(1, "k");
    world.run(10ms);
  }
  BOOST_TEST(world.nodes[0].disk.size() < 20U);
  world.sync_time = 1s;
  for (int count = 0; count < 20; ++count) {
    put(1, "k");
    world.run(10ms);
  }
  BOOST_TEST(put(0, "k") == errc::store_unavailable);
  world.run(3s);
  BOOST_TEST(put(0, "k") == errc::none);
}

BOOST_AUTO_TEST_CASE(a_value_keeps_its_type_tag) {
  world.start_all();
  BOOST_TEST(code_of(world[1].put(world.at(1), "k", "v", 7)) == errc::none);
  world.run(1s);
  BOOST_TEST(world[0].find(world.at(0), "k").value()->type == 7U);
}

BOOST_AUTO_TEST_CASE(a_map_with_a_wrong_clock_reads_but_does_not_write) {
  world.start_all();
  world.nodes[0].clock_error = 1h;
  BOOST_TEST(put(0, "k") == errc::invalid_state);
  BOOST_TEST(get(0, "k").empty());
}

BOOST_FIXTURE_TEST_CASE(a_wrong_clock_fails_reads_and_drops_nothing, sets) {
  world.start_all();
  BOOST_TEST(world[0].insert(world.at(0), "token", world.at(0).wall + 1h).has_value());
  world.nodes[0].clock_error = 48h;
  BOOST_TEST(code_of(world[0].contains(world.at(0), "token")) == errc::invalid_state);
  world.run(200s);
  BOOST_TEST(has_finding(world, 0, problem::own_clock));
  BOOST_TEST(has_finding(world, 1, problem::peer_clock));
  BOOST_TEST(world[1].contains(world.at(1), "token").value());
  world.nodes[0].clock_error = 0h;
  BOOST_TEST(world[0].contains(world.at(0), "token").value());
}

BOOST_FIXTURE_TEST_CASE(of_two_nodes_only_the_node_whose_clock_has_jumped_refuses, sets) {
  world.start_all();
  world.crash(2);
  world.update_members();
  BOOST_TEST(world[0].insert(world.at(0), "token", world.at(0).wall + 1h).has_value());
  world.nodes[1].clock_error = 48h;
  for (int start = 0; start < 2; ++start) {
    world.run(200s);
    BOOST_TEST(world[0].contains(world.at(0), "token").value());
    BOOST_TEST(has_finding(world, 0, problem::peer_clock));
    BOOST_TEST(code_of(world[1].contains(world.at(1), "token")) == errc::invalid_state);
    world.crash(1);
    world.start(1);
    world.update_members();
  }
}

BOOST_AUTO_TEST_CASE(notices_the_corrected_clock_of_a_member_without_the_table) {
  world.nodes[2].clock_error = 1h;
  world.start(2, false);
  world.start(1);
  world.start(0);
  world.update_members();
  world.run(5s);
  BOOST_TEST(has_finding(world, 0, problem::peer_clock));
  world.nodes[2].clock_error = 0h;
  world.run(5s);
  BOOST_TEST(world[0].findings(world.at(0)).empty());
}

BOOST_FIXTURE_TEST_CASE(a_subscriber_learns_of_an_expiry_within_a_sweep, sets) {
  world.start_all();
  BOOST_TEST(world[0].insert(world.at(0), "token", world.at(0).wall + 1s).has_value());
  const auto id = world[0].subscribe(false).value();
  world.run(1s + data::rounds_per_sweep * data::round_interval);
  BOOST_TEST(world[0].next_batch(world.at(0), id).value().removed.at(0) == "token");
}

BOOST_AUTO_TEST_CASE(a_long_pull_beside_writes_loads_although_early_pushes_overflow) {
  limits(0).batch_bytes = limits(1).queue_bytes_max = 500;
  world.nodes[1].options.is_durable = false;
  world.start(0);
  fill(0, 1000);
  world.run(1s);
  world.start(1);
  world.update_members();
  for (std::size_t step = 0; step < 200; ++step) {
    put(0, token_key(step), "later");
    world.run(10ms);
  }
  BOOST_TEST(world[1].statistics().pushes_dropped > 0U);
  BOOST_TEST(world[1].statistics().lag == 0U);
  BOOST_TEST(get(1, token_key(100)) == "later");
}

BOOST_AUTO_TEST_CASE(an_erasure_with_too_many_dependencies_arrives_by_a_pull) {
  limits(2).listed_writers_max = 1;
  world.start_all();
  put(0, "a");
  put(1, "b");
  world.run(10s);
  BOOST_TEST(world[2].erase(world.at(2), "a").has_value());
  world.run(100ms);
  BOOST_TEST(get(0, "a") == "v");
  world.run(200ms);
  BOOST_TEST(get(0, "a").empty());
}

BOOST_FIXTURE_TEST_CASE(rows_that_an_isolated_node_has_dropped_early_come_back, sets) {
  world.start_all();
  BOOST_TEST(world[0].insert(world.at(0), "token", world.at(0).wall + 1h).has_value());
  world.run(1s);
  world.nodes[0].side = 1;
  world.update_members();
  world.nodes[0].clock_error = 48h;
  BOOST_TEST(world[0].insert(world.at(0), "own", world.at(0).wall + 1h).has_value());
  world.run(100s);
  BOOST_TEST(world[0].statistics().rows == 1U);
  world.nodes[0].side = 0;
  world.update_members();
  world.run(10s);
  BOOST_TEST(has_finding(world, 1, problem::early_expiry));
  world.nodes[0].clock_error = 0h;
  BOOST_TEST(code_of(world[0].contains(world.at(0), "token")) == errc::invalid_state);
  world.run(60s);
  for (std::size_t node = 0; node < 3; ++node) {
    BOOST_TEST(world[node].statistics().rows == 2U);
    BOOST_TEST(world[node].findings(world.at(node)).empty());
  }
}

BOOST_AUTO_TEST_CASE(a_subscriber_gets_a_snapshot_and_then_coalesced_changes) {
  world.start_all();
  fill(1, 4000);
  world.run(1s);
  const auto id = world[0].subscribe(true).value();
  BOOST_TEST((world[0].next_deadline() <= world.at(0).now));
  const auto first = world[0].next_batch(world.at(0), id).value();
  const auto second = world[0].next_batch(world.at(0), id).value();
  BOOST_TEST((first.starts_snapshot && !first.is_loaded));
  BOOST_TEST((!second.starts_snapshot && second.is_loaded));
  BOOST_TEST(first.changed.size() + second.changed.size() == 4000U);
  put(0, "own", "first");
  put(0, "own", "second");
  BOOST_TEST(world[1].erase(world.at(1), token_key(0)).has_value());
  world.run(1s);
  const auto changes = world[0].next_batch(world.at(0), id).value();
  BOOST_REQUIRE(changes.changed.size() == 1U);
  BOOST_TEST(changes.changed[0].value == "second");
  BOOST_TEST(changes.removed == std::vector{token_key(0)});
  BOOST_TEST(!world[0].next_batch(world.at(0), id).has_value());
}

BOOST_AUTO_TEST_CASE(a_slow_subscriber_starts_over_with_a_snapshot) {
  limits(0).subscription_bytes_max = 1000;
  world.start_all();
  const auto id = world[0].subscribe(false).value();
  fill(0, 100);
  const auto batch = world[0].next_batch(world.at(0), id).value();
  BOOST_TEST(batch.starts_snapshot);
  BOOST_TEST(batch.changed.size() == 100U);
  BOOST_TEST(world[0].statistics().subscriptions_restarted == 1U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
