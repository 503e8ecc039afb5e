// Message types that are unregistered, or that differ between two nodes.
#include "actors/links/message_types.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <type_traits>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_execution_unit.hpp>
#include <caf/sec.hpp>
#include <caf/send.hpp>

#include "actors/directory/actor_directory.hpp"
#include "actors/links/fingerprint.hpp"
#include "actors/links/node_identity.hpp"
#include "actors/links/remoting.hpp"
#include "caf_gossip/caf_error.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/conditional_stores.hpp"

namespace shop {

template <class First, class Second>
struct order {
  First first{1};
  Second second{2};
};

template <class Inspector, class First, class Second>
typename Inspector::result_type inspect(Inspector& f, order<First, Second>& x) {
  return f(x.first, x.second);
}

/// It has the bytes of `order<std::int32_t, std::int64_t>`, but reads them as other types.
struct unsigned_order : order<std::int32_t, std::int64_t> {};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, unsigned_order& x) {
  if constexpr (Inspector::writes_state) {
    std::uint32_t ignored = 0;
    return f(ignored, x.second);
  } else {
    return f(x.first, x.second);
  }
}

} // namespace shop

namespace caf_gossip::test {

namespace {

using first_order = shop::order<std::int32_t, std::int64_t>;
/// Has as many bytes, so only the fingerprint shows the difference.
using swapped_order = shop::order<std::int64_t, std::int32_t>;
using longer_order = shop::order<std::int64_t, std::int64_t>;
using shorter_order = shop::order<std::int32_t, std::int32_t>;

/// Node "a" has `first_order` as "order", and node "b" has a server.
struct two_programs : started_nodes {
  two_programs() : started_nodes(0) {}
  ~two_programs() { kill(world, server); }

  /// With `void` the server's node has no "order".
  template <class ServerOrder>
  void start() {
    const settings options{{"actors-enabled", caf::config_value{true}}};
    world.configure = [](auto& cfg) { cfg.template add_message_type<first_order>("order"); };
    add(options);
    world.configure = nullptr;
    if constexpr (!std::is_void_v<ServerOrder>)
      world.configure = [](auto& cfg) { cfg.template add_message_type<ServerOrder>("order"); };
    add(options);
    using response = std::conditional_t<std::is_void_v<ServerOrder>, first_order, ServerOrder>;
    server = spawn_role(nodes[1]->sys(), [this](caf::event_based_actor* self) {
      self->set_default_handler([this](caf::scheduled_actor*, caf::message_view&) {
        return caf::result<caf::message>{caf::make_message(++received)};
      });
      return caf::behavior{[](caf::get_atom) { return response{}; }};
    });
    BOOST_REQUIRE(facade(1).publish("server", server).has_value());
    BOOST_REQUIRE(world.advance_until([&] { return facade(0).find("server").has_value(); }));
  }

  caf::actor remote() { return facade(0).find("server").value(); }

  /// Returns the error text, as a program would print it.
  std::string failure_of(const caf::message& request) {
    caf::error failure;
    spawn_role(nodes[0]->sys(), [&](caf::event_based_actor* self) {
      self->request(remote(), caf::infinite, request)
          .then([](int) {}, [&](const caf::error& reason) { failure = reason; });
    });
    world.advance(100ms);
    was_delivered = !not_delivered(failure);
    return failure ? nodes[0]->sys().render(failure) : "";
  }

  template <class... Values>
  std::string request(const Values&... values) {
    return failure_of(caf::make_message(values...));
  }

  /// Sends the order alone, and within a nested message.
  void check_refusal(const std::string& reason) {
    for (const auto& text :
         {request(first_order{}), request(1, caf::make_message(first_order{}))}) {
      BOOST_TEST(
          mentions(text, "node 'b' cannot deserialize type 'order' from node 'a': " + reason),
          text);
      BOOST_TEST(mentions(text, "add_message_type"), text);
    }
    BOOST_TEST(!was_delivered);
    BOOST_TEST(received == 0);
    BOOST_TEST(request(1) == "", "the connection still works");
  }

  /// Delivers a one-way message as a node of 7245f65 sends it.
  caf::error receive_without_fingerprint(const caf::message& content) {
    auto& receiver = *nodes[1]->owner().directory()->wire();
    std::vector<char> bytes;
    BOOST_REQUIRE(!nodes[0]->owner().directory()->wire()->encode(content, bytes));
    wire::letter envelope{wire::letter_kind::message,
                          receiver.exposed().give(caf::actor_cast<caf::strong_actor_ptr>(server))};
    envelope.content = {reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()};
    envelope.bytes = bytes.size();
    caf::scoped_execution_unit unit{&nodes[1]->sys()};
    message_receiver::route_cache routes;
    auto failure = receiver.receive(envelope, receiver.peer_of(caf_node_of("a")), unit, routes);
    world.settle();
    return failure;
  }

