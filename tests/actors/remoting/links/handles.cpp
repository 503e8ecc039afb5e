// Handles that come with messages: of their senders, and inside of them.
#include <algorithm>
#include <stdexcept>

#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/response_promise.hpp>

#include "actors/cluster/threads/ending.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/node/directory_actor.hpp"
#include "seam/mailbox.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// Passes on what it gets, and gives others away.
struct switchboard {
  caf::actor known;
  std::string heard_from;

  caf::actor in(virtual_node& on) {
    return spawn_role(on.sys(), [this](caf::event_based_actor* self) {
      return caf::behavior{
          [this](caf::get_atom) { return known; }, [this](const caf::actor& who) { known = who; },
          [self](const caf::actor& whom, int number) {
            return compat::delegate(self, whom, number);
          },
          [self](caf::ok_atom) {
            compat::send(self, caf::actor_cast<caf::actor>(self->current_sender()), 1);
          },
          [self](caf::delete_atom) { self->quit(); }};
    });
  }
};

struct handles_fixture : reaching_nodes {
  counting_actor counter;
  switchboard board;
  caf::actor at_a = counter.in(*nodes[0]);
  caf::actor at_b = board.in(*nodes[1]);

  handles_fixture() {
    BOOST_REQUIRE(facade(0).publish("counter", at_a).has_value());
    BOOST_REQUIRE(facade(1).publish("board", at_b).has_value());
    world.advance(1s);
    board.known = facade(1).find("counter").value();
  }
  ~handles_fixture() { board.known = nullptr; }

  caf::actor found(const char* name) { return facade(2).find(name).value(); }

