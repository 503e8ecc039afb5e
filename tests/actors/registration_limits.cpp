// Registrations that could never take effect are refused at once.
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/admin/diagnosis.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/topics/relay_quota.hpp"
#include "actors/remoting/topics/topic_relay.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/topic.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/captured_stderr.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/table_store.hpp"

namespace caf_gossip::test {

namespace {

struct named_fields {
  int first = 0;
  int second = 0;
};

auto inspect(auto& f, named_fields& x) {
  return compat::fields(f, x, "first", x.first, "second", x.second);
}

/// Subscribes until it is refused, and returns the number of topics. A negative request fails.
caf::behavior make_subscriber(caf::stateful_actor<int>* self, const std::string& id) {
  return {[self, id](int request) {
    int count = 0;
    while (cluster::of(self->system()).topic(id + std::to_string(count))->subscribe(self))
      ++count;
    if (request < 0)
      throw std::runtime_error{"rolled back"};
    return count;
  }};
}

caf::behavior make_echo(caf::stateful_actor<int>*, const std::string&) {
  return {[](int request) { return request; }};
}

struct small_node : reaching_nodes {
  small_node() : reaching_nodes(1) {
    add({{"actors-enabled", caf::config_value{true}}, {"state-keys-max", caf::config_value{20}}});
  }

