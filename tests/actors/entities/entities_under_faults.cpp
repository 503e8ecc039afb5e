// Entities when hosts crash, the network splits or the store fails.
#include <algorithm>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/entities.hpp"
#include "seam/sending.hpp"
#include "tests/actors/entities/majority_fixture.hpp"

namespace caf_gossip::test {

namespace {

struct memory_store final : entity_store {
  expected<std::string> load(const std::string&, const std::string& key) override {
    if (is_broken)
      throw std::runtime_error{"no disk"};
    return states.contains(key) ? states[key] : "";
  }
  expected<void> save(const std::string&, const std::string& key,
                      const std::string& state) override {
    if (is_broken)
      return fail(errc::invalid_state, "no disk");
    states[key] = state;
    return {};
  }
  expected<void> remove(const std::string&, const std::string& key) override {
    states.erase(key);
    return {};
  }

  std::map<std::string, std::string> states;
  bool is_broken = false;
};

/// Five hosts.
struct oldest_fixture : entity_fixture {
  oldest_fixture() : entity_fixture("oldest") {
    for (int more = 0; more < 2; ++more) {
      started_nodes::add({{"actors-enabled", caf::config_value{true}},
                          {"in-partition", caf::config_value{"oldest"}}});
      world.advance(1s);
    }
    users.resize(nodes.size());
    for (std::size_t node = 0; node < nodes.size(); ++node)
      run_on(node);
    world.advance(10s);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(entities_under_faults, entity_fixture)

BOOST_AUTO_TEST_CASE(survive_the_death_of_their_member_with_a_copy) {
  run_on_all();
  const auto events = nodes[1]->subscribed();
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(1, name(i), i) == i);
  cut_off(2);
  world.advance(30s);
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(1, name(i)) == i + 1);
  BOOST_TEST(events.told<entity_states_lost>().empty());
}

BOOST_AUTO_TEST_CASE(tell_when_states_are_lost_with_their_member) {
  run_on_all({.copies = 0});
  const auto events = nodes[1]->subscribed();
  const auto before = owners(1);
  for (const auto& [id, owner] : before)
    add(1, id);
  cut_off(2);
  world.advance(30s);
  const auto lost = events.told<entity_states_lost>();
  BOOST_REQUIRE(!lost.empty());
  BOOST_TEST(lost.front().kind == "user");
  for (const auto& [id, owner] : before) {
    const bool is_named = std::ranges::any_of(
        lost, [&key = id](const entity_states_lost& event) { return is_affected(event, key); });
    BOOST_TEST(is_named == (owner == "c" && owners(1).at(id) == "b"), id);
  }
}

BOOST_AUTO_TEST_CASE(report_no_loss_when_a_member_without_states_dies) {
  run_on_all({.copies = 0});
  const auto events = nodes[1]->subscribed();
  cut_off(2);
  world.advance(30s);
  BOOST_TEST(add(1, "anna") == 1);
  BOOST_TEST(events.told<entity_states_lost>().empty());
}

BOOST_AUTO_TEST_CASE(answer_before_the_copies_have_it_only_if_told_so) {
  run_on(0, {.copies = 1});
  run_on(1, {.copies = 1, .wait_for_copies = false});
  world.advance(1s);
  world.wires->unreachable = {nodes[0]->sys().node(), nodes[1]->sys().node()};
  world.wires->cut(nodes[0]->sys().node(), nodes[1]->sys().node());
  std::vector<answer<int>> answers;
  for (const auto& [who, owner] : owners(0)) {
    const std::size_t node = owner == "a" ? 0 : 1;
    answers.push_back(nodes[node]->ask<int>(users[node], who, 1));
    BOOST_TEST(answers.back().arrived() == (node == 1));
  }
  world.wires->unreachable.clear();
  world.advance(1s);
  for (const auto& one : answers)
    BOOST_TEST(one.code() == errc::none);
}

BOOST_FIXTURE_TEST_CASE(with_two_copies_survive_the_death_of_two_nodes_at_once, everybody_fixture) {
  run_on_all({.copies = 2});
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(0, name(i), 7) == 7);
  cut_off(1);
  cut_off(2);
  world.wires->unreachable = world.wires->silent = {nodes[1]->sys().node(), nodes[2]->sys().node()};
  world.advance(60s);
  BOOST_REQUIRE(facade(0).members().size() == 1U);
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(0, name(i)) == 8);
}

