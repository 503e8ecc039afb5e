// Subscriptions to batches: the subscriber's copy equals what the node reads.
#include "actors/cluster/events/batch_feed.hpp"

#include <map>
#include <string>
#include <tuple>

#include <caf/scoped_actor.hpp>

#include "actors/cluster/events/batch_subscriptions.hpp"
#include "actors/cluster/events/subscription_quota.hpp"
#include "caf_gossip/base/random.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// What a subscriber builds from its batches.
struct state_copy {
  using name = std::tuple<node_id, std::string, std::optional<std::string>>;

  void apply(const entries_changed& batch) {
    BOOST_REQUIRE(batch.starts_snapshot || snapshots > 0);
    BOOST_REQUIRE(batch.changed.size() + batch.removed.size() <= batch_feed::batch_entries_max);
    if (batch.starts_snapshot)
      values.clear();
    for (const auto& entry : batch.changed)
      values[{entry.member_id, entry.key, entry.map_key}] = entry.value;
    for (const auto& entry : batch.removed)
      values.erase({entry.member_id, entry.key, entry.map_key});
    ++batches;
    snapshots += batch.starts_snapshot ? 1 : 0;
    removals += batch.removed.size();
    is_loaded = batch.is_loaded;
  }

  std::map<name, byte_buffer> values;
  std::size_t batches = 0;
  std::size_t snapshots = 0;
  std::size_t removals = 0;
  bool is_loaded = false;
};

/// The store of "a", which knows "b" and "c", and a feed of the prefix "k".
struct fed_copy {
  explicit fed_copy(std::size_t held_bytes_max = batch_feed::default_held_bytes_max)
      : feed("k", true, held_bytes_max) {
    store.open("a");
    store.admit("b", 1);
    store.admit("c", 1);
    take_changes();
  }

  void receive(const node_id& owner, const std::string& stored_key, gossip_key_value entry) {
    std::vector<gossip_update> updates;
    store.merge(owner, {{stored_key, std::move(entry)}}, 1, {}, updates);
  }

  void fill(const node_id& owner, std::size_t count, std::size_t value_bytes = 1) {
    for (std::size_t user = 0; user < count; ++user)
      receive(owner, map_entry_key("k", std::to_string(user)),
              {byte_buffer(value_bytes), ++sequence});
  }

  void take_changes() {
    feed.on_changes(store.take_changes(true));
    feed.set_whole(is_whole);
  }

  void read_one() {
    take_changes();
    if (feed.has_batch())
      copy.apply(feed.next_batch(store));
  }

  void read_all() {
    for (take_changes(); feed.has_batch();)
      read_one();
  }

  [[nodiscard]] bool is_equal() const {
    state_copy expected;
    for (const auto& update : store.read_updates("k", true))
      expected.values[{update.member_id, update.key, update.map_key}] = update.value;
    return copy.values == expected.values;
  }

  caf_gossip::state_store store{{}, unix_clock{time_point{}, unix_time{1000h}}};
  batch_feed feed;
  state_copy copy;
  std::uint64_t sequence = 0;
  bool is_whole = true;
};

/// The subscriber on "b" takes no message from its mailbox until `read`.
struct with_batch_subscriber : two_nodes {
  void read() {
    const auto apply = [this](const entries_changed& batch) { copy.apply(last = batch); };
    for (world.advance(1s); reader->has_next_message(); world.advance(20ms))
      reader->receive(apply, [this](const shutdown&) { ++shutdowns; });
  }

  void subscribe() { BOOST_REQUIRE(facade(1).subscribe_state(reader, "online", in_batches)); }

  [[nodiscard]] bool has(const node_id& member, const std::string& user) const {
    return copy.values.contains({member, "online", user});
  }

  caf::scoped_actor reader{nodes[1]->sys()};
  state_copy copy;
  entries_changed last;
  int shutdowns = 0;
};

} // namespace

BOOST_AUTO_TEST_SUITE(state_batches)

