#include "caf_gossip/membership/node/node_context.hpp"

#include <boost/test/unit_test.hpp>

#include "tests/support/membership/protocol_fixture.hpp"

namespace caf_gossip::test {

using enum member_status;

BOOST_FIXTURE_TEST_SUITE(node_context, protocol_fixture)

BOOST_AUTO_TEST_CASE(sends_nothing_to_this_node_itself) {
  node.send(node.self, ping{});
  BOOST_TEST(node.outcome.outbounds.empty());
}

// Lifeguard 4.3
BOOST_AUTO_TEST_CASE(tells_a_suspect_with_every_message_that_it_is_suspected) {
  add("a", suspect);
  node.send(ref_of(record_of("a")), ping{});
  BOOST_REQUIRE(sent<ping>().size() == 1U);
  const auto message = std::get<ping>(sent<ping>()[0].payload);
  BOOST_REQUIRE(message.updates.size() == 1U);
  BOOST_TEST(message.updates[0]->id == "a");
}

BOOST_AUTO_TEST_CASE(sends_only_questions_while_the_node_is_isolated) {
  node.life = life::isolated{};
  node.send(ref_of(record_of("a")), heartbeat{});
  BOOST_TEST(node.outcome.outbounds.empty());
  node.send(ref_of(record_of("a")), ping{});
  BOOST_TEST(sent<ping>().size() == 1U);
}

BOOST_AUTO_TEST_CASE(sends_a_peer_one_newer_record_in_200_ms) {
  add("gone", dead);
  const auto& newer = *node.members.table().find("gone");
  node.send_newer(ref_of(record_of("a")), newer);
  node.send_newer(ref_of(record_of("a")), newer);
  BOOST_TEST(sent<delta>().size() == 1U);
  BOOST_TEST(node.counted.newer_records_suppressed == 1U);
  node.now += 200ms;
  node.send_newer(ref_of(record_of("a")), newer);
  BOOST_TEST(sent<delta>().size() == 2U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