  static bool has_logged(const recorder& events, const std::string& part) {
    return std::ranges::any_of(events.told<gossip_input_refused>(),
                               [&](const auto& event) { return mentions(event.reason, part); });
  }

  caf::actor server;
  int received = 0;
  bool was_delivered = true;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(message_types, two_programs)

BOOST_AUTO_TEST_CASE(that_are_equal_arrive_with_and_without_a_fingerprint) {
  start<first_order>();
  const auto nested = caf::make_message(first_order{}, caf::make_message(1.0, first_order{}), true);
  BOOST_TEST(failure_of(nested) == "");
  BOOST_TEST(!receive_without_fingerprint(nested));
  BOOST_TEST(received == 2);
}

BOOST_AUTO_TEST_CASE(that_read_another_type_than_they_write_arrive) {
  start<shop::unsigned_order>();
  BOOST_TEST(request(first_order{}) == "");
}

BOOST_AUTO_TEST_CASE(with_swapped_fields_are_not_misread) {
  start<swapped_order>();
  check_refusal("its fields differ");
}

BOOST_AUTO_TEST_CASE(that_are_longer_at_the_receiver_are_named) {
  start<longer_order>();
  check_refusal("its fields differ");
}

BOOST_AUTO_TEST_CASE(that_are_shorter_at_the_receiver_are_named_also_without_a_fingerprint) {
  start<shorter_order>();
  check_refusal("its fields differ");
  const auto text = from_caf(receive_without_fingerprint(caf::make_message(first_order{}))).text;
  BOOST_TEST(mentions(text, "type 'order' from node 'a': the bytes do not fit"), text);
}

BOOST_AUTO_TEST_CASE(that_the_receiver_has_not_registered_are_named) {
  start<void>();
  check_refusal("it is not registered");
}

BOOST_AUTO_TEST_CASE(that_the_sender_has_not_registered_are_named_as_in_the_source) {
  start<first_order>();
  for (const auto& text :
       {request(shorter_order{}), request(1, caf::make_message(shorter_order{}))})
    BOOST_TEST(mentions(text, "node 'a' cannot serialize type 'shop::order<int, int>'; register"),
               text);
  BOOST_TEST(!was_delivered);
  const auto events = nodes[0]->subscribed();
  caf::anon_send(remote(), shorter_order{});
  world.advance(2s);
  BOOST_TEST(has_logged(events, "lost: node 'a' cannot serialize type 'shop::order<int, int>'"));
}

// CAF writes nothing for the context of this error, and does not tell.
BOOST_AUTO_TEST_CASE(that_are_unregistered_deep_inside_a_value_are_not_delivered) {
  start<first_order>();
  const auto text = request(1, caf::make_error(caf::sec::runtime_error, shorter_order{}));
  BOOST_TEST(mentions(text, "regist"), text);
  BOOST_TEST(received == 0);
}

BOOST_AUTO_TEST_CASE(that_differ_in_a_response_fail_the_request) {
  start<swapped_order>();
  const auto text = request(caf::get_atom::value);
  BOOST_TEST(mentions(text, "node 'a' cannot deserialize type 'order' from node 'b'"), text);
  BOOST_TEST(was_delivered);
}

BOOST_AUTO_TEST_CASE(that_are_unregistered_in_a_response_fail_the_request) {
  start<void>();
  const auto text = request(caf::get_atom::value);
  BOOST_TEST(mentions(text, "node 'b' cannot serialize type 'shop::order<int, long"), text);
  BOOST_TEST(was_delivered);
}

BOOST_AUTO_TEST_CASE(that_differ_in_a_one_way_message_are_logged_on_both_nodes) {
  start<swapped_order>();
  const std::vector logs{nodes[0]->subscribed(), nodes[1]->subscribed()};
  caf::anon_send(remote(), first_order{});
  world.advance(2s);
  for (const auto& events : logs)
    BOOST_TEST(has_logged(events, "node 'b' cannot deserialize type 'order' from node 'a'"));
  BOOST_TEST(received == 0);
}

BOOST_AUTO_TEST_CASE(are_named_up_to_a_limit) {
  const std::string long_name(1000, 'x');
  world.configure = [&](caf::actor_system_config& cfg) {
    cfg.add_message_type<first_order>("1" + long_name)
        .add_message_type<swapped_order>("2" + long_name);
    cfg.add_message_type<longer_order>("3" + long_name)
        .add_message_type<shorter_order>("4" + long_name);
  };
  caf_gossip::message_types types{add().sys(), long_name};
  caf_gossip::message_types::trace trace{types};
  for (const auto* number : {"1", "1", "2", "3", "4"})
    trace.add("@<>+" + (number + long_name));
  trace.set_fingerprint(1);
  const auto text = from_caf(trace.explain({}, fingerprint_builder{}.value(), long_name)).text;
  BOOST_TEST((mentions(text, "or '3x") && mentions(text, "or another from")), text);
  BOOST_TEST(text.size() < 990U, "it must fit into the notice about lost messages");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