// -- the feed -------------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(a_copy_equals_the_store_after_any_changes) {
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    random_source random{seed};
    fed_copy node{seed % 2 == 0 ? 2000 : batch_feed::default_held_bytes_max};
    node.fill("b", 6, batch_feed::batch_bytes_max / 4); // The snapshot takes several batches.
    for (int step = 0; step < 200; ++step) {
      const std::string key = std::array{"k", "k2", "other"}[random.below(3)];
      const auto stored =
          random.below(4) == 0 ? key : map_entry_key(key, std::to_string(random.below(6)));
      const node_id owner = random.below(2) == 0 ? "b" : "c";
      const bool is_removal = random.below(3) == 0;
      const auto value = is_removal ? byte_buffer{} : bytes_of(std::to_string(step));
      node.sequence += 10;
      if (const auto action = random.below(40); action == 0)
        node.store.admit(owner, node.sequence);
      else if (action == 1)
        node.store.collect(node.store.revision(), time_point{1h});
      else if (action < 5)
        node.read_one();
      else if (action < 15 && is_removal)
        (void)node.store.remove_own(stored, {});
      else if (action < 15)
        (void)node.store.set_own(stored, value, {});
      else // Entries of others overtake each other.
        node.receive(owner, stored, {value, node.sequence + random.below(80), 0, {}, is_removal});
      if (step % 25 == 24) {
        node.read_all();
        BOOST_REQUIRE_MESSAGE(node.is_equal(), "seed " << seed << ", step " << step);
      }
    }
  }
}

BOOST_FIXTURE_TEST_CASE(only_the_last_batch_of_a_snapshot_is_loaded, fed_copy) {
  fill("b", 1500);
  fill("c", 1000);
  read_one();
  read_one();
  BOOST_TEST(!copy.is_loaded);
  read_all();
  BOOST_TEST((copy.batches == 3 && copy.snapshots == 1 && copy.is_loaded && is_equal()));
}

BOOST_FIXTURE_TEST_CASE(a_batch_has_limited_bytes, fed_copy) {
  fill("b", 10, batch_feed::batch_bytes_max / 4);
  read_one();
  BOOST_TEST(copy.values.size() == 4U);
}

BOOST_FIXTURE_TEST_CASE(a_copy_is_loaded_only_with_all_entries_of_the_join, fed_copy) {
  is_whole = false;
  read_all();
  BOOST_TEST((copy.snapshots == 1 && !copy.is_loaded));
  fill("b", 1500);
  read_one();
  fill("c", 1500);
  is_whole = true;
  for (int batch = 0; batch < 10 && !copy.is_loaded; ++batch)
    read_one();
  BOOST_TEST((copy.is_loaded && is_equal()));
  is_whole = false;
  read_all();
  BOOST_TEST(!copy.is_loaded);
}

BOOST_FIXTURE_TEST_CASE(busy_keys_delay_no_other_key, fed_copy) {
  read_all();
  fill("c", 1);
  for (int round = 0; round < 2; ++round) {
    fill("b", batch_feed::batch_entries_max);
    read_one();
  }
  BOOST_TEST((copy.values.contains({"c", "k", "0"})));
}