  /// Lets a monitor of a handle that nobody has used open its connection.
  void connect_monitors() { compat::needs_polling ? world.advance(1s) : world.settle(); }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(handles, handles_fixture)

BOOST_AUTO_TEST_CASE(of_a_third_node_lead_there_directly) {
  const auto counter_of_a = nodes[2]->ask<caf::actor>(found("board"), caf::get_atom{}).value();
  BOOST_TEST(counter_of_a == found("counter"));
  BOOST_TEST(nodes[2]->ask<int>(counter_of_a, 4).value() == 5);
  BOOST_TEST(world.wires->connected.contains({nodes[2]->sys().node(), nodes[0]->sys().node()}));
}

BOOST_AUTO_TEST_CASE(may_be_empty_or_of_an_actor_that_has_ended) {
  const auto whom = found("board");
  compat::tell(whom, caf::actor{});
  world.settle();
  BOOST_TEST(!board.known);
  auto mine = counter.in(*nodes[2]);
  const auto ended = mine;
  kill(world, mine);
  compat::tell(whom, ended);
  world.settle();
  BOOST_REQUIRE(static_cast<bool>(board.known));
  BOOST_TEST(nodes[1]->ask<int>(board.known, 1).code() != errc::none);
}

BOOST_AUTO_TEST_CASE(of_senders_bring_messages_back) {
  int got = 0;
  const auto whom = found("board");
  auto caller = spawn_role(nodes[2]->sys(), [&](caf::event_based_actor* self) {
    compat::send(self, whom, caf::ok_atom{});
    return caf::behavior{[&got](int number) { got = number; }};
  });
  world.settle();
  BOOST_TEST(got == 1);
  kill(world, caller);
}

BOOST_AUTO_TEST_CASE(can_be_given_back_to_their_node) {
  auto mine = counter.in(*nodes[2]);
  const auto whom = found("board");
  compat::tell(whom, mine);
  world.settle();
  BOOST_TEST(nodes[2]->ask<caf::actor>(whom, caf::get_atom{}).value() == mine);
  board.known = nullptr;
  kill(world, mine);
}

BOOST_AUTO_TEST_CASE(take_requests_that_were_passed_on_to_another_node_or_back) {
  const auto whom = found("board");
  auto mine = counter.in(*nodes[2]);
  std::vector<int> answers;
  for (const auto& last : {found("counter"), mine}) {
    auto asker = spawn_role(nodes[2]->sys(), [&](caf::event_based_actor* self) {
      compat::request(self, whom, caf::infinite, last, 1).then([&](int number) {
        answers.push_back(number);
      });
    });
    world.settle();
  }
  BOOST_TEST(answers == (std::vector<int>{2, 2}));
  kill(world, mine);
}

BOOST_AUTO_TEST_CASE(bring_the_end_of_their_actor_to_monitors_and_links) {
  std::string seen;
  const auto whom = found("board");
  auto watcher = spawn_role(nodes[2]->sys(), [&](caf::event_based_actor* self) {
    compat::monitor(*self, caf::actor_cast<caf::strong_actor_ptr>(whom));
    self->link_to(whom);
    compat::set_down_handler(
        *self, [&seen](caf::scheduled_actor*, const caf::down_msg&) { seen += "down "; });
    compat::set_exit_handler(
        *self, [&seen](caf::scheduled_actor*, const caf::exit_msg&) { seen += "exit "; });
    return caf::behavior{[](int) {}};
  });
  world.settle();
  compat::tell(whom, caf::delete_atom{});
  world.settle();
  BOOST_TEST((seen == "down exit " || seen == "exit down "), seen);
  kill(world, watcher);
}

BOOST_AUTO_TEST_CASE(end_also_if_an_attached_functor_throws) {
  const auto proxy = found("board");
  proxy->attach_functor([] { throw std::runtime_error{"broken"}; });
  connect_monitors();
  kill(world, at_b);
  BOOST_TEST(has_ended(*proxy.operator->()));
}

BOOST_AUTO_TEST_CASE(bring_the_text_of_a_reason_unless_it_is_long) {
  for (const auto& text : {std::string(1000, 'x'), std::string(1024, 'x')}) {
    auto mortal = counter.in(*nodes[0]);
    BOOST_REQUIRE(facade(0).publish("mortal", mortal).has_value());
    world.advance(1s);
    caf::error told;
    found("mortal")->attach_functor([&told](const caf::error& why) { told = why; });
    connect_monitors();
    compat::tell(mortal, caf::exit_msg{{}, caf::make_error(caf::sec::runtime_error, text)});
    world.advance(1s);
    BOOST_REQUIRE((told == caf::sec::runtime_error));
    BOOST_TEST(caf::to_string(told.context())
               == caf::to_string(text.size() < 1024 ? caf::make_message(text) : caf::message{}));
  }
}

BOOST_AUTO_TEST_CASE(let_a_remote_actor_end_with_the_one_that_it_is_linked_to) {
  bool has_ended = false;
  at_b->attach_functor([&has_ended](const caf::error&) { has_ended = true; });
  const auto whom = found("board");
  auto linked = spawn_role(nodes[2]->sys(), [&](caf::event_based_actor* self) {
    self->link_to(whom);
    return caf::behavior{[](int) {}};
  });
  world.settle();
  BOOST_TEST(!has_ended);
  kill(world, linked);
  BOOST_TEST(has_ended);
}

BOOST_AUTO_TEST_CASE(bring_the_true_reason_of_an_actor_that_links_and_ends_at_once) {
  const auto whom = found("board");
  for (const auto reason : {caf::exit_reason::normal, caf::exit_reason::user_shutdown}) {
    spawn_role(nodes[2]->sys(), [&](caf::event_based_actor* self) {
      self->link_to(whom);
      self->quit(reason == caf::exit_reason::normal ? caf::error{} : caf::error{reason});
    });
    world.advance(1s);
    BOOST_TEST(has_ended(*at_b.operator->()) == (reason != caf::exit_reason::normal));
  }
}

BOOST_AUTO_TEST_CASE(end_a_link_also_while_there_is_no_connection) {
  const auto whom = found("board");
  auto linked = spawn_role(nodes[2]->sys(), [&](caf::event_based_actor* self) {
    self->link_to(whom);
    return caf::behavior{[self, whom](int) { self->unlink_from(whom); }};
  });
  world.settle();
  world.wires->unreachable = {nodes[1]->sys().node(), nodes[2]->sys().node()};
  world.wires->cut(nodes[1]->sys().node(), nodes[2]->sys().node());
  world.settle();
  compat::tell(linked, 1);
  world.settle();
  world.wires->unreachable.clear();
  world.advance(1s);
  kill(world, linked);
  BOOST_TEST(!has_ended(*at_b.operator->()));
}

BOOST_AUTO_TEST_CASE(end_a_link_before_the_exit_that_follows) {
  const auto remote = found("board");
  const auto linked = spawn_role(nodes[2]->sys(), [&](caf::event_based_actor* self) {
    self->link_to(remote);
    return caf::behavior{[self, remote](int) {
      self->unlink_from(remote);
      self->quit(caf::exit_reason::user_shutdown);
    }};
  });
  world.advance(1s);
  compat::tell(linked, 1);
  world.advance(1s);
  BOOST_TEST(has_ended(*linked.operator->()));
  BOOST_TEST(!has_ended(*at_b.operator->()));
}

BOOST_AUTO_TEST_CASE(bring_each_copy_of_a_broadcast_back_and_the_first_response_counts) {
  std::vector<caf::response_promise> promises;
  std::vector<caf::actor> workers;
  while (workers.size() < 2) {
    workers.push_back(spawn_role(nodes[2]->sys(), [&](caf::event_based_actor* self) {
      return caf::behavior{
          [&promises, self](int) { return promises.emplace_back(self->make_response_promise()); }};
    }));
    BOOST_REQUIRE(facade(2).publish("worker", workers.back()).has_value());
  }
  world.advance(1s);
  BOOST_REQUIRE(
      facade(1).publish("all", facade(1).router("worker", route::broadcast{}).value()).has_value());
  world.advance(1s);
  const auto response = nodes[2]->ask<int>(found("all"), 1);
  BOOST_REQUIRE(promises.size() == 2U);
  promises[1].deliver(7);
  world.settle();
  BOOST_TEST(response.value() == 7);
  BOOST_TEST(facade(2).actor_metrics().messages_refused == 0U);
  promises.clear();
  for (auto& worker : workers)
    kill(world, worker);
}

BOOST_AUTO_TEST_CASE(bring_a_copy_of_a_broadcast_back_after_the_response) {
  counting_actor role;
  auto worker = role.in(*nodes[2]);
  caf::strong_actor_ptr requester;
  caf::message_id request;
  auto delayer = spawn_role(nodes[1]->sys(), [&](caf::event_based_actor* self) {
    return caf::behavior{[&, self](const caf::actor& target) {
      board.known = target;
      requester = self->current_sender();
      request = self->current_message_id();
      return 5;
    }};
  });
  BOOST_REQUIRE(facade(1).publish("delayer", delayer).has_value());
  world.advance(1s);
  BOOST_TEST(nodes[2]->ask<int>(found("delayer"), worker).value() == 5);
  compat::enqueue(board.known, std::exchange(requester, nullptr), request, caf::make_message(3),
                  nullptr);
  world.settle();
  BOOST_TEST(role.numbers == std::vector{3});
  kill(world, worker);
  kill(world, delayer);
}

BOOST_AUTO_TEST_CASE(that_are_monitored_connect_again_after_a_long_break) {
  counting_actor role;
  auto nameless = role.in(*nodes[1]);
  board.known = nameless;
  const auto whom = nodes[2]->ask<caf::actor>(found("board"), caf::get_atom{}).value();
  const auto is_down = std::make_shared<bool>(false);
  whom->attach_functor([is_down] { *is_down = true; });
  world.wires->unreachable = {nodes[1]->sys().node(), nodes[2]->sys().node()};
  world.wires->cut(nodes[1]->sys().node(), nodes[2]->sys().node());
  world.advance(7s);
  world.wires->unreachable.clear();
  kill(world, nameless);
  world.advance(10s);
  BOOST_TEST(*is_down);
}

BOOST_AUTO_TEST_CASE(of_ended_actors_do_not_pile_up_without_a_connection) {
  const auto directory = nodes[2]->services().directory();
  const auto link = directory->remote().link_to(facade(0).self().id);
  for (std::uint64_t who = 100; who < 2100; ++who) // as if a third node had brought them
    (void)link->proxy_of(who, {});
  world.advance(1s);
  BOOST_TEST(directory->wire()->proxies().count(link->node()) < 10U);
}

BOOST_AUTO_TEST_CASE(of_a_successor_wait_until_its_predecessor_is_gone) {
  auto caller = facade(1).self();
  BOOST_TEST(admit_peer(*nodes[0]->services().directory(), {caller}).has_value());
  ++caller.incarnation;
  const auto refused = admit_peer(*nodes[0]->services().directory(), {caller});
  BOOST_TEST((!refused && refused.error().code == errc::stale_incarnation));
}

BOOST_AUTO_TEST_CASE(of_an_actor_that_does_not_keep_up_refuse_messages) {
  auto& small = add({{"actors-enabled", caf::config_value{true}},
                     {"network-bytes-max", caf::config_value{1 << 20}}});
  caf::response_promise held;
  auto never = spawn_role(small.sys(), [&](caf::event_based_actor* self) {
    return caf::behavior{[&held, self](caf::ok_atom) {
                           held = self->make_response_promise();
                           return held;
                         },
                         [&held](int one) { held.deliver(one); }};
  });
  auto slow = spawn_role(small.sys(), [&](caf::event_based_actor* self) {
    compat::request(self, never, caf::infinite, caf::ok_atom{}).await([](int) {});
    return caf::behavior{[](const std::string&) { return 1; }};
  });
  BOOST_REQUIRE(small.facade().publish("slow", slow).has_value());
  world.advance(1s);
  const auto whom = facade(1).find("slow").value();
  const std::string text(100'000, 'x'); // a quarter of the bytes above may wait
  std::vector<answer<int>> waiting;
  for (int i = 0; i < 3; ++i)
    waiting.push_back(nodes[1]->ask<int>(whom, text));
  BOOST_TEST(nodes[1]->ask<int>(whom, text).code() == errc::limit_reached);
  const recorder events = small.subscribed(start_with::live);
  const recorder at_sender = nodes[1]->subscribed(start_with::live);
  for (int i = 0; i < 9; ++i) {
    compat::tell(whom, text);
    world.settle();
  }
  BOOST_TEST(events.told<gossip_input_refused>().size() == 1U);
  BOOST_TEST(facade(1).actor_metrics().messages_failed == 9U);
  world.advance(3s);
  for (const auto* each : {&events, &at_sender}) {
    const auto told = each->told<gossip_input_refused>();
    BOOST_REQUIRE(told.size() == 2U);
    BOOST_TEST(told[1].reason.starts_with("8 messages were lost"), told[1].reason);
    BOOST_TEST(told[1].reason.find("mailbox is full") != std::string::npos, told[1].reason);
  }
  compat::tell(never, 1);
  world.settle();
  for (const auto& one : waiting)
    BOOST_TEST(one.value() == 1);
  BOOST_TEST(nodes[1]->ask<int>(whom, text).value() == 1, "there is room again");
  kill(world, slow);
  kill(world, never);
}

BOOST_AUTO_TEST_CASE(that_have_no_room_at_the_receiver_fail_the_request_of_their_actor) {
  const auto link = nodes[0]->services().directory()->remote().link_to(facade(1).self().id);
  for (std::size_t i = 0; i < peer_connection::proxies_max; ++i)
    link->add_proxy();
  BOOST_TEST(nodes[1]->ask<int>(board.known, 1).code() == errc::limit_reached);
  BOOST_TEST(counter.numbers.empty());
  BOOST_TEST(facade(0).actor_metrics().messages_refused == 1U);
}

BOOST_AUTO_TEST_CASE(give_the_places_of_old_requests_to_new_ones) {
  const auto directory = nodes[1]->services().directory();
  const auto link = directory->remote().link_to(facade(0).self().id);
  const auto now = nodes[1]->sys().clock().now();
  while (directory->wire()->requests().add({nullptr, {}, {}, link, 0, false, false, now})) {
  }
  world.advance(59s);
  BOOST_TEST(nodes[1]->ask<int>(board.known, 1).code() == errc::limit_reached);
  BOOST_TEST(facade(1).actor_metrics().messages_failed == 1U);
  world.advance(1s);
  BOOST_TEST(nodes[1]->ask<int>(board.known, 1).code() == errc::none);
  BOOST_TEST(facade(1).actor_metrics().requests_failed == caf_gossip::inflight_requests::size_max);
  BOOST_TEST(link->counters().messages_failed == 1U);
  BOOST_TEST(link->counters().requests_failed == caf_gossip::inflight_requests::size_max);
}

BOOST_AUTO_TEST_CASE(that_are_only_monitored_outlive_their_connection) {
  int downs = 0;
  auto watcher = spawn_role(nodes[2]->sys(), [&](caf::event_based_actor* self) {
    compat::monitor(*self, caf::actor_cast<caf::strong_actor_ptr>(found("board")));
    compat::set_down_handler(*self,
                             [&downs](caf::scheduled_actor*, const caf::down_msg&) { ++downs; });
    return caf::behavior{[](int) {}};
  });
  connect_monitors();
  world.wires->cut(nodes[2]->sys().node(), nodes[1]->sys().node());
  world.advance(1s);
  BOOST_TEST(downs == 0);
  kill(world, at_b);
  BOOST_TEST(downs == 1);
  kill(world, watcher);
}

BOOST_AUTO_TEST_CASE(with_an_open_request_keep_only_so_many_farewells_waiting) {
  caf::response_promise kept;
  auto silent = spawn_role(nodes[0]->sys(), [&](caf::event_based_actor* self) {
    return caf::behavior{[&kept, self](int) { return kept = self->make_response_promise(); }};
  });
  BOOST_REQUIRE(facade(0).publish("silent", silent).has_value());
  world.advance(1s);
  auto asker = spawn_role(nodes[2]->sys(), [&](caf::event_based_actor* self) {
    compat::request(self, found("silent"), caf::infinite, 1).then([](int) {});
    return caf::behavior{[](int) {}};
  });
  world.settle();
  const auto wire = entity_services::of(nodes[2]->sys())->directory()->wire();
  const auto open = std::make_shared<int>();
  for (std::size_t i = 0; i <= peer_connection::drain_tokens_max; ++i)
    wire->peer_of(nodes[0]->sys().node())->drain(open);
  BOOST_TEST(static_cast<std::size_t>(open.use_count()) == 1 + peer_connection::drain_tokens_max);
  BOOST_TEST(wire->counters().messages_refused == 1U);
  kept.deliver(1);
  world.settle();
  BOOST_TEST(open.use_count() == 1);
  kill(world, asker);
  kill(world, silent);
}

BOOST_AUTO_TEST_CASE(bring_all_answers_that_an_actor_has_promised_before_its_normal_end) {
  std::vector<caf::response_promise> kept;
  auto brief = spawn_role(nodes[0]->sys(), [&](caf::event_based_actor* self) {
    return caf::behavior{[&kept, self](int) {
      auto result = kept.emplace_back(self->make_response_promise());
      if (kept.size() == 2)
        self->quit();
      return result;
    }};
  });
  BOOST_REQUIRE(facade(0).publish("brief", brief).has_value());
  world.advance(1s);
  const auto whom = found("brief");
  const std::vector answers{nodes[2]->ask<int>(whom, 1), nodes[2]->ask<int>(whom, 2)};
  for (auto& one : kept) {
    world.advance(1s);
    one.deliver(7);
  }
  world.settle();
  for (const auto& one : answers)
    BOOST_TEST(one.code() == errc::none, one.text());
}

BOOST_AUTO_TEST_CASE(take_a_burst_before_there_is_a_connection) {
  const auto whom = found("counter");
  for (int i = 0; i < 5000; ++i)
    compat::tell(whom, i);
  world.settle();
  BOOST_TEST(counter.numbers.size() == 5000U);
  BOOST_TEST(std::is_sorted(counter.numbers.begin(), counter.numbers.end()));
}

BOOST_AUTO_TEST_CASE(bring_a_burst_before_the_end_of_its_sender) {
  std::size_t got = 0;
  std::size_t before_end = 0;
  auto listener = spawn_role(nodes[0]->sys(), [&](caf::event_based_actor* self) {
    compat::set_down_handler(
        *self, [&](caf::scheduled_actor*, const caf::down_msg&) { before_end = got; });
    return caf::behavior{[&got, self](int) {
      if (++got == 1)
        compat::monitor(*self, self->current_sender());
    }};
  });
  BOOST_REQUIRE(facade(0).publish("listener", listener).has_value());
  world.advance(1s);
  world.wires->holds_later = true;
  auto talker = spawn_role(nodes[2]->sys(), [&](caf::event_based_actor* self) {
    for (int i = 0; i < 5000; ++i)
      compat::send(self, found("listener"), i);
    return caf::behavior{[](int) {}};
  });
  world.settle();
  kill(world, talker);
  BOOST_TEST(got == peer_connection::sent_at_once);
  world.wires->go_on();
  world.settle();
  BOOST_TEST(before_end == 5000U);
  kill(world, listener);
}

BOOST_AUTO_TEST_CASE(bring_the_rest_of_a_burst_over_the_next_connection) {
  world.wires->holds_later = true;
  for (int i = 0; i < 5000; ++i)
    compat::tell(found("counter"), i);
  world.settle();
  BOOST_REQUIRE(facade(0).withdraw("counter", at_a).has_value()); // Now nobody holds a handle.
  world.advance(1s);
  world.wires->cut(nodes[2]->sys().node(), nodes[0]->sys().node());
  world.settle();
  world.wires->go_on();
  world.advance(1s);
  BOOST_TEST(counter.numbers.size() == 5000U);
  BOOST_TEST(std::is_sorted(counter.numbers.begin(), counter.numbers.end()));
}

BOOST_AUTO_TEST_CASE(bring_the_rest_of_a_burst_to_a_node_that_leaves) {
  world.wires->holds_later = true;
  for (int i = 0; i < 5000; ++i)
    compat::tell(found("counter"), i);
  const auto last = nodes[2]->ask<int>(found("counter"), 5000);
  const auto stopped = nodes[0]->stop();
  world.advance(100ms);
  BOOST_TEST(!stopped.arrived());
  world.wires->go_on();
  world.advance(1s);
  BOOST_TEST(last.value() == 5001);
  BOOST_TEST(counter.numbers.size() == 5001U);
  BOOST_TEST(stopped.arrived());
}

BOOST_AUTO_TEST_CASE(keep_only_so_many_bytes_until_there_is_a_connection) {
  auto& small = add({{"actors-enabled", caf::config_value{true}},
                     {"network-bytes-max", caf::config_value{1 << 20}}});
  world.advance(1s);
  world.wires->unreachable = {nodes[0]->sys().node()};
  const auto whom = small.facade().find("counter").value();
  const std::string text(100'000, 'x'); // a quarter of the bytes above may wait
  for (int i = 0; i < 2; ++i)
    compat::tell(whom, text);
  BOOST_TEST(small.ask<int>(whom, text).code() == errc::limit_reached);
  BOOST_TEST(small.facade().actor_metrics().messages_failed == 1U);
  world.wires->unreachable.clear();
  world.advance(1s);
  BOOST_TEST(counter.texts.size() == 2U);
}

BOOST_AUTO_TEST_CASE(of_somebody_who_is_no_member_fail_each_time) {
  const auto router = facade(2).router("ghost").value();
  for (const std::uint64_t number : {7U, 8U}) {
    gossip_update news;
    news.member_id = "nobody";
    news.incarnation = 1;
    news.key = actors_key;
    news.map_key = std::to_string(number);
    news.value = to_bytes(published_actor{"ghost", number, {}}).value();
    BOOST_REQUIRE(nodes[2]->services().directory()->remote().entry_changed(news));
    compat::tell(router, 1);
    world.advance(11s);
    BOOST_TEST(!facade(2).find("ghost"));
  }
  BOOST_TEST(facade(2).actor_metrics().messages_failed == 2U);
}

BOOST_AUTO_TEST_CASE(do_not_end_by_gossip_while_letters_of_their_actor_may_come) {
  const auto whom = found("counter");
  const auto asked = nodes[2]->ask<int>(whom, std::string{"text"});
  const auto reason = std::make_shared<caf::error>();
  whom->attach_functor([reason](const caf::error& why) { *reason = why; });
  world.wires->silent = {whom.node()};
  kill(world, at_a);
  world.advance(1s);
  BOOST_TEST(!facade(2).find("counter"));
  BOOST_TEST(!asked.arrived());
  world.wires->silent.clear();
  world.wires->unreachable = {whom.node()};
  world.wires->cut(nodes[2]->sys().node(), whom.node());
  world.advance(1s);
  BOOST_TEST(asked.arrived());
  BOOST_TEST((*reason == caf::exit_reason::kill), "the gossip counts when no letter can come");
}

BOOST_AUTO_TEST_CASE(that_miss_the_end_of_their_actor_blame_the_connection) {
  counting_actor without_name;
  board.known = without_name.in(*nodes[1]);
  const auto whom = nodes[2]->ask<caf::actor>(found("board"), caf::get_atom{}).value();
  BOOST_REQUIRE(nodes[2]->ask<int>(whom, 1).value() == 2);
  const auto reason = std::make_shared<caf::error>();
  whom->attach_functor([reason](const caf::error& why) { *reason = why; });
  world.advance(1s);
  world.wires->silent = {whom.node()};
  kill(world, board.known);
  world.wires->silent.clear();
  world.wires->cut(nodes[2]->sys().node(), whom.node());
  world.advance(1s);
  BOOST_TEST((*reason == caf::exit_reason::remote_link_unreachable));
}

BOOST_AUTO_TEST_CASE(that_a_third_node_has_brought_can_be_monitored_without_being_used) {
  counting_actor role;
  board.known = role.in(*nodes[1]);
  auto relay = board.in(*nodes[0]);
  auto nameless = board.known;
  board.known = nodes[0]->ask<caf::actor>(facade(0).find("board").value(), caf::get_atom{}).value();
  BOOST_REQUIRE(facade(0).publish("relay", relay).has_value());
  world.advance(1s);
  const auto proxy = nodes[2]->ask<caf::actor>(found("relay"), caf::get_atom{}).value();
  BOOST_REQUIRE(!world.wires->connected.contains({nodes[2]->sys().node(), proxy.node()}));
  const auto reason = std::make_shared<caf::error>();
  proxy->attach_functor([reason](const caf::error& exit) { *reason = exit; });
  connect_monitors();
  kill(world, nameless);
  BOOST_TEST((*reason == caf::exit_reason::kill));
  kill(world, relay);
}

BOOST_AUTO_TEST_CASE(come_back_from_deep_inside_of_a_message) {
  auto mirror = spawn_role(nodes[0]->sys(), [](caf::event_based_actor*) {
    return caf::behavior{
        [](const caf::message& nested, int) { return nested.get_as<caf::error>(1).context(); }};
  });
  BOOST_REQUIRE(facade(0).publish("mirror", mirror).has_value());
  world.advance(1s);
  auto local = counter.in(*nodes[2]);
  const std::vector sent{local, caf::actor{}, found("mirror"), found("board"), local};
  const auto nested =
      caf::make_message(local->id(), caf::make_error(caf::sec::runtime_error, sent));
  BOOST_TEST((nodes[2]->ask<std::vector<caf::actor>>(found("mirror"), nested, 1).value() == sent));
  kill(world, local);
  kill(world, mirror);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
