// When a node knows the shared state of too few voters.
#include "caf_gossip/membership/state_quorum.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/membership/members/vote.hpp"
#include "tests/support/membership/seen_roster.hpp"

namespace caf_gossip::test {

namespace {

/// The view of "a". The members "a" to "e" hold the seats.
struct five_seats {
  bool is_lacking(const std::string& members, const std::string& with_actors,
                  const std::set<node_id>& missing_states, int second = 0) {
    auto membership = seen_roster(members);
    membership.self = lettered('a');
    for (auto& member : membership.members)
      member.rec.attrs[vote_attribute] = caf_gossip::detail::vote_text(
          caf_gossip::vote{.generation = 2, .seats = 5, .is_voter = member.rec.id <= "e"},
          !without_actors.contains(member.rec.id));
    membership.members.back().rec.incarnation += restarts;
    std::set<node_id> living;
    for (const char name : with_actors)
      living.emplace(1, name);
    return quorum.is_lacking(membership, living, {missing_states, departing, unannounced},
                             time_point{std::chrono::seconds{second}});
  }

  caf_gossip::detail::state_quorum quorum;
  std::set<node_id> departing;
  std::set<node_id> unannounced;
  std::set<node_id> without_actors;
  std::uint64_t restarts = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(state_quorum, five_seats)

BOOST_AUTO_TEST_CASE(counts_seats_instead_of_members) {
  BOOST_TEST(!is_lacking("abcde", "a", {}));
  BOOST_TEST(!is_lacking("abcde", "abc", {"d", "e"}));
  BOOST_TEST(is_lacking("abcde", "ab", {"c", "d", "e"}));
  BOOST_TEST(is_lacking("abc", "ab", {"c"}));
  BOOST_TEST(is_lacking("abcdexy", "abxy", {"c", "d", "e"}));
}

BOOST_AUTO_TEST_CASE(counts_a_seat_without_actors_for_neither_side) {
  without_actors = {"d", "e"};
  BOOST_TEST(!is_lacking("abcde", "ab", {"c"}));
  BOOST_TEST(is_lacking("abcde", "a", {"b", "c"}));
}

BOOST_AUTO_TEST_CASE(does_not_count_the_seat_of_a_departing_member) {
  departing = {"c"};
  BOOST_TEST(is_lacking("abcde", "ab", {"d", "e"}));
}

BOOST_AUTO_TEST_CASE(waits_for_vanished_actors_until_they_return_or_their_member_restarts) {
  BOOST_TEST(!is_lacking("abc", "abc", {}));
  BOOST_TEST(is_lacking("abc", "ab", {}, 1));
  BOOST_TEST(is_lacking("abc", "ab", {}, 3600));
  BOOST_TEST(!is_lacking("abc", "abc", {}, 3600));
  ++restarts;
  BOOST_TEST(!is_lacking("abc", "ab", {}, 3600));
}

BOOST_AUTO_TEST_CASE(remembers_the_actors_of_a_member_through_a_partition) {
  BOOST_TEST(!is_lacking("abc", "abc", {}));
  BOOST_TEST(!is_lacking("ab", "ab", {}, 1));
  BOOST_TEST(is_lacking("abc", "ab", {}, 3600));
}

BOOST_AUTO_TEST_CASE(does_not_count_an_absence_as_the_delay_of_a_state) {
  BOOST_TEST(is_lacking("abc", "ab", {"c"}));
  BOOST_TEST(!is_lacking("ab", "ab", {}, 1));
  BOOST_TEST(!is_lacking("abc", "ab", {}, 60));
}

BOOST_AUTO_TEST_CASE(expects_actors_of_an_unannounced_member_only_if_it_has_had_some) {
  unannounced = {"c"};
  BOOST_TEST(!is_lacking("abc", "ab", {}));
  BOOST_TEST(!is_lacking("abc", "abc", {}));
  ++restarts;
  BOOST_TEST(is_lacking("abc", "ab", {}, 1));
  BOOST_TEST(is_lacking("abc", "ab", {}, 3600));
}

BOOST_AUTO_TEST_CASE(forgets_the_longest_inactive_member_at_the_limit) {
  BOOST_TEST(!is_lacking("abcd", "abcd", {}));
  BOOST_TEST(!is_lacking("abc", "abc", {}, 1));
  auto membership = seen_roster("abx");
  membership.self = lettered('a');
  for (std::size_t index = 0; index < caf_gossip::detail::state_quorum::inactive_max; ++index) {
    membership.members.back().rec.id = "x" + std::to_string(index);
    (void)quorum.is_lacking(membership, {"a", "b"}, {}, time_point{std::chrono::seconds{2}});
  }
  BOOST_TEST(is_lacking("abc", "ab", {}, 3));
  BOOST_TEST(!is_lacking("abd", "ab", {}, 3));
}

BOOST_AUTO_TEST_CASE(waits_for_the_actors_of_a_new_member_as_long_as_for_its_state) {
  BOOST_TEST(is_lacking("abc", "ab", {"c"}));
  BOOST_TEST(is_lacking("abc", "ab", {}, 3));
  BOOST_TEST(!is_lacking("abc", "ab", {}, 6));
  BOOST_TEST(is_lacking("abc", "ab", {"c"}, 7));
  BOOST_TEST(is_lacking("abc", "ab", {}, 100));
  BOOST_TEST(!is_lacking("abc", "ab", {}, 110));
}

BOOST_AUTO_TEST_CASE(does_not_wait_for_a_leaving_member_whose_actors_are_drained) {
  BOOST_TEST(!is_lacking("abc", "abc", {}));
  BOOST_TEST(is_lacking("abc", "ab", {"c"}, 1));
  departing = {"c"};
  BOOST_TEST(!is_lacking("abc", "ab", {"c"}, 2));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
