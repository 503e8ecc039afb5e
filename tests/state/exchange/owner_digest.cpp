/// A round asks before it sends a large delta.
#include "caf_gossip/state/exchange/owner_digest.hpp"

#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/state/exchange/delta_exchange.hpp"
#include "caf_gossip/state/repair/state_ranges.hpp"
#include "tests/support/state/gossiper_fixture.hpp"

namespace caf_gossip::test {

namespace {

/// The peer "b" has acknowledged nothing of the members "m0", "m1", ...
struct large_delta : state_parts {
  large_delta() {
    sut.changed({peer_change::added, node("b")});
    add_members(0, 8);
    sut.send_round(1);
    digest = requests().at(0);
  }

  void add_members(int first, int end) {
    for (int i = first; i < end; ++i) {
      store.admit("m" + std::to_string(i), 1);
      merge("m" + std::to_string(i), {{"k", entry("v", 1)}});
    }
  }

  void merge(const node_id& owner, const gossip_member_state& entries) {
    std::vector<gossip_update> updates;
    store.merge(owner, entries, 99, now, updates);
  }

  std::vector<state_outbound> respond(const std::optional<state_findings>& findings) {
    sut.send_unconfirmed(sut.answered(digest.token, errc::none).value(), findings);
    return requests();
  }

  caf_gossip::delta_exchange sut{context, 1};
  state_outbound digest;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(owner_digest, large_delta)

BOOST_AUTO_TEST_CASE(sends_no_entry_to_a_peer_with_equal_sums) {
  BOOST_TEST(digest.what.state.members.empty());
  BOOST_TEST(digest.what.question.value().ranges.size() == 8U);
  BOOST_TEST(is_offer(digest.what.question.value()));
  BOOST_TEST(respond(state_findings{}).empty());
  BOOST_TEST(sut.watermark_of("b") == store.revision());
}

BOOST_AUTO_TEST_CASE(sends_what_differs_what_has_changed_since_and_tombstones) {
  merge("m1", {{"k", entry("new", 2)}});
  merge("m2", {{"gone", tombstone(2)}});
  const auto rest = respond(state_findings{{store.range_of("m0")}, {}}).at(0);
  BOOST_TEST(rest.what.state.members.size() == 3U);
  BOOST_TEST(carries(rest.what, "m0", "k"));
  BOOST_TEST(carries(rest.what, "m1", "k"));
  BOOST_TEST(carries(rest.what, "m2", "gone"));
  BOOST_TEST(!carries(rest.what, "m2", "k"));
  BOOST_TEST(sut.watermark_of("b") == 0U);
  (void)sut.answered(rest.token, errc::none);
  BOOST_TEST(sut.watermark_of("b") == store.revision());
}

BOOST_AUTO_TEST_CASE(sends_everything_to_a_peer_that_cannot_compare) {
  BOOST_TEST(respond(std::nullopt).at(0).what.state.members.size() == 8U);
}

BOOST_AUTO_TEST_CASE(stays_valid_and_exact_with_many_members) {
  add_members(8, 2000);
  node_id cursor;
  const auto all = store.delta_for({"b", 0, 0}, {2000, 1U << 30U, 0}, cursor).state;
  const auto ranges = caf_gossip::detail::owner_digest(store, all);
  BOOST_TEST(is_valid(state_question{ranges, {}, {}}));
  BOOST_TEST(differing(ranges, caf_gossip::state_ranges{store}.sums()).empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
