#include "caf_gossip/membership/voting/voter_set.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/random.hpp"

namespace caf_gossip::test {

namespace {

using sides = std::vector<std::string>;

authority letter_address(char name) {
  return {{name}, 1};
}

/// Nodes whose names are letters. The nodes of a side see each other's latest votes.
struct voting_nodes {
  struct node {
    caf_gossip::voter_set voters;
    std::uint64_t incarnation = 0;
    std::optional<caf_gossip::vote> published{};
    std::optional<detail::seat_claim> claim{};
  };

  explicit voting_nodes(const std::string& names) { BOOST_TEST(running({names}) == names); }

  /// Starts a process without a memory, unless one runs.
  node& operator[](char name) {
    ++starts;
    return nodes.try_emplace(name, node{{starts, starts}, starts}).first->second;
  }

  caf_gossip::voter_set::member member(char name) {
    const auto& peer = (*this)[name];
    return {{name}, peer.published, peer.incarnation, peer.claim};
  }

  void step(char name, const std::string& side) {
    auto& own = (*this)[name];
    caf_gossip::voter_set::view members;
    for (const char peer : side) {
      members[letter_address(peer)] = member(peer);
      if (const auto* wanted = (*this)[peer].voters.find(own.voters.wanted());
          wanted && peer != name) {
        auto copy = *wanted;
        for (auto& [address, seat] : copy.voters)
          seat.marks = {};
        own.voters.received(std::move(copy));
      }
    }
    members[letter_address(name)].published.reset();
    now += std::chrono::milliseconds{250};
    const auto [cast, claim] = own.voters.update(members, letter_address(name), now);
    own.published = cast;
    own.claim = claim;
  }

  /// Lets the sides settle. Returns those that have the majority.
  std::string running(const sides& all) {
    std::string result;
    for (const auto& side : all) {
      std::vector<caf_gossip::vote> votes;
      for (bool has_changed = true; std::exchange(has_changed, false);) {
        votes.clear();
        for (const char name : side) {
          const auto before = member(name);
          for (int steps = 0; steps < 3; ++steps)
            step(name, side);
          const auto after = member(name);
          has_changed |= before.published != after.published || before.claim != after.claim;
          votes.push_back(*after.published);
        }
      }
      if (has_majority(votes))
        result += (result.empty() ? "" : "|") + side;
    }
    return result;
  }

  void crash(char victim, char witness) {
    (*this)[witness].voters.crashed({{victim}, 0, letter_address(victim)});
  }

