/// Requests with deltas, their answers, and the watermarks of peers.
#include "caf_gossip/state/exchange/delta_exchange.hpp"

#include <boost/test/unit_test.hpp>

#include "tests/support/state/gossiper_fixture.hpp"

using boost::unit_test::description;
using namespace std::chrono_literals;

namespace caf_gossip::test {

namespace {

struct exchange_with_two : state_parts {
  exchange_with_two() {
    sut.changed({peer_change::added, node("b")});
    sut.changed({peer_change::added, node("c")});
    set("k");
  }

  caf_gossip::delta_exchange sut{context, 1};

  std::vector<state_outbound> round() {
    sut.send_round(10);
    return requests();
  }
  void answer_all() {
    for (const auto& request : round())
      (void)sut.answered(request.token, errc::none);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(delta_exchange, exchange_with_two)

BOOST_AUTO_TEST_CASE(sends_a_peer_what_it_has_not_acknowledged, *description("S5.3.2")) {
  const auto first = round();
  BOOST_REQUIRE(first.size() == 2U);
  for (const auto& request : first) {
    BOOST_TEST(carries(request.what, "a", "k"));
    BOOST_TEST(request.head.sender == node("a"));
    BOOST_TEST(request.head.correlation == request.token);
  }
  BOOST_TEST(round().empty(), "one pending request for each peer");
  (void)sut.answered(first[0].token, errc::none);
  (void)sut.failed(first[1].token, {errc::timeout, ""});
  const auto again = round();
  BOOST_REQUIRE(again.size() == 1U);
  BOOST_TEST(again[0].target == first[1].target);
}

BOOST_AUTO_TEST_CASE(ends_a_request_once, *description("S2.8.3")) {
  const auto token = round().front().token;
  BOOST_TEST(sut.pending_requests() == 2U);
  BOOST_TEST(!sut.answered(token + 100, errc::none).has_value());
  BOOST_TEST(sut.answered(token, errc::none).has_value());
  BOOST_TEST(!sut.answered(token, errc::none).has_value());
  BOOST_TEST(!sut.failed(token, {errc::timeout, ""}).has_value());
  BOOST_TEST(context.counted.answers_unexpected == 3U);
}

BOOST_AUTO_TEST_CASE(forgets_the_requests_of_removed_peers, *description("S2.7.3")) {
  const auto sent = round();
  sut.changed({peer_change::removed, node("b")});
  sut.changed({peer_change::removed, node("unknown")});
  BOOST_TEST(sut.pending_requests() == 1U);
  sut.clear();
  for (const auto& request : sent)
    BOOST_TEST(!sut.answered(request.token, errc::none).has_value());
}

BOOST_AUTO_TEST_CASE(starts_from_nothing_with_a_new_incarnation) {
  answer_all();
  set("l");
  const auto old = round();
  sut.restart();
  BOOST_TEST(!sut.answered(old.front().token, errc::none).has_value());
  const auto all = round();
  BOOST_REQUIRE(all.size() == 2U);
  BOOST_TEST(carries(all[0].what, "a", "k"));
}

BOOST_AUTO_TEST_CASE(knows_what_all_peers_have) {
  BOOST_TEST(sut.acknowledged_by_all() == 0U);
  BOOST_TEST(sut.holders() == (state_holders{0, 2}));
  const auto sent = round();
  (void)sut.answered(sent[0].token, errc::none);
  BOOST_TEST(sut.acknowledged_by_all() == 0U);
  BOOST_TEST(sut.holders() == (state_holders{1, 2}));
  (void)sut.answered(sent[1].token, errc::none);
  BOOST_TEST(sut.acknowledged_by_all() == store.revision());
  set("l");
  BOOST_TEST(sut.holders() == (state_holders{0, 2}));
  sut.clear();
  BOOST_TEST(sut.acknowledged_by_all() == store.revision(), "there is no peer to wait for");
}

BOOST_AUTO_TEST_CASE(takes_an_equal_hash_for_an_acknowledgement) {
  BOOST_TEST(!sut.hash_received("b", store.wire_hash() + 1));
  BOOST_TEST(sut.hash_received("b", store.wire_hash()));
  const auto sent = round();
  BOOST_REQUIRE(sent.size() == 1U);
  BOOST_TEST(sent[0].target.id == "c");
}

BOOST_AUTO_TEST_CASE(leaves_the_watermark_alone_in_comparisons) {
  sut.send_comparison("b", {});
  const auto ended = sut.answered(requests().front().token, errc::none);
  BOOST_REQUIRE(ended.has_value());
  BOOST_TEST((ended->asked == caf_gossip::delta_exchange::question::comparison));
  BOOST_TEST(sut.acknowledged_by_all() == 0U);
}

BOOST_AUTO_TEST_CASE(sends_the_rest_until_a_peer_has_all_own_entries, *description("S2.9.1")) {
  BOOST_TEST(sut.send_rest("b"));
  const auto sent = requests();
  BOOST_REQUIRE(sent.size() == 1U);
  BOOST_TEST(sut.send_rest("b"), "its answer is awaited");
  (void)sut.answered(sent[0].token, errc::none);
  BOOST_TEST(!sut.send_rest("b"));
  BOOST_TEST(!sut.send_rest("unknown"));
  BOOST_TEST(requests().empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
