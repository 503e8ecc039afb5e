// Routers and singletons with typed handles.
#include <cstddef>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "caf_gossip/cluster.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

using scaler = caf::typed_actor<compat::signature<int, int>>;
using wide_scaler =
    caf::typed_actor<compat::signature<int, int>, compat::signature<caf::get_atom, int>>;

wide_scaler spawn_scaler(caf::actor_system& sys) {
  const auto make = [](wide_scaler::pointer, int factor) -> wide_scaler::behavior_type {
    return {[factor](int number) { return factor * number; },
            [factor](caf::get_atom) { return factor; }};
  };
  return sys.spawn<caf::hidden>(make, 10);
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(typed_routing, reaching_nodes)

BOOST_AUTO_TEST_CASE(a_router_skips_actors_with_another_interface) {
  counting_actor untyped;
  BOOST_REQUIRE(facade(1).publish("worker", untyped.in(*nodes[1])).has_value());
  BOOST_REQUIRE(facade(1).publish("worker", spawn_scaler(nodes[1]->sys())).has_value());
  world.advance(1s);
  for (std::size_t node = 0; node < 2; ++node)
    for (const auto& workers : {facade(node).router<scaler>("worker", {}),
                                facade(node).router<scaler>("worker", route::idle{}),
                                facade(node).router<scaler>("worker", route::broadcast{}),
                                facade(node).router<scaler>("worker", prefer_zone{})}) {
      BOOST_TEST((workers.value()->message_types() == interface_of<scaler>(nodes[node]->sys())));
      for (int number = 0; number < 3; ++number)
        BOOST_TEST(nodes[node]->ask<int>(*workers, number).value() == 10 * number);
    }
  BOOST_TEST(untyped.numbers.empty());
}

BOOST_AUTO_TEST_CASE(a_router_reports_that_no_actor_has_its_interface) {
  const auto routed = nodes[0]->ask<int>(facade(0).router<scaler>("worker").value(), 1);
  const auto queued =
      nodes[0]->ask<int>(facade(0).router<scaler>("worker", route::idle{}).value(), 1);
  counting_actor untyped;
  BOOST_REQUIRE(facade(1).publish("worker", untyped.in(*nodes[1])).has_value());
  world.advance(6s);
  BOOST_TEST(routed.code() == errc::wrong_interface);
  BOOST_TEST(queued.text().find("with the router's interface") != std::string::npos);
  BOOST_TEST(facade(0).router<scaler>("worker").error().code == errc::wrong_interface);
}

BOOST_AUTO_TEST_CASE(a_singleton_is_published_with_its_interface) {
  const wide_scaler first = facade(0).singleton("one", spawn_scaler).value();
  const scaler second = facade(1).singleton<scaler>("one", spawn_scaler).value();
  world.advance(3s);
  BOOST_TEST(nodes[0]->ask<int>(first, 1).value() == 10);
  nodes[0]->stop();
  world.advance(5s);
  BOOST_TEST(nodes[1]->ask<int>(second, 2).value() == 20);
  BOOST_TEST(facade(2).find<wide_scaler>("one").has_value());
  const auto fenced = [](caf::actor_system& sys, fencing_token) { return spawn_scaler(sys); };
  BOOST_TEST(facade(1).singleton("no store", fenced).error().code == errc::invalid_argument);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
