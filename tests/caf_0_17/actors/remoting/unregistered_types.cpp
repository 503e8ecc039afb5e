// Message types that an actor system of CAF 0.17 has not registered.
#include <cstdint>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/sec.hpp>

#include "seam/sending.hpp"
#include "tests/actors/remoting/links/two_programs.hpp"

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

} // namespace shop

namespace caf_gossip::test {

namespace {

using first_order = shop::order<std::int32_t, std::int64_t>;
using shorter_order = shop::order<std::int32_t, std::int32_t>;

void add_order(caf::actor_system_config& cfg) {
  cfg.add_message_type<first_order>("order");
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(unregistered_types, two_programs)

BOOST_AUTO_TEST_CASE(that_the_receiver_has_not_registered_are_named) {
  start(add_order, nullptr, caf::make_message(first_order{}));
  check_refusal(caf::make_message(first_order{}), "'order' from node 'a': it is not registered");
}

BOOST_AUTO_TEST_CASE(that_the_sender_has_not_registered_are_named_as_in_the_source) {
  start(add_order, add_order);
  for (const auto& text :
       {request(shorter_order{}), request(1, caf::make_message(shorter_order{}))})
    BOOST_TEST(mentions(text, "node 'a' cannot serialize type 'shop::order<int, int>'; register"),
               text);
  BOOST_TEST(!was_delivered);
  const auto events = nodes[0]->subscribed();
  compat::tell(remote(), shorter_order{});
  world.advance(2s);
  BOOST_TEST(has_logged(events, "lost: node 'a' cannot serialize type 'shop::order<int, int>'"));
}

// CAF writes nothing for the context of this error, and does not tell.
BOOST_AUTO_TEST_CASE(that_are_unregistered_deep_inside_a_value_are_not_delivered) {
  start(add_order, add_order);
  const auto text = request(1, caf::make_error(caf::sec::runtime_error, shorter_order{}));
  BOOST_TEST(mentions(text, "regist"), text);
  BOOST_TEST(received == 0);
}

BOOST_AUTO_TEST_CASE(that_are_unregistered_in_a_response_fail_the_request) {
  start(add_order, nullptr, caf::make_message(first_order{}));
  const auto text = request(caf::get_atom{});
  BOOST_TEST(mentions(text, "node 'b' cannot serialize type 'shop::order<int, long"), text);
  BOOST_TEST(was_delivered);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
