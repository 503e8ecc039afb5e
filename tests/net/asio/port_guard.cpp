// Which local users reach a port without keys. `fchown` gives a socket to another user.
#include "caf_gossip/net/asio/port_guard.hpp"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <future>
#include <iostream>
#include <memory>
#include <stdexcept>
#include <string>
#include <variant>

#include <boost/asio/io_context.hpp>
#include <boost/test/unit_test.hpp>

#include "tests/support/net/attacked_transport.hpp"
#include "tests/support/net/key_file.hpp"

namespace caf_gossip::test {

namespace {

namespace ip = boost::asio::ip;

using net::socket_owner;

constexpr uid_t other_user = 4242;

bool give_to_other_user(int descriptor) {
  return ::geteuid() == 0 && ::fchown(descriptor, other_user, other_user) == 0;
}

bool has_other_user(boost::unit_test::test_unit_id) {
  const bool is_possible = give_to_other_user(raw_socket::datagram().descriptor());
  if (!is_possible)
    std::cout << "skipped: sockets of another user: this needs root, and a second user id\n";
  return is_possible;
}

raw_socket of_other_user(raw_socket socket) {
  BOOST_REQUIRE(give_to_other_user(socket.descriptor()));
  return socket;
}

raw_socket connect_as_other_user(const authority& node) {
  auto socket = of_other_user(raw_socket{SOCK_STREAM});
  BOOST_REQUIRE(socket.try_connect(node.port));
  return socket;
}

/// Makes an object on a thread that cannot open a netlink socket, as in gVisor, or with systemd's
/// `RestrictAddressFamilies`.
template <class T>
std::unique_ptr<T> make_without_netlink() {
  const auto make = [] {
    std::array<sock_filter, 6> filter{{
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_socket, 0, 3),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AF_NETLINK, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EAFNOSUPPORT),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    }};
    const sock_fprog program{filter.size(), filter.data()};
    if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0)
      ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
    if (::socket(AF_NETLINK, SOCK_DGRAM, 0) >= 0)
      throw std::runtime_error{"this system has no seccomp filters"};
    return std::make_unique<T>();
  };
  return std::async(std::launch::async, make).get();
}

void check_owners(net::socket_owners& owners, const ip::address& address) {
  boost::asio::io_context io;
  ip::tcp::acceptor server{io, {address, 0}};
  const auto local = server.local_endpoint();
  ip::tcp::socket client{io};
  client.connect(local);
  const auto remote = client.local_endpoint();
  ip::udp::socket datagrams{io, {address, 0}};
  const auto source = datagrams.local_endpoint();
  const auto check_all = [&](socket_owner owner) {
    BOOST_CHECK(owners.of_listener(local) == owner);
    BOOST_CHECK(owners.of_connection(local, remote) == owner);
    BOOST_CHECK(owners.of_datagram_socket({address, local.port()}, source) == owner);
  };
  check_all(socket_owner::trusted);
  // A listener is not the other end of a connection.
  BOOST_CHECK(owners.of_connection({address, 1}, local) == socket_owner::unknown);
  if (give_to_other_user(server.native_handle()) && give_to_other_user(client.native_handle())
      && give_to_other_user(datagrams.native_handle()))
    check_all(socket_owner::other_user);
  client.close();
  BOOST_CHECK(owners.of_connection(local, remote) == socket_owner::unknown);
}

void check_each_family(net::socket_owners& owners) {
  for (const std::string text : {"127.0.0.1", "127.0.0.9", "::1", "::ffff:127.0.0.1"}) {
    BOOST_TEST_INFO_SCOPE(text);
    if (const auto address = ip::make_address(text); address.is_v4() || has_ipv6_loopback())
      check_owners(owners, address);
  }
}

} // namespace

BOOST_AUTO_TEST_SUITE(port_guard)

BOOST_AUTO_TEST_CASE(finds_the_owner_of_each_open_socket) {
  net::socket_owners owners;
  check_each_family(owners);
}

BOOST_AUTO_TEST_CASE(finds_the_same_owners_without_netlink) {
  check_each_family(*make_without_netlink<net::socket_owners>());
}

BOOST_AUTO_TEST_CASE(a_node_without_netlink_serves_its_own_user) {
  const auto node = make_without_netlink<asio_node>();
  auto stream = raw_socket::connected_to(node->at);
  stream.send(good_frame());
  auto datagrams = raw_socket::datagram();
  datagrams.send_to(good_frame(), node->at);
  BOOST_TEST(node->got.wait_for_frames(2));
}

