// Subscriptions to keys: who gets which updates, how often, and in which order.
#include "actors/cluster/events/state_subscriptions.hpp"

#include <algorithm>

#include <caf/scoped_actor.hpp>

#include "actors/cluster/events/subscription_quota.hpp"
#include "actors/cluster/events/update_backlog.hpp"
#include "caf_gossip/typed_state.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip {
CAF_GOSSIP_TEST_TYPE("state_changed<string>", state_changed<std::string>)
}

namespace caf_gossip::test {

using boost::unit_test::description;

namespace {

using texts = std::vector<std::string>;

struct with_subscriber : two_nodes {
  recorder subscriber = nodes[1]->record();

  answer<void> subscribe(const std::string& key, bool is_prefix = false,
                         start_with first = start_with::live) {
    return nodes[1]->ask<void>(nodes[1]->facade().event_stream(),
                               subscribe_state{subscriber.handle(), key, is_prefix, first});
  }

  void set(const std::string& key, std::string_view value) {
    BOOST_REQUIRE(facade(0).set_state(key, bytes_of(value)).has_value());
  }

  [[nodiscard]] caf::actor watcher() const {
    return caf::actor_cast<caf::actor>(subscriber.handle());
  }

  /// "key=value" of all updates so far.
  texts got() {
    texts result;
    for (const auto& what : subscriber.told<gossip_update>())
      result.push_back(what.key + (what.map_key ? "." + *what.map_key : "") + "="
                       + std::string{what.value.begin(), what.value.end()});
    return result;
  }
};

gossip_update update_of(const std::string& key, std::uint64_t revision) {
  gossip_update result;
  result.key = key;
  result.revision = revision;
  return result;
}

/// The subscriber takes no message from its mailbox until `read`.
struct with_slow_subscriber : with_subscriber {
  static constexpr std::size_t value_bytes = 60'000;
  static constexpr std::size_t unread_max = update_backlog::unread_bytes_max / value_bytes + 2;
  static constexpr std::uint8_t versions = 200;

  with_slow_subscriber() {
    BOOST_REQUIRE(subscribe("k", true).code() == errc::none);
    BOOST_REQUIRE(facade(1).subscribe_prefix(slow, "k").has_value());
    for (std::uint8_t version = 1; version <= versions; ++version) {
      const auto key = "k" + std::to_string(version % 4);
      BOOST_REQUIRE(facade(0).set_state(key, byte_buffer(value_bytes, version)).has_value());
      world.advance(250ms);
    }
  }

  /// Returns the versions in the mailbox.
  std::vector<int> read() {
    std::vector<int> result;
    const auto note = [&](const gossip_update& update) { result.push_back(update.value.at(0)); };
    for (world.advance(1s); slow->has_next_message(); world.advance(20ms))
      slow->receive(note);
    return result;
  }

