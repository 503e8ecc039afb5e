// Handles for one entity, `pointer_view` as `self`, and `caf::timespan` as a duration.
#include <atomic>
#include <chrono>
#include <functional>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/timespan.hpp>
#include <caf/typed_actor_pointer.hpp>

#include "caf_gossip/entity_context.hpp"
#include "caf_gossip/read_only.hpp"
#include "caf_gossip/reminders.hpp"
#include "tests/actors/entities/keyed/bank_nodes.hpp"

namespace caf_gossip::test {

namespace {

using purse = caf::typed_actor<compat::signature<int, int>, compat::signature<caf::get_atom, int>>;
using purse_view =
    caf::typed_actor_pointer<compat::signature<int, int>, compat::signature<caf::get_atom, int>>;

struct purse_nodes : bank_nodes {
  /// `on_start` runs at each activation.
  entities_handle<std::string, purse> host_purses(const std::function<void(purse_view)>& on_start) {
    const auto make = [on_start](purse::stateful_pointer<int> self,
                                 const std::string&) -> purse::behavior_type {
      on_start(self);
      return {[self](int amount) { return compat::state_of(self) += amount; },
              read_only(purse_view{self}, [](const int& total, caf::get_atom) { return total; })};
    };
    auto handle = facade(0).entities<std::string>("purse", make, options).value();
    world.advance(1s);
    return handle;
  }
};

static_assert(to_milliseconds(0ns) == 0ms && to_milliseconds(1ns) == 1ms);
static_assert(to_milliseconds(-1ns) == -1ms && to_milliseconds(2s) == 2s);
static_assert(to_milliseconds(caf::timespan::max()) == std::chrono::milliseconds::max());

} // namespace

BOOST_FIXTURE_TEST_SUITE(caf_idioms, purse_nodes)

BOOST_AUTO_TEST_CASE(an_entity_ref_follows_its_entity) {
  const auto account = entity_ref(accounts, 7);
  add_host();
  compat::tell(account, caf::put_atom{}, 2);
  BOOST_TEST(call(account, 3).value() == 5);
  add_host();
  BOOST_REQUIRE(await(nodes[1]->stop()).code() == errc::none);
  compat::send_exit(account);
  BOOST_TEST(call(account, 1).value() == 6);
  BOOST_TEST(balance(7) == 6);
  BOOST_TEST(call(entity_ref(accounts, "7"), 1).code() == errc::invalid_argument);
  BOOST_TEST(!entity_ref(caf::actor{}, 7));
}

BOOST_AUTO_TEST_CASE(an_entity_ref_combines_with_once_in_both_orders) {
  add_host();
  BOOST_TEST(call(once(entity_ref(accounts, 1), "key"), 5).value() == 5);
  BOOST_TEST(call(entity_ref(once(accounts, "key"), 1), 5).value() == 5);
  BOOST_TEST(call(once(accounts, "key"), 1, 5).value() == 5);
}

BOOST_AUTO_TEST_CASE(an_entity_ref_is_typed_and_works_from_another_node) {
  const purse anna = entity_ref(host_purses([](auto) {}), "anna");
  BOOST_TEST((anna->message_types() == interface_of<purse>(nodes[0]->sys())));
  BOOST_REQUIRE(facade(0).publish("anna", anna).has_value());
  auto& other = add_node();
  BOOST_TEST(await(other.ask<int>(other.facade().find<purse>("anna").value(), 5)).value() == 5);
  BOOST_TEST(call(anna, caf::get_atom{}).value() == 5);
}

BOOST_AUTO_TEST_CASE(a_pointer_view_stands_for_self) {
  int commits = 0;
  const auto topic = facade(0).topic("gifts").value();
  const auto purses = host_purses([&](purse_view self) {
    const auto count = [&] { ++commits; };
    when_durable(self).then(count);
    context_of(self).when_durable().await(count);
    BOOST_TEST(topic.subscribe(self).has_value());
    BOOST_TEST(static_cast<bool>(entities_handle_of<std::string>(self)));
    BOOST_TEST(facade(0).publish("purse", self).has_value());
  });
  BOOST_TEST(call(purses, "anna", 1).value() == 1);
  world.advance(1s);
  topic.publish(2);
  world.advance(1s);
  BOOST_TEST(commits == 2);
  BOOST_TEST(call(facade(0).find<purse>("purse").value(), caf::get_atom{}).value() == 3);
}

BOOST_AUTO_TEST_CASE(a_timespan_is_a_duration) {
  const caf::timespan span = 2s;
  const auto purses = host_purses([span](purse_view self) {
    set_reminder(self, "a", span, 1);
    set_periodic_reminder(self, "b", span, 10);
    context_of(self).set_reminder("c", span, 100);
    context_of(self).set_periodic_reminder("d", span, 1000);
  });
  BOOST_TEST(call(once(purses, {.retry_for = span, .key_lifetime = 900 * span}), "anna", 0).value()
             == 0);
  BOOST_TEST(facade(0).set_state("key", bytes_of("value"), span).has_value());
  world.advance(5s);
  BOOST_TEST(call(purses, "anna", 0).value() == 2121);
  BOOST_TEST(seen(0, "a", "key") == "-");
  BOOST_TEST(facade(0).await("nobody", caf::timespan{1}).error().code == errc::timeout);
  BOOST_TEST(facade(0).await_actors("nobody", 1, caf::timespan{1}).error().code == errc::timeout);
  // These would block the thread that drives the virtual time.
  static_assert(requires { facade(0).start(span); });
  static_assert(requires { facade(0).stop(span); });
  static_assert(requires { facade(0).spawn_on("b", "type", {}, {}, span); });
  const std::atomic<std::chrono::milliseconds> shared_limit{1s};
  BOOST_TEST(std::invoke(&cluster::await_converged, facade(0), shared_limit).has_value());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
