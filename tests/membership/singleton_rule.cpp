#include "caf_gossip/membership/singleton_rule.hpp"

#include <chrono>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/membership/members/vote.hpp"
#include "tests/support/membership/seen_roster.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using enum singleton_part;

time_point at(int seconds) {
  return time_point{std::chrono::seconds{seconds}};
}

/// Two members offer the actor.
struct offered : singleton_rule {
  explicit offered(bool needs_majority = false)
      : singleton_rule(1s,
                       needs_majority ? partition_policy::majority : partition_policy::everybody) {
    came(offers, lettered('a'), at(0));
    came(offers, lettered('b'), at(0));
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(singleton_rule)

BOOST_AUTO_TEST_CASE(lets_the_first_of_those_who_offer_the_actor_run_it) {
  offered sut;
  BOOST_TEST(sut.may_run(seen_roster("bac"), at(1)));
  BOOST_TEST(!sut.may_run(seen_roster("abc"), at(1)));
  BOOST_TEST(!sut.may_run(seen_roster("cab"), at(1)), "it offers none");
  sut.went(offers, "b", false, at(2));
  BOOST_TEST(sut.may_run(seen_roster("ac"), at(2)));
  sut.leave(lettered('a').incarnation);
  BOOST_TEST(!sut.may_run(seen_roster("ac"), at(2)));
}

BOOST_AUTO_TEST_CASE(waits_for_others_and_after_changes) {
  offered sut;
  BOOST_TEST(!sut.should_start("b", at(0)));
  BOOST_TEST(sut.should_start("b", at(1)));
  sut.came(runs, lettered('a'), at(1));
  BOOST_TEST(!sut.should_start("b", at(9)));
  BOOST_TEST(sut.should_start("a", at(9)), "it runs here");
  sut.went(runs, "a", false, at(9));
  BOOST_TEST(sut.should_start("b", at(9)), "it has ended, so nobody need wait");
  sut.went(offers, "a", true, at(9));
  BOOST_TEST(!sut.should_start("b", at(9)), "it may still run there");
  BOOST_TEST(sut.should_start("b", at(10)));
  sut.failed(at(10));
  BOOST_TEST(!sut.should_start("b", at(10)));
}

BOOST_AUTO_TEST_CASE(doubles_the_pause_while_the_actor_keeps_failing) {
  offered sut;
  int now = 1;
  for (const int pause : {1, 1, 2, 4, 8, 16, 30, 30}) {
    sut.failed(at(now));
    now += pause;
    BOOST_TEST(!sut.should_start("b", at(now) - 1ms));
    BOOST_TEST(sut.should_start("b", at(now)));
  }
  BOOST_TEST(sut.restarts().keeps_failing(at(now + 59)));
  BOOST_TEST(!sut.restarts().keeps_failing(at(now + 60)));
  sut.failed(at(now + 60));
  BOOST_TEST(!sut.restarts().keeps_failing(at(now + 60)), "one failure is no series");
  BOOST_TEST(sut.should_start("b", at(now + 61)));
}

BOOST_AUTO_TEST_CASE(runs_nothing_without_the_majority_if_it_needs_that) {
  offered any;
  offered sut{true};
  for (const int now : {0, 20})
    BOOST_TEST(sut.may_run(seen_roster("bacde"), at(now)));
  BOOST_TEST(!sut.may_run(seen_roster("ba"), at(21)));
  BOOST_TEST(any.may_run(seen_roster("ba"), at(21)));
  auto isolated = seen_roster("bacde");
  isolated.is_isolated = true;
  BOOST_TEST(!sut.may_run(isolated, at(22)));
}

BOOST_AUTO_TEST_CASE(starts_nothing_before_the_first_vote) {
  offered sut{true};
  BOOST_TEST(sut.may_run(seen_roster("ba"), at(9)));
  BOOST_TEST(!sut.should_start("b", at(9)));
}

BOOST_AUTO_TEST_CASE(starts_nothing_until_the_votes_are_recounted) {
  offered sut{true};
  auto roster = seen_roster("ba");
  caf_gossip::vote cast{.generation = 1, .seats = 4, .count = vote_count::majority};
  roster.members[0].rec.attrs[vote_attribute] = to_string(cast);
  BOOST_TEST(sut.may_run(roster, at(9)), "a running actor is not stopped");
  BOOST_TEST(!sut.should_start("b", at(9)));
  BOOST_TEST(!sut.wants_lease(roster, false, 10s, at(9)));
  BOOST_TEST(sut.wants_lease(roster, true, 10s, at(9)));
  cast.narrow_count = 2;
  roster.members[0].rec.attrs[vote_attribute] = to_string(cast);
  BOOST_TEST(sut.wants_lease(roster, false, 10s, at(10)));
  BOOST_TEST(sut.should_start("b", at(10)));
}

BOOST_AUTO_TEST_CASE(does_not_wait_for_the_offer_of_a_replaced_incarnation) {
  offered sut{true};
  auto roster = seen_roster("ab");
  roster.members[0].rec.attrs[vote_attribute] =
      to_string(caf_gossip::vote{.generation = 1, .seats = 2, .count = vote_count::majority});
  ++roster.members[1].rec.incarnation;
  sut.set_state_gaps(roster, {}, at(1));
  sut.went(offers, "b", true, at(1));
  BOOST_TEST(sut.may_run(roster, at(9)));
  sut.set_state_gaps(roster, {}, at(9));
  BOOST_TEST(sut.should_start("a", at(9)));
}

BOOST_AUTO_TEST_CASE(takes_the_side_that_runs_the_actor_for_the_cluster_after_its_return) {
  caf_gossip::singleton_rule sut{1s, partition_policy::oldest};
  (void)sut.may_run(seen_roster("abcde"), at(0));
  auto back = seen_roster("ab");
  ++back.self.incarnation;
  (void)sut.may_run(back, at(60));
  BOOST_TEST(!sut.is_on_right_side());
  sut.came(runs, lettered('b'), at(60));
  for (const int now : {60, 70})
    (void)sut.may_run(back, at(now));
  BOOST_TEST(sut.is_on_right_side());
}

BOOST_AUTO_TEST_CASE(lets_a_younger_candidate_ask_for_the_lease_later_and_keep_it) {
  BOOST_TEST(offered{}.wants_lease(seen_roster("ba"), false, 10s, at(1)));
  offered sut;
  const auto roster = seen_roster("ab");
  BOOST_TEST(!sut.wants_lease(roster, false, 10s, at(1)));
  BOOST_TEST(!sut.wants_lease(roster, false, 10s, at(10)));
  BOOST_TEST(sut.wants_lease(roster, false, 10s, at(11)));
  BOOST_TEST(sut.wants_lease(roster, true, 10s, at(12)));
  sut.came(runs, lettered('b'), at(13));
  BOOST_TEST(!sut.wants_lease(roster, true, 10s, at(13)), "b runs the actor without a lease");
  BOOST_TEST(!sut.wants_lease(roster, false, 10s, at(99)));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