BOOST_AUTO_TEST_CASE(takes_the_last_datagram_of_a_known_peer_until_another_user_has_its_port) {
  const auto cfg = patient_config();
  net::counters numbers;
  net::port_guard guard{cfg, numbers};
  boost::asio::io_context io;
  const ip::udp::endpoint local{ip::address_v4::loopback(), 1};
  // No other test binds this address, so the port stays free.
  ip::udp::socket peer{io, {ip::make_address("127.0.90.1"), 0}};
  const auto source = peer.local_endpoint();
  BOOST_TEST(guard.may_send(local, source));
  peer.close();
  BOOST_TEST(guard.may_receive(local, source));
  BOOST_TEST(!guard.may_send(local, source));
  BOOST_TEST(!(net::port_guard{cfg, numbers}.may_receive(local, source)));
  ip::udp::socket successor{io, source};
  if (!give_to_other_user(successor.native_handle()))
    return;
  BOOST_TEST(!guard.may_receive(local, source));
  successor.close();
  BOOST_TEST(!guard.may_receive(local, source));
}

BOOST_AUTO_TEST_CASE(refuses_the_connection_of_another_user_with_the_reason,
                     *boost::unit_test::precondition(has_other_user)) {
  asio_node node;
  auto peer = connect_as_other_user(node.at);
  peer.send(encoded(frame_from(stranger, heartbeat{1, {}}, 5)));
  const auto response = peer.receive_frame();
  BOOST_TEST(response.head.correlation == 5U);
  const auto& refusal = std::get<wire::reject>(response.body);
  BOOST_CHECK(refusal.reason == errc::not_authentic);
  BOOST_TEST(refusal.text.find("security-keyring-file") != std::string::npos);
  BOOST_TEST(peer.closed_by_peer());
  BOOST_TEST(node.transport.stats().frames_received == 0U);
  BOOST_TEST(node.transport.stats().other_users_refused == 1U);
}

BOOST_AUTO_TEST_CASE(drops_the_datagram_of_another_user,
                     *boost::unit_test::precondition(has_other_user)) {
  asio_node node;
  auto other = of_other_user(raw_socket::datagram());
  auto own = raw_socket::datagram();
  other.send_to(good_frame(1), node.at);
  own.send_to(good_frame(2), node.at);
  BOOST_REQUIRE(node.got.wait_for_frames(1));
  BOOST_TEST(eventually([&] { return node.transport.stats().other_users_refused == 1; }));
  BOOST_TEST(node.got.poll().frames.size() == 1U);
  BOOST_TEST(number_in(node.got.frames.front()) == 2U);
}

BOOST_AUTO_TEST_CASE(sends_nothing_to_another_user,
                     *boost::unit_test::precondition(has_other_user)) {
  asio_node node;
  auto datagrams = of_other_user(raw_socket::datagram());
  node.send(datagrams.bound(), channel::datagram);
  auto listener = of_other_user(raw_socket::listening());
  node.send(listener.bound());
  BOOST_REQUIRE(eventually([&] { return !node.got.poll().failures.empty(); }));
  BOOST_TEST(node.got.failures.front().reason.text.find("security-keyring-file")
             != std::string::npos);
  BOOST_TEST(listener.accept().receive().empty());
  BOOST_TEST(eventually([&] { return node.transport.stats().other_users_refused == 2; }));
  BOOST_TEST(datagrams.receive({}).empty());
}

BOOST_AUTO_TEST_CASE(lets_a_client_of_root_call_any_user,
                     *boost::unit_test::precondition(has_other_user)) {
  auto cfg = patient_config();
  cfg.is_client = true;
  asio_node client{cfg};
  auto listener = of_other_user(raw_socket::listening());
  client.send(listener.bound(), channel::stream, 7);
  BOOST_TEST(number_in(listener.accept().receive_frame()) == 7U);
}

BOOST_AUTO_TEST_CASE(admits_all_users_if_it_is_insecure,
                     *boost::unit_test::precondition(has_other_user)) {
  auto cfg = patient_config();
  cfg.insecure = true;
  asio_node node{cfg};
  auto stream = connect_as_other_user(node.at);
  stream.send(good_frame());
  of_other_user(raw_socket::datagram()).send_to(good_frame(), node.at);
  BOOST_TEST(node.got.wait_for_frames(2));
}

BOOST_AUTO_TEST_CASE(leaves_the_decision_to_the_key,
                     *boost::unit_test::precondition(has_other_user)) {
  const key_file keys;
  auto cfg = patient_config();
  cfg.keyring_file = keys.path();
  asio_node node{cfg};
  auto listener = of_other_user(raw_socket::listening());
  node.send(listener.bound());
  BOOST_TEST(!listener.accept().receive().empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
