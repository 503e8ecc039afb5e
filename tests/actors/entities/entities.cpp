/// One actor for each identity in the whole cluster.
#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/entities.hpp"
#include "seam/sending.hpp"
#include "test_seam/inspection.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/entities/entity_fixture.hpp"

namespace caf_gossip::test {

namespace {

/// CAF cannot write it.
struct notes : transient_state {
  int total = 0;
};

caf::behavior note_for(caf::stateful_actor<notes>* self, const std::string&) {
  return {[self](int more) { return compat::state_of(self).total += more; },
          [](caf::flush_atom) { throw std::runtime_error{"broken"}; },
          [self](entity_ends) {
            return caf::make_message(caf::put_atom{}, compat::state_of(self).total);
          },
          [self](caf::put_atom, int total) { compat::state_of(self).total = total; }};
}

using typed_counter = caf::typed_actor<compat::signature<int, int>>;

} // namespace

BOOST_FIXTURE_TEST_SUITE(entities, entity_fixture)

BOOST_AUTO_TEST_CASE(are_one_for_each_identity_and_reached_from_all) {
  run_on_all();
  for (int i = 0; i < 60; ++i)
    for (std::size_t node = 0; node < 3; ++node)
      BOOST_TEST(add(node, name(i)) == static_cast<int>(node) + 1);
  std::map<node_id, int> shares;
  for (const auto& [who, owner] : owners(0))
    ++shares[owner];
  BOOST_TEST(shares.size() == 3U);
  BOOST_TEST((owners(0) == owners(2)));
}

BOOST_AUTO_TEST_CASE(take_their_state_along_when_members_come_and_leave) {
  run_on(0);
  world.advance(1s);
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(0, name(i)) == 1);
  run_on(1);
  run_on(2);
  world.advance(1s);
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(1, name(i)) == 2);
  const auto left = nodes[0]->stop();
  world.advance(1s);
  BOOST_TEST(left.code() == errc::none);
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(2, name(i)) == 3);
}

BOOST_AUTO_TEST_CASE(come_back_to_a_node_that_has_left_and_starts_again) {
  run_on(0);
  run_on(1);
  world.advance(1s);
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(0, name(i)) == 1);
  const auto left = nodes[1]->stop();
  world.advance(5s);
  BOOST_TEST(left.code() == errc::none);
  BOOST_TEST(nodes[1]->start().code() == errc::none);
  world.advance(10s);
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(add(1, name(i)) == 2);
  std::set<node_id> used;
  for (const auto& [who, owner] : owners(0))
    used.insert(owner);
  BOOST_TEST(used.size() == 2U);
}

BOOST_AUTO_TEST_CASE(end_when_idle_and_come_back_with_their_state) {
  run_on(0, {5s, 5s});
  world.advance(1s);
  BOOST_TEST(add(0, "anna", 7) == 7);
  world.advance(4s);
  BOOST_TEST(census().running == 1U);
  world.advance(2s);
  BOOST_TEST(census().running == 0U);
  BOOST_TEST(census().states == 1U);
  BOOST_TEST(add(0, "anna", 1) == 8);
}

BOOST_AUTO_TEST_CASE(are_offered_once_by_each_node) {
  run_on(0);
  world.advance(1s);
  BOOST_TEST(add(0, "anna") == 1);
  const auto again = facade(0).entities<std::string>("user", count_for);
  BOOST_REQUIRE(!again);
  BOOST_TEST(again.error().code == errc::already_started);
  world.advance(1s);
  BOOST_TEST(facade(1).find_all("caf.entities/user").value().size() == 1U);
  BOOST_TEST(add(0, "anna") == 2);
}

BOOST_AUTO_TEST_CASE(can_be_used_by_members_that_run_none) {
  run_on(0);
  users[1] = facade(1).entities<std::string>("user").value();
  world.advance(1s);
  BOOST_TEST(add(1, "anna") == 1);
  BOOST_TEST(facade(1).owner("user", std::string{"anna"}).value() == facade(0).self().id);
}

