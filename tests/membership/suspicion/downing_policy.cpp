#include "caf_gossip/membership/suspicion/downing_policy.hpp"

#include <boost/test/unit_test.hpp>

#include "tests/support/membership/coordinator_fixture.hpp"

namespace caf_gossip::test {

using enum member_status;

namespace {

suspicion_timeout policy(std::chrono::milliseconds longest, std::chrono::milliseconds shortest,
                         std::uint32_t confirmations) {
  config cfg;
  cfg.suspicion_timeout = longest;
  cfg.suspicion_timeout_min = shortest;
  cfg.suspicion_confirmations = confirmations;
  return suspicion_timeout{cfg};
}

struct fixture : coordinator_fixture {
  const suspicion_timeout sut = policy(8s, 1200ms, 2);

  duration wait(const evidence_summary& said, std::size_t observers = 4) const {
    return sut.down_at(record{}, now, said, {observers, 0, false}) - now;
  }
};

using enum evidence;
using said = caf_gossip::evidence_summary;

struct reports {
  caf_gossip::evidence_table sut;
  member_ref subject{"s", 5, {"s", 1}};

  bool add(const node_id& reporter, evidence found, std::uint64_t version = 1) {
    return sut.add(subject, version, reporter, found);
  }

  said now(std::uint64_t version = 1) const { return sut.about("s", subject.incarnation, version); }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(downing_policy, fixture)

BOOST_AUTO_TEST_CASE(without_a_report_it_is_the_longest_time) { // D8
  BOOST_TEST(wait({}) == 8s);
  BOOST_TEST(wait({}, 0) == 8s);
}

BOOST_AUTO_TEST_CASE(the_first_reporter_gives_the_longest_time_and_enough_of_them_the_shortest) {
  BOOST_TEST(wait({1, 0, false}) == 8s);
  BOOST_TEST(wait({3, 0, false}) == 1200ms);
  BOOST_TEST(wait({32, 0, false}) == 1200ms);
}

BOOST_AUTO_TEST_CASE(each_further_reporter_takes_less_off_than_the_one_before) {
  const auto patient = policy(9s, 1s, 7);
  const auto at = [&](std::size_t reporters) {
    return patient.down_at(record{}, now, {reporters, 0, false}, {9, 0, false}) - now;
  };
  // log(1 + 1) / log(7 + 1) is 1/3, log(3 + 1) / log(7 + 1) is 2/3.
  BOOST_TEST(std::chrono::abs(at(2) - (9s - duration{8s} / 3)) < 1us);
  BOOST_TEST(std::chrono::abs(at(4) - (9s - duration{16s} / 3)) < 1us);
  for (std::size_t reporters = 2; reporters < 8; ++reporters)
    BOOST_TEST(at(reporters - 1) - at(reporters) > at(reporters) - at(reporters + 1));
  BOOST_TEST(at(8) == 1s);
}

BOOST_AUTO_TEST_CASE(a_host_that_takes_connections_gives_the_longest_time) {
  BOOST_TEST(wait({4, 0, true}) == 8s);
  BOOST_TEST(wait({4, 1, true}) == 8s);
}

BOOST_AUTO_TEST_CASE(two_refusals_are_proof_and_one_where_only_one_can_look) {
  BOOST_TEST(wait({2, 2, false}) == 0s);
  BOOST_TEST(wait({3, 2, true}) == 0s);
  BOOST_TEST(wait({1, 1, false}) == 8s);
  BOOST_TEST(wait({1, 1, false}, 1) == 0s);
}

BOOST_AUTO_TEST_CASE(nobody_who_could_confirm_need_be_waited_for) {
  BOOST_TEST(wait({1, 0, false}, 1) == 1200ms);
  BOOST_TEST(wait({1, 0, false}, 2) == 8s);
  BOOST_TEST(wait({2, 0, false}, 2) == 1200ms); // one other is all there is
  const auto hasty = policy(8s, 1200ms, 0);
  BOOST_TEST(hasty.down_at(record{}, now, {1, 0, false}, {4, 0, false}) == now + 1200ms);
}

BOOST_AUTO_TEST_CASE(one_who_is_alone_is_not_believed_while_two_others_could_confirm_it) {
  const auto at = [&](const evidence_summary& said, std::size_t confirmers) {
    return sut.down_at(record{}, now, said, {4, confirmers, false});
  };
  BOOST_TEST(at({1, 0, false}, 2) == never);
  BOOST_TEST(at({1, 1, false}, 3) == never);
  BOOST_TEST(at({}, 2) == never); // nor is hearsay
  BOOST_TEST(at({1, 0, false}, 1) == now + 8s);
  BOOST_TEST(at({3, 0, false}, 3) == now + 1200ms);
  BOOST_TEST(at({0, 2, false}, 3) == now); // proof is proof, whoever brings it
}

BOOST_AUTO_TEST_CASE(a_flapping_member_has_had_its_time_when_three_report_it) { // RFC 2439 4.2
  const auto wait = [&](const evidence_summary& said, std::size_t observers = 4) {
    return sut.down_at(record{}, now, said, {observers, 0, true}) - now;
  };
  BOOST_TEST(wait({3, 0, false}) == 0s);
  BOOST_TEST(wait({2, 0, false}) > 0s);
  BOOST_TEST(wait({1, 0, false}) == 8s);
  BOOST_TEST(wait({2, 0, false}, 2) == 0s); // there are no more
  BOOST_TEST(wait({3, 0, true}) == 8s);     // a paused process is not damped
}

BOOST_AUTO_TEST_CASE(the_shortest_time_is_never_more_than_the_longest) {
  const auto crossed = policy(1s, 5s, 2);
  for (std::size_t reporters = 0; reporters < 5; ++reporters)
    BOOST_TEST(crossed.down_at(record{}, now, {reporters, 0, false}, {4, 0, false}) == now + 1s);
}

BOOST_AUTO_TEST_CASE(a_suspect_is_dead_exactly_when_its_time_is_up) { // S3.2.4
  cfg.suspicion_timeout = 3s;
  start();
  const auto a = named("a");
  const auto b = named("b");
  add(a);
  add(b);
  (void)tell(b, record_of(a, suspect));
  pass(3s - 1ns);
  BOOST_TEST(status(a) == std::optional{suspect});
  pass(1ns);
  BOOST_TEST(status(a) == std::optional{dead});
  BOOST_TEST(told<member_status_changed>().back().why.kind == cause_kind::suspicion_timeout);
}

BOOST_FIXTURE_TEST_CASE(counts_reporters_and_what_they_found, reports) {
  BOOST_TEST(now() == said{});
  BOOST_TEST(add("a", silent));
  BOOST_TEST(now() == (said{1, 0, false}));
  BOOST_TEST(add("b", refused));
  BOOST_TEST(now() == (said{2, 1, false}));
  BOOST_TEST(add("c", unresponsive));
  BOOST_TEST(now() == (said{3, 1, true}));
}

// Lifeguard 4.2: only independent confirmations count.
BOOST_FIXTURE_TEST_CASE(counts_each_reporter_once_with_its_last_word, reports) {
  BOOST_TEST(add("a", unresponsive));
  BOOST_TEST(!add("a", unresponsive));
  BOOST_TEST(now() == (said{1, 0, true}));
  BOOST_TEST(add("a", refused));
  BOOST_TEST(now() == (said{1, 1, false}));
}

BOOST_FIXTURE_TEST_CASE(begins_again_when_the_subject_has_refuted_or_is_another_incarnation,
                        reports) {
  (void)add("a", silent, 1);
  (void)add("b", silent, 1);
  BOOST_TEST(add("a", silent, 2));
  BOOST_TEST(now(2) == (said{1, 0, false}));
  sut.refuted("s", 2);
  BOOST_TEST(now(1) == said{});
  BOOST_TEST(now(2) == (said{1, 0, false}));
  subject.incarnation = 6;
  BOOST_TEST(add("b", silent, 1));
  BOOST_TEST(now(1) == (said{1, 0, false}));
}

BOOST_FIXTURE_TEST_CASE(a_reporter_does_not_go_back_to_an_earlier_version, reports) {
  (void)add("a", silent, 2);
  BOOST_TEST(!add("a", silent, 1));
  BOOST_TEST(now(2) == (said{1, 0, false}));
  subject.incarnation = 4;
  BOOST_TEST(!add("b", silent, 9));
}

// Otherwise one liar could keep a dead member in for ever.
BOOST_FIXTURE_TEST_CASE(a_made_up_version_makes_nothing_of_what_others_have_found, reports) {
  (void)add("a", silent, 1);
  (void)add("liar", silent, 1'000'000);
  BOOST_TEST(now(1) == (said{1, 0, false}));
  BOOST_TEST(add("b", silent, 1));
  BOOST_TEST(now(1) == (said{2, 0, false}));
}

// A process that is paused keeps its host's word, although the next packet to it is lost.
BOOST_FIXTURE_TEST_CASE(does_not_take_back_that_a_host_is_alive_for_silence, reports) {
  (void)add("a", unresponsive);
  BOOST_TEST(!add("a", silent));
  BOOST_TEST(now() == (said{1, 0, true}));
  BOOST_TEST(add("a", refused)); // the process has ended meanwhile
  BOOST_TEST(now() == (said{1, 1, false}));
}

BOOST_FIXTURE_TEST_CASE(keeps_the_cases_apart_and_closes_them, reports) {
  (void)add("a", silent);
  const member_ref other{"t", 1, {"t", 1}};
  (void)sut.add(other, 1, "a", refused);
  BOOST_TEST(sut.size() == 2U);
  sut.close("s");
  BOOST_TEST(now() == said{});
  BOOST_TEST(sut.about("t", 1, 1) == (said{1, 1, false}));
  sut.clear();
  BOOST_TEST(sut.size() == 0U);
}

BOOST_FIXTURE_TEST_CASE(hears_no_more_reporters_than_can_matter, reports) {
  for (std::size_t i = 0; i < caf_gossip::evidence_table::reporters_max; ++i)
    BOOST_TEST(add("a" + std::to_string(i), silent));
  BOOST_TEST(!add("one more", silent));
  BOOST_TEST(sut.refused() == 1U);
  BOOST_TEST(now().reporters == caf_gossip::evidence_table::reporters_max);
  BOOST_TEST(add("a0", refused)); // those that are heard may change their word
  BOOST_TEST(now().refusals == 1U);
}

BOOST_FIXTURE_TEST_CASE(only_those_are_counted_whose_word_counts_but_proof_is_proof, reports) {
  add("a", silent);
  add("b", refused);
  add("c", unresponsive);
  const auto only_a = [](const node_id& reporter) { return reporter == "a"; };
  BOOST_TEST(sut.about("s", subject.incarnation, 1, only_a) == (said{1, 1, true}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
