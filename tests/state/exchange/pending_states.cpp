#include "caf_gossip/state/exchange/pending_states.hpp"

#include <boost/test/unit_test.hpp>

#include "tests/support/state/gossiper_fixture.hpp"

using boost::unit_test::description;
using namespace std::chrono_literals;

namespace caf_gossip::test {

namespace {

struct room : state_parts {
  room() { context.cfg.state_bytes_max = bytes_max * caf_gossip::pending_states::share; }

  static constexpr std::size_t bytes_max = 1000;
  caf_gossip::pending_states sut{context};

  [[nodiscard]] std::uint64_t waiting() const {
    state_metrics result;
    sut.add_to(result);
    return result.waiting;
  }

  void add(const node_id& id, std::uint64_t incarnation, gossip_member_state entries) {
    sut.add(id, {incarnation, std::move(entries)});
  }

  /// An entry that counts for so many bytes under a key of one byte.
  static gossip_key_value of_size(std::size_t size, std::uint64_t sequence = 1) {
    return {byte_buffer(size - entry_bytes("k", {})), sequence, 0};
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(pending_states, room)

BOOST_AUTO_TEST_CASE(keeps_the_newest_entries_until_they_are_taken, *description("S2.7.2")) {
  add("b", 3, {{"k", entry("old", 1)}, {"m", entry("m", 5)}});
  add("b", 3, {{"k", entry("new", 2)}, {"m", entry("older", 4)}, {"m2", entry("x", 9)}});
  const gossip_member_state all{
      {"k", entry("new", 2)}, {"m", entry("m", 5)}, {"m2", entry("x", 9)}};
  const auto taken = sut.take("b", 3);
  BOOST_REQUIRE(taken.has_value());
  BOOST_TEST(*taken == (gossip_state::member{3, all}));
  BOOST_TEST(!sut.take("b", 3).has_value());
  BOOST_TEST(waiting() == 0U);
}

BOOST_AUTO_TEST_CASE(forgets_earlier_incarnations_with_the_real_one, *description("D15")) {
  add("b", 3, {{"k", entry("3", 9)}});
  add("b", 4, {{"k", entry("4", 1)}});
  BOOST_TEST(sut.take("b", 4)->entries == (gossip_member_state{{"k", entry("4", 1)}}));
  BOOST_TEST(!sut.take("b", 3).has_value());
  add("b", 4, {{"k", entry("4", 1)}});
  BOOST_TEST(!sut.take("b", 5).has_value(), "a newer one is there already");
  BOOST_TEST(waiting() == 0U);
}

BOOST_AUTO_TEST_CASE(keeps_the_state_of_a_member_beside_a_made_up_incarnation) {
  add("b", 3, {{"k", entry("real", 1)}});
  add("b", 4, {{"k", entry("made up", 1)}});
  add("b", 3, {{"l", entry("real", 2)}});
  BOOST_TEST(sut.take("b", 3)->entries.size() == 2U);
}

BOOST_AUTO_TEST_CASE(drops_and_counts_what_exceeds_its_bytes) {
  add("b", 1, {{"k", of_size(bytes_max)}});
  BOOST_TEST(context.counted.waiting_dropped == 0U);
  add("c", 1, {{"k", of_size(129)}});
  BOOST_TEST(context.counted.waiting_dropped == 1U);
  BOOST_TEST(sut.take("c", 1)->entries.empty());
  add("b", 1, {{"k", of_size(bytes_max + 1, 2)}});
  BOOST_TEST(context.counted.waiting_dropped == 2U,
             "what it replaces leaves, but one byte is too much");
  add("b", 1, {{"k", of_size(bytes_max - 129, 2)}});
  add("c", 1, {{"k", of_size(129)}});
  BOOST_TEST(context.counted.waiting_dropped == 2U);
  (void)sut.take("b", 1);
  (void)sut.take("c", 1);
  add("d", 1, {{"k", of_size(bytes_max)}});
  BOOST_TEST(context.counted.waiting_dropped == 2U, "what is taken makes room");
}

BOOST_AUTO_TEST_CASE(drops_and_counts_members_above_its_limit) {
  for (std::size_t i = 0; i < caf_gossip::pending_states::members_max; ++i)
    add(std::to_string(i), 1, {});
  BOOST_TEST(context.counted.waiting_dropped == 0U);
  add("one more", 1, {});
  BOOST_TEST(context.counted.waiting_dropped == 1U);
  BOOST_TEST(waiting() == caf_gossip::pending_states::members_max);
  add("0", 1, {{"k", entry("of one that is here", 1)}});
  BOOST_TEST(context.counted.waiting_dropped == 1U);
}

BOOST_AUTO_TEST_CASE(drops_states_after_thirty_seconds, *description("D15")) {
  constexpr auto time_max = caf_gossip::pending_states::time_max;
  add("b", 1, {{"k", of_size(bytes_max)}});
  now += time_max;
  sut.expire();
  BOOST_TEST(waiting() == 1U);
  now += 1ns;
  sut.expire();
  BOOST_TEST(waiting() == 0U);
  BOOST_TEST(context.counted.waiting_dropped == 1U);
  add("c", 1, {{"k", of_size(bytes_max)}});
  BOOST_TEST(context.counted.waiting_dropped == 1U, "the bytes are free again");
  sut.clear();
  add("d", 1, {{"k", of_size(bytes_max)}});
  BOOST_TEST(context.counted.waiting_dropped == 1U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
