// Members whose direct connection fails reach each other through a third member.
#include <algorithm>
#include <numeric>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/response_promise.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/links/relay_router.hpp"
#include "actors/remoting/relay/relay_frame.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

settings with_actors(settings options) {
  options.emplace_back("actors-enabled", caf::config_value{true});
  return options;
}

/// Node 0 is the requester, and node 1 runs the server.
struct relay_cluster : started_nodes {
  std::vector<int> numbers;
  std::vector<std::string> texts;
  std::vector<caf::response_promise> deferred;
  /// The response of the server to a `put_atom`.
  error failure;
  caf::actor server;
  caf::actor proxy;
  int next_number = 0;

  explicit relay_cluster(std::size_t count = 3, const settings& options = {})
      : started_nodes(count, with_actors(options)) {
    start_server();
  }
  ~relay_cluster() { deferred.clear(); }

  /// Three nodes that sign, with their keys in `folder`.
  explicit relay_cluster(const temporary_folder& folder) : started_nodes(0) {
    for (const auto* name : {"a", "b", "c"})
      add(with_actors({{"security-trust", caf::config_value{"pinned"}},
                       {"state-dir", caf::config_value{folder.file(name)}}}));
    BOOST_REQUIRE(world.advance_until([&] { return know_each_other(); }, 10s));
    start_server();
  }

  void start_server() {
    world.wires->allows_relaying = true;
    server = spawn_role(nodes[1]->sys(), [this](caf::event_based_actor* self) {
      return caf::behavior{[this](int number) {
                             numbers.push_back(number);
                             return number + 1;
                           },
                           [this](const std::string& text) { return texts.emplace_back(text); },
                           [this, self](caf::get_atom) {
                             return deferred.emplace_back(self->make_response_promise());
                           },
                           [this](caf::put_atom) -> caf::result<int> { return to_caf(failure); },
                           [this](caf::ok_atom) {
                             for (auto& promise : std::exchange(deferred, {}))
                               promise.deliver(42);
                           }};
    });
    BOOST_REQUIRE(facade(1).publish("server", server).has_value());
    world.advance(1s);
    proxy = facade(0).find("server").value();
  }

  caf::node_id id(std::size_t node) { return nodes[node]->sys().node(); }
  actor_metrics metrics(std::size_t node) { return facade(node).actor_metrics(); }
  std::shared_ptr<peer_connection> link(std::size_t from, std::size_t to) {
    return nodes[from]->services().directory()->wire()->find_peer(id(to));
  }

  relay_router& router(std::size_t node) {
    return nodes[node]->services().directory()->wire()->relays();
  }

  void break_link(std::size_t left, std::size_t right) {
    world.wires->black_holes.insert({{id(left), id(right)}, {id(right), id(left)}});
  }

  /// Sends a request every 100 ms. Returns the time until the first one succeeds.
  duration time_to_success() {
    const auto start = world.now();
    std::vector<answer<int>> responses;
    const auto is_success = [](const auto& response) { return response.code() == errc::none; };
    while (std::ranges::none_of(responses, is_success) && world.now() - start < 30s) {
      responses.push_back(nodes[0]->ask<int>(proxy, -1));
      world.advance(100ms);
    }
    numbers.clear();
    return world.now() - start;
  }

  /// Returns the relay.
  std::size_t start_relayed() {
    break_link(0, 1);
    BOOST_REQUIRE(time_to_success() <= 4s);
    world.advance(1s);
    for (std::size_t node = 2; node < nodes.size(); ++node)
      if (metrics(node).relay_circuits == 1)
        return node;
    BOOST_FAIL("no node relays");
    return 0;
  }

  void send_numbers(duration span) {
    for (const auto end = world.now() + span; world.now() < end; world.advance(20ms))
      compat::tell(proxy, next_number++);
  }

  void expect_all_numbers_in_order() {
    std::vector<int> expected(static_cast<std::size_t>(next_number));
    std::iota(expected.begin(), expected.end(), 0);
    BOOST_TEST(numbers == expected);
  }

  void connect_directly() {
    world.wires->black_holes.clear();
    nodes[0]->services().directory()->wire()->call(member(1), link(0, 1), [](const error&) {});
    world.settle();
  }

  bool is_connected(std::size_t from, std::size_t to) {
    return link(from, to) && link(from, to)->is_connected();
  }

