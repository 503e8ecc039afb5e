/// A call finds a coordinator that can read it.
#include "caf_gossip/entities/calls/coordinator_choice.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

/// Returns the members that are asked at once, if each responds with this error.
std::string asked_members(const error& response, bool names_cause) {
  const std::vector<node_id> members{"a", "b", "c", "d"};
  detail::coordinator_choice choice;
  std::string asked;
  do {
    const auto best = std::ranges::min_element(members, [&](const auto& left, const auto& right) {
      return choice.rank(left, left == "c") < choice.rank(right, right == "c");
    });
    choice.choose(*best);
    asked += choice.is_able() ? *best : "";
  } while (choice.is_able() && choice.note_error(response, names_cause));
  return asked;
}

} // namespace

BOOST_AUTO_TEST_SUITE(coordinator_choice)

BOOST_AUTO_TEST_CASE(an_unreadable_call_visits_each_member_once_and_a_leaving_member_last) {
  for (const auto code : {errc::invalid_argument, errc::entity_failed}) {
    BOOST_TEST(asked_members({code, "too new [unreadable]"}, true) == "adbc");
    BOOST_TEST(asked_members({code, "thrown"}, true) == "a");
    BOOST_TEST(asked_members({code, "too new"}, false) == "adbc");
  }
  BOOST_TEST(asked_members({errc::limit_reached, "overloaded"}, false) == "a");
}

BOOST_AUTO_TEST_CASE(the_oldest_release_is_asked_first_and_then_the_newest) {
  detail::coordinator_choice choice;
  BOOST_TEST((choice.rank("b", false, 1) < choice.rank("a", false, 2)));
  choice.choose("b");
  choice.note_error({errc::entity_failed, "too new [unreadable]"});
  BOOST_TEST((choice.rank("a", false, 2) < choice.rank("c", false, 1)));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
