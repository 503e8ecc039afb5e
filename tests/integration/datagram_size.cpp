// The setting datagram-bytes-max decides whether a frame travels by UDP or by TCP.
#include <cstddef>

#include <boost/test/unit_test.hpp>

#include "tests/integration/host.hpp"
#include "tests/support/net/frames.hpp"

namespace caf_gossip::test {

namespace {

/// Lets a node without peers send one frame of a little more than `bytes` to another such node.
bool travels_by_datagram(std::size_t bytes, const options& settings) {
  host sender{settings};
  host receiver;
  for (const auto* node : {&sender, &receiver})
    BOOST_REQUIRE(node->facade().start().has_value());
  auto& network = *cluster_module::of(sender.sys())->network();
  const auto frame = large_frame_from(sender.facade().self().address, bytes);
  BOOST_REQUIRE(network.send({receiver.facade().self().address, frame}).has_value());
  BOOST_REQUIRE(eventually([&] { return receiver.facade().network()->frames_received > 0; }));
  return receiver.facade().network()->connections_accepted == 0;
}

} // namespace

BOOST_AUTO_TEST_SUITE(datagram_size)

BOOST_AUTO_TEST_CASE(a_smaller_limit_moves_a_frame_to_tcp) {
  BOOST_TEST(travels_by_datagram(700, {}));
  BOOST_TEST(!travels_by_datagram(700, {{"datagram-bytes-max", caf::config_value{576}}}));
}

BOOST_AUTO_TEST_CASE(a_larger_limit_moves_a_frame_to_udp) {
  BOOST_TEST(!travels_by_datagram(8000, {}));
  BOOST_TEST(travels_by_datagram(8000, {{"datagram-bytes-max", caf::config_value{8900}}}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
