// Starting and stopping the transport over sockets, again and again and at the worst moments
// (S1.5.3).

#include <boost/test/unit_test.hpp>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <filesystem>
#include <iterator>
#include <memory>
#include <thread>
#include <vector>

#include "caf_gossip/net/asio_transport.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/net/frames.hpp"
#include "tests/support/net/name_server.hpp"
#include "tests/support/net/raw_socket.hpp"

using namespace caf_gossip;
using namespace caf_gossip::test;
using namespace std::chrono_literals;

namespace {

std::size_t entries_of(const char* folder) {
  return static_cast<std::size_t>(std::distance(std::filesystem::directory_iterator{folder},
                                                std::filesystem::directory_iterator{}));
}

std::size_t open_descriptors() {
  return entries_of("/proc/self/fd");
}

/// The number may fall by itself: the kernel lists a thread for a moment after it was joined.
std::size_t threads() {
  return entries_of("/proc/self/task");
}

/// With `patient_config()`, a stop that waited for a timer would not return.
bool stops_promptly(net::transport& transport) {
  stopwatch watch;
  transport.stop();
  return watch.is_within(1s);
}

} // namespace

BOOST_AUTO_TEST_SUITE(lifecycle)

BOOST_AUTO_TEST_CASE(leaves_nothing_behind_in_two_hundred_cycles) {
  net::asio_transport peer{patient_config()};
  const auto at_peer = peer.start(any_port).value();
  net::asio_transport transport{patient_config()};
  collector got{peer};
  const auto cycle = [&] {
    const auto self = transport.start(any_port).value();
    BOOST_REQUIRE(transport.send(to(at_peer, frame_from(self))));
    BOOST_REQUIRE(transport.send(to(at_peer, frame_from(self), channel::datagram)));
    const auto expected_frames = got.frames.size() + 2;
    BOOST_REQUIRE(got.wait_for_frames(expected_frames));
    transport.stop();
    BOOST_REQUIRE(eventually([&] { return peer.stats().connections_open == 0; }));
  };
  cycle();
  const auto descriptors = open_descriptors();
  const auto tasks = threads();
  for (int i = 0; i < 200; ++i)
    cycle();
  BOOST_TEST(open_descriptors() == descriptors);
  BOOST_TEST(eventually([&] { return threads() <= tasks; }));
}

BOOST_AUTO_TEST_CASE(a_failed_start_leaves_nothing_behind) {
  net::asio_transport peer{patient_config()};
  const auto at_peer = peer.start(any_port).value();
  net::asio_transport transport{patient_config()};
  const auto descriptors = open_descriptors();
  const auto tasks = threads();
  for (int i = 0; i < 20; ++i)
    BOOST_TEST(!transport.start(at_peer).has_value());
  BOOST_TEST(open_descriptors() == descriptors);
  BOOST_TEST(threads() <= tasks);
}

BOOST_AUTO_TEST_CASE(calls_in_the_background_keep_their_order_and_nothing_else) {
  net::asio_transport transport{patient_config()};
  const auto step = std::make_shared<std::atomic<int>>(0);
  transport.start_in_background(
      any_port, [step](const auto& bound) { *step = bound && *step == 0 ? 1 : -1; });
  transport.stop_in_background(0ms, [step] { *step = *step == 1 ? 2 : -1; });
  BOOST_TEST(eventually([&] { return *step == 2; }));
  BOOST_TEST(eventually([&] { return step.use_count() == 1; }), "nobody needs it any more");
}

BOOST_AUTO_TEST_CASE(may_be_stopped_before_it_was_started_and_twice) {
  net::asio_transport transport{patient_config()};
  transport.stop();
  BOOST_REQUIRE(transport.start(any_port));
  transport.stop();
  transport.stop();
  BOOST_TEST(transport.poll().empty());
}

BOOST_AUTO_TEST_CASE(does_not_start_twice) {
  net::asio_transport transport{patient_config()};
  const auto self = transport.start(any_port).value();
  const auto second = transport.start(any_port);
  BOOST_REQUIRE(!second);
  BOOST_TEST(second.error().code == errc::already_started);
  BOOST_REQUIRE(transport.send(to(self, frame_from(self))));
  collector got{transport};
  BOOST_TEST(got.wait_for_frames(1));
}

BOOST_AUTO_TEST_CASE(stops_at_once_while_connecting_to_a_black_hole) {
  const full_listener full;
  auto cfg = patient_config();
  net::asio_transport transport{cfg};
  const auto self = transport.start(any_port).value();
  for (int i = 0; i < 10; ++i)
    BOOST_REQUIRE(transport.send(to(full.bound(), frame_from(self))));
  BOOST_TEST(!transport.flush(50ms));
  BOOST_TEST(stops_promptly(transport));
  BOOST_TEST(transport.stats().discarded_at_stop == 10U);
  BOOST_TEST(transport.poll().empty());
}

