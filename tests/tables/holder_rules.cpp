#include "caf_gossip/tables/holder_rules.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

member_ref holder_named(char name, bool is_present = true) {
  return {{name}, is_present ? 1U : 0U, {{name}, 1}};
}

/// Each letter is a holder with a disk and a seat.
data::holder_list holders_of(const std::string& present, const std::string& absent = {}) {
  data::holder_list result;
  for (const char name : present + absent)
    result.push_back(
        {holder_named(name, present.find(name) != std::string::npos), true, false, true});
  return result;
}

std::string names_in(const std::optional<detail::table_wish>& wish) {
  std::string names;
  for (const auto& holder : wish.value_or(detail::table_wish{}).holders)
    names += holder.id;
  std::ranges::sort(names);
  return names;
}

bool counts_all(const detail::holder_view&) {
  return true;
}

} // namespace

BOOST_AUTO_TEST_SUITE(holder_rules)

BOOST_AUTO_TEST_CASE(a_write_needs_a_majority_and_a_read_half_of_a_fresh_entry) {
  BOOST_TEST(data::is_write_quorum(holders_of("ab", "c"), counts_all));
  const auto half = holders_of("ab", "cd");
  BOOST_TEST(!data::is_write_quorum(half, counts_all));
  BOOST_TEST(data::is_read_quorum(half, counts_all, true));
  BOOST_TEST(!data::is_read_quorum(half, counts_all, false));
  BOOST_TEST(!data::is_read_quorum(holders_of("a", "bc"), counts_all, true));
}

BOOST_AUTO_TEST_CASE(the_last_disk_is_a_quorum_only_if_an_operator_has_given_up_the_others) {
  auto holders = holders_of("a", "bc");
  holders[1].is_gone = holders[2].is_gone = true;
  BOOST_TEST(!data::is_read_quorum(holders, counts_all, true));
  holders[1].is_written_off = true;
  holders[2].is_durable = false;
  BOOST_TEST(data::is_write_quorum(holders, counts_all));
  holders[0].is_gone = true;
  BOOST_TEST(!data::is_read_quorum(holders, counts_all, true));
}

BOOST_AUTO_TEST_CASE(an_absent_holder_stays_while_it_has_a_seat_and_leaves_a_majority) {
  detail::holding_view entry{1, 1, holders_of("ab", "c")};
  data::replica_census census{.is_durable = true};
  BOOST_TEST(!data::next_holders(entry, census).has_value());
  census.departing = {"b"};
  BOOST_TEST(names_in(data::next_holders(entry, census)) == "a");
  census = {.candidates = {holder_named('x')}, .is_durable = true};
  BOOST_TEST(names_in(data::next_holders(entry, census)) == "abcx");
  entry.holders[2].has_seat = false;
  BOOST_TEST(names_in(data::next_holders(entry, census)) == "abx");
}

BOOST_AUTO_TEST_CASE(a_minority_changes_no_holders) {
  const data::replica_census census{.candidates = {holder_named('x')}, .is_durable = true};
  BOOST_TEST(!data::next_holders({1, 1, holders_of("a", "bc")}, census).has_value());
}

BOOST_AUTO_TEST_CASE(a_change_ends_when_a_majority_of_the_new_holders_has_synced) {
  const detail::holding_view entry{2, 1, holders_of("axy"), holders_of("ab", "c")};
  data::replica_census census{.synced = {"a"}, .is_durable = true};
  BOOST_TEST(!data::next_holders(entry, census).has_value());
  census.synced.insert("y");
  BOOST_TEST(data::next_holders(entry, census).value().is_synced);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
