// How much an address may send before it has brought a valid frame.
#include "caf_gossip/net/asio/stranger_limit.hpp"

#include <boost/test/unit_test.hpp>

#include <chrono>
#include <string>

#include "tests/support/net/attacked_transport.hpp"
#include "tests/support/net/key_file.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;
using limit = net::stranger_limit;
using enum limit::way;

namespace {

boost::asio::ip::address address(std::uint32_t number) {
  return boost::asio::ip::address_v4{number};
}

const time_point start{1h};

} // namespace

BOOST_AUTO_TEST_SUITE(stranger_limit)

BOOST_AUTO_TEST_CASE(each_address_may_send_so_many_bytes_per_second) {
  limit sut{100};
  BOOST_TEST(sut.allow(datagram, address(1), 100, start));
  BOOST_TEST(!sut.allow(datagram, address(1), 1, start + 999ms));
  BOOST_TEST(sut.allow(datagram, address(2), 100, start));
  BOOST_TEST(sut.allow(datagram, address(1), 100, start + 1s));
}

// Whoever forges the source of datagrams must not keep anybody out.
BOOST_AUTO_TEST_CASE(datagrams_do_not_count_against_streams) {
  limit sut{100};
  BOOST_TEST(!sut.allow(datagram, address(1), 101, start));
  BOOST_TEST(sut.allow(stream, address(1), 100, start));
  sut.prove(address(1));
  BOOST_TEST(sut.allow(datagram, address(1), 101, start), "its stream has brought a valid frame");
}

// Everybody can have many addresses in a network of IPv6.
BOOST_AUTO_TEST_CASE(a_network_of_strangers_counts_as_one_and_a_member_speaks_for_itself_only) {
  const auto one = boost::asio::ip::make_address("2001:db8::1");
  const auto neighbour = boost::asio::ip::make_address("2001:db8::2");
  limit sut{100};
  BOOST_TEST(sut.allow(datagram, one, 100, start));
  BOOST_TEST(!sut.allow(datagram, neighbour, 1, start));
  sut.prove(one);
  BOOST_TEST(sut.allow(datagram, one, 1, start));
  BOOST_TEST(!sut.allow(datagram, neighbour, 1, start));
}

BOOST_AUTO_TEST_CASE(its_tables_are_bounded) {
  limit sut{100};
  for (std::uint32_t i = 1; i <= limit::strangers_max; ++i)
    BOOST_REQUIRE(sut.allow(datagram, address(i), 100, start));
  BOOST_TEST(sut.allow(datagram, address(10'000), 60, start));
  BOOST_TEST(!sut.allow(datagram, address(10'001), 60, start), "the rest shares one limit");
  for (std::uint32_t i = 1; i <= limit::known_max + 1; ++i)
    sut.prove(address(i));
  BOOST_TEST(!sut.allow(datagram, address(1), 101, start), "the first one has made room");
  BOOST_TEST(sut.allow(datagram, address(2), 101, start));
}

BOOST_AUTO_TEST_CASE(a_stranger_is_cut_off_and_members_are_not) {
  const key_file keys;
  auto cfg = patient_config();
  cfg.keyring_file = keys.path();
  cfg.stranger_bytes_per_second_max = 10'000;
  attacked_transport node{cfg};
  // The header of a sealed frame that is not too long; the rest never comes.
  wire::bytes endless(20'000, 0);
  const wire::bytes header{0xca, 0xf0, 's', 1, 0, 0, 1, 0};
  std::copy(header.begin(), header.end(), endless.begin());
  auto stranger = node.connect();
  BOOST_REQUIRE(stranger.send(endless));
  BOOST_TEST(stranger.closed_by_peer());
  BOOST_TEST(node.transport.stats().strangers_refused == 1U);
  net::asio_transport member{cfg};
  const auto at = member.start(any_port).value();
  auto frame = frame_from(at);
  frame.head.receiver_incarnation = 1; // of a transport that has sent nothing yet
  BOOST_REQUIRE(eventually([&] {
    // It comes from the same address, so it may have to wait for the next second.
    (void)member.send(to(node.at, frame, channel::stream));
    return node.transport.stats().frames_received > 0;
  }));
  const auto refused = node.transport.stats().strangers_refused;
  auto datagrams = raw_socket::datagram();
  for (int i = 0; i < 20; ++i)
    datagrams.send_to(wire::bytes(1000, 1), node.at);
  BOOST_TEST(eventually([&] { return node.errors(wire::decode_error::wrong_magic) == 20; }),
             "all of them are read, because the address of a member is not limited");
  BOOST_TEST(node.transport.stats().strangers_refused == refused);
}

// It may be a recording of what members have said to each other.
BOOST_AUTO_TEST_CASE(a_frame_that_does_not_name_this_run_of_the_node_makes_nobody_a_member) {
  const key_file keys;
  auto cfg = patient_config();
  cfg.keyring_file = keys.path();
  cfg.stranger_bytes_per_second_max = 10'000;
  attacked_transport node{cfg};
  net::asio_transport other{cfg};
  auto frame = frame_from(other.start(any_port).value());
  for (const auto incarnation : {0U, 2U}) {
    frame.head.receiver_incarnation = incarnation;
    BOOST_REQUIRE(other.send(to(node.at, frame, channel::datagram)));
  }
  BOOST_REQUIRE(node.got.wait_for_frames(2));
  auto datagrams = raw_socket::datagram();
  BOOST_TEST(eventually([&] {
    datagrams.send_to(wire::bytes(1000, 1), node.at);
    return node.transport.stats().strangers_refused > 0;
  }));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
