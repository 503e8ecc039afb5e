// Nodes with keys, and those on the same network that have none or others.

#include <boost/test/unit_test.hpp>

#include <chrono>
#include <string>

#include "tests/support/net/attacked_transport.hpp"
#include "tests/support/net/key_file.hpp"
#include "tests/support/net/worlds.hpp"

using namespace caf_gossip;
using namespace caf_gossip::test;
using namespace std::chrono_literals;

namespace {

net::transport_config with_keys(const key_file& file) {
  auto cfg = patient_config();
  cfg.keyring_file = file.path();
  return cfg;
}

struct node : asio_node {
  using asio_node::asio_node;

  /// Nothing else came before this, and frames with the key still get through.
  void expect_service(const key_file& keys) {
    node friendly{with_keys(keys)};
    friendly.send(at, channel::stream, 99);
    BOOST_REQUIRE(got.wait_for_frames(1));
    BOOST_TEST(number_in(got.frames.front()) == 99U);
  }
};

/// Passes on what one node sends to another, and keeps a copy.
wire::bytes capture(const key_file& keys) {
  auto tap = raw_socket::datagram();
  node sender{with_keys(keys)};
  sender.send(tap.bound(), channel::datagram, 7);
  return tap.receive();
}

} // namespace

BOOST_AUTO_TEST_SUITE(strangers)

BOOST_AUTO_TEST_CASE(a_node_without_the_key_is_refused_and_gets_no_answer) {
  const key_file ours{"a"};
  const key_file theirs{"b"};
  for (const auto& cfg : {net::transport_config{}, with_keys(theirs)}) {
    node self{with_keys(ours)};
    node stranger{cfg};
    // The name of the cluster is the right one, so only the key keeps it out.
    stranger.send(self.at, channel::datagram);
    stranger.send(self.at, channel::stream);
    const auto refused = [&] {
      const auto numbers = self.transport.stats();
      return numbers.wrong_key
             + numbers.decode_errors[static_cast<std::size_t>(wire::decode_error::wrong_magic)];
    };
    BOOST_TEST(eventually([&] { return refused() == 2; }));
    BOOST_TEST(eventually([&] { return self.transport.stats().connections_open == 0; }));
    self.expect_service(ours);
    BOOST_TEST(stranger.transport.stats().bytes_received == 0U);
    BOOST_TEST(self.transport.stats().bytes_sent == 0U);
  }
}

BOOST_AUTO_TEST_CASE(a_node_without_keys_takes_nothing_from_one_that_has_them) {
  const key_file keys;
  node plain;
  node keyed{with_keys(keys)};
  keyed.send(plain.at, channel::datagram);
  keyed.send(plain.at, channel::stream);
  BOOST_TEST(eventually([&] {
    const auto numbers = plain.transport.stats();
    return numbers.decode_errors[static_cast<std::size_t>(wire::decode_error::wrong_magic)] == 2;
  }));
  BOOST_TEST(plain.got.poll().frames.empty());
}

BOOST_AUTO_TEST_CASE(a_frame_that_was_captured_is_taken_once) {
  const key_file keys;
  const auto captured = capture(keys);
  node self{with_keys(keys)};
  auto stranger = raw_socket::datagram();
  stranger.send_to(captured, self.at);
  BOOST_REQUIRE(self.got.wait_for_frames(1));
  BOOST_TEST(number_in(self.got.frames.front()) == 7U);
  self.got.frames.clear();
  for (int i = 0; i < 10; ++i)
    stranger.send_to(captured, self.at);
  BOOST_TEST(eventually([&] { return self.transport.stats().repeated == 10; }));
  auto stream = raw_socket::connected_to(self.at);
  BOOST_REQUIRE(stream.send(captured));
  BOOST_TEST(stream.closed_by_peer());
  BOOST_TEST(self.transport.stats().repeated == 11U);
  self.expect_service(keys);
}

BOOST_AUTO_TEST_CASE(a_running_node_takes_a_new_key_from_its_file) {
  key_file ours{"a"};
  const key_file theirs{"b"};
  node self{with_keys(ours)};
  node other{with_keys(theirs)};
  other.send(self.at, channel::datagram);
  BOOST_REQUIRE(eventually([&] { return self.transport.stats().wrong_key == 1; }));
  ours.write_keys("ab");
  BOOST_REQUIRE(self.transport.reload_keys());
  self.expect_service(theirs);
}

BOOST_AUTO_TEST_CASE(a_foreign_protocol_or_version_gets_no_answer_from_a_node_with_keys) {
  const key_file keys;
  node self{with_keys(keys)};
  auto newer = wire::encode(frame_from(self.at), 1U << 20U).value();
  constexpr std::size_t major_at = 4;
  newer[major_at] = 9;
  auto stream = raw_socket::connected_to(self.at);
  BOOST_REQUIRE(stream.send(newer));
  BOOST_TEST(stream.receive().empty());
  auto datagrams = raw_socket::datagram();
  datagrams.send_to(newer, self.at);
  self.expect_service(keys);
  BOOST_TEST(datagrams.receive(0ms).empty());
  BOOST_TEST(self.transport.stats().rejects_sent == 0U);
}

BOOST_AUTO_TEST_CASE(a_frame_that_fits_a_datagram_still_does_so_when_it_is_sealed) {
  const key_file keys;
  node self{with_keys(keys)};
  node peer{with_keys(keys)};
  const auto before = wire::encode(large_frame_from(self.at, 1), 1U << 20U)->size();
  auto frame = large_frame_from(self.at, 1400 - before);
  BOOST_REQUIRE(wire::encode(frame, 1U << 20U)->size() <= 1400U);
  BOOST_REQUIRE(self.transport.send(to(peer.at, std::move(frame), channel::datagram)));
  BOOST_TEST(eventually([&] { return peer.transport.stats().datagrams_received == 1; }));
}

BOOST_AUTO_TEST_CASE(without_keys_only_loopback_is_listened_on) {
  net::asio_transport plain{patient_config()};
  for (const auto* host : {"0.0.0.0", "::"}) {
    const auto bound = plain.start({host, 0});
    BOOST_REQUIRE(!bound);
    BOOST_TEST(bound.error().code == errc::invalid_config);
    BOOST_TEST(bound.error().text.find("security-keyring-file") != std::string::npos);
  }
  BOOST_TEST(plain.start(any_port).has_value());
  const key_file keys;
  net::asio_transport keyed{with_keys(keys)};
  BOOST_TEST(keyed.start({"0.0.0.0", 0}).has_value());
}

BOOST_AUTO_TEST_CASE(a_bad_keyring_file_keeps_a_node_from_starting) {
  const key_file keys{""};
  net::asio_transport sut{with_keys(keys)};
  BOOST_TEST(sut.start(any_port).error().code == errc::invalid_config);
}

BOOST_AUTO_TEST_SUITE_END()