BOOST_AUTO_TEST_CASE(have_typed_handles) {
  using counters = caf::typed_actor<signature_of<int, std::string, int>>;
  const counters here =
      facade(0)
          .entities<std::string>(
              "user",
              [](typed_counter::stateful_pointer<tally> self, const std::string&) {
                return typed_counter::behavior_type{
                    [self](int more) { return compat::state_of(self).total += more; }};
              })
          .value();
  world.advance(1s);
  BOOST_TEST(facade(1).entities<std::string>("user").error().code == errc::wrong_interface);
  const counters there = facade(1).entities<std::string, typed_counter>("user").value();
  BOOST_TEST(nodes[0]->ask<int>(here, name(1), 2).value() == 2);
  BOOST_TEST(nodes[1]->ask<int>(there, name(1), 3).value() == 5);
}

BOOST_AUTO_TEST_CASE(without_inspect_hand_over_a_message_of_their_own) {
  for (std::size_t node = 0; node < 3; ++node) {
    users[node] = facade(node).entities<std::string>("user", note_for).value();
    world.advance(1s);
    for (int i = 0; i < 60; ++i)
      BOOST_TEST(add(node, name(i)) == static_cast<int>(node) + 1);
  }
}

BOOST_AUTO_TEST_CASE(may_hand_over_handles_of_actors) {
  struct contact : transient_state {
    caf::actor whom;
  };
  counting_actor role;
  auto helper = role.in(*nodes[0]);
  const auto make = [](caf::stateful_actor<contact>* self, const std::string&) {
    return caf::behavior{
        [self](const caf::actor& whom) { compat::state_of(self).whom = whom; },
        [self](int what) { return compat::delegate(self, compat::state_of(self).whom, what); },
        [self](entity_ends) { return compat::state_of(self).whom; }};
  };
  for (std::size_t node = 0; node < 3; ++node) {
    users[node] = facade(node).entities<std::string>("user", make).value();
    world.advance(1s);
    for (int i = 0; i < 20; ++i) {
      if (node == 0)
        compat::tell(users[0], name(i), helper);
      BOOST_TEST(add(node, name(i), i) == i + 1);
    }
  }
  kill(world, helper);
}

BOOST_AUTO_TEST_CASE(refuse_options_and_messages_that_cannot_work) {
  const auto code = [](const auto& result) { return result ? errc::none : result.error().code; };
  auto node = facade(0);
  BOOST_TEST(code(node.entities<std::string>("user", note_for, {.copies = 1}))
             == errc::invalid_argument);
  for (const auto& how :
       std::vector<entity_options>{{.idle = 0s}, {.wait = -1s}, {.running_max = 0}})
    BOOST_TEST(code(node.entities<int>("user", how)) == errc::invalid_argument);
  for (const auto& kind : {std::string{}, std::string(243, 'x'), std::string{"a\nb"}})
    BOOST_TEST(code(node.entities<int>(kind)) == errc::invalid_argument);
  BOOST_TEST(code(node.entities<int>(std::string(242, 'x'))) == errc::none);
  users[1] = facade(1).entities<int>("user").value();
  BOOST_TEST(not_delivered(failure(1, caf::make_message(-1, 1), 5s)), "nobody runs them");
  run_on(0);
  world.advance(1s);
  BOOST_TEST(code(node.owner("user", 42)) == errc::invalid_argument);
  BOOST_TEST(not_delivered(failure(0, caf::make_message(42, 1))));
  BOOST_TEST(not_delivered(failure(1, caf::make_message(-1, 1))), "the host has other identities");
}

BOOST_AUTO_TEST_CASE(that_quit_are_forgotten_and_later_messages_make_new_ones) {
  run_on(0);
  world.advance(1s);
  BOOST_TEST(add(0, "anna", 7) == 7);
  compat::tell(users[0], "anna", caf::delete_atom{});
  compat::tell(users[0], "anna", 2);
  BOOST_TEST(add(0, "anna") == 3);
}

BOOST_AUTO_TEST_CASE(that_fail_come_back_with_the_state_of_their_copies) {
  run_on_all({.copies = 1});
  BOOST_TEST(add(0, "anna", 7) == 7);
  BOOST_TEST(!not_delivered(failure(0, caf::make_message("anna", caf::flush_atom{}))));
  BOOST_TEST(add(0, "anna") == 8);
}

