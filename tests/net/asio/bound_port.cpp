// Host names that stand for several addresses of this host, as "localhost" does.

#include "caf_gossip/net/asio/bound_port.hpp"

#include <boost/test/unit_test.hpp>

#include <string>
#include <vector>

#include "caf_gossip/net/asio_transport.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/net/frames.hpp"
#include "tests/support/net/raw_socket.hpp"

using namespace caf_gossip;
using namespace caf_gossip::test;

namespace {

/// A transport for which each name stands for the same addresses.
net::transport_config with_names_at(std::vector<std::string> all) {
  auto cfg = patient_config();
  cfg.look_up = [all = std::move(all)](const std::string&) -> expected<std::vector<std::string>> {
    return all;
  };
  return cfg;
}

/// An address for documentation (RFC 5737), which no host has.
const std::string foreign = "192.0.2.77";

} // namespace

BOOST_AUTO_TEST_SUITE(bound_port)

BOOST_AUTO_TEST_CASE(a_node_listens_at_all_addresses_of_its_name) {
  const std::vector<std::string> all{"127.0.0.2", "127.0.0.1", "127.0.0.3"};
  net::asio_transport node{with_names_at(all)};
  const auto at = node.start({"name", 0}).value();
  BOOST_TEST(at.host == "name");
  collector got{node};
  net::asio_transport sender{patient_config()};
  const auto from = sender.start(any_port).value();
  std::size_t sent = 0;
  for (const auto& host : all)
    for (const auto via : {channel::stream, channel::datagram}) {
      BOOST_REQUIRE(sender.send(to({host, at.port}, frame_from(from), via)));
      BOOST_TEST(got.wait_for_frames(++sent), host);
    }
  BOOST_REQUIRE(sender.flush(patience));
  BOOST_TEST(sender.stats().datagrams_sent == all.size());
}

// As "localhost" where IPv6 is switched off.
BOOST_AUTO_TEST_CASE(an_address_that_this_host_does_not_have_is_left_out) {
  auto cfg = with_names_at({foreign, "127.0.0.1"});
  cfg.insecure = true;
  net::asio_transport node{cfg};
  const auto at = node.start({"name", 0}).value();
  BOOST_CHECK_NO_THROW(raw_socket::connected_to({"127.0.0.1", at.port}));
}

BOOST_AUTO_TEST_CASE(a_name_without_an_address_here_is_refused) {
  auto cfg = with_names_at({foreign});
  cfg.insecure = true;
  const auto refused = net::asio_transport{cfg}.start({"name", 0});
  BOOST_REQUIRE(!refused);
  BOOST_TEST(refused.error().text.find("cannot listen on name:0: " + foreign) != std::string::npos,
             refused.error().text);
}

BOOST_AUTO_TEST_CASE(a_port_that_is_taken_at_one_address_is_refused) {
  const auto taken = raw_socket::listening();
  net::asio_transport node{with_names_at({"127.0.0.2", "127.0.0.1"})};
  const auto refused = node.start({"name", taken.bound().port});
  BOOST_REQUIRE(!refused);
  BOOST_TEST(refused.error().text.find("127.0.0.1: ") != std::string::npos, refused.error().text);
  // Nothing is left of the attempt.
  BOOST_TEST(net::asio_transport{}.start({"127.0.0.2", taken.bound().port}).has_value());
}

BOOST_AUTO_TEST_SUITE_END()
