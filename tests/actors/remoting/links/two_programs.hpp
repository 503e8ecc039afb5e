/// Two nodes whose message types may differ. Node "a" sends to a server on node "b".
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system_config.hpp>

#include "actors/cluster/serialization/content_bytes.hpp"
#include "actors/cluster/serialization/node_identity.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/caf_error.hpp"
#include "seam/errors.hpp"
#include "seam/messages.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/conditional_stores.hpp"

namespace caf_gossip::test {

struct two_programs : started_nodes {
  using registration = std::function<void(caf::actor_system_config&)>;

  two_programs() : started_nodes(0) {}
  ~two_programs() { kill(world, server); }

  /// The server responds to `get_atom` with `response`, and counts all other messages.
  void start(const registration& on_client, const registration& on_server,
             const caf::message& response = {}) {
    for (const auto& registered : {on_client, on_server}) {
      world.configure = registered;
      add({{"actors-enabled", caf::config_value{true}}});
    }
    server = spawn_role(nodes[1]->sys(), [this, response](caf::event_based_actor* self) {
      compat::set_default_handler(
          *self, [this](caf::scheduled_actor*, auto&) { return caf::make_message(++received); });
      return caf::behavior{[response](caf::get_atom) { return response; }};
    });
    BOOST_REQUIRE(facade(1).publish("server", server).has_value());
    BOOST_REQUIRE(world.advance_until([&] { return facade(0).find("server").has_value(); }));
  }

  caf::actor remote() { return facade(0).find("server").value(); }

  /// Returns the error text, as a program would print it.
  std::string failure_of(const caf::message& request) {
    caf::error failure;
    spawn_role(nodes[0]->sys(), [&](caf::event_based_actor* self) {
      compat::request(self, remote(), caf::infinite, request)
          .then([](int) {}, [&](const caf::error& reason) { failure = reason; });
    });
    world.advance(100ms);
    was_delivered = !not_delivered(failure);
    return failure ? compat::render(nodes[0]->sys(), failure) : "";
  }

  template <class... Values>
  std::string request(const Values&... values) {
    return failure_of(caf::make_message(values...));
  }

  /// Sends the value alone, and within a nested message. `reason` begins with its type.
  void check_refusal(const caf::message& value, const std::string& reason) {
    for (const auto& text : {failure_of(value), request(1, value)}) {
      BOOST_TEST(mentions(text, "node 'b' cannot deserialize type " + reason), text);
      BOOST_TEST(mentions(text, std::string{compat::registration_name}), text);
    }
    BOOST_TEST(!was_delivered);
    BOOST_TEST(received == 0);
    BOOST_TEST(request(1) == "", "the connection still works");
  }

  /// Delivers a one-way message as a node of 7245f65 sends it.
  caf::error receive_without_fingerprint(const caf::message& content) {
    std::vector<char> bytes;
    BOOST_REQUIRE(!nodes[0]->services().directory()->wire()->encode(content, bytes));
    return receive(bytes);
  }

  caf::error receive(const std::vector<char>& bytes) {
    auto& receiver = *nodes[1]->services().directory()->wire();
    wire::letter envelope{wire::letter_kind::message,
                          receiver.exposed().give(caf::actor_cast<caf::strong_actor_ptr>(server))};
    envelope.content = {reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()};
    envelope.bytes = bytes.size();
    compat::scheduler_unit unit{&nodes[1]->sys()};
    message_receiver::route_cache routes;
    auto failure = receiver.receive(envelope, receiver.peer_of(caf_node_of("a")), unit, routes);
    world.settle();
    return failure;
  }

  /// Returns content with the types in `names`, such as "+@i32", and so many zero bytes.
  static std::vector<char> content_of_types(const std::string& names, std::size_t value_bytes) {
    std::vector<char> bytes;
    content_output{bytes, content_use::message, SIZE_MAX}.put_type_names("@<>" + names);
    bytes.resize(bytes.size() + value_bytes);
    return bytes;
  }

  static bool has_logged(const recorder& events, const std::string& part) {
    return std::ranges::any_of(events.told<gossip_input_refused>(),
                               [&](const auto& event) { return mentions(event.reason, part); });
  }

  caf::actor server;
  int received = 0;
  bool was_delivered = true;
};

} // namespace caf_gossip::test
