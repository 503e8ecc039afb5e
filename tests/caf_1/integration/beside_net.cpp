// caf::net in the same actor system as the module.
#include <iostream>
#include <string>
#include <string_view>

#include <boost/test/unit_test.hpp>

#include "tests/integration/nodes.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/net/http_talk.hpp"
#include "tests/support/net/raw_socket.hpp"
#include "tests/support/paths.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(beside_net)

BOOST_AUTO_TEST_CASE(an_http_server_of_caf_lists_the_members) {
  if (CAF_GOSSIP_NET_NODE_PROGRAM.empty()) {
    std::cout << "skipped: CAF is installed without caf::net\n";
    return;
  }
  const auto port = raw_socket::reserved_address().port;
  node_process server{CAF_GOSSIP_NET_NODE_PROGRAM,
                      {"--gossip.node-id=server", "--http-port=" + std::to_string(port)}};
  const auto started = server.wait_for(is("started"), process_patience);
  BOOST_REQUIRE_MESSAGE(started.has_value(), server.errors());
  node other{"other", {started->at("address").get<std::string>()}};
  BOOST_TEST(eventually([&] {
    connection client{port};
    client.send("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
    client.read_until("\r\n\r\n");
    return client.read_until("\n") == "other;server;\n";
  }));
  other.expect_members({"other", "server"});
  server.send("quit");
  other.expect_loss("left", "server", {"other"});
  BOOST_TEST((server.wait_for_exit(process_patience) == 0), server.errors());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
