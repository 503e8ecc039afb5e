// The store as the core uses it: write-through, write-behind, and handoffs.
#include "caf_gossip/entities/storage/storage_queue.hpp"

#include <cstddef>
#include <string>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

namespace {

struct stored_cluster : core_cluster {
  stored_cluster() {
    cfg.store = store_kind::conditional;
    cfg.store_name = "the test database";
  }

  /// Both members own every shard, and each takes the other for dead.
  void split() {
    show("a");
    show("b");
  }

  [[nodiscard]] bool error_names(const std::string& part) const {
    return last_error.find(part) != std::string::npos;
  }
};

/// A queue by itself, with a load for each of these keys.
struct queued_loads {
  explicit queued_loads(const std::string& keys) {
    for (const char key : keys)
      BOOST_TEST(!queue.activate(0, {key}, now));
  }

  /// Loads a batch, and returns its keys.
  std::string load(std::size_t rows) {
    queue.dispatch(now);
    const auto request = queue.take_request(detail::store_lane::load, {rows, 1}, now);
    std::string keys;
    detail::load_reply reply;
    for (const auto& key : std::get<detail::load_request>(request).keys) {
      keys += key;
      reply.rows.emplace_back(stored_state{});
    }
    BOOST_TEST(queue.on_reply(detail::store_lane::load, reply, now).loaded.size() == keys.size());
    return keys;
  }

