// Transport actors on real sockets, without a node and through the installed headers.
#include <cstdint>
#include <string>
#include <type_traits>
#include <utility>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>

#include "caf_gossip/transport_actor.hpp"
#include "seam/sending.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/net/frames.hpp"

namespace caf_gossip::test {

namespace {

struct two_transports {
  template <class T = void, class Request>
  expected<T> ask(const transport_handle& transport, Request request) {
    expected<T> result;
    const auto failed = [&](const caf::error& failure) {
      result = tl::unexpected<error>{from_caf(failure)};
    };
    auto pending = compat::request(self, transport, patience, std::move(request));
    if constexpr (std::is_void_v<T>)
      std::move(pending).receive([] {}, failed);
    else
      std::move(pending).receive([&](T& value) { result = value; }, failed);
    return result;
  }

  transport_counters counters(const transport_handle& transport) {
    return ask<transport_counters>(transport, get_transport_counters{}).value();
  }

  error failure_of(transmit_frame request) {
    const auto sent = ask(first, std::move(request));
    return sent ? error{} : sent.error();
  }

  void send_number(std::uint64_t number) {
    BOOST_REQUIRE(ask(first, transmit_frame{second_address, frame_from(first_address, ack{number})})
                      .has_value());
  }

  frame_received next_frame() {
    frame_received result;
    subscriber->receive([&](frame_received& received) { result = received; },
                        caf::after(patience) >> [] { BOOST_ERROR("no frame has arrived"); });
    return result;
  }

  static net::transport_config with_small_queue() {
    auto result = patient_config();
    result.inbound_frames_max = 8;
    return result;
  }

  caf::actor_system_config cfg;
  caf::actor_system sys{cfg};
  caf::scoped_actor self{sys};
  caf::scoped_actor subscriber{sys};
  transport_handle first = spawn_transport(sys, patient_config());
  transport_handle second = spawn_transport(sys, with_small_queue());
  authority first_address = ask<authority>(first, bind_transport{any_port}).value();
  authority second_address = ask<authority>(second, bind_transport{any_port}).value();
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(standalone_transport, two_transports)

BOOST_AUTO_TEST_CASE(two_actors_exchange_a_membership_delta) {
  for (const auto& transport : {first, second})
    BOOST_REQUIRE(ask(transport, subscribe_frames{subscriber}).has_value());
  for (const auto via : {channel::stream, channel::datagram, channel::new_stream}) {
    const auto there = frame_from(first_address, delta_of_all_statuses(1));
    BOOST_REQUIRE(ask(first, transmit_frame{second_address, there, via}).has_value());
    BOOST_TEST((next_frame().frame == there));
    const auto back = frame_from(second_address, delta_of_all_statuses(2));
    BOOST_REQUIRE(ask(second, transmit_frame{first_address, back, via}).has_value());
    BOOST_TEST((next_frame().frame == back));
  }
  BOOST_TEST(counters(first).network.frames_sent == 3U);
  BOOST_TEST(counters(second).frames_handled == 3U);
}

BOOST_AUTO_TEST_CASE(a_send_failure_is_the_error_of_its_request) {
  const auto frame = frame_from(first_address);
  BOOST_TEST(failure_of({any_port, frame}).code == errc::send_failed);
  BOOST_TEST(failure_of({second_address, {}}).code == errc::invalid_argument);
  BOOST_TEST(failure_of({second_address, {frame.head, wire::link_hello{}}}).code
             == errc::invalid_argument);
  BOOST_TEST(failure_of({second_address, frame, channel::same_stream}).code == errc::send_failed);
  BOOST_REQUIRE(ask(second, stop_transport{}).has_value());
  const auto refused = failure_of({second_address, frame});
  BOOST_TEST(refused.code == errc::send_failed);
  BOOST_TEST(refused.text.find(to_string(second_address)) != std::string::npos, refused.text);
  BOOST_REQUIRE(ask(first, stop_transport{}).has_value());
  BOOST_TEST(failure_of({second_address, frame}).code == errc::send_failed);
  BOOST_TEST(counters(first).network.sends_refused == 2U);
  BOOST_TEST(counters(first).network.deliveries_failed == 2U);
}

BOOST_AUTO_TEST_CASE(a_slow_subscriber_is_bounded_and_learns_of_dropped_frames) {
  BOOST_REQUIRE(ask(second, subscribe_frames{subscriber, 2}).has_value());
  send_number(1);
  send_number(2);
  BOOST_REQUIRE(eventually([&] { return counters(second).frames_in_flight == 2; }));
  for (std::uint64_t number = 3; number <= 30; ++number)
    send_number(number);
  BOOST_REQUIRE(eventually([&] { return counters(second).network.inbound_dropped == 20; }));
  BOOST_TEST(counters(second).frames_in_flight == 2U);
  for (std::uint64_t number = 1; number <= 10; ++number)
    BOOST_TEST(number_in(next_frame().frame) == number);
  send_number(31);
  BOOST_TEST(next_frame().dropped == 20U);
}

BOOST_AUTO_TEST_CASE(frames_wait_for_the_successor_of_a_terminated_subscriber) {
  BOOST_TEST(!ask(second, subscribe_frames{}).has_value());
  BOOST_TEST(!ask(second, subscribe_frames{subscriber, 0}).has_value());
  {
    const caf::scoped_actor stuck{sys};
    BOOST_REQUIRE(ask(second, subscribe_frames{stuck, 1}).has_value());
    send_number(1);
    BOOST_REQUIRE(eventually([&] { return counters(second).frames_in_flight == 1; }));
  }
  BOOST_REQUIRE(eventually([&] { return counters(second).frames_rejected == 1; }));
  send_number(2);
  BOOST_REQUIRE(ask(second, subscribe_frames{subscriber, 1}).has_value());
  BOOST_TEST(number_in(next_frame().frame) == 2U);
}

BOOST_AUTO_TEST_CASE(a_state_frame_waits_while_nobody_subscribes) {
  BOOST_REQUIRE(ask(second, subscribe_frames{subscriber}).has_value());
  BOOST_REQUIRE(ask(second, unsubscribe_frames{}).has_value());
  const auto frame = large_frame_from(first_address, 10'000);
  BOOST_REQUIRE(ask(first, transmit_frame{second_address, frame}).has_value());
  BOOST_REQUIRE(eventually([&] { return counters(second).network.frames_received == 1; }));
  BOOST_TEST(counters(second).frames_in_flight == 0U);
  BOOST_REQUIRE(ask(second, subscribe_frames{subscriber}).has_value());
  BOOST_TEST((next_frame().frame == frame));
}

BOOST_AUTO_TEST_CASE(the_last_handle_closes_the_port) {
  second = spawn_transport(sys);
  BOOST_TEST(eventually(
      [&] { return ask<authority>(second, bind_transport{second_address}).has_value(); }));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
