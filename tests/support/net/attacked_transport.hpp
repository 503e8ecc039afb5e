/// Transports over sockets with what they have got, and one that strangers send to over plain
/// sockets.
#pragma once

#include <cstdint>
#include <fstream>
#include <string>
#include <utility>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/net/asio_transport.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/net/frames.hpp"
#include "tests/support/net/raw_socket.hpp"

namespace caf_gossip::test {

inline constexpr std::size_t frame_limit = 1U << 20U;

inline const authority stranger{"127.0.0.1", 9};

inline wire::bytes encoded(const wire::frame& what) {
  return wire::encode(what, frame_limit).value();
}

inline wire::bytes good_frame(std::uint64_t number = 1) {
  return encoded(frame_from(stranger, heartbeat{number, {}}));
}

struct asio_node {
  explicit asio_node(net::transport_config cfg = patient_config(),
                     const authority& where = any_port)
      : transport(std::move(cfg)), at(transport.start(where).value()) {}

  void send(const authority& target, channel via = channel::stream, std::uint64_t number = 1) {
    BOOST_REQUIRE(transport.send(to(target, frame_from(at, heartbeat{number, {}}), via)));
  }

  net::asio_transport transport;
  authority at;
  collector got{transport};
};

/// Its peers stand for other hosts, so it does not ask for the owners of their sockets.
struct attacked_transport : asio_node {
  explicit attacked_transport(net::transport_config cfg = patient_config())
      : asio_node(insecure(std::move(cfg))) {}

  static net::transport_config insecure(net::transport_config cfg) {
    cfg.insecure = true;
    return cfg;
  }

  raw_socket connect() const { return raw_socket::connected_to(at); }

  std::uint64_t errors(wire::decode_error which) const {
    return transport.stats().decode_errors[static_cast<std::size_t>(which)];
  }

  bool counts(wire::decode_error which, std::uint64_t times = 1) const {
    return eventually([&] { return errors(which) == times; });
  }

  /// Connects again if a short frame timeout expires before the frame is sent.
  raw_socket connect_and_deliver(std::uint64_t number) {
    auto timeouts = transport.stats().connections_timed_out;
    auto client = connect();
    client.send(good_frame(number));
    BOOST_REQUIRE(eventually([&] {
      if (!got.poll().frames.empty())
        return true;
      if (const auto now = transport.stats().connections_timed_out;
          now > timeouts && client.closed_by_peer({})) {
        timeouts = now;
        client = connect();
        client.send(good_frame(number));
      }
      return false;
    }));
    return client;
  }

  /// A frame over a new connection and one by datagram still get through, and nothing else does.
  void check_service() {
    const auto other = connect_and_deliver(1000);
    BOOST_TEST(number_in(got.frames.front()) == 1000U);
    raw_socket::datagram().send_to(good_frame(1001), at);
    BOOST_REQUIRE(got.wait_for_frames(2));
    BOOST_TEST(number_in(got.frames.back()) == 1001U);
    BOOST_TEST(got.failures.empty());
    got.frames.clear();
  }
};

inline std::uint64_t resident_kilobytes() {
  std::ifstream status{"/proc/self/status"};
  for (std::string word; status >> word;)
    if (word == "VmRSS:") {
      status >> word;
      return std::stoull(word);
    }
  return 0;
}

} // namespace caf_gossip::test