BOOST_FIXTURE_TEST_CASE(go_on_beside_the_oldest_member_even_in_a_minority, oldest_fixture) {
  for (const std::size_t here : {0U, 1U})
    for (const std::size_t there : {2U, 3U, 4U}) {
      world.network.cut(nodes[here]->where(), nodes[there]->where());
      world.network.cut(nodes[there]->where(), nodes[here]->where());
    }
  world.advance(60s);
  BOOST_TEST(add(1, "anna") == 1);
  BOOST_TEST(not_delivered(failure(3, caf::make_message("anna", 1))));
}

BOOST_FIXTURE_TEST_CASE(come_back_on_a_node_that_has_missed_how_others_left, oldest_fixture) {
  cut_off(3);
  world.advance(20s);
  for (const std::size_t node : {0U, 1U}) {
    const auto left = nodes[node]->stop();
    world.advance(5s);
    BOOST_TEST(left.code() == errc::none);
  }
  reconnect(3);
  world.advance(30s);
  for (int i = 0; i < 20; ++i)
    BOOST_TEST(add(3, name(i)) == 1);
}

BOOST_AUTO_TEST_CASE(never_start_empty_because_of_their_store) {
  const auto store = std::make_shared<memory_store>();
  run_on(0, {.idle = 1s, .store = store, .save_after = 1s});
  world.advance(1s);
  const auto events = nodes[0]->subscribed();
  BOOST_TEST(add(0, "anna", 7) == 7);
  store->is_broken = true;
  world.advance(5s);
  BOOST_TEST(!events.told<gossip_input_refused>().empty());
  BOOST_TEST(add(0, "anna") == 8);
  BOOST_TEST(not_delivered(failure(0, caf::make_message("bert", 1))));
  store->is_broken = false;
  world.advance(5s);
  BOOST_TEST(census().states == 0U);
  BOOST_REQUIRE(store->states.size() == 1U);
  auto& saved = store->states.begin()->second;
  saved += 'x';
  BOOST_TEST(not_delivered(failure(0, caf::make_message("anna", 1))));
  world.advance(5s);
  saved.pop_back();
  BOOST_TEST(add(0, "anna") == 9);
  compat::tell(users[0], "anna", caf::delete_atom{});
  world.advance(5s);
  BOOST_TEST(store->states.empty());
}

BOOST_FIXTURE_TEST_CASE(stop_with_singletons_on_the_smaller_side_and_come_back, majority_fixture) {
  BOOST_REQUIRE(facade(2).singleton("boss", spawn_boss).has_value());
  run_on_all({.copies = 1});
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(2, name(i)) == 1);
  const auto events = nodes[2]->subscribed();
  const auto expect_sides = [&](bool may_run) {
    std::map<std::string, bool> last;
    for (const auto& one : events.told<side_changed>())
      last[one.name] = one.may_run;
    BOOST_TEST((last == std::map<std::string, bool>{{"boss", may_run}, {"user", may_run}}));
    BOOST_TEST(facade(2).find("boss").has_value() == may_run);
    BOOST_TEST((facade(2).entities_of().value().back().running > 0) == may_run);
  };
  cut_off(2);
  world.advance(30s);
  expect_sides(false);
  BOOST_TEST(not_delivered(failure(2, caf::make_message(name(1), 1))));
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(0, name(i)) == 2);
  reconnect(2);
  world.advance(60s);
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(2, name(i)) == 3);
  world.advance(1s);
  expect_sides(true);
}

BOOST_FIXTURE_TEST_CASE(of_the_smaller_side_leave_the_store_to_the_others, majority_fixture) {
  const auto store = std::make_shared<memory_store>();
  run_on_all({.store = store, .save_after = 1s});
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(2, name(i)) == 1);
  world.advance(2s);
  store->is_broken = true; // so that node 2 has states which it would like to save
  for (int i = 0; i < 60; ++i)
    if (facade(2).owner("user", name(i)).value() == facade(2).self().id)
      BOOST_TEST(add(2, name(i), 100) == 101);
  cut_off(2);
  world.advance(30s);
  store->is_broken = false;
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(0, name(i)) == 2);
  world.advance(5s);
  const auto saved = store->states;
  reconnect(2);
  world.advance(60s);
  BOOST_TEST((store->states == saved));
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(2, name(i)) == 3);
}

BOOST_FIXTURE_TEST_CASE(of_one_kind_may_need_the_majority_alone, everybody_fixture) {
  run_on_all({.needs_majority = true});
  world.advance(4s); // the founder's wait
  const auto guests = facade(2).entities<std::string>("guest", count_for).value();
  cut_off(2);
  world.advance(30s);
  BOOST_TEST(not_delivered(failure(2, caf::make_message(name(1), 1))));
  BOOST_TEST(add(0, name(1)) == 1);
  BOOST_TEST(nodes[2]->ask<int>(guests, name(1), 1).value() == 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