  expected<caf::actor> host() { return facade(1).entities<std::string>("user", make_subscriber); }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(registration_limits, small_node)

BOOST_AUTO_TEST_CASE(cover_the_name_of_a_singleton) {
  const auto make = [](caf::actor_system&) { return caf::actor{}; };
  BOOST_TEST(error_text(facade(0).singleton(std::string(241, 's'), make)) == "");
  BOOST_TEST(mentions(error_text(facade(0).singleton(std::string(242, 's'), make)), "241 bytes"));
}

BOOST_AUTO_TEST_CASE(are_logged_if_an_entity_type_cannot_watch_its_hosts) {
  auto events = nodes[0]->record();
  facade(0).subscribe(events.handle(), start_with::live);
  for (int name = 0; facade(0).watch(std::to_string(name), events.handle());)
    ++name;
  BOOST_REQUIRE(facade(0).entities<std::string>("user", make_echo).has_value());
  world.advance(1s);
  const auto warnings = events.told<gossip_input_refused>();
  BOOST_REQUIRE(!warnings.empty());
  BOOST_TEST(mentions(warnings.front().reason, "4096 name watchers"));
}

BOOST_AUTO_TEST_CASE(cover_uncommitted_subscriptions) {
  const auto users = host().value();
  world.advance(1s);
  BOOST_TEST(nodes[1]->ask<int>(users, "anna", -1).code() != errc::none);
  world.advance(relay_quota::reservation_time);
  BOOST_TEST(nodes[1]->ask<int>(users, "bert", 1).value() == 10);
  world.advance(relay_quota::reservation_time);
  BOOST_TEST(nodes[1]->ask<int>(users, "carl", 1).value() == 0);
}

BOOST_AUTO_TEST_CASE(cover_the_state_keys_of_a_host) {
  for (int key = 0; facade(1).set_state(std::to_string(key), {1});)
    ++key;
  BOOST_TEST(mentions(error_text(host()), "20 of 20 state keys"));
  const auto make = [](caf::actor_system&) { return caf::actor{}; };
  BOOST_TEST(mentions(error_text(facade(1).singleton("leader", make)), "20 of 20 state keys"));
  BOOST_TEST((state_keys_finding(19, 20) && !state_keys_finding(18, 20)));
}

BOOST_AUTO_TEST_CASE(cover_the_state_key_of_field_names) {
  auto& node = world.add("small", {{"actors-enabled", caf::config_value{true}},
                                   {"state-keys-max", caf::config_value{4}}});
  world.settle();
  const auto make = [](caf::stateful_actor<named_fields>*, int) { return caf::behavior{}; };
  BOOST_TEST(mentions(error_text(node.facade().entities<int>("named", make)), "state keys"));
  BOOST_TEST(node.facade().entities<std::string>("plain", make_echo).has_value());
}

// The node and an actor name take 1 key each. A type takes 3, or 4 with a store.
BOOST_AUTO_TEST_CASE(cover_the_state_keys_that_are_published_after_the_start) {
  counting_actor counter;
  for (const int limit : {12, 13}) {
    auto& node =
        world.add("n" + std::to_string(limit), {{"actors-enabled", caf::config_value{true}},
                                                {"state-keys-max", caf::config_value{limit}}});
    world.settle();
    auto named = counter.in(node);
    BOOST_REQUIRE(node.facade().publish("counter", named));
    std::vector<caf::actor> types;
    for (const std::string name : {"plain", "first", "second", "third"})
      if (const auto type = node.facade().entities<std::string>(
              name, make_echo,
              {.store = name == "plain" ? nullptr : std::make_shared<table_store>()}))
        types.push_back(*type);
    BOOST_TEST(types.size() == (limit == 13 ? 3U : 2U));
    BOOST_REQUIRE(node.start().code() == errc::none);
    world.advance(5s);
    for (const auto& type : types)
      BOOST_TEST(node.ask<int>(type, "anna", 7).code() == errc::none);
    world.advance(5s);
    BOOST_TEST(node.facade().entities_of().value().size() == types.size());
    BOOST_TEST(node.facade().set_state("spare", {1}).has_value() == (limit == 12));
    kill(world, named);
  }
}

BOOST_AUTO_TEST_CASE(cover_the_state_keys_of_an_entity_subscription) {
  const auto users = host().value();
  world.advance(5s);
  const auto used =
      nodes[1]->owner().state()->read([](const gossiper& core) { return core.own_keys(); });
  for (auto key = used; key < 17; ++key)
    BOOST_REQUIRE(facade(1).set_state(std::to_string(key), {1}));
  BOOST_TEST(nodes[1]->ask<int>(users, "anna", 1).value() == 3);
  world.advance(1s);
  for (const auto* topic : {"anna0", "anna1", "anna2"})
    BOOST_TEST(nodes[0]->services().directory()->index().find(relay_name(topic))->size() == 1U);
}

BOOST_AUTO_TEST_CASE(keep_the_state_keys_of_a_host_from_names_and_topics) {
  auto& node = world.add("alone", {{"actors-enabled", caf::config_value{true}},
                                   {"state-keys-max", caf::config_value{20}}});
  const auto type = node.facade().entities<std::string>("echo", make_echo).value();
  counting_actor counter;
  auto actor = counter.in(node);
  int accepted = 0;
  for (int name = 0; name < 20; ++name) {
    accepted += node.facade().publish(std::to_string(name), actor) ? 1 : 0;
    accepted += node.facade().topic(std::to_string(name))->subscribe(actor) ? 1 : 0;
  }
  BOOST_TEST(accepted == 16);
  BOOST_REQUIRE(node.start().code() == errc::none);
  world.advance(5s);
  BOOST_TEST(node.ask<int>(type, "anna", 7).value() == 7);
  kill(world, actor);
}

BOOST_AUTO_TEST_CASE(keep_the_state_keys_of_a_standby_singleton_from_topics) {
  counting_actor counter;
  for (auto* node : nodes) {
    BOOST_REQUIRE(node->facade().singleton("leader", [](caf::actor_system& sys) {
      return spawn_role(sys, [](caf::event_based_actor*) { return make_echo(nullptr, ""); });
    }));
    world.advance(5s);
  }
  auto actor = counter.in(*nodes[1]);
  int accepted = 0;
  for (int topic = 0; topic < 20; ++topic)
    accepted += facade(1).topic(std::to_string(topic))->subscribe(actor) ? 1 : 0;
  BOOST_TEST(accepted == 17);
  const auto stopped = nodes[0]->stop();
  world.advance(10s);
  BOOST_TEST(facade(1).find("leader").has_value());
  kill(world, actor);
}

BOOST_AUTO_TEST_CASE(print_a_singleton_whose_state_keys_were_taken_after_its_registration) {
  const captured_stderr output;
  BOOST_REQUIRE(facade(1).singleton("leader", [](caf::actor_system&) { return caf::actor{}; }));
  for (int key = 0; facade(1).set_state(std::to_string(key), {1});)
    ++key;
  world.advance(5s);
  BOOST_TEST(mentions(output.text(), "singleton leader: cannot run here"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
