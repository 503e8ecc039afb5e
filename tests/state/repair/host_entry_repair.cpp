/// The hash sums of members, which this node and a node of 0.8.0 send with `round_scope`.
/// direct_broadcast.cpp tests the whole repair.
#include "caf_gossip/state/repair/host_entry_repair.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/state/repair/state_ranges.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "tests/support/state/gossiper_fixture.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(host_entry_repair)

BOOST_FIXTURE_TEST_CASE(sends_valid_and_exact_sums_of_many_members, state_parts) {
  caf_gossip::delta_exchange exchange{context, 1};
  caf_gossip::detail::host_entry_repair sut{context, exchange};
  for (int number = 0; number < 2000; ++number) {
    const auto id = "m" + std::to_string(number);
    exchange.changed({peer_change::added, node(id)});
    store.admit(id, 1);
    std::vector<gossip_update> updates;
    store.merge(id, {{"k", entry("v", 1)}}, 99, now, updates);
  }
  sut.entry_changed(map_entry_key("caf.hosts", "type"));
  std::size_t shared_ranges = 0;
  for (int turn = 0; turn < 8; ++turn) {
    now += context.cfg.gossip_interval;
    sut.hash_received("m0", store.wire_hash() + 1);
    const auto request = requests().at(0);
    const auto& question = request.what.question.value();
    BOOST_TEST(is_valid(question));
    BOOST_TEST(differing(question.ranges, caf_gossip::state_ranges{store}.sums()).empty());
    shared_ranges += state_question::ranges_max - question.ranges.size();
    (void)exchange.answered(request.token, errc::none);
    sut.finish();
  }
  BOOST_TEST(shared_ranges > 0U, "some members of one question have the same range");
}

// Without a summary in the response, that node would take this node for one of 0.7.0.
BOOST_FIXTURE_TEST_CASE(responds_to_the_digest_of_a_node_of_0_8_0, one_gossiper) {
  join({node("b"), node("c"), node("d")});
  receive(node("c"), {{"k", entry("v", 1)}});
  auto lacking = sut.store().range_of("d");
  ++lacking.sum;
  std::vector sums{sut.store().range_of("c"), lacking};
  std::ranges::sort(sums, {}, &hash_range::first);
  envelope head;
  head.sender = node("b");
  const state_question digest{sums, {{0, 0, 0}}, {}};
  const auto response = sut.receive(head, {"b", {}, digest, {}, state_summary{}}, now);
  BOOST_TEST(response.summary.has_value());
  BOOST_TEST(!response.state.has_value());
  const auto& different = response.findings.value().different;
  BOOST_REQUIRE(different.size() == 1U);
  BOOST_TEST(different[0].first == lacking.first);
  BOOST_TEST(sut.metrics().ranges_compared == 0U, "it is no state repair");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
