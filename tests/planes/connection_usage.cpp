// Heartbeats on demand, and the handshake that closes an idle connection.
#include "caf_gossip/planes/connection_usage.hpp"

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

struct unused_connection {
  static bool can_pause() { return true; }

  unsigned ticks_until_idle(bool is_host) {
    unsigned ticks = 1;
    while (!sut.tick(is_host) && ticks < 10'000)
      ++ticks;
    return ticks;
  }

  caf_gossip::detail::connection_usage sut;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(connection_usage, unused_connection)

BOOST_AUTO_TEST_CASE(awaits_the_pong_for_a_ping_after_the_last_use) {
  const auto early = sut.next_ping();
  sut.on_use();
  sut.on_pong(early);
  sut.on_pong(early + 1); // not sent yet
  BOOST_TEST(sut.awaits_peer());
  BOOST_TEST(!sut.request_close(can_pause));
  BOOST_TEST(!sut.on_close_request(can_pause));
  sut.on_pong(sut.next_ping());
  BOOST_TEST(!sut.awaits_peer());
}

BOOST_AUTO_TEST_CASE(waits_longer_on_a_host_and_after_a_refusal) {
  BOOST_TEST(ticks_until_idle(true) == 1200U);
  BOOST_TEST(ticks_until_idle(false) == 40U);
  BOOST_TEST(!sut.on_close_refused());
  BOOST_TEST(sut.request_close(can_pause));
  BOOST_TEST(sut.awaits_peer());
  BOOST_TEST(sut.on_close_refused());
  BOOST_TEST(ticks_until_idle(false) == 1200U);
}

BOOST_AUTO_TEST_CASE(accepts_a_request_that_has_crossed_its_own) {
  BOOST_TEST(sut.request_close(can_pause));
  BOOST_TEST(!sut.must_reopen());
  sut.on_use();
  BOOST_TEST(sut.on_close_request([] { return false; }));
  BOOST_TEST(!sut.on_close_refused());
  BOOST_TEST(sut.must_reopen());
}

BOOST_AUTO_TEST_CASE(refuses_to_close_while_the_peer_may_not_know_all_streams) {
  sut.on_additional_stream();
  for (int tick = 0; tick < 20; ++tick) {
    BOOST_TEST(!sut.on_close_request(can_pause));
    BOOST_TEST(!sut.tick(false));
  }
  BOOST_TEST(sut.on_close_request(can_pause));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