  const entity_config config{.store = store_kind::conditional};
  const time_point now{1h};
  entity_actions actions;
  caf_gossip::shard_placement placement{config, actions};
  caf_gossip::output_gate gate{config, actions};
  caf_gossip::storage_queue queue{config, placement, gate, actions};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(storage_queue, stored_cluster)

// -- write-through --------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(holds_a_response_until_the_commit_and_groups_what_comes_meanwhile) {
  show("a");
  for (const auto* key : {"anna", "bert", "carl"})
    send('a', key, "");
  slow_stores = {'a'};
  responses = 0;
  for (const auto* key : {"anna", "bert", "carl", "anna"})
    send('a', key, "1");
  BOOST_TEST(responses == 0U);
  release_call('a');
  BOOST_TEST(responses == 1U);
  release_call('a');
  BOOST_TEST(responses == 4U);
  BOOST_TEST((write_batches == std::vector<std::size_t>{1, 3}));
  BOOST_TEST(store["anna"].state == "11");
  BOOST_TEST(core('a').stats().states == 0U);
}

BOOST_AUTO_TEST_CASE(writes_no_row_for_a_read_and_a_tombstone_for_a_deletion) {
  show("a");
  send('a', "anna", "");
  BOOST_TEST(store.empty());
  send('a', "anna", "1");
  const auto tag = store["anna"].tag;
  send('a', "anna", "quit");
  BOOST_TEST(store["anna"].state.empty());
  BOOST_TEST((store["anna"].tag != tag && store["anna"].tag != no_row));
}

BOOST_AUTO_TEST_CASE(fails_the_second_of_two_owners_and_lets_its_successor_reload) {
  split();
  send('a', "anna", "1");
  send('b', "anna", "2");
  for (const auto* message : {"3", ""}) {
    send('a', "anna", message);
    BOOST_TEST(response == "?");
    BOOST_TEST(error_names("another owner"));
    BOOST_TEST(running['a'].empty());
    send('a', "anna", "");
    BOOST_TEST(response == store["anna"].state);
    send('b', "anna", "2");
  }
  BOOST_TEST(store["anna"].state == "1222");
  BOOST_TEST(losses.empty());
}

BOOST_AUTO_TEST_CASE(lets_a_stale_read_skip_the_store) {
  cfg.stale_reads = true;
  split();
  send('a', "anna", "1");
  send('b', "anna", "2");
  send('a', "anna", "");
  BOOST_TEST(response == "1");
  BOOST_TEST(checks == 0U);
}

BOOST_AUTO_TEST_CASE(ends_stale_reads_in_the_background_also_with_write_behind) {
  cfg.stale_reads = true;
  show("a");
  cfg.stale_reads = false;
  show("c");
  cfg.save_after = 1s;
  show("b");
  send('a', "anna", "1");
  send('b', "anna", "");
  pass(20s);
  send('c', "anna", "2");
  pass(5100ms);
  for (const char host : {'a', 'b'}) {
    send(host, "anna", "");
    BOOST_TEST(response == "12");
  }
  BOOST_TEST(losses.empty());
}

BOOST_AUTO_TEST_CASE(paces_a_sweep_and_lets_no_stale_read_wait_for_it) {
  cfg.stale_reads = true;
  show("a");
  for (int key = 0; key < 3000; ++key)
    send('a', std::to_string(key), "");
  pass(5100ms);
  BOOST_TEST((checks > 0 && checks < 1500));
  pass(1s);
  BOOST_TEST(checks == 3000U);
  slow_stores = {'a'};
  pass(6s);
  responses = 0;
  for (int key = 0; key < 100; ++key)
    send('a', std::to_string(key), "");
  BOOST_TEST(responses == 100U);
}

BOOST_AUTO_TEST_CASE(reports_rows_that_a_restore_has_set_back_before_all_that_it_has_seen) {
  cfg.idle = 1s;
  split();
  for (const auto* key : {"read", "written", "passivated", "unchanged"})
    send('b', key, "1");
  const auto backup = store;
  for (const auto* key : {"read", "written", "passivated", "created"})
    send('b', key, "2");
  send('a', "passivated", "3");
  pass(2s);
  for (const auto* key : {"read", "written", "created", "unchanged"})
    send('a', key, "");
  store = backup;
  for (const std::string key : {"read", "written", "passivated", "created"}) {
    send('a', key, key == "written" ? "4" : "");
    send('a', key, "");
    BOOST_TEST(response == (key == "created" ? "" : "1"));
    BOOST_TEST_REQUIRE(losses.size() == 1U, key);
    BOOST_TEST((losses[0].cause == loss_cause::store_rollback));
    BOOST_TEST(losses[0].shards == std::vector{shard_of(key, cfg.shards)});
    losses.clear();
  }
  send('a', "unchanged", "");
  BOOST_TEST(losses.empty());
}

BOOST_AUTO_TEST_CASE(a_purge_disturbs_only_an_activation_with_an_outdated_state) {
  show("a");
  send('a', "absent", "");
  send('a', "outdated", "1");
  for (const std::string key : {"absent", "outdated"}) {
    store[key] = {"", detail::first_epoch_tag + 1};
    send('a', key, "");
    BOOST_TEST(error_names("another owner") == (key == "outdated"));
    send('a', key, "2");
    BOOST_TEST(state_of(key) == "2");
  }
  BOOST_TEST(losses.empty());
}

BOOST_AUTO_TEST_CASE(a_purge_during_a_sweep_loses_no_acknowledged_change) {
  cfg.save_after = 1s;
  show("a");
  for (const auto* text : {"1", "quit", ""})
    send('a', "anna", text);
  pass(2s);
  const auto tombstone = store.at("anna");
  slow_stores = {'a'};
  pass(6s);
  store["anna"].tag = detail::first_epoch_tag + 2;
  send('a', "anna", "2");
  slow_stores.clear();
  release_call('a');
  store["anna"] = tombstone; // A real store accepts both tags until the next purge.
  pass(2s);
  BOOST_TEST(state_of("anna") == "2");
  BOOST_TEST(losses.empty());
}

BOOST_AUTO_TEST_CASE(covers_no_read_by_a_check_that_began_before_it) {
  show("a");
  send('a', "anna", "1");
  slow_stores = {'a'};
  responses = 0;
  send('a', "anna", "");
  send('a', "anna", "");
  release_call('a');
  BOOST_TEST(responses == 1U);
}

BOOST_AUTO_TEST_CASE(recognizes_its_own_write_after_an_unknown_outcome) {
  show("a");
  send('a', "anna", "1");
  loses_results = true;
  send('a', "anna", "2");
  BOOST_TEST(response.empty());
  loses_results = false;
  send('a', "anna", "3");
  pass(200ms);
  BOOST_TEST(response == "123");
  BOOST_TEST(store["anna"].state == "123");
  BOOST_TEST(last_error.empty());
}

BOOST_AUTO_TEST_CASE(fails_only_the_entity_whose_row_is_refused) {
  show("a");
  send('a', "anna", "1");
  refused_keys = {"anna"};
  send('a', "anna", "2");
  BOOST_TEST((response == "?" && error_names("row too long")));
  BOOST_REQUIRE(warnings.size() == 1U);
  BOOST_TEST(warnings[0].key.value_or("") == "anna");
  send('a', "bert", "1");
  BOOST_TEST(response == "1");
  send('a', "anna", "");
  BOOST_TEST(response == "1");
}

BOOST_AUTO_TEST_CASE(bounds_what_waits_while_the_store_is_down_and_names_the_store) {
  cfg.buffered_max = 3;
  show("a");
  send('a', "anna", "1");
  is_store_down = true;
  send('a', "bert", "1");
  for (int i = 0; i < 3; ++i)
    send('a', "anna", "2");
  BOOST_TEST((rejected == std::vector{errc::limit_reached}));
  pass(cfg.wait - 100ms);
  BOOST_TEST(core('a').stats().waiting == 3U);
  BOOST_TEST(core('a').stats().problem == "the test database has failed: is down");
  BOOST_TEST(write_batches.size() < 60U);
  pass(200ms);
  BOOST_TEST((response == "?" && error_names("the test database has failed: is down")));
  BOOST_TEST((rejected.back() == errc::timeout));
  BOOST_TEST(core('a').stats().waiting == 0U);
  BOOST_TEST(core('a').stats().running == 1U, "the load is cancelled");
  is_store_down = false;
  pass(200ms);
  pass(wakeup_poller::interval);
  BOOST_TEST(core('a').stats().problem.empty());
  send('a', "bert", "3");
  BOOST_TEST(response == "3");
}

BOOST_AUTO_TEST_CASE(reports_no_loss_when_a_host_dies) {
  show("ab", "ab", "b");
  send('a', "anna", "1");
  show("a");
  send('a', "anna", "2");
  BOOST_TEST(response == "12");
  BOOST_TEST(losses.empty());
}

BOOST_AUTO_TEST_CASE(hands_an_uncommitted_change_over_when_the_store_hangs_at_a_leave) {
  show("ab", "ab", "a");
  send('a', "anna", "1");
  slow_stores = {'a'};
  send('a', "anna", "2");
  core('a').begin_leave(3s, now);
  show("ab", "ab", "b");
  pass(1600ms);
  BOOST_TEST(core('a').finish_leave() == 0U);
  send('b', "anna", "3");
  BOOST_TEST(response == "123");
  release_call('a');
  BOOST_TEST(store["anna"].state == "123");
}

// -- write-behind ---------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(saves_in_batches_and_forgets_what_is_saved) {
  cfg.save_after = 1s;
  cfg.idle = 2s;
  show("a");
  for (std::size_t i = 0; i < 3 * caf_gossip::storage_queue::batch_keys_max / 2; ++i)
    send('a', std::to_string(i), "1");
  BOOST_TEST((response == "1" && write_batches.empty()));
  pass(cfg.idle);
  BOOST_TEST(write_batches.size() == 2U);
  BOOST_TEST(core('a').stats().states == 0U);
  send('a', "7", "2");
  BOOST_TEST(response == "12");
}

