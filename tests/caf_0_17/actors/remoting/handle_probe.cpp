// Only real handles are rewritten, whatever data stands beside the id of a node.
#include "actors/caf_0_17/remoting/links/handle_probe.hpp"

#include <cstdint>
#include <map>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/meta/load_callback.hpp>

#include "actors/cluster/serialization/node_identity.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// Errors inside of a `serialize` function do not reach the serializer.
struct old_style_reply {
  caf::actor target;
};

template <class Processor>
void serialize(Processor& processor, old_style_reply& x, unsigned) {
  processor& x.target;
}

struct stamped {
  std::uint64_t sequence = 0;
  caf::node_id origin{};
  std::map<caf::node_id, std::uint64_t> clock{};
  std::vector<caf::actor> handles{};
  old_style_reply reply{};
  caf::message nested{};
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, stamped& x) {
  // A temporary is on the stack, like the id in a handle.
  auto sequence = x.sequence;
  const auto restore = [&] {
    x.sequence = sequence;
    return caf::error{};
  };
  return f(sequence, x.origin, x.nested, x.clock, x.handles, x.reply,
           caf::meta::load_callback(restore));
}

/// It rejects the node id that the probe puts in.
struct validated {
  std::uint64_t sequence = 0;
  caf::node_id origin;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, validated& x) {
  return f(x.sequence, x.origin, caf::meta::load_callback([&x] {
             const bool is_member = x.origin == caf_node_of("a") || x.origin == caf_node_of("b");
             return is_member ? caf::error{} : caf::sec::invalid_argument;
           }));
}

struct assignment {
  caf::actor worker;
  caf::node_id node;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, assignment& x) {
  return f(x.worker, x.node, caf::meta::load_callback([&x] {
             return x.worker && x.worker->node() == x.node ? caf::error{}
                                                           : caf::sec::invalid_argument;
           }));
}

/// Only node b can load it.
struct catalog_entry {
  int number = 0;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, catalog_entry& x) {
  return f(x.number, caf::meta::load_callback([&f] {
             const bool has_catalog = caf::context_of(&f)->system().node() == caf_node_of("b");
             return has_catalog ? caf::error{} : caf::sec::invalid_argument;
           }));
}

struct probing_nodes : started_nodes {
  probing_nodes() : started_nodes(0) {
    world.configure = [](caf::actor_system_config& cfg) {
      cfg.add_message_type<stamped>("stamped").add_message_type<validated>("validated");
      cfg.add_message_type<std::vector<assignment>>("assignments");
      cfg.add_message_type<catalog_entry>("catalog_entry");
    };
    for (int count = 0; count < 2; ++count)
      add({{"actors-enabled", caf::config_value{true}}});
    local = counter.in(*nodes[0]);
    server = spawn_role(nodes[1]->sys(), [this](caf::event_based_actor* self) {
      self->set_default_handler([this](caf::scheduled_actor*, caf::message_view& message) {
        received = message.move_content_to_message();
        return caf::result<caf::message>{received};
      });
      return caf::behavior{[](caf::ok_atom) {}};
    });
    BOOST_REQUIRE(facade(1).publish("server", server).has_value());
    BOOST_REQUIRE(world.advance_until([&] { return facade(0).find("server").has_value(); }));
  }
  ~probing_nodes() {
    received = {};
    kill(world, local);
    kill(world, server);
  }

  template <class Value>
  Value round_trip(const Value& value) {
    return nodes[0]->ask<Value>(facade(0).find("server").value(), value).value();
  }

