// The largest `caf::timespan`, which is `caf::infinite` with CAF 1.x, as the limit of a call.
#include <chrono>
#include <thread>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/timespan.hpp>

#include "caf_gossip/cluster.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(infinite_limits)

BOOST_AUTO_TEST_CASE(do_not_expire_at_once) {
  struct slow_to_construct : caf::event_based_actor {
    explicit slow_to_construct(caf::actor_config& config) : caf::event_based_actor(config) {
      std::this_thread::sleep_for(std::chrono::milliseconds{50}); // An overflowed limit is earlier.
    }
  };
  constexpr auto forever = caf::timespan::max();
  caf::actor_system_config cfg;
  load(cfg);
  cfg.add_actor_type<slow_to_construct>("slow");
  caf::actor_system sys{cfg};
  auto member = cluster::of(sys);
  BOOST_TEST(member.start(forever).has_value());
  BOOST_TEST(member.await_joined(forever).has_value());
  BOOST_TEST(member.await_converged(forever).has_value());
  BOOST_TEST(member.await_state([](const cluster&) { return true; }, forever).has_value());
  BOOST_TEST(member.spawn_on(member.self().id, "slow", {}, {}, forever).has_value());
  BOOST_TEST(member.stop(forever).has_value());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
