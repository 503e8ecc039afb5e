// An actor of CAF 0.17 keeps a pointer to the execution unit of its last turn.
#include <array>

#include <boost/test/unit_test.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/test_kit/virtual_world.hpp"
#include "test_seam/virtual_system.hpp"
#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

namespace {

[[gnu::noinline]] void overwrite_stack() {
  std::array<volatile char, 65'536> bytes{};
  for (auto& byte : bytes)
    byte = 1;
}

} // namespace

BOOST_AUTO_TEST_SUITE(virtual_scheduling)

BOOST_AUTO_TEST_CASE(a_test_can_deliver_a_promise_between_turns) {
  caf::actor_system_config config;
  virtual_system system{config};
  caf::response_promise promise;
  int response = 0;
  const auto server = spawn_role(system, [&](caf::event_based_actor* self) {
    return caf::behavior{[&, self](int) { return promise = self->make_response_promise(); }};
  });
  spawn_role(system, [&](caf::event_based_actor* self) {
    self->request(server, caf::infinite, 0).then([&](int value) { response = value; });
  });
  detail::scheduler_of(system).run();
  overwrite_stack();
  promise.deliver(7);
  detail::scheduler_of(system).run();
  BOOST_TEST(response == 7);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
