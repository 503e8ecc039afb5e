// The error of `compat::call` tells whether a retry is safe.
#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include "caf_gossip/portable.hpp"
#include "tests/integration/host.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(blocking_call)

BOOST_AUTO_TEST_CASE(only_a_request_that_was_not_delivered_has_not_run) {
  host node{{}, true};
  auto facade = node.facade();
  BOOST_REQUIRE(facade.start());
  const caf::scoped_actor self{node.sys()};
  const auto nobody = facade.router("nobody", {}, {.wait = 1ms}).value();
  const auto undelivered = compat::call<int>(self, nobody, patience, 1);
  BOOST_REQUIRE(!undelivered);
  BOOST_TEST((undelivered.error().outcome == call_outcome::not_run));
  const caf::scoped_actor silent{node.sys()};
  const auto unanswered = compat::call<int>(self, caf::actor{silent}, 1ms, 1);
  BOOST_REQUIRE(!unanswered);
  BOOST_TEST((unanswered.error().outcome == call_outcome::unknown));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
