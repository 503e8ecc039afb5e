#include "actors/remoting/links/remoting.hpp"

#include <array>

#include <boost/test/unit_test.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/cluster/threads/ending.hpp"
#include "seam/mailbox.hpp"
#include "seam/runtime.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

struct no_network final : net::letter_network {
  void connect(const member_ref&, std::shared_ptr<net::letter_reader>, opened) override {}
  void probe(const member_ref&, probed) override {}
  void accept(host) override {}
  void stop() override {}
};

std::shared_ptr<class remoting> make_remoting(caf::actor_system& sys,
                                              std::size_t waiting_bytes_max) {
  const message_rules no_upper_layer{[](const caf::mailbox_element&) { return caf::message{}; },
                                     [](const detail::message_content&) { return false; }};
  return std::make_shared<class remoting>(sys, std::make_shared<no_network>(), no_upper_layer,
                                          waiting_bytes_max);
}

struct wire_fixture : reaching_nodes {
  std::shared_ptr<class remoting> sut = make_remoting(nodes[0]->sys(), 1);

  std::uint64_t sender_number = 0;
  message_receiver::route_cache routes;

  /// Brings values to an actor, as if another node had sent it.
  void bring(std::uint64_t target, caf::message_id id, auto... values) {
    compat::scheduler_unit unit{&nodes[0]->sys()};
    std::vector<char> content;
    BOOST_REQUIRE(!sut->encode(caf::make_message(values...), content));
    wire::letter what{wire::letter_kind::message, target};
    what.message_id = id.integer_value();
    what.content = {reinterpret_cast<const std::uint8_t*>(content.data()), content.size()};
    what.bytes = content.size();
    what.sender = sender_number;
    (void)sut->receive(what, sut->peer_of(caf_node_of("other")), unit, routes);
  }