  void expect_no_loss() {
    expect_all_numbers_in_order();
    for (const std::size_t end : {0U, 1U}) {
      BOOST_TEST(metrics(end).connections_lost == 0U);
      BOOST_TEST(metrics(end).messages_failed + metrics(end).messages_refused == 0U);
    }
  }

  int complete(const answer<int>& response) {
    compat::tell(server, caf::ok_atom{});
    world.settle();
    return response.value();
  }

  /// Sends a frame over a direct connection, as a faulty node might.
  void inject(std::size_t from, std::size_t to, const relay_frame& frame,
              std::vector<char> payload = {}) {
    BOOST_REQUIRE(send_frame(*link(from, to)->direct_stream(), frame, std::move(payload)));
    world.settle();
  }

  std::vector<char> route(const member_ref& origin, const member_ref& target) {
    std::vector<char> payload;
    BOOST_REQUIRE(!nodes[0]->services().directory()->wire()->encode(
        caf::make_message(origin.id, origin.incarnation, target.id, target.incarnation), payload));
    return payload;
  }
  member_ref member(std::size_t node) { return nodes[node]->snapshot().self; }
};

struct four_relay_nodes : relay_cluster {
  four_relay_nodes() : relay_cluster(4) {}
};

std::string patterned_text(std::size_t size) {
  std::string result(size, ' ');
  for (std::size_t i = 0; i < size; ++i)
    result[i] = static_cast<char>('a' + i % 23);
  return result;
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(relaying, relay_cluster)

BOOST_AUTO_TEST_CASE(delivers_the_first_request_when_no_direct_connection_opens) {
  break_link(0, 1);
  const auto response = nodes[0]->ask<int>(proxy, 1);
  world.advance(3s);
  BOOST_TEST(response.value() == 2);
  BOOST_TEST(metrics(0).relayed_connections == 1U);
  BOOST_TEST(metrics(1).relayed_connections_opened == 1U);
  BOOST_TEST(metrics(2).relay_circuits == 1U);
  BOOST_TEST(metrics(2).relay_bytes_forwarded > 0U);
  send_numbers(1s);
  world.advance(60s);
  BOOST_TEST(metrics(0).connections_lost == 0U);
  BOOST_TEST(metrics(0).relayed_connections_opened == 1U);
  BOOST_TEST(metrics(2).relay_bytes_in_flight == 0U);
}

BOOST_AUTO_TEST_CASE(carries_the_fields_of_an_error_whatever_its_text_says) {
  start_relayed();
  failure = {errc::timeout, "x (with failover) [write_conflict]", failure_cause::store};
  const auto response = nodes[0]->ask<int>(proxy, caf::put_atom{});
  world.advance(100ms);
  BOOST_TEST((response.failure() == failure), response.text());
}

BOOST_AUTO_TEST_CASE(replaces_a_connection_that_became_a_black_hole) {
  BOOST_REQUIRE(nodes[0]->ask<int>(proxy, 1).value() == 2);
  const auto in_flight = nodes[0]->ask<int>(proxy, caf::get_atom{});
  break_link(0, 1);
  BOOST_TEST(time_to_success() <= 6s);
  BOOST_TEST(in_flight.arrived());
  BOOST_TEST(in_flight.code() != errc::none);
  send_numbers(20s);
  expect_all_numbers_in_order();
  BOOST_TEST(metrics(0).connections_lost == 1U);
  BOOST_TEST(metrics(1).connections_lost == 1U);
  BOOST_TEST(link(0, 1)->counters().connections_lost == 1U);
}

BOOST_AUTO_TEST_CASE(replaces_an_idle_connection_that_is_broken_in_one_direction) {
  for (const auto& direction : {std::pair{id(0), id(1)}, std::pair{id(1), id(0)}}) {
    BOOST_REQUIRE(nodes[0]->ask<int>(proxy, 1).value() == 2);
    world.wires->black_holes = {direction};
    world.advance(6s);
    BOOST_TEST(nodes[0]->ask<int>(proxy, 2).value() == 3);
    BOOST_TEST(metrics(0).relayed_connections == 1U);
    world.wires->black_holes.clear();
    world.advance(5s);
    BOOST_TEST(metrics(0).relayed_connections == 0U);
  }
}

BOOST_AUTO_TEST_CASE(replaces_a_connection_that_broke_after_its_heartbeats_had_ended) {
  for (const auto& direction : {std::pair{id(0), id(1)}, std::pair{id(1), id(0)}}) {
    BOOST_REQUIRE(nodes[0]->ask<int>(proxy, 1).value() == 2);
    world.advance(5s);
    world.wires->black_holes = {direction};
    BOOST_TEST(time_to_success() <= 6s);
    world.wires->black_holes.clear();
    world.advance(5s);
  }
}

BOOST_AUTO_TEST_CASE(reports_an_exit_although_the_unused_connection_has_broken) {
  const auto reason = std::make_shared<caf::error>();
  proxy->attach_functor([reason](const caf::error& exit) { *reason = exit; });
  world.advance(30s);
  break_link(0, 1);
  compat::send_exit(server, caf::exit_reason::user_shutdown);
  world.advance(7s);
  BOOST_TEST((*reason == caf::exit_reason::user_shutdown));
}

BOOST_AUTO_TEST_CASE(finds_the_only_bridge) {
  relay_cluster bridged{7};
  for (const std::size_t left : {0U, 2U, 3U})
    for (const std::size_t right : {1U, 4U, 5U})
      bridged.break_link(left, right);
  BOOST_TEST(bridged.time_to_success() <= 4s);
  BOOST_TEST(bridged.metrics(6).relay_circuits == 1U);
}

BOOST_FIXTURE_TEST_CASE(uses_one_relay_at_most, four_relay_nodes) {
  break_link(0, 1);
  break_link(0, 3);
  break_link(2, 1);
  link(0, 3)->demand_connection();
  link(2, 1)->demand_connection();
  world.advance(5s);
  BOOST_REQUIRE(link(0, 3)->is_connected());
  BOOST_REQUIRE(link(2, 1)->is_connected());
  const auto response = nodes[0]->ask<int>(proxy, 1);
  world.advance(6s);
  BOOST_TEST(response.code() == errc::unreachable);
}

BOOST_AUTO_TEST_CASE(keeps_the_connection_to_a_node_that_only_pauses) {
  BOOST_REQUIRE(nodes[0]->ask<int>(proxy, 1).value() == 2);
  const auto in_flight = nodes[0]->ask<int>(proxy, caf::get_atom{});
  world.wires->stalled = world.wires->silent = {id(1)};
  world.advance(8s);
  world.wires->silent.clear();
  world.wires->go_on();
  world.advance(10s);
  world.sleep(4s);
  world.advance(10s);
  BOOST_TEST(complete(in_flight) == 42);
  BOOST_TEST(metrics(0).connections_lost == 0U);
  BOOST_TEST(metrics(0).relayed_connections_opened == 0U);
  BOOST_TEST(metrics(2).relay_circuits == 0U);
}

BOOST_AUTO_TEST_CASE(returns_to_the_direct_connection_without_failure_or_reordering) {
  start_relayed();
  const auto in_flight = nodes[0]->ask<int>(proxy, caf::get_atom{});
  world.wires->black_holes.clear();
  // The relay is slow now, so anything that took the direct connection early would overtake.
  world.wires->stalled = {id(2)};
  const auto text = patterned_text(3U << 20U);
  compat::tell(proxy, text);
  nodes[0]->services().directory()->wire()->call(member(1), link(0, 1), [](const error&) {});
  send_numbers(1s);
  BOOST_REQUIRE(link(0, 1)->direct_stream());
  BOOST_TEST(numbers.empty());
  world.wires->go_on();
  send_numbers(2s);
  expect_all_numbers_in_order();
  BOOST_TEST((texts == std::vector{text}));
  BOOST_TEST(complete(in_flight) == 42);
  BOOST_TEST(metrics(0).connections_lost + metrics(1).connections_lost == 0U);
  BOOST_TEST(metrics(0).relayed_connections + metrics(1).relayed_connections == 0U);
  BOOST_TEST(metrics(2).relay_circuits == 0U);
}

BOOST_AUTO_TEST_CASE(closes_an_unused_connection_and_then_its_hops) {
  start_relayed();
  world.advance(15s);
  BOOST_TEST(metrics(2).relay_circuits == 1U);
  world.advance(10s);
  BOOST_TEST(metrics(2).relay_circuits == 0U);
  BOOST_TEST(!(is_connected(0, 1) || is_connected(1, 0)));
  world.advance(25s);
  BOOST_TEST(!(is_connected(2, 0) || is_connected(2, 1)));
  send_numbers(4s);
  expect_no_loss();
}

BOOST_AUTO_TEST_CASE(keeps_a_connection_for_messages_requests_and_monitors) {
  start_relayed();
  for (int round = 0; round < 4; ++round, world.advance(15s))
    compat::tell(proxy, next_number++);
  const auto in_flight = nodes[0]->ask<int>(proxy, caf::get_atom{});
  world.advance(30s);
  BOOST_TEST(complete(in_flight) == 42);
  proxy->attach_functor([](const caf::error&) {});
  world.advance(30s);
  BOOST_TEST(metrics(0).relayed_connections == 1U);
  BOOST_TEST(metrics(0).relayed_connections_opened == 1U);
  expect_no_loss();
}

/// The variants stop the close handshake at each end, before, during and after it.
BOOST_AUTO_TEST_CASE(loses_nothing_if_messages_or_a_direct_connection_come_while_it_closes) {
  for (unsigned variant = 0; variant < 16; ++variant) {
    BOOST_TEST_CONTEXT("variant " << variant) {
      relay_cluster closing;
      closing.start_relayed();
      closing.world.advance(18s + 1s * static_cast<int>(variant / 4));
      closing.world.wires->stalled = {closing.id(variant & 1U)};
      closing.world.advance(1500ms);
      if ((variant & 2U) != 0)
        closing.connect_directly();
      closing.send_numbers(100ms);
      closing.world.wires->go_on();
      closing.send_numbers(3s);
      closing.expect_no_loss();
    }
  }
}

BOOST_AUTO_TEST_CASE(reports_an_exit_if_a_direct_connection_overtakes_the_close_handshake) {
  for (const auto unused_for : {18s, 19s, 20s, 21s}) {
    relay_cluster closing;
    auto& wires = *closing.world.wires;
    closing.start_relayed();
    closing.world.advance(unused_for);
    wires.stalled = {closing.id(1)};
    closing.world.advance(1500ms);
    const auto reason = std::make_shared<caf::error>();
    closing.proxy->attach_functor([reason](const caf::error& exit) { *reason = exit; });
    wires.stalled.insert(closing.id(2));
    auto from_relay = std::exchange(wires.held, {});
    closing.connect_directly();
    for (const auto& deliver : std::exchange(wires.held, std::move(from_relay)))
      deliver();
    compat::send_exit(closing.server, caf::exit_reason::user_shutdown);
    closing.world.settle();
    wires.go_on();
    closing.world.advance(3s);
    BOOST_TEST((*reason == caf::exit_reason::user_shutdown), unused_for.count());
  }
}

BOOST_AUTO_TEST_CASE(finds_the_only_bridge_under_load_and_again_after_closing) {
  relay_cluster bridged{14};
  for (std::size_t other = 1; other < 13; ++other)
    bridged.break_link(0, other);
  BOOST_REQUIRE(bridged.time_to_success() < 30s);
  bridged.world.advance(60s);
  BOOST_REQUIRE(!bridged.is_connected(0, 13));
  const auto response = bridged[0].ask<int>(bridged.proxy, 1);
  bridged.world.advance(3s);
  BOOST_TEST(response.value() == 2);
}

BOOST_AUTO_TEST_CASE(fails_in_flight_requests_on_both_ends_when_a_hop_closes) {
  start_relayed();
  for (const std::size_t end : {0U, 1U}) {
    const auto in_flight = nodes[0]->ask<int>(proxy, caf::get_atom{});
    world.wires->cut(id(end), id(2));
    world.settle();
    BOOST_TEST(in_flight.arrived());
    BOOST_TEST(in_flight.code() != errc::none);
    BOOST_TEST(metrics(0).relayed_connections + metrics(1).relayed_connections == 0U);
    BOOST_TEST(metrics(2).relay_circuits == 0U);
    BOOST_TEST(time_to_success() <= 5s);
  }
}

BOOST_FIXTURE_TEST_CASE(replaces_a_relay_that_goes_silent, four_relay_nodes) {
  const auto relay = start_relayed();
  world.wires->silent = world.wires->unreachable = {id(relay)};
  BOOST_TEST(time_to_success() <= 7s);
  send_numbers(15s);
  expect_all_numbers_in_order();
}

BOOST_FIXTURE_TEST_CASE(moves_to_another_relay_before_the_first_one_leaves, four_relay_nodes) {
  const auto relay = start_relayed();
  const auto in_flight = nodes[0]->ask<int>(proxy, caf::get_atom{});
  const auto stopped = nodes[relay]->stop();
  send_numbers(5s);
  BOOST_TEST(stopped.code() == errc::none);
  expect_all_numbers_in_order();
  BOOST_TEST(complete(in_flight) == 42);
  BOOST_TEST(metrics(0).relayed_connections > 0U); // Both ends may have opened one.
  BOOST_TEST(metrics(relay == 2 ? 3 : 2).relay_circuits == metrics(0).relayed_connections);
}

BOOST_AUTO_TEST_CASE(lets_the_only_relay_leave) {
  start_relayed();
  const auto in_flight = nodes[0]->ask<int>(proxy, caf::get_atom{});
  const auto stopped = nodes[2]->stop();
  world.advance(2s);
  BOOST_TEST(stopped.code() == errc::none);
  BOOST_TEST(in_flight.arrived());
}

BOOST_AUTO_TEST_CASE(lets_an_end_answer_before_it_leaves) {
  start_relayed();
  const auto in_flight = nodes[0]->ask<int>(proxy, caf::get_atom{});
  const auto stopped = nodes[1]->stop();
  world.advance(1s);
  BOOST_TEST(!stopped.arrived());
  BOOST_TEST(complete(in_flight) == 42);
  world.advance(1s);
  BOOST_TEST(stopped.code() == errc::none);
  BOOST_TEST(metrics(2).relay_circuits == 0U);
}

BOOST_AUTO_TEST_CASE(reports_the_exit_of_an_actor_after_its_last_response) {
  start_relayed();
  const auto reason = std::make_shared<caf::error>();
  proxy->attach_functor([reason](const caf::error& exit) { *reason = exit; });
  const auto in_flight = nodes[0]->ask<int>(proxy, caf::get_atom{});
  compat::tell(server, caf::ok_atom{});
  compat::send_exit(server, caf::exit_reason::user_shutdown);
  world.settle();
  BOOST_TEST(in_flight.value() == 42);
  BOOST_TEST((*reason == caf::exit_reason::user_shutdown));
}

BOOST_AUTO_TEST_CASE(carries_messages_up_to_the_configured_size) {
  for (const std::int64_t limit : {1024, 4 << 20}) {
    relay_cluster limited{3, {{"actors-message-bytes-max", caf::config_value{limit}}}};
    limited.start_relayed();
    const auto text = patterned_text(static_cast<std::size_t>(limit) - 32);
    BOOST_TEST((limited[0].ask<std::string>(limited.proxy, text).value() == text));
    BOOST_TEST(limited[0].ask<std::string>(limited.proxy, text + text).code()
               == errc::limit_reached);
    BOOST_TEST(limited.metrics(0).connections_lost == 0U);
  }
}

BOOST_AUTO_TEST_CASE(limits_what_the_sender_and_the_relay_buffer) {
  relay_cluster small{3, {{"network-bytes-max", caf::config_value{std::int64_t{1} << 20}}}};
  small.start_relayed();
  small.world.advance(3s); // The pings of the ends are acknowledged.
  small.world.wires->stalled = {small.id(1)};
  const auto text = patterned_text(50'000);
  std::size_t refused = 0;
  for (int i = 0; i < 20; ++i)
    refused += small[0].ask<std::string>(small.proxy, text).code() == errc::limit_reached ? 1U : 0U;
  BOOST_TEST(refused == 14U);
  BOOST_TEST(small.metrics(2).relay_bytes_in_flight == 64U << 10U);
  small.world.wires->go_on();
  small.world.settle();
  BOOST_TEST(small.texts.size() == 20 - refused);
}

BOOST_FIXTURE_TEST_CASE(refuses_a_false_origin_and_another_incarnation, four_relay_nodes) {
  const auto relay = start_relayed();
  const std::size_t other = relay == 2 ? 3 : 2;
  link(other, relay)->demand_connection();
  world.settle();
  auto later = member(1);
  ++later.incarnation;
  const relay_frame open{relay_frame_type::open, 7, relay_payload_bytes_max};
  inject(other, relay, open, route(member(0), member(1)));
  inject(0, relay, open, route(member(0), member(0)));
  inject(0, relay, open, route(member(0), later));
  inject(0, relay, open, {'x'});
  BOOST_TEST(metrics(relay).relay_circuits == 1U);
  inject(0, relay, open, route(member(0), member(1)));
  BOOST_TEST(metrics(relay).relay_circuits == 2U);
  world.advance(6s);
  BOOST_TEST(metrics(relay).relay_circuits == 1U, "an attempt without a commit expires");
  BOOST_TEST(metrics(0).connections_lost == 0U);
}

BOOST_AUTO_TEST_CASE(connects_nodes_that_sign) {
  const temporary_folder folder;
  relay_cluster pinned{folder};
  pinned.start_relayed();
  pinned.send_numbers(2s);
  pinned.expect_all_numbers_in_order();
  BOOST_TEST(pinned.link(0, 1)->first_stream()->is_trusted());
}

BOOST_AUTO_TEST_CASE(refuses_an_end_without_its_pinned_key) {
  for (const std::size_t end : {0U, 1U}) {
    const temporary_folder folder;
    relay_cluster pinned{folder};
    pinned.router(end).use_credentials({config{}.cluster_name, nullptr, nullptr},
                                       [](const node_id&) { return authority{}; });
    pinned.break_link(0, 1);
    const auto response = pinned[0].ask<int>(pinned.proxy, 1);
    pinned.world.advance(6s);
    BOOST_TEST(response.code() == errc::unreachable);
    BOOST_TEST(pinned.numbers.empty());
    BOOST_TEST(pinned.metrics(1 - end).messages_refused > 0U);
  }
}

BOOST_AUTO_TEST_CASE(closes_when_the_relay_inserts_a_frame) {
  start_relayed();
  using enum relay_frame_type;
  for (const auto type : {heartbeat, data, credit, drain, fail_over, handshake}) {
    const auto stream = router(1).streams().at(0);
    const auto refused = metrics(1).messages_refused;
    inject(2, 1, {type, stream->cfg().circuit}, std::vector<char>(relay_tag_bytes));
    BOOST_TEST((stream->current_state() == relayed_stream::state::closed));
    BOOST_TEST(metrics(1).messages_refused == refused + 1);
    BOOST_TEST(time_to_success() <= 5s);
    world.advance(1s);
  }
}

BOOST_AUTO_TEST_CASE(lets_no_relay_close_a_direct_connection) {
  link(2, 1)->demand_connection();
  const auto in_flight = nodes[0]->ask<int>(proxy, caf::get_atom{});
  inject(2, 1, {relay_frame_type::offer, 7, relay_payload_bytes_max}, route(member(0), member(1)));
  BOOST_REQUIRE(router(1).streams().size() == 1U);
  inject(2, 1, {relay_frame_type::fail_over, 7});
  BOOST_TEST(complete(in_flight) == 42);
  BOOST_TEST(metrics(1).connections_lost == 0U);
}

BOOST_AUTO_TEST_CASE(believes_only_the_peer_that_it_leaves) {
  link(2, 0)->demand_connection();
  link(2, 1)->demand_connection();
  world.settle();
  break_link(0, 1);
  world.wires->stalled = {id(1)};
  const auto response = nodes[0]->ask<int>(proxy, 1);
  BOOST_REQUIRE(world.advance_until([&] { return !router(0).streams().empty(); }, 3s));
  inject(2, 0,
         {relay_frame_type::close, router(0).streams().at(0)->cfg().circuit,
          static_cast<std::uint64_t>(errc::already_stopped)});
  world.wires->go_on();
  world.advance(3s);
  BOOST_TEST(response.value() == 2);
}

BOOST_AUTO_TEST_CASE(limits_the_unfinished_handshakes_of_a_relay) {
  link(2, 1)->demand_connection();
  world.settle();
  for (std::uint64_t circuit = 1; circuit <= relay_router::handshakes_per_hop_max + 1; ++circuit)
    inject(2, 1, {relay_frame_type::offer, circuit, relay_payload_bytes_max},
           route(member(0), member(1)));
  BOOST_TEST(router(1).streams().size() == relay_router::handshakes_per_hop_max);
  BOOST_TEST(metrics(1).messages_refused == 1U);
  world.advance(6s);
  BOOST_TEST(router(1).streams().empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
