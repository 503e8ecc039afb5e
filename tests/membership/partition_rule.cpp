#include "caf_gossip/membership/partition_rule.hpp"

#include <array>
#include <chrono>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/membership/members/vote.hpp"
#include "tests/support/membership/seen_roster.hpp"

namespace caf_gossip::test {

namespace {

using enum partition_policy;

struct watching : partition_rule {
  watching(partition_policy policy, const std::string& all) : partition_rule(policy) {
    BOOST_TEST(sees(all, 0));
  }

  bool sees(const std::string& names, int second) {
    return may_go_on(seen_roster(names), time_point{std::chrono::seconds{second}});
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(partition_rule)

BOOST_AUTO_TEST_CASE(follows_the_setting) {
  config cfg;
  BOOST_TEST((policy_of(cfg, false) == majority));
  BOOST_TEST((policy_of(cfg, false, true) == everybody));
  BOOST_TEST((policy_of(cfg, true, true) == majority));
  cfg.in_partition = "everybody";
  BOOST_TEST((policy_of(cfg, false) == everybody));
  BOOST_TEST((policy_of(cfg, true) == majority));
  cfg.in_partition = "majority";
  BOOST_TEST((policy_of(cfg, false, true) == majority));
  cfg.in_partition = "oldest";
  BOOST_TEST((policy_of(cfg, false) == oldest));
  BOOST_TEST(watching(everybody, "abcde").sees("a", 1));
}

BOOST_AUTO_TEST_CASE(lets_exactly_one_of_two_sides_go_on) {
  for (const auto policy : {majority, oldest})
    for (std::string all = "ab"; all.size() <= 6; all += static_cast<char>(all.back() + 1))
      for (unsigned split = 1; split + 1 < 1U << all.size(); ++split) {
        std::array<std::string, 2> sides;
        for (unsigned i = 0; i < all.size(); ++i)
          sides.at((split >> i) & 1U) += all[i];
        BOOST_TEST(watching(policy, all).sees(sides[0], 20)
                       != watching(policy, all).sees(sides[1], 20),
                   sides[0] << " and " << sides[1]);
      }
}

BOOST_AUTO_TEST_CASE(takes_only_a_majority_of_the_last_agreed_roster_for_the_cluster) {
  watching sut{majority, "abcde"};
  BOOST_TEST(sut.sees("abcd", 21)); // one partition
  BOOST_TEST(sut.sees("abc", 21));
  BOOST_TEST(!sut.sees("ab", 21));
  BOOST_TEST(!sut.sees("ab", 1000), "time does not make a majority");
  BOOST_TEST(!sut.sees("abxyz", 1000), "nor do newcomers");
  BOOST_TEST(sut.sees("abcde", 1001));
  for (const auto* leaver : {"c", "d", "e"})
    sut.left(leaver);
  BOOST_TEST(sut.sees("ab", 1002), "who has left does not count");
  BOOST_TEST(!sut.sees("b", 1100), "of two halves the one with the lowest id has it");
}

BOOST_AUTO_TEST_CASE(counts_unreachable_members_for_the_majority_for_ever) {
  watching sut{majority, "abcde"};
  BOOST_TEST(sut.sees("abc", 20));
  BOOST_TEST(!sut.sees("ab", 1000));
}

BOOST_AUTO_TEST_CASE(follows_the_votes_of_the_members) {
  watching sut{majority, "abcde"};
  auto roster = seen_roster("ab");
  roster.members[1].rec.attrs[vote_attribute] =
      to_string(caf_gossip::vote{.generation = 1, .count = vote_count::majority});
  BOOST_TEST(sut.may_go_on(roster, {}));
  roster.members[0].rec.attrs[vote_attribute] = to_string(caf_gossip::vote{.generation = 2});
  BOOST_TEST(!sut.may_go_on(roster, {}));
}

BOOST_AUTO_TEST_CASE(follows_the_next_oldest_after_the_oldest_is_lost) {
  watching sut{oldest, "abcde"};
  BOOST_TEST(sut.sees("abcd", 20));
  BOOST_TEST(sut.sees("ad", 30));
}

BOOST_AUTO_TEST_CASE(follows_the_oldest_unless_that_is_alone) {
  BOOST_TEST(watching(oldest, "abcde").sees("ae", 20));
  BOOST_TEST(watching(oldest, "abcde").sees("abcd", 20));
}

BOOST_AUTO_TEST_CASE(lets_a_node_go_on_that_strangers_have_taken_in_again) {
  watching sut{oldest, "abc"};
  BOOST_TEST(!sut.sees("a", 20));
  auto back = seen_roster("axy");
  ++back.self.incarnation;
  BOOST_TEST(sut.may_go_on(back, time_point{std::chrono::hours{1}}));
}

BOOST_AUTO_TEST_CASE(lets_a_node_go_on_that_has_come_back_to_members_that_go_on) {
  watching sut{oldest, "abcde"};
  auto roster = seen_roster("ab");
  const auto goes_on = [&](int second, bool does_b) {
    return sut.may_go_on(roster, time_point{std::chrono::seconds{second}}, does_b);
  };
  for (const int second : {20, 40, 60})
    BOOST_TEST(!goes_on(second, true), "it was not away, so it knows as much as b");
  ++roster.self.incarnation;
  for (const int second : {80, 100})
    BOOST_TEST(!goes_on(second, false), "b has stopped, too");
  for (const int second : {120, 129})
    BOOST_TEST(!goes_on(second, true), "b may not have noticed all its losses yet");
  BOOST_TEST(goes_on(130, true));
}

BOOST_AUTO_TEST_CASE(lets_a_node_go_on_to_which_members_have_come_that_go_on) {
  watching sut{oldest, "abcde"};
  BOOST_TEST(!sut.sees("a", 20));
  for (const int second : {40, 50})
    BOOST_TEST(sut.may_go_on(seen_roster("ax"), time_point{std::chrono::seconds{second}}, true)
               == (second == 50));
}

BOOST_AUTO_TEST_CASE(does_not_take_a_new_run_for_the_oldest) {
  watching sut{oldest, "abcde"};
  auto again = seen_roster("ae");
  again.members.back().rec.incarnation = 100;
  BOOST_TEST(!sut.may_go_on(again, time_point{std::chrono::hours{1}}));
}

BOOST_AUTO_TEST_CASE(stops_no_side_of_the_oldest_because_of_a_leave) {
  watching sut{oldest, "abc"};
  BOOST_TEST(sut.sees("ab", 20));
  sut.left("b");
  BOOST_TEST(sut.sees("a", 21));
}

BOOST_AUTO_TEST_CASE(forgets_a_death_although_members_come) {
  watching sut{oldest, "abc"};
  BOOST_TEST(sut.sees("ab", 20));
  BOOST_TEST(sut.sees("abA", 28));
  BOOST_TEST(sut.sees("bA", 31));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
