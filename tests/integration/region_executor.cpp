// A region whose actions are being executed by another thread.
#include <atomic>
#include <chrono>
#include <future>
#include <thread>

#include <boost/test/unit_test.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "actors/cluster/module/module.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/entities.hpp"
#include "seam/sending.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

/// The executor constructs an entity's actor, and with it the state.
struct slow_to_construct {
  static inline std::atomic<int> started = 0;
  static inline std::atomic<int> finished = 0;
  static inline std::atomic<bool> is_flushing = false;

  explicit slow_to_construct(caf::event_based_actor* /*self*/) {
    ++started;
    // A flush that does not wait returns during the pause.
    if (eventually([] { return is_flushing.load(); }))
      std::this_thread::sleep_for(200ms);
    ++finished;
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(region_executor)

BOOST_AUTO_TEST_CASE(flush_waits_for_the_running_and_the_queued_actions) {
  host node{options{}, true};
  const auto factory = [](caf::stateful_actor<slow_to_construct>*, int) {
    return caf::behavior{[](bool) {}};
  };
  const auto entities = node.facade().entities<int>("slow", factory, {.wait = patience}).value();
  BOOST_REQUIRE(node.facade().start().has_value());
  const auto region = entity_services::of(node.sys())->entities().all().front().region;
  BOOST_REQUIRE(eventually([&] { return region->stats().slots == shard_count; }));

  const auto executor = std::async(std::launch::async, [&] { compat::tell(entities, 1, true); });
  BOOST_REQUIRE(eventually([] { return slow_to_construct::started > 0; }));
  compat::tell(entities, 2, true);
  slow_to_construct::is_flushing = true;
  region->flush(nullptr);
  BOOST_TEST(slow_to_construct::finished == 2);
  executor.wait();
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
