// Functions of the user that throw while this library calls them.
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/typed_state.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

namespace {

/// Throws what is no `std::exception` when it is inspected with a negative number.
struct fragile {
  int number = 0;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, fragile& x) {
  if (x.number < 0)
    throw x.number;
  return inspect_fields(f, "fragile", "number", x.number);
}

CAF_GOSSIP_TEST_TYPE("fragile", fragile)

/// Throws when it has loaded a number other than 0.
struct unreadable {
  int number = 0;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, unreadable& x) {
  auto result = inspect_fields(f, "unreadable", "number", x.number);
  if (x.number != 0)
    throw x.number;
  return result;
}

struct unconstructible {
  unconstructible() { throw std::runtime_error{"no memory"}; }
  int number = 0;
};

CAF_GOSSIP_TEST_FIELDS(unconstructible, x.number)
CAF_GOSSIP_TEST_TYPE("state_changed<unconstructible>", state_changed<unconstructible>)

struct two_workers : reaching_nodes {
  counting_actor role;
  const route::by_key positive_only = route::by_key_of<int>([](int number) {
    if (number < 0)
      throw std::invalid_argument{"negative"};
    return number;
  });

  two_workers() : reaching_nodes(2) {
    for (int i = 0; i < 2; ++i)
      BOOST_REQUIRE(facade(0).publish("worker", role.in(*nodes[0])).has_value());
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(throwing_user_code, two_workers)

BOOST_AUTO_TEST_CASE(a_key_function_fails_only_its_message) {
  BOOST_REQUIRE(facade(0).publish("orders", facade(0).router("worker", positive_only).value()));
  world.advance(1s);
  const auto orders = facade(1).find("orders").value();
  const auto failed = nodes[1]->ask<int>(orders, -1);
  BOOST_TEST(failed.code() == errc::invalid_argument);
  BOOST_TEST(failed.text() == "the key function of the router has thrown: negative");
  BOOST_TEST(facade(0).actor_metrics().messages_failed == 1U);
  BOOST_TEST(nodes[1]->ask<int>(orders, 1).value() == 2);
}

BOOST_AUTO_TEST_CASE(a_key_function_fails_the_choice_of_a_member) {
  world.advance(1s);
  BOOST_TEST(facade(0).choose_member(route::by_key{}).error().code == errc::invalid_argument);
}

BOOST_AUTO_TEST_CASE(an_inspect_function_fails_the_conversion_of_a_value) {
  BOOST_TEST(to_bytes(fragile{-1}).error().code == errc::invalid_argument);
  BOOST_TEST(from_bytes<unreadable>(to_bytes(1).value()).error().code == errc::invalid_argument);
}

BOOST_AUTO_TEST_CASE(the_inspect_function_of_an_entity_id_fails_only_its_message) {
  const auto region = facade(0).entities<fragile>("cart").value();
  BOOST_TEST(nodes[0]->ask<int>(region, fragile{-1}, 1).code() == errc::invalid_argument);
}

BOOST_AUTO_TEST_CASE(the_constructor_of_a_subscribed_type_does_not_stop_the_events) {
  BOOST_REQUIRE(facade(0).subscribe_state<unconstructible>(role.in(*nodes[0]), "k").has_value());
  world.settle();
  BOOST_REQUIRE(facade(1).set("k", 1).has_value());
  world.advance(1s);
  BOOST_TEST(facade(0).undecodable() == 1U);
  BOOST_TEST(!nodes[0]->subscribed(start_with::replay).events().empty());
}

BOOST_AUTO_TEST_CASE(the_context_of_an_error_does_not_stop_its_printing) {
  const auto reason = caf::make_error(caf::sec::runtime_error, fragile{-1});
  BOOST_TEST(from_caf(reason).text.starts_with("an error whose printing has thrown"));
  BOOST_TEST(render_error(nodes[0]->sys(), reason).starts_with("an error whose printing"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
