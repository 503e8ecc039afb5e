/// A call finds a coordinator that can read it.
#include "caf_gossip/entities/transactions/coordinator_choice.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

/// Returns the members that are asked at once, if each responds with this error.
std::string asked_members(const error& response) {
  const std::vector<node_id> members{"a", "b", "c", "d"};
  detail::coordinator_choice choice;
  std::string asked;
  do {
    const auto best = std::ranges::min_element(members, [&](const auto& left, const auto& right) {
      return choice.rank(left, left == "c") < choice.rank(right, right == "c");
    });
    choice.choose(*best);
    asked += choice.is_able() ? *best : "";
  } while (choice.is_able() && choice.note_error(response));
  return asked;
}

/// Each letter is a member. `adjust` changes the candidates, which start equally fit.
std::string coordinators(const std::string& members, std::uint64_t database_count,
                         const std::function<void(detail::coordinator_candidate&)>& adjust = {},
                         const detail::coordinator_choice& choice = {}) {
  std::vector<node_id> ids;
  for (const char letter : members)
    ids.emplace_back(1, letter);
  std::string chosen;
  for (std::uint64_t number = 1; number <= database_count; ++number) {
    std::vector<detail::coordinator_candidate> candidates;
    for (const auto& id : ids) {
      candidates.push_back({.member = &id, .database_number = number, .index = candidates.size()});
      if (adjust)
        adjust(candidates.back());
    }
    chosen += ids.at(choice.take_best(candidates).index);
    BOOST_TEST(candidates.size() == ids.size() - 1);
  }
  return chosen;
}

} // namespace

BOOST_AUTO_TEST_SUITE(coordinator_choice)

BOOST_AUTO_TEST_CASE(an_unreadable_call_visits_each_member_once_and_a_leaving_member_last) {
  for (const auto code : {errc::invalid_argument, errc::entity_failed}) {
    BOOST_TEST(asked_members({code, "too new", failure_cause::unreadable}) == "adbc");
    BOOST_TEST(asked_members({code, "thrown [unreadable]"}) == "a");
  }
  BOOST_TEST(asked_members({errc::limit_reached, "overloaded"}) == "a");
}

BOOST_AUTO_TEST_CASE(the_oldest_release_is_asked_first_and_then_the_newest) {
  detail::coordinator_choice choice;
  BOOST_TEST((choice.rank("b", false, 1) < choice.rank("a", false, 2)));
  choice.choose("b");
  choice.note_error({errc::entity_failed, "too new", failure_cause::unreadable});
  BOOST_TEST((choice.rank("a", false, 2) < choice.rank("c", false, 1)));
}

BOOST_AUTO_TEST_CASE(databases_go_round_robin_whatever_the_order_of_the_registry) {
  std::string members = "abcd";
  for (bool has_next = true; has_next; has_next = std::ranges::next_permutation(members).found)
    BOOST_TEST(coordinators(members, 6) == "abcdab");
  BOOST_TEST(coordinators("a", 3) == "aaa");
}

BOOST_AUTO_TEST_CASE(only_the_fittest_members_share_the_databases) {
  BOOST_TEST(coordinators("abc", 3, [](auto& listed) { listed.is_leaving = *listed.member == "b"; })
             == "aca");
  BOOST_TEST(coordinators("abc", 3,
                          [](auto& listed) { listed.generation = *listed.member == "a" ? 2 : 1; })
             == "bcb");
}

BOOST_AUTO_TEST_CASE(a_retry_goes_where_all_calls_go_once_the_failed_member_is_removed) {
  detail::coordinator_choice choice;
  choice.choose("b");
  choice.note_unreachable();
  BOOST_TEST(coordinators("abcd", 5, {}, choice) == coordinators("acd", 5));
}

BOOST_AUTO_TEST_CASE(the_lowest_member_decides_between_different_numberings) {
  const auto reverse_on_a = [](auto& listed) {
    if (*listed.member == "a")
      listed.database_number = 4 - listed.database_number;
  };
  BOOST_TEST(coordinators("abc", 3, reverse_on_a) == "cba");
  BOOST_TEST(coordinators("cba", 3, reverse_on_a) == "cba");
}

BOOST_AUTO_TEST_CASE(an_unreadable_call_of_any_database_continues_from_the_other_end) {
  detail::coordinator_choice choice;
  choice.choose("b");
  choice.note_error({errc::entity_failed, "too new", failure_cause::unreadable});
  BOOST_TEST(coordinators("abcd", 3, {}, choice) == "ddd");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