BOOST_AUTO_TEST_CASE(stops_at_once_with_a_peer_that_does_not_read) {
  auto peer = raw_socket::listening();
  auto cfg = patient_config();
  cfg.outbound_bytes_per_peer_max = more_than_the_kernel_takes;
  net::asio_transport transport{cfg};
  const auto self = transport.start(any_port).value();
  for (int i = 0; i < 40; ++i)
    BOOST_REQUIRE(transport.send(to(peer.bound(), large_frame_from(self, 500'000))));
  BOOST_REQUIRE(eventually([&] { return transport.stats().frames_sent > 0; }));
  BOOST_TEST(stops_promptly(transport));
}

BOOST_AUTO_TEST_CASE(stops_at_once_while_resolving) {
  const name_server names;
  auto cfg = patient_config();
  cfg.look_up = names.look_up();
  cfg.lookup_timeout = 1h;
  net::asio_transport transport{cfg};
  const auto self = transport.start(any_port).value();
  for (std::uint16_t port = 1; port <= 10; ++port)
    BOOST_REQUIRE(transport.send(to({"slow", port}, frame_from(self))));
  BOOST_REQUIRE(eventually([&] { return names.asked("slow") == 1; }));
  BOOST_TEST(stops_promptly(transport));
}

BOOST_AUTO_TEST_CASE(ends_requests_with_the_stop_and_starts_without_them) {
  auto peer = raw_socket::listening();
  auto cfg = patient_config();
  cfg.requests_max = 1;
  net::asio_transport transport{cfg};
  for (int i = 1; i <= 3; ++i) {
    const auto self = transport.start(any_port).value();
    BOOST_REQUIRE(transport.send(request_to(peer.bound(), frame_from(self, heartbeat{1, {}}, 1))));
    BOOST_TEST(transport.flush(patience));
    BOOST_TEST(stops_promptly(transport));
    BOOST_TEST(transport.poll().empty());
    BOOST_TEST(transport.stats().discarded_at_stop == static_cast<std::uint64_t>(i));
  }
}

BOOST_AUTO_TEST_CASE(flush_writes_the_last_word_before_the_stop) {
  auto cfg = patient_config();
  cfg.insecure = true; // The kernel cannot name the user of a new peer that has already stopped.
  net::asio_transport peer{cfg};
  const auto at_peer = peer.start(any_port).value();
  collector got{peer};
  for (std::size_t i = 1; i <= 20; ++i) {
    net::asio_transport transport{patient_config()};
    const auto self = transport.start(any_port).value();
    BOOST_REQUIRE(transport.send(to(at_peer, frame_from(self))));
    BOOST_REQUIRE(transport.flush(patience));
    transport.stop();
    BOOST_REQUIRE(got.wait_for_frames(i));
  }
}

BOOST_AUTO_TEST_CASE(wakes_nobody_after_the_stop) {
  net::asio_transport peer{patient_config()};
  const auto at_peer = peer.start(any_port).value();
  for (int i = 0; i < 20; ++i) {
    const auto alive = std::make_shared<std::atomic<bool>>(true);
    std::atomic<int> too_late{0};
    net::asio_transport transport{patient_config()};
    transport.on_arrival(net::inbox::membership, [&] { too_late += *alive ? 0 : 1; });
    const auto self = transport.start(any_port).value();
    for (int k = 0; k < 20; ++k)
      BOOST_REQUIRE(peer.send(to(self, frame_from(at_peer))));
    transport.stop();
    *alive = false;
    static_cast<void>(transport.poll());
    BOOST_TEST(too_late == 0);
    peer.flush(patience);
    static_cast<void>(peer.poll());
  }
}

BOOST_AUTO_TEST_CASE(survives_sends_polls_and_stops_from_many_threads) {
  net::asio_transport peer{patient_config()};
  const auto at_peer = peer.start(any_port).value();
  net::asio_transport transport{patient_config()};
  std::atomic<bool> done{false};
  std::atomic<int> accepted{0};
  std::vector<std::thread> others;
  for (int i = 0; i < 3; ++i)
    others.emplace_back([&] {
      const authority self{"127.0.0.1", 1};
      while (!done) {
        accepted += transport.send(to(at_peer, frame_from(self))) ? 1 : 0;
        accepted += transport.send(request_to(at_peer, frame_from(self, ack{1}, 1))) ? 1 : 0;
        static_cast<void>(transport.stats());
        std::this_thread::yield();
      }
    });
  others.emplace_back([&] {
    while (!done) {
      static_cast<void>(transport.poll());
      static_cast<void>(peer.poll());
      std::this_thread::yield();
    }
  });
  others.emplace_back([&] {
    while (!done) {
      transport.stop();
      std::this_thread::yield();
    }
  });
  const auto end = std::chrono::steady_clock::now() + 1s;
  int starts = 0;
  while (std::chrono::steady_clock::now() < end)
    starts += transport.start(any_port) ? 1 : 0;
  // On a busy machine every stop may have come before the senders had their turn.
  BOOST_TEST(eventually([&] {
    starts += transport.start(any_port) ? 1 : 0;
    return accepted > 0;
  }));
  done = true;
  for (auto& item : others)
    item.join();
  BOOST_TEST(starts > 0);
  BOOST_TEST(stops_promptly(transport));
}

BOOST_AUTO_TEST_SUITE_END()