BOOST_AUTO_TEST_CASE(a_stuck_subscriber_gets_a_new_snapshot) {
  fed_copy node{10'000};
  node.fill("b", 200);
  node.fill("c", 5);
  node.read_all();
  (void)node.store.forget("b");
  node.read_all();
  BOOST_TEST((node.copy.snapshots == 2 && node.copy.removals == 0 && node.is_equal()));
}

BOOST_FIXTURE_TEST_CASE(a_full_journal_starts_a_new_snapshot, fed_copy) {
  fill("b", 1);
  read_all();
  for (std::size_t write = 0; write < change_journal::names_max; ++write)
    (void)store.set_own("other", {}, {});
  (void)store.forget("b");
  read_all();
  BOOST_TEST((copy.snapshots == 2 && is_equal()));
}

// -- whole nodes ----------------------------------------------------------------------------------

BOOST_FIXTURE_TEST_CASE(bring_the_entries_of_this_node_too, with_batch_subscriber) {
  BOOST_REQUIRE(facade(0).set_entry("online", "ann", 1));
  BOOST_REQUIRE(facade(1).set_entry("online", "bob", 2));
  BOOST_REQUIRE(facade(1).set_entry("offline", "eve", 3));
  world.advance(1s);
  subscribe();
  subscribe(); // changes nothing
  read();
  BOOST_TEST((copy.batches == 1 && copy.is_loaded && last.key == "online" && !last.is_prefix));
  BOOST_TEST((copy.values.size() == 2 && has("a", "ann") && has("b", "bob")));
  BOOST_REQUIRE(facade(1).set_entry("online", "cy", 4, 5s));
  read();
  BOOST_TEST(has("b", "cy"));
  world.advance(5s);
  read();
  BOOST_TEST(!has("b", "cy"));
  BOOST_TEST(copy.batches == 3U);
}

BOOST_FIXTURE_TEST_CASE(list_each_entry_of_a_removed_map_or_member, with_batch_subscriber) {
  for (const std::size_t node : {0U, 1U})
    for (const auto* user : {"ann", "bob"})
      BOOST_REQUIRE(facade(node).set_entry("online", user, 1));
  subscribe();
  read();
  BOOST_REQUIRE(facade(1).remove_state("online"));
  read();
  BOOST_TEST((copy.values.size() == 2 && has("a", "ann")));
  (void)nodes[0]->stop();
  read();
  BOOST_TEST((copy.values.empty() && copy.snapshots == 1));
}

BOOST_FIXTURE_TEST_CASE(coalesce_the_changes_of_a_slow_subscriber, with_batch_subscriber) {
  subscribe();
  for (int version = 1; version <= 100; ++version) {
    BOOST_REQUIRE(facade(1).set_entry("online", "ann", version));
    world.advance(20ms);
  }
  read();
  BOOST_TEST(copy.batches == batch_subscriptions::unread_batches_max + 1);
  BOOST_TEST(last.as<int>().at(0).value.value() == 100);
}

BOOST_FIXTURE_TEST_CASE(start_a_snapshot_after_a_restart_of_the_node, with_batch_subscriber) {
  BOOST_REQUIRE(facade(0).set_entry("online", "ann", 1));
  BOOST_REQUIRE(facade(1).set_entry("online", "bob", 1));
  subscribe();
  read();
  (void)nodes[1]->stop();
  read();
  BOOST_TEST((shutdowns == 1 && copy.snapshots == 1));
  (void)nodes[1]->start();
  world.advance(5s);
  read();
  BOOST_TEST((copy.snapshots == 2 && copy.is_loaded && has("a", "ann") && !has("b", "bob")));
}

BOOST_FIXTURE_TEST_CASE(end_on_request, with_batch_subscriber) {
  subscribe();
  BOOST_REQUIRE(facade(1).subscribe_prefix(reader, "on", in_batches));
  read();
  BOOST_TEST(nodes[1]->stats().state_subscriptions == 2U);
  facade(1).unsubscribe_key(reader, "online");
  BOOST_REQUIRE(facade(1).set_entry("online", "ann", 1));
  read();
  BOOST_TEST((copy.batches == 3 && last.key == "on" && last.is_prefix));
  facade(1).unsubscribe_state(reader);
  BOOST_REQUIRE(facade(1).set_entry("online", "bob", 1));
  read();
  BOOST_TEST((copy.batches == 3 && nodes[1]->stats().state_subscriptions == 0));
}

BOOST_FIXTURE_TEST_CASE(refuse_bad_keys_and_too_many_subscriptions, with_batch_subscriber) {
  BOOST_TEST(facade(1).subscribe_state(reader, "", in_batches).error().code
             == errc::invalid_argument);
  const auto request = [this](const std::string& key) {
    const subscribe_batches message{caf::actor_cast<caf::strong_actor_ptr>(reader), key};
    return nodes[1]->ask<void>(facade(1).event_stream(), message).code();
  };
  BOOST_TEST(request("two\nlines") == errc::invalid_argument);
  for (std::size_t key = 0; key < subscription_quota::batches_max; ++key)
    BOOST_REQUIRE(request(std::to_string(key)) == errc::none);
  BOOST_TEST(request("one more") == errc::limit_reached);
  BOOST_TEST(facade(1).subscribe_prefix(reader, "k", in_batches).error().code
             == errc::limit_reached);
  BOOST_TEST(nodes[1]->stats().subscriptions_refused == 3U);
  BOOST_TEST(facade(1).subscribe_prefix(reader, "k").has_value());
}

BOOST_AUTO_TEST_CASE(have_a_typed_view_without_outdated_values) {
  entries_changed batch;
  batch.changed = {{"a", "k", "ann", to_bytes(7).value()}, {"b", "k", "bob", bytes_of("?")}};
  batch.removed = {{"c", "k", "cy", {}}};
  const auto changes = batch.as<int>();
  BOOST_REQUIRE(changes.size() == 3U);
  BOOST_TEST((changes[0].member_id == "a" && changes[0].map_key == "ann" && changes[0].value == 7));
  BOOST_TEST((changes[1].map_key == "bob" && !changes[1].value));
  BOOST_TEST((changes[2].map_key == "cy" && !changes[2].value));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
