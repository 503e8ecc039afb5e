/// Subscriptions of entities through passivation, migration, crashes and restarts.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/topics/topic_registry.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/topic.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/remoting/topics/topic_peers.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/table_store.hpp"

namespace caf_gossip::test {

namespace {

struct listener {
  int count = 0;
};

CAF_GOSSIP_TEST_FIELDS(listener, x.count)

using typed_listener =
    caf::typed_actor<compat::signature<int>, compat::signature<caf::get_atom, int>>;

typed_listener::behavior_type make_typed_listener(typed_listener::stateful_pointer<listener> self,
                                                  const std::string&) {
  BOOST_TEST(cluster::of(self->system()).topic("news")->subscribe(self).has_value());
  return {[self](int) { ++compat::state_of(self).count; },
          [self](caf::get_atom) { return compat::state_of(self).count; }};
}

/// Node 0 only publishes. The others can host listeners, which subscribe on request.
struct listening_entities : reaching_nodes {
  static constexpr int entity_count = 40;
  static constexpr std::chrono::milliseconds busy_for{1500};

  listening_entities() : reaching_nodes(4) {}

  caf::behavior make_listener(caf::stateful_actor<listener>* self, const std::string& id) {
    const auto node = cluster::of(self->system());
    return {
        [this, self, id](int& number) { // Its change must not reach other subscribers.
          got[id].push_back(std::exchange(number, -1));
          ++compat::state_of(self).count;
        },
        [=](caf::join_atom, const std::string& topic) {
          return to_result(node.topic(topic)->subscribe(self));
        },
        [=](caf::leave_atom, const std::string& topic) {
          return to_result(node.topic(topic)->unsubscribe(self));
        },
        [=](caf::put_atom) { return to_result(node.topic("news")->subscribe(caf::actor{self})); },
        [=](caf::get_atom) { return compat::state_of(self).count; },
        [=](const caf::actor& silent) {
          compat::request(self, silent, busy_for, "wait")
              .await([](int) {}, [](const caf::error&) {});
        },
        [=](caf::delete_atom) { self->quit(); },
    };
  }

  void host(std::size_t node) {
    const auto make = [this](caf::stateful_actor<listener>* self, const std::string& id) {
      return make_listener(self, id);
    };
    BOOST_REQUIRE(facade(node).entities<std::string>("listener", make, options));
  }

  template <class Result = void, class... Values>
  answer<Result> ask(const std::string& id, Values... values) {
    const auto all = facade(0).entities<std::string>("listener").value();
    const auto response = nodes[0]->ask<Result>(all, id, values...);
    world.advance_until([&] { return response.arrived(); }, 10s);
    return response;
  }

  void start(const std::vector<std::size_t>& hosts, int subscribers = entity_count) {
    for (const auto node : hosts)
      host(node);
    world.advance(1s);
    for (int id = 0; id < subscribers; ++id)
      BOOST_REQUIRE(ask(std::to_string(id), caf::join_atom{}, "news").code() == errc::none);
    world.advance(1s);
  }

  void publish(std::size_t from = 0) {
    facade(from).topic("news")->publish(++published);
    world.settle();
  }

  /// One message every 20 ms.
  void stream(duration span) {
    for (const auto end = world.now() + span; world.now() < end; world.advance(20ms))
      publish();
  }

  void crash(std::size_t node) {
    nodes[node]->network().stop();
    cut_off(node);
    world.wires->unreachable.insert(nodes[node]->sys().node());
    for (auto* other : nodes)
      world.wires->cut(nodes[node]->sys().node(), other->sys().node());
  }

  void expect_everything() {
    world.advance(2s);
    BOOST_TEST(got.size() == std::size_t{entity_count});
    for (const auto& [id, numbers] : got)
      BOOST_TEST((numbers == numbers_up_to(published)),
                 id << " got " << numbers.size() << " of " << published);
  }

  /// All get the next message, and none has got a message twice.
  void expect_recovery() {
    publish();
    world.advance(1s);
    BOOST_TEST(got.size() == std::size_t{entity_count});
    for (const auto& [id, numbers] : got) {
      BOOST_TEST((std::ranges::adjacent_find(numbers, std::greater_equal{}) == numbers.end()));
      BOOST_TEST(numbers.back() == published);
    }
  }

