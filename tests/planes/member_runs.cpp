#include "caf_gossip/planes/member_runs.hpp"

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

using enum member_status;

namespace {

struct fixture {
  using verdict = caf_gossip::member_runs::verdict;
  static constexpr verdict goes_on{};
  static constexpr verdict ends{.ends_reached = true};
  static constexpr verdict is_old{.counts = false};

  caf_gossip::member_runs sut;
  member_ref first{"a", 1, {"host", 1}};
  member_ref second{"a", 2, {"host", 2}};

  verdict heed(verdict what) {
    if (what.ends_reached)
      sut.give_up("a");
    return what;
  }

  verdict follow(const member_ref& who, member_status now) {
    const auto result = heed(sut.judge(who, now));
    if (result.counts)
      sut.follow(who, now);
    return result;
  }

  verdict reach(std::uint64_t incarnation) {
    const auto result = heed(sut.judge("a", incarnation));
    if (result.counts)
      sut.reach("a", incarnation);
    return result;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(member_runs, fixture)

BOOST_AUTO_TEST_CASE(a_run_is_reached_until_it_is_gone) {
  BOOST_TEST(reach(1) == goes_on);
  for (const auto status : {joining, up, suspect, leaving})
    BOOST_TEST(follow(first, status) == goes_on);
  BOOST_TEST(sut.members() == std::vector{first});
  BOOST_TEST(follow(first, dead) == ends);
  BOOST_TEST(follow(first, removed) == goes_on);
  BOOST_TEST(sut.members().empty());
}

BOOST_AUTO_TEST_CASE(the_state_may_tell_of_the_next_run_first) {
  follow(first, up);
  reach(1);
  BOOST_TEST(reach(2) == ends);
  BOOST_TEST(reach(1) == is_old);
  BOOST_TEST(follow(first, dead) == goes_on);
  BOOST_TEST(follow(second, up) == goes_on);
  BOOST_TEST(reach(2) == goes_on);
}

BOOST_AUTO_TEST_CASE(the_next_run_may_come_before_the_end_of_the_first) {
  follow(first, up);
  reach(1);
  BOOST_TEST(follow(second, joining) == ends);
  BOOST_TEST(reach(1) == is_old, "an update of the first run was still on its way");
  BOOST_TEST(reach(2) == goes_on);
  BOOST_TEST(follow(first, removed) == is_old);
  BOOST_TEST((sut.member("a") == second));
}

BOOST_AUTO_TEST_CASE(a_run_that_was_given_up_does_not_end_again) {
  reach(1);
  sut.give_up("a");
  BOOST_TEST(follow(first, dead) == goes_on);
}

BOOST_AUTO_TEST_CASE(nobody_calls_in_the_name_of_a_member) {
  BOOST_TEST(sut.may_call(second, true).has_value());
  follow(first, up);
  BOOST_TEST(sut.may_call(first, false).has_value());
  BOOST_TEST(sut.may_call(second, false).error().code == errc::stale_incarnation);
  BOOST_TEST(sut.may_call(second, true).error().code == errc::authority_conflict);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