BOOST_AUTO_TEST_CASE(that_fail_without_copies_keep_a_small_state) {
  run_on(0, {.copies = 0});
  world.advance(1s);
  BOOST_TEST(add(0, "anna", 7) == 7);
  BOOST_TEST(!not_delivered(failure(0, caf::make_message("anna", caf::flush_atom{}))));
  BOOST_TEST(add(0, "anna") == 8);
}

BOOST_AUTO_TEST_CASE(that_fail_without_inspect_are_told_of) {
  users[0] = facade(0).entities<std::string>("user", note_for).value();
  world.advance(1s);
  const auto events = nodes[0]->subscribed();
  BOOST_TEST(add(0, "anna", 7) == 7);
  BOOST_TEST(!not_delivered(failure(0, caf::make_message("anna", caf::flush_atom{}))));
  BOOST_TEST(events.told<entity_states_lost>().size() == 1U);
  BOOST_TEST(add(0, "anna") == 1);
}

BOOST_AUTO_TEST_CASE(keep_a_first_state_that_no_message_has_changed) {
  run_on(0, {.idle = 1s});
  world.advance(1s);
  BOOST_TEST(add(0, "anna", 0) == 0);
  world.advance(2s);
  BOOST_TEST(census().states == 1U);
}

BOOST_AUTO_TEST_CASE(read_what_they_have_sent_to_themselves_before_they_end) {
  run_on(0, {.running_max = 1});
  world.advance(1s);
  add(0, "bert", 0); // The first use of a shard takes longer.
  add(0, "anna", 0);
  compat::tell(users[0], "anna", caf::put_atom{});
  compat::tell(users[0], "bert", 1);
  BOOST_TEST(add(0, "anna", 0) == 5);
}

BOOST_AUTO_TEST_CASE(have_seen_a_request_that_they_delegate_in_vain) {
  run_on(0);
  world.advance(1s);
  BOOST_TEST(!not_delivered(failure(0, caf::make_message("anna", caf::forward_atom{}, users[0]))));
}

BOOST_AUTO_TEST_CASE(let_others_answer_for_them) {
  run_on_all({.copies = 1});
  for (int i = 0; i < 60; ++i)
    BOOST_TEST(nodes[0]->ask<int>(users[0], name(i), caf::forward_atom{}, name(100 + i)).value()
               == 1);
}

BOOST_AUTO_TEST_CASE(that_wait_in_vain_end_with_their_state_and_fail_the_request) {
  counting_actor silent;
  auto other = silent.in(*nodes[0]);
  run_on(0, {.running_max = 1});
  world.advance(1s);
  BOOST_TEST(add(0, "anna", 7) == 7);
  const auto asked = nodes[0]->ask<int>(users[0], std::string{"anna"}, other);
  compat::tell(users[0], "bert", 1); // It needs the place.
  world.advance(2s);
  BOOST_TEST(!asked.arrived());
  world.advance(1s);
  BOOST_TEST(asked.text().find("received the request, but") != std::string::npos);
  BOOST_TEST(add(0, "anna") == 8);
  kill(world, other);
}

BOOST_AUTO_TEST_CASE(that_wait_in_vain_keep_their_states_when_their_node_leaves) {
  constexpr int count = 600; // in more slots than move at a time
  counting_actor silent;
  auto other = silent.in(*nodes[0]);
  BOOST_REQUIRE(facade(0).publish("silent", other).has_value());
  run_on(0);
  run_on(1);
  world.advance(1s);
  const auto events = nodes[0]->subscribed();
  for (int i = 0; i < count; ++i) {
    add(0, name(i), 7);
    if (facade(0).owner("user", name(i)).value() == "b")
      compat::tell(users[1], name(i), facade(1).find("silent").value());
  }
  const auto stopped = nodes[1]->stop();
  world.advance(10s);
  BOOST_TEST(stopped.arrived());
  BOOST_TEST(events.told<entity_states_lost>().empty());
  int kept = 0;
  for (int i = 0; i < count; ++i)
    kept += add(0, name(i)) == 8 ? 1 : 0;
  BOOST_TEST(kept == count);
  kill(world, other);
}

BOOST_AUTO_TEST_CASE(get_the_message_of_their_predecessor_before_urgent_ones) {
  users[0] = facade(0).entities<std::string>("user", note_for, {.idle = 1s}).value();
  world.advance(1s);
  BOOST_TEST(add(0, "anna", 7) == 7);
  world.advance(2s);
  compat::tell<caf::message_priority::high>(users[0], "anna", 1);
  BOOST_TEST(add(0, "anna") == 9);
}

