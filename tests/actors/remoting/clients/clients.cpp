/// Programs that use the cluster without being in it.
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/serialization/node_identity.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "actors/remoting/clients/client_upstream.hpp"
#include "actors/remoting/clients/notes.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/topic.hpp"
#include "caf_gossip/tracing.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

const settings::value_type with_actors{"actors-enabled", caf::config_value{true}};

struct visits {
  int count = 0;
};

CAF_GOSSIP_TEST_FIELDS(visits, x.count)

caf::behavior count_visits(caf::stateful_actor<visits>* self, const std::string&) {
  return {[self](int more) { return compat::state_of(self).count += more; }};
}

/// Answers a number with itself, after so many milliseconds.
caf::behavior slow_echo(caf::event_based_actor* self) {
  const auto promises = std::make_shared<std::vector<caf::response_promise>>();
  return {[=](int wait) {
            compat::send_after(self, self, milliseconds{wait}, promises->size(), wait);
            return promises->emplace_back(unanswered(self));
          },
          [=](std::size_t which, int wait) { promises->at(which).deliver(wait); }};
}

/// Three members, each with an actor "echo" and room for two clients, and the client "front".
struct served_client : started_nodes {
  served_client() : started_nodes(3, {with_actors, {"clients-max", caf::config_value{2}}}) {
    for (auto* one : nodes)
      BOOST_REQUIRE(one->facade().publish("echo", spawn_role(one->sys(), slow_echo)));
    BOOST_REQUIRE(facade(1).set_state("colour", bytes_of("red")));
    world.advance(1s);
    client = &add_client("front");
    BOOST_REQUIRE(front().is_joined());
    const auto source = client->subscribed(start_with::replay).told<state_received>().at(0).source;
    upstream = static_cast<std::size_t>(source.at(0) - 'a');
    other = (upstream + 1) % 3;
  }

  virtual_node& add_client(const std::string& id, settings more = {}) {
    more.insert(more.end(), {with_actors,
                             {"mode", caf::config_value{std::string{"client"}}},
                             deterministic_actors::through_first()});
    auto& result = world.add(id, more);
    BOOST_REQUIRE(result.start().code() == errc::none);
    world.advance(200ms);
    return result;
  }

  [[nodiscard]] cluster front() const { return client->facade(); }

  std::string read(std::size_t whose, std::string_view key) {
    const auto found = front().get_state(nodes[whose]->id(), key);
    return found ? std::string{found->value.begin(), found->value.end()} : "-";
  }

  /// Does the client learn what a member writes now?
  bool hears_of(std::size_t member) {
    const auto text = std::to_string(++writes);
    BOOST_REQUIRE(facade(member).set_state("news", bytes_of(text)));
    return world.advance_until([&] { return read(member, "news") == text; }, 1s);
  }

  caf::actor echo_of(std::size_t member) {
    const auto all = front().find_all("echo").value();
    for (const auto& one : all)
      if (one.node() == nodes[member]->sys().node())
        return one;
    BOOST_FAIL("it has no echo");
    return {};
  }

  void kill_process(std::size_t member) {
    nodes[member]->network().stop();
    world.wires->unreachable.insert(nodes[member]->sys().node());
    world.wires->cut(nodes[member]->sys().node(), client->sys().node());
    world.settle();
  }

  static bool is_refused(virtual_node& who, const std::string& with) {
    const auto why = who.facade().why_not_ready();
    BOOST_TEST_INFO((why ? why->what : "it is ready"));
    return why && why->what.find(with) != std::string::npos && !who.facade().find("echo");
  }

