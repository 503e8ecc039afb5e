// Finding actors on other nodes, and what becomes of their handles.
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/typed_state.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// Remembers what it is told of names and nodes.
struct witness {
  std::vector<std::string> told;

  caf::actor in(virtual_node& on) {
    return spawn_role(on.sys(), [this](caf::event_based_actor*) {
      return caf::behavior{
          [this](const actor_up& what) {
            told.push_back("up " + what.name + " " + what.member.id);
          },
          [this](const actor_down& what) {
            told.push_back(std::string{to_string(what.cause)} + " " + what.name + " "
                           + what.member.id);
          },
          [this](const node_down& what) { told.push_back("gone " + what.member.id); }};
    });
  }
};

struct directory_fixture : reaching_nodes {
  counting_actor role;
  caf::actor here = role.in(*nodes[0]);

  directory_fixture() {
    BOOST_REQUIRE(facade(0).publish("counter", here).has_value());
    world.advance(1s);
  }

  caf::actor found(std::size_t node) {
    auto result = facade(node).find("counter");
    BOOST_REQUIRE(result.has_value());
    return *result;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(actor_directory, directory_fixture)

BOOST_AUTO_TEST_CASE(finds_an_actor_everywhere_without_connecting) {
  BOOST_TEST(found(0) == here);
  BOOST_TEST(found(1) == found(2));
  BOOST_TEST(world.wires->connected.empty());
}

BOOST_AUTO_TEST_CASE(connects_when_a_message_is_sent_and_brings_the_answer) {
  const auto answer = nodes[1]->ask<int>(found(1), 7);
  BOOST_TEST(answer.value() == 8);
  BOOST_TEST(world.wires->connected.size() == 2U); // one pair, both ways
}

BOOST_AUTO_TEST_CASE(says_what_is_wrong) {
  auto facade = this->facade(1);
  BOOST_TEST(facade.find("nobody").error().code == errc::actor_not_found);
  const auto typed = facade.find<gossiper_handle>("counter");
  BOOST_TEST(typed.error().code == errc::wrong_interface);
  BOOST_TEST(typed.error().text.find("published as caf::actor") != std::string::npos);
  const auto mine = role.in(*nodes[1]);
  for (const auto& name : {std::string{}, std::string(256, 'n'), std::string{"a\nb"}})
    BOOST_TEST(facade.publish(name, mine).error().code == errc::invalid_argument);
  BOOST_TEST(facade.publish("foreign", here).error().text.find("another actor system")
             != std::string::npos);
  BOOST_TEST(facade.publish("nothing", caf::actor{}).error().code == errc::invalid_argument);
  BOOST_TEST(facade.withdraw("counter", mine).error().code == errc::actor_not_found);
  compat::send_exit(mine, caf::exit_reason::kill);
  world.settle();
  BOOST_TEST(facade.publish("dead", mine).error().text.find("has terminated") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(forgets_an_actor_that_was_withdrawn_but_its_handle_works_on) {
  const auto handle = found(2);
  BOOST_TEST(facade(0).withdraw("counter", here).has_value());
  BOOST_TEST(facade(0).withdraw("counter", here).error().code == errc::actor_not_found);
  world.advance(1s);
  BOOST_TEST(facade(2).find("counter").error().code == errc::actor_not_found);
  BOOST_TEST(nodes[2]->ask<int>(handle, 1).value() == 2);
}

BOOST_AUTO_TEST_CASE(tells_watchers_of_names_and_members) {
  witness self;
  const auto who = self.in(*nodes[1]);
  BOOST_TEST(facade(1).watch("counter", who).has_value());
  BOOST_TEST(facade(1).monitor_node(who, "a").has_value());
  BOOST_TEST(facade(1).monitor_node(who, "nobody").has_value());
  const auto another = role.in(*nodes[2]);
  BOOST_TEST(facade(2).publish("counter", another).has_value());
  world.advance(1s);
  compat::send_exit(another, caf::exit_reason::user_shutdown);
  world.advance(1s);
  here = {}; // it must not outlive its system
  world.remove(*nodes[0]);
  world.advance(10s);
  BOOST_TEST(self.told
             == (std::vector<std::string>{"up counter a", "gone nobody", "up counter c",
                                          "ended counter c", "member gone counter a", "gone a"}));
}

BOOST_AUTO_TEST_CASE(bounds_the_monitors_of_members_and_forgets_those_that_have_ended) {
  const auto many = role.in(*nodes[1]);
  for (std::size_t i = 0; i < member_monitors::monitors_max; ++i)
    BOOST_REQUIRE(facade(1).monitor_node(many, "a").has_value());
  world.settle();
  BOOST_TEST(facade(1).monitor_node(caf::actor{}, "a").error().code == errc::invalid_argument);
  const auto another = role.in(*nodes[1]);
  const auto refused = facade(1).monitor_node(another, "a");
  BOOST_TEST(refused.error().code == errc::limit_reached);
  BOOST_TEST(refused.error().text == "the limit of 4096 member monitors is reached");
  compat::send_exit(many, caf::exit_reason::user_shutdown);
  world.settle();
  BOOST_TEST(facade(1).monitor_node(another, "a").has_value());
}

// Whether or not a connection was ever made.
BOOST_AUTO_TEST_CASE(ends_handles_and_open_requests_with_their_actor) {
  bool has_ended = false;
  found(1)->attach_functor([&has_ended](const caf::error&) { has_ended = true; });
  const auto open = nodes[2]->ask<int>(found(2), std::string{"never answered"});
  BOOST_TEST(!open.arrived());
  compat::send_exit(here, caf::exit_reason::user_shutdown);
  world.advance(100ms);
  BOOST_TEST(open.code() == errc::not_started);
  BOOST_TEST(has_ended);
}

BOOST_AUTO_TEST_CASE(ends_handles_of_an_actor_that_was_withdrawn_before) {
  bool has_ended = false;
  found(1)->attach_functor([&has_ended](const caf::error&) { has_ended = true; });
  BOOST_TEST(facade(0).withdraw("counter", here).has_value());
  world.advance(1s);
  BOOST_TEST(!has_ended);
  compat::send_exit(here, caf::exit_reason::user_shutdown);
  world.advance(1s);
  BOOST_TEST(has_ended);
}

BOOST_AUTO_TEST_CASE(fails_open_requests_when_the_connection_breaks_and_connects_again) {
  const auto open = nodes[1]->ask<int>(found(1), std::string{"never answered"});
  BOOST_TEST(!open.arrived());
  world.wires->cut(nodes[0]->sys().node(), nodes[1]->sys().node());
  world.settle();
  BOOST_TEST(open.code() == errc::not_started);
  BOOST_TEST(nodes[1]->ask<int>(found(1), 4).value() == 5);
}

BOOST_AUTO_TEST_CASE(fails_messages_to_a_member_that_is_up_but_cannot_be_reached) {
  world.wires->unreachable.insert(nodes[0]->sys().node());
  const auto open = nodes[1]->ask<int>(found(1), 1);
  world.advance(1s);
  BOOST_TEST(!open.arrived());
  world.advance(6s);
  BOOST_TEST(open.text().find("is up, but its actors are unreachable") != std::string::npos,
             open.text());
  world.wires->unreachable.clear();
  BOOST_TEST(nodes[1]->ask<int>(found(1), 1).value() == 2);
}

BOOST_AUTO_TEST_CASE(counts_what_could_not_be_delivered) {
  const auto handle = found(1);
  const auto open = nodes[1]->ask<int>(handle, std::string{"never answered"});
  world.wires->cut(nodes[0]->sys().node(), nodes[1]->sys().node());
  // In both directions: a promise that the first node keeps holds a proxy of the requester.
  world.wires->unreachable = {nodes[0]->sys().node(), nodes[1]->sys().node()};
  world.settle();
  compat::tell(handle, 1);
  world.advance(10s);
  // The search for a relay has opened the second connection, to the third node.
  const actor_metrics expected{facade(1).actor_metrics().names, 2, 1, 1, 1, 0};
  BOOST_TEST(facade(1).actor_metrics() == expected);
}

// The other nodes and the keys of users are not affected.
BOOST_AUTO_TEST_CASE(refuses_names_beyond_the_limits_of_state) {
  auto& small =
      add({{"actors-enabled", caf::config_value{true}}, {"state-keys-max", caf::config_value{5}}});
  const auto one = role.in(small);
  int published = 0;
  for (int i = 0; i < 10; ++i) {
    const auto done = small.facade().publish("name " + std::to_string(i), one);
    published += done ? 1 : 0;
    if (!done)
      BOOST_TEST(done.error().code == errc::limit_reached);
  }
  BOOST_TEST(published == 4); // the gate takes a key
  world.advance(1s);
  BOOST_TEST(facade(0).find("name 3").has_value());
  BOOST_TEST(facade(0).find("name 4").error().code == errc::actor_not_found);
  BOOST_TEST(small.facade().find("name 4").error().code == errc::actor_not_found);
}

BOOST_AUTO_TEST_CASE(knows_members_by_their_roles) {
  add({{"roles", caf::config_value{std::vector<std::string>{"worker", "eu"}}}});
  world.advance(1s);
  BOOST_TEST(facade(1).members("worker").size() == 1U);
  BOOST_TEST(facade(1).members("worker")[0].id == "d");
  BOOST_TEST(facade(1).members("work").empty());
}

BOOST_AUTO_TEST_CASE(lets_others_wait_for_an_actor) {
  const await_actor request{"later", {}, 3s};
  const auto got = nodes[1]->ask<caf::strong_actor_ptr>(facade(1).directory(), request);
  const auto none =
      nodes[1]->ask<caf::strong_actor_ptr>(facade(1).directory(), await_actor{"never", {}, 2s});
  world.advance(1s);
  BOOST_TEST(!got.arrived());
  BOOST_TEST(facade(0).publish("later", here).has_value());
  world.advance(2s);
  BOOST_TEST(nodes[1]->ask<int>(caf::actor_cast<caf::actor>(got.value()), 1).value() == 2);
  BOOST_TEST(none.code() == errc::timeout);
}

BOOST_AUTO_TEST_CASE(bounds_those_who_wait_for_an_actor) {
  auto& names = nodes[1]->services().directory()->index();
  for (std::size_t i = 0; i < name_index::waiters_max; ++i)
    names.await("never", world.now() + 1s, [](bool) {});
  const await_actor request{"later", {}, 3s};
  const auto wait = [&] {
    return nodes[1]->ask<caf::strong_actor_ptr>(facade(1).directory(), request);
  };
  BOOST_TEST(wait().code() == errc::limit_reached);
  names.expire(never);
  BOOST_TEST(!wait().arrived());
}

BOOST_AUTO_TEST_CASE(keeps_what_was_published_before_the_node_started) {
  auto& late = world.add(
      "late", {deterministic_actors::through_first(), {"actors-enabled", caf::config_value{true}}});
  const auto early = role.in(late);
  BOOST_TEST(late.facade().publish("early", early).has_value());
  BOOST_TEST(late.start().code() == errc::none);
  world.advance(2s);
  BOOST_TEST(facade(1).find("early").has_value());
  BOOST_TEST(late.stop().code() == errc::none);
  world.advance(5s);
  BOOST_TEST(facade(1).find("early").error().code == errc::actor_not_found);
  BOOST_TEST(late.start().code() == errc::none);
  world.advance(2s);
  BOOST_TEST(facade(1).find("early").has_value());
}

BOOST_AUTO_TEST_CASE(uses_the_keys_of_ended_actors_again) {
  const auto before = facade(0).state_metrics().entries;
  counting_actor role;
  caf::actor last;
  for (int i = 0; i < 500; ++i) {
    if (last)
      kill(world, last);
    last = role.in(*nodes[0]);
    BOOST_REQUIRE(facade(0).publish("short", last).has_value());
    if (i == 499 - 65) { // The others see this actor, and next the last one under its key.
      world.advance(1s);
      cut_off(0);
    }
  }
  BOOST_TEST(facade(0).state_metrics().entries < before + 100);
  reconnect(0);
  world.advance(15s);
  BOOST_REQUIRE(facade(1).find_all("short").value().size() == 1U);
  BOOST_TEST(nodes[1]->ask<int>(facade(1).find("short").value(), 1).value() == 2);
  kill(world, last);
}

BOOST_AUTO_TEST_CASE(keeps_the_other_name_of_an_actor_through_stop_and_start) {
  counting_actor role;
  auto one = role.in(*nodes[1]);
  BOOST_REQUIRE((facade(1).publish("old", one) && facade(1).publish("new", one)
                 && facade(1).withdraw("old", one)));
  BOOST_REQUIRE(nodes[1]->stop().code() == errc::none);
  BOOST_REQUIRE(nodes[1]->start().code() == errc::none);
  world.advance(5s);
  BOOST_TEST(nodes[0]->ask<int>(facade(0).find("new").value(), 1).code() == errc::none);
  kill(world, one);
}

BOOST_AUTO_TEST_CASE(withdraws_while_the_node_does_not_run) {
  auto one = nodes[1]->sys().spawn(
      [](caf::event_based_actor*, int) { return caf::behavior{[](int) {}}; }, 0);
  BOOST_REQUIRE(facade(1).publish("gone", one).has_value());
  BOOST_REQUIRE(nodes[1]->stop().code() == errc::none);
  BOOST_TEST(facade(1).withdraw("gone", one).has_value());
  BOOST_REQUIRE(nodes[1]->start().code() == errc::none);
  world.advance(5s);
  BOOST_TEST(!facade(1).find("gone"));
  kill(world, one);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
