// The bytes of a remote message, and the clock that keeps its timeout.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <string>

#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include "seam/clock.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "tests/integration/host.hpp"

namespace caf_gossip::test {

namespace {

/// Of all open TCP sockets of this process.
std::uint64_t bytes_received() {
  std::uint64_t total = 0;
  for (int descriptor = 0; descriptor < 1024; ++descriptor) {
    std::array<std::uint64_t, 17> info{}; // up to tcpi_bytes_received, which glibc's struct lacks
    if (socklen_t size = sizeof info;
        ::getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, info.data(), &size) == 0)
      total += info.back();
  }
  return total;
}

} // namespace

BOOST_AUTO_TEST_SUITE(message_cost)

BOOST_AUTO_TEST_CASE(is_at_most_138_bytes_for_100) {
  constexpr unsigned count = 10'000;
  const std::string text(100, 'x');
  std::atomic<unsigned> intact = 0;
  host server{{}, true};
  BOOST_REQUIRE(server.facade().start().has_value());
  host client{{{"seeds", list({server.address()})}}, true};
  BOOST_REQUIRE(client.facade().start().has_value());
  const auto sink = [&](caf::event_based_actor*, int) {
    return caf::behavior{
        [&](caf::put_atom, const std::string& got) { intact += got == text ? 1U : 0U; }};
  };
  BOOST_REQUIRE(server.facade().publish("sink", server.sys().spawn<caf::hidden>(sink, 0)));
  const auto target = client.facade().await("sink", patience).value();
  const auto before = bytes_received();
  const caf::scoped_actor self{client.sys()};
  for (unsigned sent = 0; sent < count; ++sent)
    compat::send(self, target, caf::put_atom{}, text);
  BOOST_REQUIRE(eventually([&] { return intact == count; }));
  const auto bytes = (bytes_received() - before) / count;
  BOOST_TEST(bytes > 100U);
  BOOST_TEST(bytes <= 138U);
}

BOOST_AUTO_TEST_CASE(of_timeouts_is_batched_and_each_expires_in_time) {
  constexpr int count = 5000;
  for (const auto* policy : {"sharing", "stealing"}) {
    std::atomic<int> expired = 0;
    caf::actor_system_config cfg;
    load(cfg);
    compat::set_policy(cfg, policy);
    caf::actor_system sys{cfg};
    BOOST_TEST(compat::has_batching_clock(sys));
    const caf::scoped_actor silent{sys};
    sys.spawn(
        [&](caf::event_based_actor* self, const caf::actor& target) {
          compat::request(self, target, 3600s, 0).then([] {}, [](const caf::error&) {});
          for (int sent = 0; sent < count; ++sent) {
            const auto due = self->clock().now() + 20ms;
            compat::request(self, target, 20ms, 0)
                .then([] {},
                      [&expired, self, due](const caf::error& reason) {
                        expired += reason == caf::sec::request_timeout && self->clock().now() >= due
                                       ? 1
                                       : 0;
                      });
          }
        },
        caf::actor_cast<caf::actor>(silent));
    BOOST_TEST(eventually([&] { return expired == count; }));
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