BOOST_AUTO_TEST_CASE(get_the_message_of_their_predecessor_after_what_they_await) {
  counting_actor role;
  auto other = role.in(*nodes[0]);
  BOOST_REQUIRE(facade(0).publish("other", other).has_value());
  const auto ask_first = +[](caf::stateful_actor<notes>* self, const std::string& key) {
    compat::request(self, cluster::of(self->system()).find("other").value(), caf::infinite, 1)
        .await([](int) {});
    return note_for(self, key);
  };
  users[0] = facade(0).entities<std::string>("user", ask_first, {.idle = 1s}).value();
  world.advance(1s);
  BOOST_TEST(add(0, "anna", 7) == 7);
  world.advance(2s);
  compat::tell<caf::message_priority::high>(users[0], "anna", 1);
  BOOST_TEST(add(0, "anna") == 9);
  kill(world, other);
}

BOOST_AUTO_TEST_CASE(get_the_messages_of_a_node_before_that_has_left) {
  counting_actor silent;
  auto other = silent.in(*nodes[0]);
  run_on(0, {.wait = 4s, .running_max = 1});
  users[2] = facade(2).entities<std::string>("user").value();
  world.advance(1s);
  compat::tell(users[0], std::string{"anna"}, other); // It holds the only place for 2 s.
  compat::tell(users[2], std::string{"bert"}, 1);
  world.settle();
  const auto left = nodes[2]->stop();
  world.advance(1500ms);
  BOOST_TEST(!left.arrived(), "only that node could recall the message");
  world.advance(1s);
  BOOST_TEST(left.arrived());
  BOOST_TEST(add(0, "bert") == 2);
  kill(world, other);
}

