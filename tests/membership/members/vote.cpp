#include "caf_gossip/membership/members/vote.hpp"

#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

record voting_record(const std::string& text) {
  record result;
  result.attrs[vote_attribute] = text;
  return result;
}

} // namespace

BOOST_AUTO_TEST_SUITE(vote)

BOOST_AUTO_TEST_CASE(fits_into_an_attribute_and_is_read_back) {
  constexpr auto digest = ~std::uint64_t{0};
  const caf_gossip::vote largest{1ULL << 48U, digest, 1U << 24U, true,     vote_count::blocked,
                                 1ULL << 48U, digest, 1U << 24U, 1U << 24U};
  BOOST_TEST(caf_gossip::detail::vote_text(largest, true).size() <= attribute_bytes_max);
  BOOST_TEST((vote_of(voting_record(to_string(largest))) == largest));
  BOOST_TEST((vote_of(voting_record(to_string(largest) + " later")) == largest));
}

BOOST_AUTO_TEST_CASE(tells_whether_its_member_has_actors) {
  using caf_gossip::detail::announced_actors;
  const caf_gossip::vote cast{.generation = 1, .narrow_count = 1};
  for (const bool has_actors : {false, true}) {
    const auto member = voting_record(caf_gossip::detail::vote_text(cast, has_actors));
    BOOST_TEST((announced_actors(member) == has_actors));
    BOOST_TEST((vote_of(member) == cast));
  }
  BOOST_TEST(!announced_actors(voting_record(to_string(cast))).has_value());
  BOOST_TEST(!announced_actors(record{}).has_value());
}

BOOST_AUTO_TEST_CASE(is_ignored_when_malformed) {
  BOOST_TEST(vote_of(voting_record("1 2 3 1 1 0 0 0 0")).has_value());
  for (const auto* text : {"", "1 2 3 1 1 0 0 0", "0 2 3 1 1 0 0 0 0", "1 2 3 2 1 0 0 0 0",
                           "1 2 3 1 3 0 0 0 0", "1 2 99999999 1 1 0 0 0 0", "1 -2 3 1 1 0 0 0 0"})
    BOOST_TEST(!vote_of(voting_record(text)).has_value(), text);
}

BOOST_AUTO_TEST_CASE(follows_the_newest_generation_unless_a_member_is_blocked) {
  std::vector<caf_gossip::vote> votes{{.generation = 1, .count = vote_count::majority},
                                      {.generation = 1}};
  BOOST_TEST(has_majority(votes));
  votes.push_back({.generation = 2});
  BOOST_TEST(!has_majority(votes));
  votes.push_back({.generation = 2, .count = vote_count::majority});
  BOOST_TEST(has_majority(votes));
  votes.push_back({.generation = 1, .count = vote_count::blocked, .proposal = 2});
  BOOST_TEST(has_majority(votes), "generation 2 has settled that proposal");
  votes.back().proposal = 3;
  BOOST_TEST(!has_majority(votes));
}

BOOST_AUTO_TEST_CASE(is_current_only_if_a_narrow_majority_was_counted_for_these_members) {
  std::vector<caf_gossip::vote> votes{{.generation = 1, .seats = 4, .count = vote_count::majority}};
  BOOST_TEST(is_majority_current(votes, 3));
  BOOST_TEST(!is_majority_current(votes, 2));
  votes[0].narrow_count = 2;
  BOOST_TEST(is_majority_current(votes, 2));
  BOOST_TEST(!is_majority_current(votes, 1));
}

BOOST_AUTO_TEST_CASE(members_without_a_seat_do_not_make_a_count_current) {
  const caf_gossip::vote voter{4, 1, 5, true, vote_count::majority};
  const auto is_current_with = [&](const caf_gossip::vote& third) {
    return is_majority_current(std::vector{voter, voter, third}, 3);
  };
  BOOST_TEST(is_current_with(voter));
  BOOST_TEST(is_current_with({.generation = 3, .proposal = 4}));
  BOOST_TEST(!is_current_with({.generation = 4}));
  BOOST_TEST(!is_current_with({.generation = 2, .is_voter = true}));
  BOOST_TEST(!is_majority_current(std::vector{voter, voter}, 3), "the third has no vote yet");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