  counting_actor counter;
  caf::actor local;
  caf::actor server;
  caf::message received;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(handle_probe, probing_nodes)

BOOST_AUTO_TEST_CASE(data_that_looks_like_a_handle_arrives_unchanged_beside_real_handles) {
  const auto id = local->id();
  const auto node = local->node();
  const std::map<caf::node_id, std::uint64_t> clock{{{}, id}, {node, server->id()}};
  const stamped sent{id, node, clock, {local, local}, {local}, caf::make_message(id, node, local)};
  const auto returned = round_trip(sent);
  for (const auto* value : {&received.get_as<stamped>(0), &returned}) {
    BOOST_TEST(value->sequence == id);
    BOOST_TEST((value->origin == node && value->clock == clock));
    BOOST_TEST(value->nested.get_as<std::uint64_t>(0) == id);
    BOOST_TEST(value->handles == (std::vector{value->reply.target, value->reply.target}));
    BOOST_TEST(value->nested.get_as<caf::actor>(2) == value->reply.target);
  }
  BOOST_TEST(returned.reply.target == local);
  BOOST_TEST(nodes[1]->ask<int>(received.get_as<stamped>(0).reply.target, 1).value() == 2);
}

BOOST_AUTO_TEST_CASE(the_number_of_a_proxy_arrives_unchanged_at_its_node) {
  const auto proxy = facade(0).find("server").value();
  BOOST_TEST(round_trip(validated{proxy->id(), proxy->node()}).sequence == proxy->id());
  BOOST_TEST(received.get_as<validated>(0).sequence == proxy->id());
}

BOOST_AUTO_TEST_CASE(handles_behind_a_value_that_rejects_the_probe_are_found) {
  const validated data{local->id(), local->node()};
  const auto returned = round_trip(stamped{.nested = caf::make_message(data, data, local)});
  for (const auto* value : {&received.get_as<stamped>(0), &returned})
    BOOST_TEST(value->nested.get_as<validated>(1).sequence == local->id());
  BOOST_TEST(returned.nested.get_as<caf::actor>(2) == local);
}

BOOST_AUTO_TEST_CASE(handles_whose_load_callback_rejects_a_trial_proxy_arrive) {
  const auto proxy = facade(0).find("server").value();
  const assignment here{local, local->node()};
  const assignment there{proxy, proxy->node()};
  const auto returned = round_trip(std::vector{here, there, here, there});
  BOOST_TEST((returned.at(2).worker == local && returned.at(3).worker == proxy));
  BOOST_TEST(received.get_as<std::vector<assignment>>(0).at(3).worker == server);
}

BOOST_AUTO_TEST_CASE(a_handle_behind_a_value_that_only_its_receiver_can_load_arrives) {
  caf::anon_send(facade(0).find("server").value(), catalog_entry{1}, local);
  BOOST_REQUIRE(world.advance_until([&] { return received.size() == 2; }));
  BOOST_TEST(nodes[1]->ask<int>(received.get_as<caf::actor>(1), 1).value() == 2);
}

BOOST_AUTO_TEST_CASE(data_behind_a_value_that_only_its_receiver_can_load_arrives_unchanged) {
  const auto id = local->id();
  const validated data{id, local->node()};
  caf::anon_send(facade(0).find("server").value(), catalog_entry{1},
                 stamped{id, local->node(), {}, {local}, {local}, caf::make_message(data, local)});
  BOOST_REQUIRE(world.advance_until([&] { return received.size() == 2; }));
  const auto& value = received.get_as<stamped>(1);
  BOOST_TEST(value.sequence == id);
  BOOST_TEST(value.nested.get_as<validated>(0).sequence == id);
  for (const auto& handle :
       {value.handles.at(0), value.reply.target, value.nested.get_as<caf::actor>(1)})
    BOOST_TEST(nodes[1]->ask<int>(handle, 1).value() >= 2);
}

BOOST_AUTO_TEST_CASE(handles_beyond_the_limit_share_one_trial_proxy) {
  constexpr auto limit = caf_gossip::handle_probe::trial_proxies_max;
  caf_gossip::handle_probe probe{nodes[0]->sys()};
  const auto remote = caf_node_of("b");
  auto& proxies = *probe.unit().proxy_registry_ptr();
  for (caf::actor_id number = 1; number <= limit + 1; ++number)
    (void)proxies.get_or_put(remote, number);
  BOOST_TEST(proxies.get(remote, limit)->id() == limit);
  BOOST_TEST(proxies.get(remote, limit + 1)->id() == limit);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