BOOST_AUTO_TEST_CASE(need_messages_that_have_room_for_their_states) {
  auto& small = started_nodes::add({{"actors-enabled", caf::config_value{true}},
                                    {"actors-message-bytes-max", caf::config_value{65536}}});
  const auto refused = small.facade().entities<std::string>("user", count_for);
  BOOST_REQUIRE(!refused);
  BOOST_TEST(refused.error().text.find("actors-message-bytes-max") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(may_delegate_through_routers_also_to_entities) {
  run_on(0);
  const auto to_berta = spawn_role(nodes[0]->sys(), [this](caf::event_based_actor* self) {
    return caf::behavior{
        [=, this](int more) { return compat::delegate(self, users[0], "berta", more); }};
  });
  BOOST_REQUIRE(facade(0).publish("worker", to_berta).has_value());
  world.advance(1s);
  int total = 0;
  for (const auto& how : std::vector<routing_policy>{route::idle{}, route::broadcast{}}) {
    const auto asked = nodes[0]->ask<int>(users[0], name(1), caf::forward_atom{},
                                          facade(0).router("worker", how).value());
    BOOST_TEST(asked.value() == ++total);
  }
}

BOOST_AUTO_TEST_CASE(get_long_messages_in_their_order_while_they_move) {
  run_on(1);
  users[0] = facade(0).entities<std::string>("user").value();
  world.advance(1s);
  BOOST_TEST(add(0, "anna") == 1);
  world.wires->holds_long = true;
  std::map<std::string, std::vector<int>> totals;
  auto asker = spawn_role(nodes[0]->sys(), [&](caf::event_based_actor* self) {
    return caf::behavior{[&, self](const std::string& text) {
      for (int i = 0; i < 10; ++i)
        compat::request(self, users[0], caf::infinite, name(i), text.empty() ? 1 : 10, text)
            .then([&, i](int total) { totals[name(i)].push_back(total); },
                  [](const caf::error&) {});
    }};
  });
  compat::tell(asker, std::string(100'000, 'x'));
  run_on(2);
  world.advance(1s);
  compat::tell(asker, std::string{});
  world.settle();
  world.wires->go_on();
  world.advance(1s);
  std::set<node_id> hosts;
  for (int i = 0; i < 10; ++i) {
    BOOST_TEST((totals[name(i)] == std::vector{10, 11}), name(i));
    hosts.insert(facade(0).owner("user", name(i)).value());
  }
  BOOST_TEST(hosts.size() == 2U);
  kill(world, asker);
}

BOOST_AUTO_TEST_CASE(count_against_states_max_while_they_run) {
  run_on(0, {.states_max = 2});
  world.advance(1s);
  BOOST_TEST(add(0, "anna") + add(0, "bert") == 2);
  BOOST_TEST(nodes[0]->ask<int>(users[0], std::string{"carl"}, 1).code() == errc::limit_reached);
  compat::tell(users[0], std::string{"bert"}, caf::delete_atom{});
  world.settle();
  BOOST_TEST(add(0, "carl") == 1);
  BOOST_TEST(add(0, "anna") == 2);
}

BOOST_AUTO_TEST_CASE(move_while_the_mailbox_of_one_is_full) {
  auto& small = started_nodes::add({{"actors-enabled", caf::config_value{true}},
                                    {"network-bytes-max", caf::config_value{1 << 20}}});
  const auto stuck = [](caf::stateful_actor<tally>* self, const std::string&) -> caf::behavior {
    return {[self](const caf::actor& other) {
              compat::request(self, other, caf::infinite, "?").await([](int) {});
            },
            [](int, const std::string&) {}};
  };
  const auto door = small.facade().entities<std::string>("user", stuck, {.wait = 60s}).value();
  users[0] = facade(0).entities<std::string>("user").value();
  world.advance(1s);
  counting_actor silent;
  auto other = silent.in(small);
  compat::tell(door, name(0), other);
  for (int i = 0; i < 60; ++i)
    compat::tell(users[0], name(i), 0, std::string{});
  world.settle();
  for (int i = 0; i < 4; ++i) // A quarter of the bytes above may wait.
    compat::tell(users[0], name(0), 0, std::string(100'000, 'x'));
  world.settle();
  BOOST_REQUIRE(small.facade().actor_metrics().messages_failed == 1U);
  run_on(1);
  world.advance(1s);
  std::size_t moved = 0;
  for (int i = 1; i < 60; ++i)
    if (facade(0).owner("user", name(i)) == facade(1).self().id) {
      ++moved;
      BOOST_TEST(add(0, name(i)) == 1);
    }
  BOOST_TEST(moved > 0U);
  kill(world, other);
}

BOOST_AUTO_TEST_CASE(see_the_requester_as_the_sender_and_may_keep_its_handle) {
  struct caller : transient_state {
    caf::actor requester;
    int downs = 0;
  };
  const auto make = [](caf::stateful_actor<caller>* self, const std::string&) {
    auto& state = compat::state_of(self);
    compat::set_down_handler(*self, [&state](caf::scheduled_actor*, caf::down_msg& down) {
      state.downs += state.requester == down.source ? 1 : 100;
    });
    return caf::behavior{
        [self, &state](const caf::actor& requester) {
          state.requester = caf::actor_cast<caf::actor>(self->current_sender());
          return state.requester == requester ? 1 : -1;
        },
        [&state](caf::put_atom, int number) { compat::tell(state.requester, number); },
        [self, &state](caf::join_atom) {
          compat::monitor(*self, caf::actor_cast<caf::strong_actor_ptr>(state.requester));
        },
        [&state](int) { return state.downs; }};
  };
  users[0] = facade(0).entities<std::string>("user", make).value();
  users[1] = facade(1).entities<std::string>("user").value();
  world.advance(1s);
  for (const std::size_t node : {0U, 1U}) {
    const auto id = name(static_cast<int>(node));
    std::vector<int> received;
    auto requester = spawn_role(nodes[node]->sys(), [&](caf::event_based_actor* self) {
      const auto record = [&received](int number) { received.push_back(number); };
      compat::request(self, users[node], caf::infinite, id, caf::actor{self}).then(record);
      return caf::behavior{record};
    });
    world.settle();
    compat::tell(users[0], id, caf::put_atom{}, 7);
    compat::tell(users[0], id, caf::join_atom{});
    world.advance(2s);
    BOOST_TEST((received == std::vector{1, 7}));
    BOOST_TEST(add(0, id) == 0);
    kill(world, requester);
    BOOST_TEST(add(0, id) == 1);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