  std::map<char, node> nodes;
  std::uint64_t starts = 0;
  time_point now{};
};

sides random_sides(const std::string& names, random_source& random) {
  sides result(1 + random.below(3));
  for (const char name : names)
    result[random.below(result.size())] += name;
  std::erase(result, "");
  return result;
}

} // namespace

BOOST_AUTO_TEST_SUITE(voter_set)

BOOST_AUTO_TEST_CASE(runs_exactly_the_majority_in_every_chain_of_two_partitions) {
  for (const std::string all : {"abcd", "abcde"}) {
    const auto split = [&](unsigned mask) {
      sides result(2);
      for (unsigned i = 0; i < all.size(); ++i)
        result[(mask >> i) & 1U] += all[i];
      return result;
    };
    const voting_nodes start{all};
    for (unsigned first = 2; first < 1U << all.size(); first += 2)
      for (unsigned second = 2; second < 1U << all.size(); second += 2) {
        auto sut = start;
        for (const auto& parts : {split(first), split(second)})
          BOOST_TEST(sut.running(parts) == parts[parts[0].size() >= parts[1].size() ? 0 : 1]);
      }
  }
}

BOOST_AUTO_TEST_CASE(shrinks_by_crashes_that_one_member_has_seen) {
  voting_nodes sut{"abcde"};
  sut.crash('d', 'a');
  sut.crash('e', 'a');
  BOOST_TEST(sut.running({"abc"}) == "abc");
  sut.crash('a', 'c');
  BOOST_TEST(sut.running({"bc"}) == "bc");
}

BOOST_AUTO_TEST_CASE(does_not_take_a_rejecting_firewall_for_crashes) {
  voting_nodes sut{"abcde"};
  for (const char victim : {'c', 'd', 'e'})
    sut.crash(victim, 'a');
  sut.crash('a', 'c');
  sut.crash('b', 'c');
  BOOST_TEST(sut.running({"ab", "cde"}) == "cde");
  BOOST_TEST(sut.running({"abe", "cd"}) == "cd");
  BOOST_TEST(sut.running({"abcde"}) == "abcde");
}

BOOST_AUTO_TEST_CASE(lets_each_newcomer_replace_one_lost_member) {
  voting_nodes sut{"abcde"};
  BOOST_TEST(sut.running({"ab", "cdex"}) == "cdex");
  BOOST_TEST(sut['x'].published->seats == 5U);
  BOOST_TEST(sut.running({"abe", "cdx"}) == "cdx", "e knows that a and b are outdated");
  BOOST_TEST(sut.running({"abe", "cd", "x"}) == "");
  BOOST_TEST(sut.running({"cdexy"}) == "cdexy");
  BOOST_TEST(sut.running({"exy"}) == "exy");
}

BOOST_AUTO_TEST_CASE(gives_no_vote_to_newcomers_of_a_minority) {
  voting_nodes sut{"abcde"};
  BOOST_TEST(sut.running({"abwxyz", "cde"}) == "cde");
  BOOST_TEST(sut.running({"ab", "wxyz", "cde"}) == "cde");
}

BOOST_AUTO_TEST_CASE(takes_a_process_without_its_memory_for_no_witness) {
  voting_nodes sut{"abc"};
  BOOST_TEST(sut.running({"a", "bc"}) == "bc");
  sut.nodes.erase('b');
  BOOST_TEST(sut.running({"ab", "c"}) == "", "b has forgotten what ran");
  BOOST_TEST(sut.running({"abc"}) == "abc");
  BOOST_TEST(sut.running({"ab", "c"}) == "ab");
}

BOOST_AUTO_TEST_CASE(runs_without_witnesses_once_every_seat_is_occupied) {
  voting_nodes sut{"abc"};
  sut.nodes.erase('b');
  sut.nodes.erase('c');
  BOOST_TEST(sut.running({"ab"}) == "");
  BOOST_TEST(sut.running({"abc"}) == "abc");
}

BOOST_AUTO_TEST_CASE(keeps_an_absent_seat_until_it_is_dismissed) {
  voting_nodes sut{"abcde"};
  BOOST_TEST(sut.running({"abc"}) == "abc");
  BOOST_TEST(sut['a'].published->seats == 5U);
  for (const char name : {'d', 'e'})
    BOOST_TEST(sut['b'].voters.dismiss({{name}, 0, letter_address(name)}));
  BOOST_TEST(sut.running({"abc"}) == "abc");
  BOOST_TEST(sut.running({"bc", "ade"}) == "bc");
}

BOOST_AUTO_TEST_CASE(shrinks_before_a_leave_would_cost_the_majority) {
  voting_nodes sut{"abcde"};
  BOOST_TEST(sut.running({"cde"}) == "cde");
  sut['c'].voters.depart();
  sut.step('c', "cde");
  BOOST_TEST(sut['c'].voters.awaits_release());
  BOOST_TEST(sut.running({"cde"}) == "cde");
  BOOST_TEST(!sut['c'].voters.awaits_release());
  BOOST_TEST(sut.running({"de", "ab"}) == "de");
}

BOOST_AUTO_TEST_CASE(does_not_complete_an_outdated_majority_after_a_restore) {
  voting_nodes sut{"abcde"};
  BOOST_TEST(sut.running({"ab", "cdex"}) == "cdex");
  const auto saved = sut['e'].voters.state();
  sut.nodes.erase('e');
  sut['e'].voters.restore(saved);
  BOOST_TEST(sut.running({"abe", "cdx"}) == "cdx");
}

BOOST_AUTO_TEST_CASE(agrees_to_a_proposal_only_when_it_is_saved) {
  voting_nodes sut{"ab"};
  auto& voters = sut['a'].voters;
  voters.restore(voters.state());
  BOOST_TEST(sut.running({"abc"}) == "abc");
  BOOST_TEST(sut['b'].published->seats == 2U);
  voters.saved(voters.state());
  BOOST_TEST(sut.running({"abc"}) == "abc");
  BOOST_TEST(sut['b'].published->seats == 3U);
}

BOOST_AUTO_TEST_CASE(stops_counting_members_that_leave) {
  voting_nodes sut{"abcde"};
  for (const char name : {'a', 'b', 'c', 'd'})
    sut['e'].voters.left(letter_address(name), sut.member(name));
  BOOST_TEST(sut.running({"e"}) == "e");
}

BOOST_AUTO_TEST_CASE(lets_an_operator_write_off_absent_seats) {
  voting_nodes sut{"abcde"};
  BOOST_TEST(sut.running({"cdex"}) == "cdex");
  BOOST_TEST(sut.running({"ex"}) == "");
  auto& voters = sut['x'].voters;
  BOOST_TEST(voters.write_off(letter_address('b')).has_value());
  BOOST_TEST(!voters.write_off(letter_address('b')).has_value());
  BOOST_TEST(!voters.write_off(letter_address('a')).has_value(), "x has replaced it");
  BOOST_TEST(sut.running({"ex"}) == "");
  BOOST_TEST(voters.write_off(letter_address('d')).has_value());
  BOOST_TEST(sut.running({"ex"}) == "ex");
}

BOOST_AUTO_TEST_CASE(refuses_to_write_off_a_seat_until_it_has_received_the_set) {
  voting_nodes sut{"abcde"};
  BOOST_TEST(sut.running({"ab", "cde"}) == "cde");
  sut.step('x', "abx");
  auto& voters = sut['x'].voters;
  BOOST_TEST((voters.write_off(letter_address('c')).error().code == errc::invalid_state));
  BOOST_TEST(sut.running({"abx", "cde"}) == "cde");
  BOOST_TEST((voters.write_off(letter_address('z')).error().code == errc::unknown_authority));
  for (const char name : {'c', 'd'})
    BOOST_TEST(voters.write_off(letter_address(name)).has_value());
  BOOST_TEST(sut.running({"abx"}) == "abx");
}

BOOST_AUTO_TEST_CASE(keeps_its_oldest_open_proposal_at_the_limit) {
  voting_nodes sut{"abc"};
  auto& voters = sut['a'].voters;
  // Member b never agrees, so each view stays an open proposal.
  const auto vote_with = [&](const std::vector<std::uint16_t>& newcomers) {
    caf_gossip::voter_set::view members;
    for (const char name : {'a', 'b', 'c'})
      members[letter_address(name)] = sut.member(name);
    members[letter_address('a')].published.reset();
    for (const auto port : newcomers)
      members[{"x", port}] = {"x" + std::to_string(port), sut['b'].published, 1, {{port, port}}};
    voters.update(members, letter_address('a'), sut.now += std::chrono::seconds{1});
    return voters.update(members, letter_address('a'), sut.now += std::chrono::seconds{1}).cast;
  };
  const std::vector<std::uint16_t> first{1, 2, 3, 4};
  const auto first_proposal = vote_with(first).proposal;
  for (std::uint16_t more = 1; more < caf_gossip::voter_set::proposals_max + 5; ++more)
    vote_with({1, 2, static_cast<std::uint16_t>(100 + more)});
  BOOST_TEST(vote_with({1, 2}).proposal < first_proposal + caf_gossip::voter_set::proposals_max);
  BOOST_TEST((vote_with({}).count == vote_count::blocked),
             "three of seven, but half of the others");
}

// The partitions also interrupt proposals.
BOOST_AUTO_TEST_CASE(never_runs_two_sides_while_partitions_shift_and_members_join) {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    random_source random{seed};
    std::string names = std::string{"abcde"}.substr(0, 2 + random.below(4));
    voting_nodes sut{names};
    for (int round = 0; round < 12; ++round) {
      auto parts = random_sides(names, random);
      if (names.size() < 9 && random.below(2) == 0) {
        auto& side = parts[random.below(parts.size())];
        names += static_cast<char>(names.back() + 1);
        side += names.back();
        sut.step(names.back(), side);
      }
      for (auto steps = random.below(6 * names.size()); steps > 0; --steps) {
        const auto& side = parts[random.below(parts.size())];
        sut.step(side[random.below(side.size())], side);
      }
      auto settled = sut;
      const auto result = settled.running(random_sides(names, random));
      BOOST_REQUIRE_MESSAGE(result.find('|') == std::string::npos, seed << ": " << result);
    }
    BOOST_REQUIRE_MESSAGE(sut.running({names}) == names, seed << ": stopped after the heal");
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
