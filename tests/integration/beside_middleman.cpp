// CAF's middleman beside the cluster, over sockets.
#include <chrono>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/io/middleman.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>

#include "caf_gossip/entities.hpp"
#include "seam/errors.hpp"
#include "seam/sending.hpp"
#include "test_seam/middleman.hpp"
#include "tests/integration/host.hpp"

namespace caf_gossip::test {

namespace {

options member_of(const std::string& cluster_name, const std::string& id) {
  return {{"cluster-name", caf::config_value{cluster_name}}, {"node-id", caf::config_value{id}}};
}

/// Responds to a number with its label, and to a handle with that handle.
caf::behavior labeled(caf::event_based_actor*, const std::string& label) {
  return {[label](int) { return label; }, [](const caf::actor& handle) { return handle; }};
}

template <class Result, class Argument>
Result response_of(caf::actor_system& sys, const caf::actor& target, const Argument& argument) {
  Result response{};
  const caf::scoped_actor self{sys, true};
  compat::request(self, target, patience, argument)
      .receive([&](const Result& value) { response = value; },
               [&](const caf::error& reason) { BOOST_ERROR(compat::render(sys, reason)); });
  return response;
}

caf::actor through_middleman(caf::actor_system& client, caf::actor_system& server,
                             const caf::actor& target) {
  const auto port = server.middleman().publish(target, 0, "127.0.0.1");
  BOOST_REQUIRE(static_cast<bool>(port));
  return client.middleman().remote_actor("127.0.0.1", *port).value();
}

} // namespace

BOOST_AUTO_TEST_SUITE(beside_middleman)

BOOST_AUTO_TEST_CASE(a_gateway_returns_the_responses_of_other_members) {
  host gateway{member_of("east", "gateway"), true, load_middleman};
  BOOST_REQUIRE(gateway.facade().start().has_value());
  auto settings = member_of("east", "backend");
  settings.emplace_back("seeds", list({gateway.address()}));
  host backend{settings, true};
  BOOST_REQUIRE(backend.facade().start().has_value());
  const auto worker = backend.sys().spawn<caf::hidden>(labeled, "backend");
  BOOST_REQUIRE(backend.facade().publish("worker", worker).has_value());
  const auto proxy = gateway.facade().await("worker", patience).value();

  caf::actor_system_config cfg;
  load_middleman(cfg);
  caf::actor_system outside{cfg};
  const auto router =
      through_middleman(outside, gateway.sys(), gateway.facade().router("worker").value());
  BOOST_TEST(response_of<std::string>(outside, router, 1) == "backend");

  // The gateway's own handles work too, although its node id has a scope.
  const auto local = gateway.sys().spawn<caf::hidden>(labeled, "gateway");
  BOOST_TEST(response_of<caf::actor>(gateway.sys(), proxy, local) == local);
  caf::anon_send_exit(local, caf::exit_reason::user_shutdown);
  caf::anon_send_exit(worker, caf::exit_reason::user_shutdown);
}

// CAF's registry then has the last handles of these actors.
BOOST_AUTO_TEST_CASE(a_system_ends_while_the_middleman_publishes_actors_of_the_module) {
  host gateway{member_of("east", "gateway"), true, load_middleman};
  auto node = gateway.facade();
  BOOST_REQUIRE(node.start().has_value());
  for (const auto& actor :
       {node.router("worker").value(), node.router("worker", route::idle{}).value(),
        node.entities<std::string>("cart").value()})
    BOOST_TEST(static_cast<bool>(gateway.sys().middleman().publish(actor, 0, "127.0.0.1")));
  BOOST_TEST(gateway.end() < patience);
}

BOOST_AUTO_TEST_CASE(members_of_two_clusters_may_have_the_same_id) {
  host east{member_of("east", "app-0"), true, load_middleman};
  host west{member_of("west", "app-0"), true, load_middleman};
  BOOST_REQUIRE(east.sys().node() != west.sys().node());
  const auto server = west.sys().spawn<caf::hidden>(labeled, "west");
  BOOST_TEST(
      response_of<std::string>(east.sys(), through_middleman(east.sys(), west.sys(), server), 1)
      == "west");
  caf::anon_send_exit(server, caf::exit_reason::user_shutdown);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