BOOST_AUTO_TEST_CASE(writes_at_once_for_a_barrier) {
  cfg.save_after = 1h;
  show("a");
  send('a', "anna", "1");
  slow_stores = {'a'};
  send('a', "anna", "2!");
  BOOST_TEST(response.empty());
  release_call('a');
  BOOST_TEST((response == "12!" && store["anna"].state == "12!"));
}

BOOST_AUTO_TEST_CASE(never_replaces_a_newer_row_and_reports_what_it_drops) {
  cfg.save_after = 1s;
  split();
  send('a', "anna", "1");
  send('b', "anna", "2!");
  pass(1s);
  BOOST_TEST(store["anna"].state == "2!");
  BOOST_REQUIRE(losses.size() == 1U);
  BOOST_TEST((losses[0].cause == loss_cause::write_conflict && losses[0].key == "anna"));
}

BOOST_AUTO_TEST_CASE(lets_a_successor_overwrite_the_late_write_of_its_predecessor) {
  cfg.save_after = 100ms;
  show("ab", "ab", "a");
  send('a', "anna", "1");
  slow_stores = {'a', 'b'};
  pass(100ms);
  send('a', "anna", "2");
  show("ab", "ab", "b");
  pass(400ms);
  release_call('a');
  BOOST_TEST(store["anna"].state == "1");
  slow_stores.clear();
  release_call('b');
  BOOST_TEST(store["anna"].state == "12");
  BOOST_TEST(losses.empty());
}