  caf::scoped_actor slow{nodes[1]->sys()};
};

} // namespace

BOOST_AUTO_TEST_SUITE(state_subscriptions)

BOOST_FIXTURE_TEST_CASE(bring_the_updates_of_one_key_only, with_subscriber) {
  BOOST_TEST(subscribe("key").code() == errc::none);
  set("key", "1");
  set("key2", "no");
  set("ke", "no");
  (void)facade(0).set_map_state("other", "key", {});
  world.advance(1s);
  set("key", "2");
  world.advance(1s);
  BOOST_TEST(got() == (texts{"key=1", "key=2"}));
  BOOST_TEST(subscriber.events().size() == 2U);
}

BOOST_FIXTURE_TEST_CASE(bring_the_entries_of_a_map, with_subscriber) {
  BOOST_TEST(subscribe("map").code() == errc::none);
  (void)facade(0).set_map_state("map", "x", bytes_of("X"));
  world.advance(1s);
  (void)facade(0).remove_map_state("map", "x");
  world.advance(1s);
  BOOST_TEST(got() == (texts{"map.x=X", "map.x="}));
  BOOST_TEST(subscriber.told<gossip_update>().back().removed);
}

BOOST_FIXTURE_TEST_CASE(bring_all_keys_with_a_prefix, with_subscriber) {
  BOOST_TEST(subscribe("service/", true).code() == errc::none);
  set("service/a", "1");
  world.advance(1s);
  set("servic", "no");
  set("service/b", "2");
  world.advance(1s);
  BOOST_TEST(got() == (texts{"service/a=1", "service/b=2"}));
}

BOOST_FIXTURE_TEST_CASE(begin_with_what_is_there, with_subscriber) {
  set("key", "1");
  world.advance(1s);
  (void)facade(1).set_state("key", bytes_of("own"));
  BOOST_TEST(subscribe("key", false, start_with::snapshot).code() == errc::none);
  BOOST_TEST(got() == (texts{"key=1"}));
  set("key", "2");
  world.advance(1s);
  BOOST_TEST(got() == (texts{"key=1", "key=2"}));
}

// The snapshot shows a change whose event is still under way: it must not be told once more.
BOOST_FIXTURE_TEST_CASE(bring_each_change_once_while_it_happens, with_subscriber) {
  auto& core = *nodes[1]->owner().state();
  const auto stream = nodes[1]->owner().event_stream();
  const auto change = [&](const std::string& value, std::uint64_t sequence) {
    auto events = core.step([&](node_core& whole, time_point now) {
      auto& inner = whole.informed_state(now);
      gossip_request what{"a", {}};
      const auto self = facade(0).self();
      auto& member = what.state.members["a"];
      member.incarnation = self.incarnation;
      member.entries["key"] = {bytes_of(value), sequence, 0};
      envelope head;
      head.sender = self;
      (void)inner.receive(head, what, now);
    });
    return to_cluster_events(std::move(events.state_events));
  };
  auto first = change("1", 1000);
  auto second = change("2", 1001);
  compat::tell(stream, publish_events{std::move(first)});
  compat::tell(stream, subscribe_state{subscriber.handle(), "key", false, start_with::snapshot});
  compat::tell(stream, publish_events{std::move(second)});
  world.settle();
  BOOST_TEST(got() == (texts{"key=2"}));
  compat::tell(stream, publish_events{change("3", 1002)});
  world.settle();
  BOOST_TEST(got() == (texts{"key=2", "key=3"}));
}

BOOST_FIXTURE_TEST_CASE(bring_an_update_once_to_overlapping_subscriptions, with_subscriber) {
  (void)subscribe("key");
  (void)subscribe("key");
  (void)subscribe("k", true);
  BOOST_TEST(nodes[1]->stats().state_subscriptions == 2U);
  set("key", "1");
  world.advance(1s);
  BOOST_TEST(got() == (texts{"key=1"}));
}

BOOST_FIXTURE_TEST_CASE(end_with_the_subscriber_or_on_request, with_subscriber) {
  auto& node = *nodes[1];
  (void)subscribe("key");
  (void)subscribe("k", true);
  facade(1).unsubscribe_state(watcher());
  world.settle();
  BOOST_TEST(node.stats().state_subscriptions == 0U);
  set("key", "1");
  world.advance(1s);
  BOOST_TEST(got().empty());
  // Subscribed to both kinds, it is missed by both.
  facade(1).subscribe(watcher(), start_with::live);
  BOOST_TEST(facade(1).subscribe_state(watcher(), "key").has_value());
  world.settle();
  const auto before = node.stats().subscribers;
  BOOST_TEST(node.stats().state_subscriptions == 1U);
  subscriber.end();
  world.settle();
  BOOST_TEST(node.stats().state_subscriptions == 0U);
  BOOST_TEST(node.stats().subscribers == before - 1);
}

BOOST_FIXTURE_TEST_CASE(refuse_what_they_cannot_bring, with_subscriber) {
  BOOST_TEST(subscribe("key", false, start_with::replay).code() == errc::invalid_argument);
  BOOST_TEST(subscribe("").code() == errc::invalid_argument);
  BOOST_TEST(subscribe(std::string(256, 'x')).code() == errc::invalid_argument);
  BOOST_TEST(subscribe(std::string(256, 'x'), true).code() == errc::invalid_argument);
  BOOST_TEST(subscribe("two\nlines").code() == errc::invalid_argument);
  BOOST_TEST(nodes[1]->stats().subscriptions_refused == 5U);
  BOOST_TEST(nodes[1]->stats().state_subscriptions == 0U);
  BOOST_TEST(facade(1).subscribe_state(watcher(), "key", start_with::replay).error().code
             == errc::invalid_argument);
  BOOST_TEST(facade(1).subscribe_state(watcher(), "two\nlines").error().code
             == errc::invalid_argument);
  BOOST_TEST(subscribe("", true).code() == errc::none);
  BOOST_TEST(subscribe("heartbeat").code() == errc::none);
}

// Subscribed to the events and to a key, it gets each once and no other key.
BOOST_FIXTURE_TEST_CASE(stay_apart_from_those_to_events, with_subscriber) {
  facade(1).subscribe(watcher());
  BOOST_TEST(facade(1).subscribe_state(watcher(), "key").has_value());
  world.settle();
  set("key", "1");
  set("other", "no");
  world.advance(5s); // heartbeats go round too
  BOOST_TEST(got() == (texts{"key=1"}));
  (void)nodes[0]->stop();
  world.advance(1s);
  BOOST_TEST(!subscriber.told<topology_updated>().empty());
}

BOOST_FIXTURE_TEST_CASE(tell_of_the_end_of_a_member, with_subscriber) {
  BOOST_TEST(subscribe("key").code() == errc::none);
  set("key", "1");
  (void)facade(0).set_map_state("map", "x", bytes_of("X"));
  world.advance(1s);
  const auto run = facade(0).self().incarnation;
  (void)nodes[0]->stop();
  world.advance(1s);
  const auto updates = subscriber.told<gossip_update>();
  BOOST_REQUIRE(updates.size() == 2U);
  BOOST_TEST(!updates.front().removed);
  BOOST_TEST(updates.front().incarnation == run);
  BOOST_TEST(updates.back().removed);
  BOOST_TEST(updates.back().key == "key");
  BOOST_TEST(updates.back().member_id == "a");
  BOOST_TEST(updates.back().incarnation == run);
}

BOOST_FIXTURE_TEST_CASE(tell_of_the_end_of_the_node, with_subscriber) {
  BOOST_TEST(subscribe("key").code() == errc::none);
  BOOST_TEST(subscribe("k", true).code() == errc::none);
  (void)nodes[1]->stop();
  world.advance(1s);
  BOOST_TEST(subscriber.told<shutdown>().size() == 1U);
  // Who is subscribed to the events too learns it once.
  (void)nodes[1]->start();
  facade(1).subscribe(watcher());
  world.settle();
  (void)nodes[1]->stop();
  world.advance(1s);
  BOOST_TEST(subscriber.told<shutdown>().size() == 2U);
}

// The event stream runs only in `settle`, so the facade cannot have asked it.
BOOST_FIXTURE_TEST_CASE(are_refused_at_once_beyond_their_limit, with_subscriber) {
  const auto node = facade(1);
  const auto other = nodes[1]->record();
  const auto second = caf::actor_cast<caf::actor>(other.handle());
  for (std::size_t i = 0; i < subscription_quota::updates_max; ++i)
    BOOST_REQUIRE(node.subscribe_state(watcher(), "key" + std::to_string(i)).has_value());
  const auto refused = node.subscribe_state(second, "key1");
  BOOST_REQUIRE(!refused.has_value());
  BOOST_TEST(refused.error().code == errc::limit_reached);
  BOOST_TEST(refused.error().text.find("4096") != std::string::npos);
  BOOST_TEST(!node.subscribe_prefix(watcher(), "key1").has_value());
  BOOST_TEST(!node.subscribe_state<std::string>(watcher(), "key1").has_value());
  BOOST_TEST(node.subscribe_state(watcher(), "key1").has_value()); // it is there already
  node.unsubscribe_key(watcher(), "key1");
  BOOST_TEST(node.subscribe_state(watcher(), "key1").has_value());
  world.settle();
  BOOST_TEST(subscribe("one more").code() == errc::limit_reached);
  BOOST_TEST(nodes[1]->stats().state_subscriptions == subscription_quota::updates_max);
  BOOST_TEST(nodes[1]->stats().subscriptions_refused == 4U);
  BOOST_TEST(
      nodes[1]
          ->ask<void>(node.event_stream(), unsubscribe_key{subscriber.handle(), "key2", false})
          .code()
      == errc::none);
  BOOST_TEST(node.subscribe_state(second, "key1").has_value());
  BOOST_TEST(!node.subscribe_state(second, "key2").has_value());
  subscriber.end();
  world.settle();
  BOOST_TEST(node.subscribe_state(second, "key2").has_value());
}

BOOST_FIXTURE_TEST_CASE(have_a_table_without_duplicates, with_subscriber) {
  caf_gossip::state_subscriptions table;
  const auto who = caf::actor_cast<caf::actor_addr>(subscriber.handle());
  BOOST_TEST(table.add(who, "key", true, 0));
  BOOST_TEST(table.add(who, "key1", false, 0));
  BOOST_TEST(!table.add(who, "key1", false, 0));
  BOOST_TEST(table.concerned(update_of("key1", 1)).size() == 1U);
  BOOST_TEST(table.remove(who));
  BOOST_TEST(!table.remove(who));
  BOOST_TEST(table.size() == 0U);
  BOOST_TEST(table.add(who, "one more", false, 5));
  BOOST_TEST(table.concerned(update_of("one more", 5)).empty());
  BOOST_TEST(table.concerned(update_of("one more", 6)).size() == 1U);
}

BOOST_FIXTURE_TEST_CASE(bring_decoded_values_to_those_who_name_a_type, with_subscriber) {
  texts got_values;
  const auto note = [&](const state_changed<std::string>& what) {
    got_values.push_back(what.member_id + "." + what.key + "=" + what.value.value_or("none"));
  };
  const auto reader = spawn_role(nodes[1]->sys(), [&](caf::event_based_actor*) {
    return caf::behavior{note, [](const shutdown&) {}};
  });
  BOOST_REQUIRE(facade(0).set("key", std::string{"first"}).has_value());
  world.advance(1s);
  const auto subscribe_reader = [&] {
    BOOST_TEST(
        facade(1).subscribe_state<std::string>(reader, "key", start_with::snapshot).has_value());
    world.settle();
  };
  subscribe_reader();
  subscribe_reader(); // changes nothing
  BOOST_REQUIRE(facade(0).set("key", std::string{"second"}).has_value());
  world.advance(1s);
  BOOST_REQUIRE(facade(0).set("key", std::uint8_t{7}).has_value()); // of another type
  world.advance(1s);
  BOOST_REQUIRE(facade(0).remove_state("key").has_value());
  world.advance(1s);
  const auto id = nodes[0]->id();
  BOOST_TEST(got_values == (texts{id + ".key=first", id + ".key=second", id + ".key=none"}));
  BOOST_TEST(facade(1).undecodable() == 1U);
  compat::send_exit(reader, caf::exit_reason::kill);
}

BOOST_FIXTURE_TEST_CASE(give_a_slow_subscriber_the_newest_version_of_each_key,
                        with_slow_subscriber) {
  const std::vector newest{197, 198, 199, 200};
  const auto seen = read();
  BOOST_REQUIRE(seen.size() > 4U);
  BOOST_TEST(seen.size() <= unread_max + 4);
  BOOST_TEST(std::is_sorted(seen.begin(), seen.end() - 4));
  BOOST_TEST(std::is_permutation(seen.end() - 4, seen.end(), newest.begin()));
}

BOOST_AUTO_TEST_CASE(do_not_starve_a_frequently_written_key) {
  update_backlog backlog;
  std::uint64_t revision = 0;
  for (const auto* key : {"hot", "a", "b", "hot"})
    backlog.hold(update_of(key, ++revision), nullptr);
  BOOST_TEST((backlog.take().value().update == update_of("hot", 4)));
  BOOST_TEST(backlog.take().value().update.key == "a");
}

BOOST_FIXTURE_TEST_CASE(drop_the_held_updates_of_an_ended_subscription, with_slow_subscriber) {
  BOOST_REQUIRE(facade(1).subscribe_state(slow, "other").has_value());
  facade(1).unsubscribe_prefix(slow, "k");
  BOOST_TEST(read().back() <= static_cast<int>(unread_max));
}

BOOST_AUTO_TEST_CASE(hold_every_removal_of_a_value_that_the_subscriber_may_have) {
  update_backlog backlog{2};
  const auto hold = [&](const std::string& key, bool removed, bool was_absent,
                        std::optional<std::string> map_key = {}) {
    auto update = update_of(key, 1);
    update.sequence_number = map_key ? 1 : 2;
    update.map_key = std::move(map_key);
    update.removed = removed;
    update.was_absent = was_absent;
    backlog.hold(update, nullptr);
  };
  for (int key = 0; key < 100; ++key) { // Only the first two of these stay.
    hold("brief" + std::to_string(key), false, true);
    hold("brief" + std::to_string(key), true, false);
  }
  hold("never there", true, true);
  hold("old", true, false);
  hold("rewritten", true, false);
  hold("rewritten", false, true);
  hold("rewritten", true, false);
  hold("map", true, false, "last entry");
  hold("map", true, true);
  texts removed;
  while (const auto next = backlog.take())
    removed.push_back(next->update.removed ? next->update.key : "a value");
  BOOST_TEST(removed == (texts{"brief0", "brief1", "old", "rewritten", "map"}));
}

BOOST_AUTO_TEST_CASE(hold_no_entry_of_a_map_that_was_removed_as_a_whole) {
  update_backlog backlog;
  const auto hold = [&](const std::string& key, std::optional<std::string> map_key,
                        std::uint64_t sequence) {
    auto update = update_of(key, 1);
    update.removed = !map_key;
    update.map_key = std::move(map_key);
    update.sequence_number = sequence;
    backlog.hold(update, nullptr);
  };
  hold("other", "a", 1);
  hold("m", "a", 2);
  hold("m", "b", 3);
  hold("m", "c", 5); // It has overtaken the removal.
  hold("m", std::nullopt, 4);
  std::vector<std::uint64_t> sequences;
  while (const auto next = backlog.take())
    sequences.push_back(next->update.sequence_number);
  BOOST_TEST((sequences == std::vector<std::uint64_t>{1, 5, 4}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
