// Actors that are spawned on another node.
#include <set>
#include <stdexcept>

#include <boost/test/unit_test.hpp>

#include <caf/actor_registry.hpp>
#include <caf/message.hpp>

#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

caf::behavior adder(caf::event_based_actor*, int more) {
  return {[more](int number) { return number + more; }};
}

caf::behavior brief_actor(caf::event_based_actor*, int) {
  return {};
}

struct failing_actor : caf::event_based_actor {
  explicit failing_actor(caf::actor_config& cfg) : caf::event_based_actor(cfg) {
    throw std::runtime_error{"no database"};
  }
};

struct placement_fixture : reaching_nodes {
  placement_fixture() : reaching_nodes(0) {
    world.configure = [](caf::actor_system_config& cfg) {
      cfg.add_actor_type("adder", adder);
      cfg.add_actor_type("brief", brief_actor);
      cfg.add_actor_type<failing_actor>("failing");
    };
    for (int i = 0; i < 2; ++i)
      add({{"actors-enabled", caf::config_value{true}}});
    BOOST_REQUIRE(world.advance_until([&] { return know_each_other(); }, 10s));
    world.advance(1s);
  }

  answer<caf::strong_actor_ptr> spawn(const node_id& where, const std::string& type,
                                      caf::message arguments, const std::string& name = {}) {
    return nodes[0]->ask<caf::strong_actor_ptr>(
        facade(0).directory(), spawn_on_member{where, type, std::move(arguments), name, 2s});
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(placement, placement_fixture)

BOOST_AUTO_TEST_CASE(spawns_a_registered_type_on_any_member) {
  for (const auto* where : {"a", "b"}) {
    auto made = caf::actor_cast<caf::actor>(spawn(where, "adder", caf::make_message(5)).value());
    BOOST_TEST(nodes[0]->ask<int>(made, 1).value() == 6);
    kill(world, made);
  }
}

BOOST_AUTO_TEST_CASE(returns_the_handle_of_an_actor_that_terminates_at_once) {
  for (const auto* member : {"a", "b"}) {
    const auto actor = spawn(member, "brief", caf::make_message(0)).value();
    BOOST_REQUIRE(actor != nullptr);
    BOOST_TEST(nodes[0]->ask<int>(caf::actor_cast<caf::actor>(actor), 1).code() != errc::none);
  }
}

BOOST_AUTO_TEST_CASE(publishes_the_actor_if_it_gets_a_name) {
  auto made = spawn("b", "adder", caf::make_message(5), "five").value();
  world.advance(1s);
  BOOST_TEST(nodes[0]->ask<int>(facade(0).find("five").value(), 1).value() == 6);
  compat::send_exit(made, caf::exit_reason::kill);
  world.settle();
}

BOOST_AUTO_TEST_CASE(counts_the_actor_in_the_heartbeat_of_its_node) {
  const auto adders_on = [this](const node_id& member) {
    world.advance(1s);
    const auto entry = facade(0).get_state(member, heartbeat_key).value();
    return decode_heartbeat(entry.value).value().actor_counts["adder"];
  };
  auto first = caf::actor_cast<caf::actor>(spawn("b", "adder", caf::make_message(1)).value());
  BOOST_TEST(spawn("b", "adder", caf::make_message(2)).code() == errc::none);
  BOOST_TEST(spawn("b", "adder", caf::make_message("three")).code() != errc::none);
  BOOST_TEST(adders_on("a") == 0);
  BOOST_TEST(adders_on("b") == 2);
  kill(world, first);
  BOOST_TEST(adders_on("b") == 1);
}

BOOST_AUTO_TEST_CASE(lets_a_policy_choose_the_member) {
  std::set<node_id> chosen;
  for (int i = 0; i < 50; ++i)
    chosen.insert(facade(0).choose_member().value());
  BOOST_TEST(chosen == (std::set<node_id>{"a", "b"}));
}

BOOST_AUTO_TEST_CASE(survives_a_constructor_that_throws) {
  const auto failed = spawn("b", "failing", {});
  BOOST_TEST(failed.text().find("no database") != std::string::npos, failed.text());
  auto made = caf::actor_cast<caf::actor>(spawn("b", "adder", caf::make_message(5)).value());
  BOOST_TEST(nodes[0]->ask<int>(made, 1).value() == 6);
}

BOOST_AUTO_TEST_CASE(does_not_keep_the_other_node_from_ending) {
  const auto awaited = nodes[1]->sys().registry().running();
  BOOST_TEST(spawn("b", "adder", caf::make_message(5)).code() == errc::none);
  BOOST_TEST(spawn("b", "adder", caf::make_message(5), "five").code() == errc::none);
  BOOST_TEST(nodes[1]->sys().registry().running() == awaited,
             "the actor system waits until these have ended");
  world.remove(*nodes[1]);
}

BOOST_AUTO_TEST_CASE(says_what_is_wrong) {
  BOOST_TEST(spawn("nobody", "adder", caf::make_message(5)).code() == errc::unknown_authority);
  const auto unknown = spawn("b", "subtractor", caf::make_message(5));
  BOOST_TEST(unknown.text().find("'subtractor' is not a registered actor type")
                 != std::string::npos,
             unknown.text());
  const auto wrong = spawn("b", "adder", caf::make_message("five"));
  BOOST_TEST(wrong.text().find("does not take the arguments") != std::string::npos, wrong.text());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
