/// When a comparison with a peer begins, goes on and ends, and what each step of it asks.
#include "caf_gossip/state/repair/state_repair.hpp"

#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/support/state/gossiper_fixture.hpp"

using namespace std::chrono_literals;

namespace caf_gossip::test {

namespace {

/// The peer "b" has acknowledged everything and shows another hash.
struct peer_with_another_hash : state_parts {
  peer_with_another_hash() {
    exchange.changed({peer_change::added, node("b")});
    std::vector<gossip_update> updates;
    store.merge("c", {{"k", entry("v", 1)}}, 1, now, updates);
  }

  caf_gossip::delta_exchange exchange{context, 1};
  caf_gossip::state_repair sut{context, exchange};

  void hear(std::uint64_t hash, bool has_all = true) {
    sut.hash_received(node("b"), hash, has_all);
  }
};

struct schedule_of_one_peer {
  caf_gossip::repair_schedule sut;
  time_point begin{1h};

  bool is_different(duration after) { return sut.is_different("b", true, 2s, begin + after); }

  /// The same; a comparison that is due is made at once, and does not help.
  bool is_compared(duration after) {
    const bool result = is_different(after);
    if (result)
      sut.finished("b", begin + after);
    return result;
  }

  /// Returns when a peer that is different all the time is compared.
  std::vector<duration> comparisons(duration until) {
    std::vector<duration> result;
    for (duration t = 0s; t <= until; t += 1s)
      if (is_compared(t))
        result.push_back(t);
    return result;
  }
};

constexpr delta_limits roomy{1000, 1U << 20U, 0};
const delta_target peer{"x", 0, 0};

struct fixture {
  one_store ours{{1U << 16U, 20'000, 1U << 30U, 1U << 30U}};
  caf_gossip::comparison sut{node("x")};

  void fill(std::size_t count) {
    for (std::size_t i = 1; i <= count; ++i)
      ours.merge("b", {{"k" + std::to_string(i), entry("v", i)}});
  }

  std::optional<caf_gossip::comparison::step> next(const delta_limits& limits = roomy) {
    return sut.next(ours.sut, peer, limits);
  }

  bool take(const state_findings& what) { return sut.take(what, {}, ours.sut); }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(state_repair, peer_with_another_hash)

BOOST_AUTO_TEST_CASE(does_not_compare_with_a_peer_that_still_lacks_something) {
  for (int i = 0; i < 100; ++i, now += 500ms) {
    hear(12345, false);
    sut.hash_received(node("c"), store.wire_hash(), true);
  }
  BOOST_TEST(requests().empty());
}

BOOST_AUTO_TEST_CASE(notices_a_difference_between_changes_that_never_cease) {
  for (int i = 0; i < 100; ++i, now += 500ms)
    hear(12345, i % 7 == 0);
  BOOST_TEST(!requests().empty());
}

BOOST_FIXTURE_TEST_SUITE(repair_schedule, schedule_of_one_peer)

BOOST_AUTO_TEST_CASE(compares_when_the_difference_stays) {
  BOOST_TEST(!is_different(0s));
  BOOST_TEST(!is_different(2s - 1ns));
  BOOST_TEST(is_different(2s));
  BOOST_TEST(is_different(3s), "until a comparison was made");
  sut.finished("b", begin + 3s);
  BOOST_TEST(!is_different(4s));
}

BOOST_AUTO_TEST_CASE(waits_again_while_the_peer_compares) {
  sut.compared_by("b", begin);
  BOOST_TEST(!is_different(0s), "no difference was seen before");
  sut.compared_by("b", begin + 1s);
  BOOST_TEST(!is_different(3s - 1ns));
  BOOST_TEST(is_different(3s));
}

BOOST_AUTO_TEST_CASE(repeats_a_comparison_that_has_failed) {
  BOOST_TEST(!is_different(0s));
  BOOST_TEST(is_different(2s));
  sut.failed("b", 3s, begin + 2s);
  BOOST_TEST(!is_different(5s - 1ns));
  BOOST_TEST(is_different(5s));
}

BOOST_AUTO_TEST_CASE(forgets_a_difference_that_has_ended) {
  BOOST_TEST(!is_different(0s));
  sut.is_equal("b", begin + 1s);
  BOOST_TEST(!is_different(3s));
  BOOST_TEST(!is_different(4s));
  BOOST_TEST(is_different(5s));
}

BOOST_AUTO_TEST_CASE(starts_again_with_a_new_incarnation_of_this_node) {
  BOOST_TEST(!is_different(0s));
  sut.restart();
  BOOST_TEST(!is_different(2s));
  BOOST_TEST(is_different(4s));
}

BOOST_AUTO_TEST_CASE(doubles_the_pause_between_comparisons) {
  const std::vector<duration> first{2s, 12s, 32s, 72s};
  BOOST_TEST(comparisons(80s) == first);
}

BOOST_AUTO_TEST_CASE(waits_ten_minutes_at_most_between_comparisons) {
  const auto all = comparisons(3h);
  BOOST_REQUIRE(all.size() > 10U);
  BOOST_TEST(all.back() - all[all.size() - 2] == 10min);
}

BOOST_AUTO_TEST_CASE(begins_with_short_pauses_after_a_comparison_helped) {
  (void)comparisons(80s);
  sut.is_equal("b", begin + 200s);
  BOOST_TEST(!is_compared(300s));
  BOOST_TEST(is_compared(302s));
  BOOST_TEST(!is_compared(303s));
  BOOST_TEST(!is_compared(311s));
  BOOST_TEST(is_compared(312s));
}

BOOST_AUTO_TEST_CASE(keeps_the_pause_when_the_stores_were_equal_for_a_moment) {
  BOOST_TEST(!is_compared(0s));
  BOOST_TEST(is_compared(2s));
  sut.is_equal("b", begin + 3s);
  BOOST_TEST(!is_compared(4s));
  BOOST_TEST(!is_compared(11s));
  BOOST_TEST(is_compared(12s));
}

// In a large and quiet cluster two nodes rarely hear from each other twice.
BOOST_AUTO_TEST_CASE(compares_with_whoever_comes_when_nobody_is_equal) {
  const auto hear = [this](const char* whom, duration after) {
    return sut.is_different(whom, false, 2s, begin + after);
  };
  BOOST_TEST(!hear("b", 0s));
  BOOST_TEST(!hear("c", 1s));
  BOOST_TEST(hear("d", 2s));
  sut.finished("d", begin + 2s);
  BOOST_TEST(!hear("e", 11s));
  BOOST_TEST(hear("f", 14s));
}

BOOST_AUTO_TEST_CASE(does_not_compare_with_one_that_lacks_something_while_others_are_equal) {
  for (duration t = 0s; t < 10s; t += 1s) {
    BOOST_TEST(!sut.is_different("b", false, 2s, begin + t));
    sut.is_equal("c", begin + t);
  }
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_FIXTURE_TEST_SUITE(comparison, fixture)

BOOST_AUTO_TEST_CASE(lists_a_few_entries_at_once) {
  fill(caf_gossip::comparison::listed_max);
  const auto first = next();
  BOOST_REQUIRE(first);
  BOOST_TEST(first->question.ranges.empty());
  BOOST_TEST(
      (first->question.scope == std::vector<hash_range>{{0, all_hashes.last, ours.sut.hash()}}));
  BOOST_TEST(first->question.entries.size() == caf_gossip::comparison::listed_max);
  BOOST_TEST(take({}));
  BOOST_TEST(!next().has_value(), "all is compared");
}

BOOST_AUTO_TEST_CASE(splits_many_entries_first) {
  fill(caf_gossip::comparison::listed_max + 1);
  const auto first = next();
  BOOST_REQUIRE(first);
  BOOST_TEST(first->question.ranges.size() == range_fan_out);
  BOOST_TEST(first->question.entries.empty());
  BOOST_TEST(take({{first->question.ranges[3]}, {}}));
  const auto second = next();
  BOOST_REQUIRE(second);
  BOOST_TEST(is_valid(second->question));
  BOOST_TEST((second->question.scope.size() + second->question.ranges.size() / range_fan_out)
             == 1U);
}

BOOST_AUTO_TEST_CASE(sends_wanted_entries_before_the_next_question) {
  ours.merge("b", {{"k", entry("v", 1)}});
  ours.merge("c", {{"k", entry("v", 1)}});
  const auto first = next();
  BOOST_REQUIRE(first);
  std::vector<std::uint64_t> wanted;
  for (const auto& item : first->question.entries)
    wanted.push_back(item.place);
  BOOST_TEST(take({first->question.scope, wanted}));
  const delta_limits narrow{1, 1U << 20U, 0};
  const auto second = next(narrow);
  BOOST_REQUIRE(second);
  BOOST_TEST(second->state.members.size() == 1U);
  BOOST_TEST(second->question == state_question{});
  BOOST_TEST(take({}));
  const auto third = next(narrow);
  BOOST_REQUIRE(third);
  BOOST_TEST(third->state.members.size() == 1U);
  BOOST_TEST(third->question.scope.size() == 1U, "what was named again");
  BOOST_TEST(take({}));
  BOOST_TEST(!next().has_value());
}

BOOST_AUTO_TEST_CASE(repeats_a_step_without_an_answer) {
  fill(10);
  const auto first = next();
  BOOST_REQUIRE(first);
  const auto again = next();
  BOOST_REQUIRE(again);
  BOOST_TEST(again->question == first->question);
  BOOST_TEST(take({{}, {first->question.entries.front().place}}));
  for (int i = 0; i < 2; ++i) {
    const auto wanted = next();
    BOOST_REQUIRE(wanted);
    BOOST_TEST(wanted->state.members.at("b").entries.size() == 1U);
  }
  BOOST_TEST(take({}));
  BOOST_TEST(!next().has_value());
}

BOOST_AUTO_TEST_CASE(refuses_answers_to_what_was_not_asked) {
  fill(1000);
  const auto asked = next()->question;
  const auto part = asked.ranges[3];
  const auto other = asked.ranges[5];
  const std::vector<state_findings> odd{
      {{all_hashes}, {}},                        // wider
      {{{part.first, part.last - 1, 0}}, {}},    // narrower
      {{{part.first + 1, part.last, 0}}, {}},    // shifted
      {{other, part}, {}},                       // not sorted
      {{part, part}, {}},                        // twice
      {{{part.first, other.last, 0}}, {}},       // over several
      {{{part.last, part.first, 0}}, {}},        // backwards
      {{}, {7}},                                 // nothing was listed
      {std::vector<hash_range>(1000, part), {}}, // too many
  };
  for (std::size_t i = 0; i < odd.size(); ++i)
    BOOST_TEST(!take(odd[i]), i);
  BOOST_TEST(take({{part, other}, {}}), "they have changed nothing");
}

BOOST_AUTO_TEST_CASE(keeps_the_bounds_of_questions_whatever_differs) {
  fill(5'000);
  std::size_t steps = 0;
  std::size_t listed = 0;
  while (const auto step = next()) {
    BOOST_TEST(is_valid(step->question));
    listed += step->question.entries.size();
    auto all = step->question.ranges;
    BOOST_REQUIRE(take({std::move(all), {}}));
    ++steps;
  }
  BOOST_TEST(listed == 5'000U, "each entry once");
  BOOST_TEST(steps < 50U);
}

BOOST_AUTO_TEST_CASE(ends_when_the_other_side_never_agrees) {
  fill(300);
  std::size_t steps = 0;
  while (const auto step = next()) {
    auto all = step->question.ranges;
    all.insert(all.end(), step->question.scope.begin(), step->question.scope.end());
    std::ranges::sort(all, {}, &hash_range::first);
    BOOST_REQUIRE(take({std::move(all), {}}));
    ++steps;
  }
  BOOST_TEST(steps == caf_gossip::comparison::steps_max);
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
