// The scheduler that carries the batching clock, and the timeouts that CAF 0.17 never cancels.
#include <atomic>
#include <memory>
#include <thread>

#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/policy/work_sharing.hpp>
#include <caf/scheduler/coordinator.hpp>
#include <caf/scoped_actor.hpp>

#include "seam/clock.hpp"
#include "seam/sending.hpp"
#include "tests/integration/host.hpp"

namespace caf_gossip::test {

namespace {

caf::behavior echo(caf::event_based_actor*, int) {
  return {[](int number) { return number; }};
}

} // namespace

BOOST_AUTO_TEST_SUITE(scheduler_clock)

BOOST_AUTO_TEST_CASE(yields_to_a_scheduler_of_the_program) {
  host node{{}, true, [](caf::actor_system_config& cfg) {
              cfg.load<caf::scheduler::coordinator<caf::policy::work_sharing>>();
            }};
  BOOST_TEST(!compat::has_batching_clock(node.sys()));
  BOOST_TEST(node.facade().start().has_value());
}

BOOST_AUTO_TEST_CASE(sends_no_timeout_after_a_remote_response) {
  host server{{}, true};
  BOOST_REQUIRE(server.facade().start().has_value());
  host client{{{"seeds", list({server.address()})}}, true};
  BOOST_REQUIRE(client.facade().start().has_value());
  BOOST_REQUIRE(server.facade().publish("echo", server.sys().spawn<caf::hidden>(echo, 0)));
  const auto target = client.facade().await("echo", patience).value();
  with_sufficient_timeout(100ms, [&](std::chrono::milliseconds timeout) {
    const stopwatch watch;
    const caf::scoped_actor self{client.sys()};
    int response = 0;
    self->request(target, timeout, 7)
        .receive([&](int x) { response = x; }, [](const caf::error&) {});
    if (watch.elapsed() >= timeout / 2)
      return false;
    std::this_thread::sleep_for(timeout + 200ms);
    BOOST_TEST(response == 7);
    BOOST_TEST(self->mailbox().empty());
    return true;
  });
}

BOOST_AUTO_TEST_CASE(releases_many_requesters_when_the_system_ends) {
  constexpr int count = 200;
  const auto responses = std::make_shared<std::atomic<int>>(0);
  host node;
  for (int spawned = 0; spawned < count; ++spawned)
    node.sys().spawn<caf::hidden>(
        [responses](caf::event_based_actor* self, int) {
          self->request(self->spawn<caf::hidden>(echo, 0), 3600s, 0).then([responses](int) {
            ++*responses;
          });
          return caf::behavior{[responses](int) {}};
        },
        0);
  BOOST_REQUIRE(eventually([&] { return *responses == count; }));
  node.end();
  BOOST_TEST(responses.use_count() == 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