BOOST_AUTO_TEST_CASE(writes_no_state_that_the_replicas_lack) {
  cfg.save_after = 100ms;
  cfg.replicas = 1;
  show("ab");
  send('a', "anna", "1");
  pass(100ms);
  is_lost = [](const shard_message&) { return true; };
  send('a', "anna", "2");
  pass(1s);
  BOOST_TEST(store["anna"].state == "1");
  is_lost = {};
  pass(1s);
  BOOST_TEST(store["anna"].state == "12");
}

BOOST_AUTO_TEST_CASE(keeps_an_acknowledged_state_that_is_refused) {
  cfg.save_after = 100ms;
  cfg.idle = 1s;
  refused_keys = {"anna"};
  show("a");
  send('a', "anna", "1");
  send('a', "bert", "1");
  pass(20s);
  BOOST_TEST((store.size() == 1U && warnings.size() == 1U));
  send('a', "anna", "2");
  BOOST_TEST(response == "12");
  show("a", "a", "");
  BOOST_TEST(core('a').is_empty());
  BOOST_TEST(core('a').finish_leave() == 1U);
}

BOOST_AUTO_TEST_CASE(saves_shards_that_migrate_without_the_others) {
  cfg.save_after = 1h;
  show("ab", "ab", "a");
  for (int i = 0; i < 100; ++i)
    send('a', std::to_string(i), "1");
  show("ab");
  BOOST_TEST(core('b').stats().slots > 0U);
  BOOST_TEST(!store.empty());
  for (const auto& [key, row] : store)
    BOOST_TEST(core('a').owner(key)->id == "b", key);
}

BOOST_AUTO_TEST_CASE(keeps_a_shard_that_fits_into_no_message_until_it_is_saved) {
  cfg.save_after = 1h;
  cfg.shard_bytes_max = 1000;
  cfg.shards = 1;
  show("ab", "ab", "a");
  send('a', "anna", std::string(1000, 'x'));
  is_store_down = true;
  show("ab", "ab", "b");
  pass(2s);
  BOOST_TEST(core('b').stats().slots == 0U);
  is_store_down = false;
  pass(1s);
  BOOST_TEST((core('b').stats().slots == 1U && store.contains("anna")));
}

BOOST_AUTO_TEST_CASE(saves_the_replicas_of_a_dead_owner_when_the_last_host_leaves) {
  cfg.save_after = 1h;
  cfg.replicas = 1;
  show("ab");
  send('a', "anna", "1");
  const std::string replica = core('a').owner("anna")->id == "a" ? "b" : "a";
  show(replica, replica, "");
  BOOST_TEST(core(replica[0]).finish_leave() == 1U);
  run();
  BOOST_TEST(store["anna"].state == "1");
}

BOOST_AUTO_TEST_CASE(leaves_a_slow_store_time_for_loads) {
  cfg.save_after = 1s;
  show("a");
  send('a', "anna", "1");
  slow_stores = {'a'};
  pass(1s);
  send('a', "anna", "2");
  send('a', "bert", "1");
  pass(2s);
  slow_stores.clear();
  release_call('a');
  pass(1975ms);
  BOOST_TEST(write_batches.size() == 1U);
  pass(25ms);
  BOOST_TEST(write_batches.size() == 2U);
}