  std::size_t subscriptions_at(std::size_t node) {
    return facade(node).actor_metrics().entity_subscriptions;
  }

  std::size_t activations() {
    std::size_t count = 0;
    const auto hosts = facade(0).entities_of("listener").value();
    for (const auto& stats : hosts)
      count += stats.running;
    return count;
  }

  entity_options options;
  std::map<std::string, std::vector<int>> got;
  int published = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(entity_subscriptions, listening_entities)

BOOST_AUTO_TEST_CASE(activate_passivated_subscribers) {
  options.idle = 1s;
  start({1, 2});
  world.advance(3s);
  BOOST_TEST(activations() == 0U);
  BOOST_TEST(subscriptions_at(1) + subscriptions_at(2) == std::size_t{entity_count});
  publish(0);
  publish(1);
  world.advance(3s);
  publish(0);
  expect_everything();
}

BOOST_AUTO_TEST_CASE(lose_nothing_while_hosts_join_and_leave) {
  start({1});
  stream(200ms);
  host(2);
  stream(2s);
  BOOST_TEST(subscriptions_at(2) > 0U);
  const auto stopped = nodes[1]->stop();
  host(3);
  stream(3s);
  BOOST_TEST(stopped.code() == errc::none);
  BOOST_TEST(subscriptions_at(2) + subscriptions_at(3) == std::size_t{entity_count});
  expect_everything();
}

BOOST_AUTO_TEST_CASE(lose_nothing_while_stored_subscribers_are_passivated_and_migrate) {
  options = {.idle = 10ms, .store = std::make_shared<table_store>()};
  start({1});
  host(2);
  stream(300ms);
  host(3);
  stream(1s);
  const auto stopped = nodes[1]->stop();
  stream(2s);
  BOOST_TEST(stopped.code() == errc::none);
  expect_everything();
  BOOST_TEST(ask<int>("0", caf::get_atom{}).value() == published);
}

BOOST_AUTO_TEST_CASE(keep_their_order_while_the_former_owner_recalls_messages) {
  options.wait = 1min;
  start({1});
  counting_actor never_responds;
  auto silent = never_responds.in(*nodes[1]);
  auto sink = never_responds.in(*nodes[2]);
  BOOST_REQUIRE(facade(2).topic("bulk")->subscribe(sink));
  for (int id = 0; id < entity_count; ++id)
    compat::tell(facade(1).entities<std::string>("listener").value(), std::to_string(id), silent);
  host(2);
  stream(1s); // The subscribers are busy, so these messages wait at host 2.

  world.wires->holds_long = true; // The recall waits behind a long message.
  facade(1).topic("bulk")->publish(std::string(100'000, 'x'));
  host(3);
  world.advance(500ms);
  BOOST_REQUIRE(world.advance_until([&] { return subscriptions_at(3) > 0; }, 1s));
  publish();
  world.advance(700ms);
  world.wires->go_on();
  world.advance(3s);
  expect_everything();
  kill(world, silent);
  kill(world, sink);
}

BOOST_AUTO_TEST_CASE(know_whether_earlier_messages_went_to_the_claimant) {
  start({1}, 1);
  const auto region = nodes[0]->services().entities().all().front().region;
  const auto message = caf::make_message(std::string{"0"}, 1);
  const auto bytes = region->type().key_of(message).value();
  const std::string key{reinterpret_cast<const char*>(bytes.data()), bytes.size()};
  region->decide([&](const entity_core& core, time_point) {
    auto claimant = *core.owner(key);
    BOOST_TEST(!core.may_resend(key, &claimant));
    claimant.id = "another";
    BOOST_TEST(core.may_resend(key, &claimant));
    BOOST_TEST(!core.may_resend(key, nullptr));
  });
}

BOOST_AUTO_TEST_CASE(lose_nothing_that_the_leaving_host_has_published) {
  start({1, 2});
  const auto stopped = nodes[1]->stop();
  for (; published < 10; world.advance(20ms))
    publish(1);
  expect_everything();
  BOOST_TEST(stopped.code() == errc::none);
}

BOOST_AUTO_TEST_CASE(delay_a_leave_only_for_a_while_and_warn) {
  const auto store = std::make_shared<table_store>();
  options.store = store;
  start({1, 2});
  const auto events = nodes[1]->subscribed();
  store->is_down = true; // The next owner cannot find the subscribers.
  const auto stopped = nodes[1]->stop();
  world.advance(1s);
  BOOST_TEST(!stopped.arrived());
  BOOST_TEST(world.advance_until([&] { return stopped.arrived(); }, 1500ms));
  BOOST_TEST(std::ranges::any_of(events.told<gossip_input_refused>(), [](const auto& event) {
    return event.reason.find("taken over all subscriptions") != std::string::npos;
  }));
  store->is_down = false;
  BOOST_REQUIRE(world.advance_until([&] { return subscriptions_at(2) == entity_count; }, 30s));
  world.advance(1s);
  expect_recovery();
}

BOOST_AUTO_TEST_CASE(survive_a_crash_with_replicas) {
  options.copies = 1;
  start({1, 2, 3});
  stream(100ms);
  crash(1);
  BOOST_REQUIRE(world.advance_until(
      [&] { return subscriptions_at(2) + subscriptions_at(3) == entity_count; }, 30s));
  stream(1s);
  expect_recovery();
}

BOOST_AUTO_TEST_CASE(survive_a_crash_with_a_store) {
  options = {.idle = 100ms, .store = std::make_shared<table_store>()};
  start({1, 2});
  publish();
  world.advance(1s);
  crash(1);
  BOOST_REQUIRE(world.advance_until([&] { return subscriptions_at(2) == entity_count; }, 30s));
  world.advance(1s);
  expect_recovery();
}

BOOST_AUTO_TEST_CASE(survive_the_restart_of_all_hosts_with_a_store) {
  options.store = std::make_shared<table_store>();
  start({1, 2});
  publish();
  for (const std::size_t node : {1U, 2U}) {
    const auto stopped = nodes[node]->stop();
    BOOST_REQUIRE(world.advance_until([&] { return stopped.arrived(); }, 10s));
    BOOST_TEST(stopped.code() == errc::none);
  }
  host(3);
  BOOST_REQUIRE(world.advance_until([&] { return subscriptions_at(3) == entity_count; }, 30s));
  world.advance(1s);
  publish();
  expect_everything();
}

BOOST_AUTO_TEST_CASE(end_on_request_and_with_the_entity) {
  start({1}, 3);
  BOOST_TEST(ask("0", caf::leave_atom{}, "news").code() == errc::none);
  BOOST_TEST(ask("1", caf::delete_atom{}).code() == errc::none);
  host(2);
  world.advance(2s);
  publish();
  BOOST_TEST(got.size() == 1U);
  BOOST_TEST(got["2"] == std::vector{1});
  BOOST_TEST(ask("2", caf::leave_atom{}, "news").code() == errc::none);
  world.advance(7s);
  BOOST_TEST(subscriptions_at(1) + subscriptions_at(2) == 0U);
  BOOST_TEST(nodes[0]->services().directory()->index().find("caf.topic/news")->empty());
}

BOOST_AUTO_TEST_CASE(do_not_bring_a_deleted_entity_back_with_messages_under_way) {
  start({1}, 1);
  const auto listeners = facade(1).entities<std::string>("listener").value();
  for (int number = 1; number <= 5; ++number)
    facade(1).topic("news")->publish(number);
  compat::tell(listeners, "0", caf::delete_atom{}); // It overtakes them.
  world.advance(2s);
  BOOST_TEST(got.empty());
  BOOST_TEST(facade(1).entities_of("listener").value().at(0).running == 0U);
}

BOOST_AUTO_TEST_CASE(work_from_the_factory_of_a_typed_entity) {
  const auto all = facade(1).entities<std::string>("typed", make_typed_listener, {.idle = 100ms});
  world.advance(1s);
  const auto count = [&] {
    const auto response = nodes[1]->ask<int>(*all, std::string{"x"}, caf::get_atom{});
    world.advance(1s);
    return response.value();
  };
  BOOST_TEST(count() == 0);
  for (; published < 3; world.advance(1s))
    publish();
  BOOST_TEST(count() == 3);
}

BOOST_AUTO_TEST_CASE(are_not_made_for_a_handle) {
  options.idle = 2s;
  start({1}, 0);
  BOOST_TEST(ask("0", caf::put_atom{}).code() == errc::invalid_argument);
  world.advance(1s);
  publish();
  BOOST_TEST(got["0"].empty());
}

BOOST_AUTO_TEST_CASE(are_limited_for_each_entity_and_host) {
  auto& limits = nodes[1]->services().topics()->limits();
  limits.topics_per_entity = 2;
  limits.entity_subscriptions = 3;
  start({1}, 1);
  const auto join = [&](const std::string& id, const std::string& topic) {
    return ask(id, caf::join_atom{}, topic);
  };
  BOOST_TEST(join("0", "second").code() == errc::none);
  BOOST_TEST(join("0", "third").text().find("at most 2 topics") != std::string::npos);
  BOOST_TEST(join("1", "news").code() == errc::none);
  BOOST_TEST(join("2", "news").text().find("limit of 3 subscriptions") != std::string::npos);
  BOOST_TEST(join("0", "news").code() == errc::none, "an existing subscription needs no room");
  BOOST_TEST(facade(1).actor_metrics().subscriptions_refused == 2U);
}

BOOST_AUTO_TEST_CASE(skip_only_the_subscriber_that_does_not_keep_up) {
  add({{"actors-enabled", caf::config_value{true}},
       {"network-bytes-max", caf::config_value{1 << 20}}});
  start({4}, 2);
  counting_actor never_responds;
  auto silent = never_responds.in(*nodes[4]);
  compat::tell(facade(4).entities<std::string>("listener").value(), "0", silent);
  world.settle();
  while (published < 1100) // A quarter of the bytes above may wait, and each counts 256 more.
    publish();
  BOOST_TEST(got["0"].empty());
  BOOST_TEST((got["1"] == numbers_up_to(published)));
  BOOST_TEST(facade(4).actor_metrics().messages_failed > 0U);
  world.advance(2 * busy_for);
  kill(world, silent);
}

BOOST_AUTO_TEST_CASE(are_refused_for_a_new_topic_when_the_host_has_too_many) {
  add({{"actors-enabled", caf::config_value{true}}, {"state-keys-max", caf::config_value{16}}});
  start({4}, 1);
  for (int topic = 1; topic < 8; ++topic)
    BOOST_REQUIRE(ask("0", caf::join_atom{}, std::to_string(topic)).code() == errc::none);
  const auto refused = ask("0", caf::join_atom{}, "8");
  BOOST_TEST(refused.code() == errc::limit_reached);
  BOOST_TEST(mentions(refused.text(), "state-keys-max"));
  BOOST_TEST(facade(4).actor_metrics().subscriptions_refused == 1U);
  BOOST_TEST(ask("1", caf::join_atom{}, "news").code() == errc::none);
  BOOST_TEST(subscriptions_at(4) == 9U);
}

BOOST_AUTO_TEST_CASE(say_when_a_migration_brings_too_many_topics_and_recover) {
  add({{"actors-enabled", caf::config_value{true}}, {"state-keys-max", caf::config_value{16}}});
  const auto events = nodes[4]->subscribed();
  start({1}, 1);
  for (int topic = 0; topic < 8; ++topic)
    BOOST_REQUIRE(ask("0", caf::join_atom{}, std::to_string(topic)).code() == errc::none);
  host(4);
  world.advance(1s);
  const auto stopped = nodes[1]->stop();
  world.advance(5s);
  BOOST_REQUIRE(events.told<gossip_input_refused>().size() == 1U);
  BOOST_TEST(events.told<gossip_input_refused>()[0].what == "topic news");
  BOOST_REQUIRE(ask("0", caf::leave_atom{}, "0").code() == errc::none);
  world.advance(8s);
  publish();
  BOOST_TEST(got["0"] == std::vector{1});
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
