#include "caf_gossip/entities/placement/founder_gate.hpp"

#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/membership/members/vote.hpp"
#include "tests/support/membership/seen_roster.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// Nodes a and b have waited, and the survivors c and d have just found them.
struct found_by_survivors {
  found_by_survivors() {
    BOOST_TEST(!sut.may_claim(seen_roster("ab"), true, {}, {}));
    membership.members.back().rec.attrs[vote_attribute] =
        to_string(caf_gossip::vote{.generation = 1});
    BOOST_TEST(!sut.may_claim(membership, true, {}, {}));
  }

  bool may_claim(const std::string& reachable, duration elapsed) {
    std::vector<placement_member> living;
    for (const char name : reachable)
      living.push_back({lettered(name)});
    return detail::founder_gate{sut}.may_claim(membership, false, living, time_point{elapsed});
  }

  detail::founder_gate sut;
  membership_snapshot membership = seen_roster("abcd");
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(founder_gate, found_by_survivors)

BOOST_AUTO_TEST_CASE(waits_for_the_actors_of_the_survivors) {
  BOOST_TEST(!may_claim("ab", 9s));
  BOOST_TEST(!may_claim("abc", 1s));
  BOOST_TEST(may_claim("acd", 0s));
}

BOOST_AUTO_TEST_CASE(waits_for_a_founder_whose_vote_shows_unknown_survivors) {
  membership = seen_roster("ab");
  auto& cast = membership.members.back().rec.attrs[vote_attribute];
  cast = to_string(caf_gossip::vote{.generation = 1, .seats = 3});
  BOOST_TEST(!may_claim("a", 9s));
  BOOST_TEST(may_claim("ab", 0s));
  cast = to_string(caf_gossip::vote{.generation = 1, .seats = 2});
  BOOST_TEST(may_claim("a", 0s));
}

BOOST_AUTO_TEST_CASE(gives_up_on_members_without_actors) {
  BOOST_TEST(may_claim("ab", 10s));
  BOOST_TEST(may_claim("abc", 2s));
}

BOOST_AUTO_TEST_CASE(does_not_delay_a_node_that_has_joined_a_running_cluster) {
  sut = {};
  BOOST_TEST(!sut.may_claim(membership, true, {}, {}));
  BOOST_TEST(may_claim("a", 0s));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
