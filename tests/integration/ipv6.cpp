// Nodes over IPv6. Where there is no IPv6, ctest reports this file as skipped: see
// tests/CMakeLists.txt.
#include <iostream>

#include "tests/integration/nodes.hpp"
#include "tests/support/net/raw_socket.hpp"

using namespace caf_gossip::test;

BOOST_AUTO_TEST_SUITE(ipv6)

// S4.1, S1.1.1
BOOST_AUTO_TEST_CASE(two_nodes_come_together) {
  if (!has_ipv6_loopback()) {
    std::cout << "skipped: this machine has no IPv6 loopback address" << std::endl;
    return;
  }
  const words options{"--gossip.bind-address=::1"};
  node first{"n01", {}, options};
  BOOST_TEST(first.address() == "[::1]:" + first.port());
  node second{"n02", {"[::1]:" + first.port()}, options};
  second.expect_members({"n01", "n02"});
  first.expect_members({"n01", "n02"});
}

BOOST_AUTO_TEST_SUITE_END()