  virtual_node* client = nullptr;
  std::size_t upstream = 0;
  std::size_t other = 0;
  int writes = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(clients, served_client)

BOOST_AUTO_TEST_CASE(see_members_state_and_actors_and_are_not_seen) {
  BOOST_TEST(front().snapshot()->mode == node_mode::client);
  BOOST_TEST(!front().why_not_ready());
  BOOST_TEST(front().await_converged(0ms).has_value());
  BOOST_TEST((front().members() == facade(0).members()));
  BOOST_TEST(front().snapshot()->members.size() == 3U);
  BOOST_TEST(front().find_all(gate_name)->size() == 3U);
  BOOST_TEST(read(1, "colour") == "red");
  for (std::size_t i = 0; i < 3; ++i) {
    BOOST_TEST(facade(i).snapshot()->members.size() == 3U);
    BOOST_TEST(facade(i).actor_metrics().clients == 1U);
    const auto asked = client->ask<int>(echo_of(i), 1);
    world.advance(1ms);
    BOOST_TEST(asked.value() == 1);
  }
}

BOOST_AUTO_TEST_CASE(know_the_owners_of_keys_and_own_none) {
  for (int number = 0; number < 100; ++number) {
    const auto key = std::to_string(number);
    BOOST_TEST(front().owner_of(key).value() == facade(0).owner_of(key).value());
    BOOST_TEST(front().owner_of(key).value().id != "front");
  }
}

BOOST_AUTO_TEST_CASE(learn_of_changes_at_once) {
  BOOST_REQUIRE(facade(upstream).set_state("size", bytes_of("large")));
  world.settle();
  BOOST_TEST(read(upstream, "size") == "large");
  BOOST_REQUIRE(facade(upstream).remove_state("size"));
  world.settle();
  BOOST_TEST(read(upstream, "size") == "-");
  const auto events = client->subscribed();
  add({with_actors});
  BOOST_TEST(hears_of(3));
  BOOST_TEST(events.told<member_status_changed>().at(0).member.id == "d");
  BOOST_TEST(facade(3).actor_metrics().clients == 1U);
}

BOOST_AUTO_TEST_CASE(send_and_get_nothing_while_nothing_happens) {
  world.advance(2s);
  const auto before = client->network().stats();
  const auto letters = world.wires->letters;
  BOOST_TEST(letters > 0U);
  world.advance(2min);
  BOOST_TEST(world.wires->letters == letters);
  BOOST_TEST(client->network().stats().bytes_sent == before.bytes_sent);
  BOOST_TEST(client->network().stats().bytes_received == before.bytes_received);
  BOOST_TEST(front().is_joined());
  BOOST_TEST(read(1, "colour") == "red");
  BOOST_TEST(hears_of(other));
}

BOOST_AUTO_TEST_CASE(are_told_what_only_members_can_do) {
  const auto is_explained = [](const auto& result) {
    return !result && result.error().code == errc::invalid_state
           && result.error().text.ends_with("requires gossip.mode=member");
  };
  BOOST_TEST(is_explained(front().set_state("key", {})));
  BOOST_TEST(is_explained(front().remove_state("colour")));
  BOOST_TEST(is_explained(front().publish("mine", spawn_role(client->sys(), slow_echo))));
  BOOST_TEST(is_explained(front().singleton("one", {})));
  BOOST_TEST(is_explained(front().entities<std::string>("user", count_visits)));
}

BOOST_AUTO_TEST_CASE(send_to_the_subscribers_of_a_topic) {
  const auto orders = [](virtual_node& on) { return on.facade().topic("orders").value(); };
  std::vector<int> got;
  auto subscriber = spawn_role(nodes[1]->sys(), [&](caf::event_based_actor* self) {
    BOOST_TEST(orders(*nodes[1]).subscribe(self).has_value());
    return caf::behavior{[&got](int number) { got.push_back(number); }};
  });
  world.advance(1s);
  orders(*client).publish(7);
  world.settle();
  BOOST_TEST(got == std::vector{7});
  kill(world, subscriber);
}

BOOST_AUTO_TEST_CASE(need_seeds_and_actors) {
  const settings::value_type mode{"mode", caf::config_value{std::string{"client"}}};
  BOOST_TEST(world.add("x", {mode, with_actors}).start().text().ends_with("at least one seed"));
  BOOST_TEST(world.add("y", {mode}).owner().status().error().text
             == "gossip.mode=client requires gossip.actors-enabled=true");
  auto& small =
      world.add("z", {mode, with_actors, {"actors-message-bytes-max", caf::config_value{65536}}});
  BOOST_TEST(small.owner().status().error().text.ends_with("1048576 with gossip.mode=client"));
}

BOOST_AUTO_TEST_CASE(talk_to_entities_while_these_move) {
  for (std::size_t i = 0; i < 3; ++i)
    BOOST_REQUIRE(facade(i).entities<std::string>("user", count_visits));
  const auto users = front().entities<std::string>("user").value();
  world.advance(1s);
  std::vector<answer<int>> asked;
  constexpr std::size_t user_count = 12;
  for (int round = 0; round < 30; ++round) {
    if (round == 5)
      (void)nodes[upstream]->stop();
    if (round == 2)
      BOOST_REQUIRE(add({with_actors}).facade().entities<std::string>("user", count_visits));
    for (std::size_t i = 0; i < user_count; ++i)
      asked.push_back(client->ask<int>(users, std::to_string(i), 1));
    world.advance(20ms);
  }
  world.advance(2s);
  for (std::size_t i = 0; i < asked.size(); ++i) {
    BOOST_TEST_REQUIRE(asked[i].code() == errc::none, i << ": " << asked[i].text());
    BOOST_TEST(asked[i].value() == static_cast<int>(i / user_count) + 1);
  }
  BOOST_TEST(front().owner("user", std::string{"1"}).value()
             == facade(other).owner("user", std::string{"1"}).value());
}

BOOST_AUTO_TEST_CASE(pass_their_trace_context_to_entities) {
  const auto make = [](caf::stateful_actor<int>*, const std::string&) -> caf::behavior {
    return {[](int) { return current_context().baggage(); }};
  };
  for (std::size_t i = 0; i < 3; ++i)
    BOOST_REQUIRE(facade(i).entities<std::string>("user", make));
  const auto users = traced(front().entities<std::string>("user").value(), {"", "", "tenant=7"});
  for (int id = 0; id < 12; ++id) {
    auto response = client->ask<std::string>(users, std::to_string(id), 1);
    world.advance(id == 0 ? 2s : 100ms);
    BOOST_TEST(response.value() == "tenant=7");
  }
}

BOOST_AUTO_TEST_CASE(follow_a_drain) {
  for (std::size_t i = 0; i < 3; ++i)
    BOOST_REQUIRE(facade(i).entities<std::string>("user", count_visits));
  const auto users = front().entities<std::string>("user").value();
  int round = 0;
  const auto is_drained_after = [&](duration span) {
    world.advance(span);
    ++round;
    for (int id = 0; id < 20; ++id)
      BOOST_TEST(client->ask<int>(users, std::to_string(id), 1).value() == round);
    return facade(1).hosting().value().shards == 0;
  };
  BOOST_TEST(!is_drained_after(1s));
  BOOST_TEST(front().drain().error().code == errc::invalid_state);
  BOOST_REQUIRE(facade(1).drain());
  BOOST_TEST(is_drained_after(2s));
}

BOOST_AUTO_TEST_CASE(get_the_answer_of_a_member_that_they_have_not_asked) {
  counting_actor counter;
  BOOST_REQUIRE(facade(other).publish("counter", counter.in(*nodes[other])));
  world.advance(1s);
  const auto pass_on =
      [to = facade(upstream).find("counter").value()](caf::event_based_actor* self) {
        return caf::behavior{[=](int what) { return compat::delegate(self, to, what); }};
      };
  BOOST_REQUIRE(facade(upstream).publish("desk", spawn_role(nodes[upstream]->sys(), pass_on)));
  world.wires->cut(nodes[other]->sys().node(), client->sys().node());
  world.settle();
  const auto asked = client->ask<int>(front().find("desk").value(), 1);
  world.advance(1s);
  BOOST_TEST(asked.value() == 2);
}

BOOST_AUTO_TEST_CASE(lose_no_request_when_members_leave) {
  const auto echoes = front().router("echo").value();
  const auto events = client->subscribed();
  std::vector<answer<int>> asked;
  for (int i = 0; i < 100; ++i) {
    if (i == 10 || i == 50)
      (void)nodes[i == 10 ? upstream : other]->stop();
    asked.push_back(client->ask<int>(echoes, 300));
    world.advance(20ms);
    BOOST_TEST(front().is_joined());
  }
  world.advance(5s);
  for (const auto& one : asked)
    BOOST_TEST(one.code() == errc::none, one.text());
  for (const auto& one : events.told<member_status_changed>())
    BOOST_TEST(one.to != member_status::dead);
  BOOST_TEST(front().snapshot()->members.size() == 1U);
  BOOST_TEST(hears_of(3 - upstream - other));
}

BOOST_AUTO_TEST_CASE(choose_no_actor_whose_name_comes_after_the_farewell_of_its_member) {
  client->services().directory()->remote().drain(nodes[other]->sys().node(),
                                                 actor_down_cause::withdrawn, {});
  BOOST_REQUIRE(facade(other).publish("late", spawn_role(nodes[other]->sys(), slow_echo)));
  BOOST_REQUIRE(hears_of(other));
  BOOST_TEST(!front().find("late"));
}

BOOST_AUTO_TEST_CASE(see_requests_fail_at_once_when_a_member_dies) {
  const auto echo = echo_of(upstream);
  const auto asked = client->ask<int>(echo, 1000);
  kill_process(upstream);
  BOOST_TEST((asked.arrived() && asked.code() != errc::none));
  BOOST_TEST(hears_of(other));
  BOOST_TEST(world.advance_until([&] { return facade(other).members().size() == 2; }));
  BOOST_TEST(has_ended(*caf::actor_cast<caf::abstract_actor*>(echo)));
  BOOST_TEST(front().find_all("echo")->size() == 2U);
}

BOOST_AUTO_TEST_CASE(go_on_with_another_member_when_theirs_falls_silent) {
  const auto asked = client->ask<int>(echo_of(upstream), 1000);
  cut_off(upstream);
  world.network.cut(client->where(), nodes[upstream]->where());
  world.wires->silent.insert(nodes[upstream]->sys().node());
  BOOST_REQUIRE(world.advance_until([&] { return facade(other).members().size() == 2; }));
  BOOST_TEST(world.advance_until([&] { return asked.arrived(); }, 2s));
  BOOST_TEST(front().snapshot()->members.size() == 2U);
  BOOST_TEST(hears_of(other));
}

BOOST_AUTO_TEST_CASE(see_everything_again_after_a_partition) {
  cut_off(upstream);
  world.advance(1min);
  BOOST_TEST(front().members().size() < 3U);
  reconnect(upstream);
  BOOST_REQUIRE(world.advance_until([&] { return know_each_other(); }));
  world.advance(10s);
  BOOST_TEST((front().members() == facade(0).members()));
  BOOST_TEST(front().find_all("echo")->size() == 3U);
  BOOST_TEST(read(1, "colour") == "red");
}

BOOST_AUTO_TEST_CASE(outlive_the_whole_cluster) {
  for (auto* one : nodes) {
    (void)one->stop();
    world.wires->unreachable.insert(one->sys().node());
  }
  world.advance(30s);
  BOOST_TEST(!front().is_joined());
  BOOST_TEST(front().snapshot()->members.empty());
  world.wires->unreachable.clear();
  BOOST_REQUIRE(nodes[0]->start().code() == errc::none);
  BOOST_TEST(world.advance_until([&] { return front().is_joined(); }, 2s));
  BOOST_TEST(hears_of(0));
}

BOOST_AUTO_TEST_CASE(wait_for_their_answers_leave_nothing_behind_and_start_again) {
  const auto asked = client->ask<int>(echo_of(other), 300);
  const auto stopped = client->stop();
  world.advance(400ms);
  BOOST_TEST(asked.code() == errc::none);
  BOOST_TEST(stopped.code() == errc::none);
  for (auto* one : nodes)
    BOOST_TEST(!one->services().directory()->wire()->find_peer(client->sys().node()));
  BOOST_REQUIRE(client->start().code() == errc::none);
  BOOST_TEST(hears_of(other));
  BOOST_TEST(front().is_joined());
}

BOOST_AUTO_TEST_CASE(are_bounded_and_counted) {
  BOOST_TEST(add_client("second").facade().is_joined());
  auto& third = add_client("third");
  world.advance(30s);
  BOOST_TEST(is_refused(third, "gossip.clients-max = 2"));
  const auto counted = facade(0).actor_metrics();
  BOOST_TEST(counted.clients == 2U);
  BOOST_TEST(counted.clients_refused > 0U);
  BOOST_TEST(counted.clients_refused < 15U);
  (void)client->stop();
  BOOST_TEST(world.advance_until([&] { return third.facade().is_joined(); }, 6s));
}

BOOST_AUTO_TEST_CASE(share_the_members_as_upstreams) {
  std::set<node_id> upstreams;
  for (int i = 0; i < 24; ++i) {
    auto& one = add_client("client " + std::to_string(i));
    upstreams.insert(one.subscribed(start_with::replay).told<state_received>().at(0).source);
    (void)one.stop();
  }
  BOOST_TEST(upstreams.size() == 3U);
}

BOOST_AUTO_TEST_CASE(give_their_name_to_a_newer_client_and_take_none_of_a_member) {
  auto& newer = add_client("front");
  auto& namesake = add_client("b");
  world.advance(10s);
  BOOST_TEST(newer.facade().is_joined());
  BOOST_TEST(!front().is_joined());
  BOOST_TEST(is_refused(namesake, "a member has the gossip.node-id"));
}

BOOST_AUTO_TEST_CASE(learn_that_their_seed_belongs_to_another_cluster) {
  auto& lost = add_client("lost", {{"cluster-name", caf::config_value{std::string{"other"}}}});
  BOOST_TEST(is_refused(lost, "belongs to the cluster"));
}

BOOST_AUTO_TEST_CASE(are_the_only_ones_whose_questions_count) {
  const auto link_of = [&](virtual_node& from) {
    auto result = from.services().directory()->wire()->peer_of(caf_node_of("a"));
    result->demand_connection();
    world.settle();
    return result;
  };
  link_of(*nodes[1])->write_note(to_bytes(client_question{}).value());
  link_of(*client)->write_note(bytes_of("no question"));
  world.settle();
  BOOST_TEST(facade(0).actor_metrics().messages_refused == 2U);
}

BOOST_AUTO_TEST_CASE(are_answered_after_a_break_that_only_they_have_noticed) {
  const auto echo = echo_of(other);
  world.wires->silent = {client->sys().node()};
  world.wires->cut(client->sys().node(), echo.node());
  world.wires->silent.clear();
  world.advance(1s);
  const auto asked = client->ask<int>(echo, 1);
  world.advance(10ms);
  BOOST_TEST(asked.value() == 1);
}

BOOST_AUTO_TEST_CASE(do_not_wait_for_a_frozen_member_that_they_have_sent_nothing) {
  world.wires->silent = {nodes[other]->sys().node()};
  const auto left = client->stop();
  world.advance(100ms);
  BOOST_TEST(left.arrived());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