  wire_fixture() : reaching_nodes(1) {}
  ~wire_fixture() {
    routes = {};
    sut->stop();
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(remoting, wire_fixture)

BOOST_AUTO_TEST_CASE(holds_so_many_handles_of_one_member_and_forgets_the_others) {
  const auto other = caf_node_of("other");
  const auto link = sut->peer_of(other);
  std::vector<caf::strong_actor_ptr> held;
  for (std::uint64_t who = 1; who <= peer_connection::proxies_max; ++who)
    held.push_back(link->proxy_of(who, {}));
  BOOST_TEST(!has_ended(*held.back()->get()));
  for (std::uint64_t more = 1; more <= 10; ++more)
    BOOST_TEST(has_ended(*link->proxy_of(peer_connection::proxies_max + more, {})->get()));
  BOOST_TEST(sut->proxies().count(other) == held.size());
  sut->proxies().erase(other, 1);
  held.erase(held.begin());
  BOOST_TEST(!has_ended(*link->proxy_of(peer_connection::proxies_max + 1, {})->get()));
}

BOOST_AUTO_TEST_CASE(keeps_so_many_changes_of_links_until_there_is_a_connection) {
  counting_actor role;
  auto one = role.in(*nodes[0]);
  const auto link = sut->peer_of(caf_node_of("other"));
  for (std::uint64_t there = 0; there <= peer_connection::proxies_max; ++there) {
    link->update_link(there, caf::actor_cast<caf::strong_actor_ptr>(one), false);
    if (there % 1024 == 0)
      world.settle();
  }
  BOOST_TEST(sut->counters().messages_failed == 1U);
  kill(world, one);
}

BOOST_AUTO_TEST_CASE(routes_each_message_of_one_read_by_its_own_sender_and_target) {
  using delivery = std::pair<int, caf::actor_id>; // the receiver and the sender
  std::vector<delivery> deliveries;
  const auto record = [&](caf::event_based_actor* self, int receiver) -> caf::behavior {
    return {[&, self, receiver](int) {
      deliveries.emplace_back(receiver, self->current_sender()->id());
    }};
  };
  std::vector<caf::actor> receivers;
  std::vector<std::uint64_t> numbers;
  for (const int receiver : {0, 1}) {
    receivers.push_back(nodes[0]->sys().spawn(record, receiver));
    numbers.push_back(
        sut->exposed().give(caf::actor_cast<caf::strong_actor_ptr>(receivers.back())));
  }
  const std::vector<delivery> sent{{0, 7}, {0, 7}, {0, 8}, {1, 8}, {0, 7}};
  for (const auto& [receiver, sender] : sent) {
    sender_number = sender;
    bring(numbers.at(static_cast<std::size_t>(receiver)), {}, 1);
    world.settle();
  }
  BOOST_TEST((deliveries == sent));
  for (auto& receiver : receivers)
    kill(world, receiver);
  bring(numbers.front(), {}, 1);
  BOOST_TEST(sut->counters().messages_refused == 1U, "a terminated receiver is not remembered");
  const auto peer = sut->peer_of(caf_node_of("other"));
  BOOST_TEST(peer->counters().messages_received == sent.size() + 1);
  BOOST_TEST(peer->counters().messages_refused == 1U);
}

BOOST_AUTO_TEST_CASE(counts_the_losses_of_a_notice_and_refuses_a_broken_one) {
  bring(caf_gossip::remoting::losses_number, {}, 3);
  BOOST_TEST(sut->counters().messages_refused == 1U);
  bring(caf_gossip::remoting::losses_number, {}, std::uint64_t{3}, std::string{"no room"});
  BOOST_TEST(sut->counters().messages_failed == 3U);
  BOOST_TEST(sut->peer_of(caf_node_of("other"))->counters().messages_failed == 3U);
}

BOOST_AUTO_TEST_CASE(takes_no_long_context_for_the_end_of_an_actor) {
  const auto link = sut->peer_of(caf_node_of("other"));
  for (const std::size_t bytes : {1024U, 1025U}) {
    constexpr std::size_t around_text = 13;
    std::vector<char> context;
    BOOST_REQUIRE(!sut->encode(caf::make_message(std::string(bytes - around_text, 'x')), context));
    BOOST_REQUIRE(context.size() == bytes);
    caf::error told;
    link->proxy_of(bytes, {})->get()->attach_functor([&](const caf::error& why) { told = why; });
    wire::letter end{wire::letter_kind::ended, bytes};
    end.reason = 1;
    end.content = {reinterpret_cast<const std::uint8_t*>(context.data()), bytes};
    end.bytes = bytes;
    compat::scheduler_unit unit{&nodes[0]->sys()};
    (void)sut->receive(end, link, unit, routes);
    BOOST_REQUIRE(static_cast<bool>(told));
    BOOST_TEST(told.context().empty() == (bytes > 1024));
  }
}

BOOST_AUTO_TEST_CASE(takes_no_note_while_too_many_bytes_of_them_wait) {
  using wire_type = caf_gossip::remoting;
  std::vector<wire_type::note> held;
  sut->observe([&](const auto&, const auto& what) { held.push_back(what); }, [] {});
  compat::scheduler_unit unit{&nodes[0]->sys()};
  const wire::letter note{wire::letter_kind::message, wire_type::note_number};
  for (std::uint64_t round = 1; round <= 2; ++round) {
    for (int i = 0; i < 2; ++i)
      (void)sut->receive(note, sut->peer_of(caf_node_of("other")), unit, routes);
    BOOST_TEST(held.size() == 1U);
    BOOST_TEST(sut->counters().messages_refused == round);
    held.clear();
  }
}

BOOST_AUTO_TEST_CASE(takes_no_message_for_one_of_a_stream_and_no_answer_without_a_request) {
  counting_actor role;
  auto one = role.in(*nodes[0]);
  const auto number = sut->exposed().give(caf::actor_cast<caf::strong_actor_ptr>(one));
  for (const int category : {2, 3}) {
    bring(number, caf::message_id{}.with_category(static_cast<std::uint64_t>(category)), category);
    world.settle();
  }
  bring(number, caf::message_id{7}.response_id(), 7);
  world.settle();
  BOOST_TEST((role.numbers == std::vector{2, 3}));
  BOOST_TEST(sut->counters().messages_refused == 1U);
  bring(number + 4, caf::message_id{caf::message_id::answered_flag_mask}, 8);
  BOOST_TEST(sut->counters().messages_refused == 2U);
  kill(world, one);
}

BOOST_AUTO_TEST_CASE(counts_what_waits_for_all_actors_and_for_all_connections_together) {
  constexpr std::size_t most = 1 << 20U;
  std::array<counting_actor, 3> roles;
  std::vector<caf::actor> all;
  sut->stop();
  sut = make_remoting(nodes[0]->sys(), most);
  for (auto& role : roles) {
    const auto who = caf::actor_cast<caf::strong_actor_ptr>(all.emplace_back(role.in(*nodes[0])));
    const auto far = sut->peer_of(caf_node_of(std::to_string(all.size())))->proxy_of(9, {});
    for (int i = 0; i < 5000; ++i) { // No actor runs meanwhile, and no connection comes about.
      bring(sut->exposed().give(who), {}, i);
      compat::enqueue(far, nullptr, caf::make_message_id(), caf::make_message(i), nullptr);
    }
  }
  world.settle();
  BOOST_TEST(roles[1].numbers.size() > 3500U);
  BOOST_TEST((roles[2].numbers.size() > 10U && roles[2].numbers.size() < 20U));
  BOOST_TEST((sut->unsent()->bytes() > 2 * most && sut->unsent()->bytes() < 2 * most + most / 100));
  for (auto& one : all)
    kill(world, one);
}

BOOST_AUTO_TEST_CASE(forgets_the_watchers_on_nodes_that_are_gone) {
  std::vector<caf::node_id> told;
  sut->exposed().on_end([&](const caf::node_id& whom, auto, auto) { told.push_back(whom); });
  counting_actor role;
  auto one = role.in(*nodes[0]);
  const auto number = sut->exposed().give(caf::actor_cast<caf::strong_actor_ptr>(one));
  for (const auto* id : {"goes", "stays"})
    sut->exposed().watch(number, caf_node_of(id));
  sut->peer_of(caf_node_of("goes"))->close();
  kill(world, one);
  BOOST_TEST((told == std::vector{caf_node_of("stays")}));
}

BOOST_AUTO_TEST_CASE(keeps_the_reasons_of_so_many_linked_actors) {
  std::vector<std::uint64_t> numbers;
  auto& sys = nodes[0]->sys();
  for (std::size_t i = 0; i <= caf_gossip::exposed_actors::reasons_max; ++i) {
    const caf::scoped_actor one{sys, true};
    const auto actor = caf::actor_cast<caf::strong_actor_ptr>(one);
    numbers.push_back(sut->exposed().reserve_linked(actor).number);
    sut->exposed().observe_exit(actor);
  }
  BOOST_TEST((sut->exposed().reason_of(numbers[0]) == caf::exit_reason::unknown));
  BOOST_TEST((sut->exposed().reason_of(numbers[1]) != caf::exit_reason::unknown));
}

BOOST_AUTO_TEST_CASE(releases_the_messages_that_an_actor_has_read_without_further_mail) {
  sut->stop();
  sut = make_remoting(nodes[0]->sys(), 1 << 20U);
  counting_actor role;
  auto receiver = role.in(*nodes[0]);
  const auto number = sut->exposed().give(caf::actor_cast<caf::strong_actor_ptr>(receiver));
  const auto unread = sut->exposed().find(number).waiting;
  for (int count = 0; count < 12; ++count)
    bring(number, {}, std::string(100'000, 'x'));
  BOOST_TEST(sut->counters().messages_refused == 1U);
  BOOST_TEST(unread->bytes() > 1'100'000U);
  world.advance(2s);
  BOOST_TEST(role.texts.size() == 11U);
  BOOST_TEST(unread->bytes() == 0U);
  bring(number, {}, std::string(100'000, 'x'));
  BOOST_TEST(sut->counters().messages_refused == 1U);
  kill(world, receiver);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