BOOST_AUTO_TEST_CASE(waits_for_the_store_as_the_last_host) {
  cfg.save_after = 1h;
  show("a");
  send('a', "anna", "1");
  is_store_down = true;
  show("a", "a", "");
  pass(2s);
  BOOST_TEST(!core('a').is_empty());
  is_store_down = false;
  pass(200ms);
  BOOST_TEST((core('a').is_empty() && store["anna"].state == "1"));
  BOOST_TEST(core('a').finish_leave() == 0U);
}

BOOST_AUTO_TEST_CASE(makes_a_last_attempt_with_what_a_leave_has_left_over) {
  cfg.save_after = 1h;
  show("a");
  send('a', "anna", "1");
  is_store_down = true;
  show("a", "a", "");
  BOOST_TEST(core('a').finish_leave() == 1U);
  is_store_down = false;
  run();
  BOOST_TEST(store["anna"].state == "1");
}

// -- unconditional stores, and nodes of the previous release --------------------------------------

BOOST_AUTO_TEST_CASE(repairs_an_unconditional_write_that_lands_after_a_leave) {
  cfg.store = store_kind::unconditional;
  cfg.save_after = 100ms;
  cfg.idle = 1s;
  show("ab", "ab", "a");
  send('a', "anna", "1");
  slow_stores = {'a'};
  pass(100ms);
  show("ab", "ab", "b");
  pass(1s);
  BOOST_TEST(!core('a').is_empty(), "a rebalance waits for the write");
  core('a').begin_leave(1s, now);
  pass(1s);
  BOOST_TEST(core('a').is_empty());
  send('b', "anna", "2");
  pass(2s);
  release_call('a');
  BOOST_TEST(store["anna"].state == "1");
  send('b', "anna", "");
  BOOST_TEST(response == "12");
  pass(caf_gossip::storage_queue::doubt_period);
  BOOST_TEST(store["anna"].state == "12");
  BOOST_TEST(core('b').stats().states == 0U);
}

BOOST_AUTO_TEST_CASE(saves_the_states_of_a_host_without_a_store_but_replaces_no_row) {
  store = {{"unfenced", {"old", unfenced_tag("old")}}, {"fenced", {"old", first_write_tag}}};
  cfg.store = store_kind::none;
  core('a');
  cfg.store = store_kind::conditional;
  show("ab", "ab", "a");
  for (const auto* key : {"absent", "unfenced", "fenced"})
    send('a', key, "new");
  show("ab", "ab", "b");
  BOOST_TEST(store["absent"].state == "new");
  BOOST_TEST(store["unfenced"].state == "old");
  BOOST_TEST(store["fenced"].state == "old");
  BOOST_TEST(losses.size() == 2U);
}

// -- preferred loads ------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(alternates_between_the_latest_preferred_load_and_the_oldest_load) {
  queued_loads loads{"abcdewxyz"};
  for (const auto* key : {"x", "y", "z", "z"})
    loads.queue.prefer_load(0, key);
  BOOST_TEST(loads.load(1) == "z");
  BOOST_TEST(loads.load(1) == "a");
  BOOST_TEST(loads.load(4) == "ybxc");
  BOOST_TEST(loads.load(4) == "dew");
}

BOOST_AUTO_TEST_CASE(leaves_the_oldest_preferred_load_in_its_place_beyond_the_limit) {
  queued_loads loads{"abcdyz"};
  loads.queue.prefer_load(0, "y");
  for (std::size_t count = 0; count < caf_gossip::storage_queue::batch_keys_max; ++count)
    loads.queue.prefer_load(0, "z");
  BOOST_TEST(loads.load(6) == "zabcdy");
}

BOOST_AUTO_TEST_CASE(does_not_load_a_preferred_entity_that_is_gone) {
  queued_loads loads{"abcz"};
  loads.queue.prefer_load(0, "z");
  loads.queue.deactivate(0, "z", loads.now);
  BOOST_TEST(loads.load(4) == "abc");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
