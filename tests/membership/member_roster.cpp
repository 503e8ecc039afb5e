#include "caf_gossip/membership/member_roster.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using enum member_status;
using ids_by_role = std::map<std::string, node_id>;

/// Remembers three departed members.
struct small_roster {
  bool apply(const node_id& id, std::uint64_t incarnation, member_status to,
             attributes attrs = {}) {
    return sut.apply({{id, {"host-" + id, 7000}, incarnation, 1, to, std::move(attrs)}, {}, {}});
  }

  [[nodiscard]] std::optional<member_status> status(const node_id& id,
                                                    std::uint64_t incarnation = 0) const {
    const auto* member = sut.find(id, incarnation);
    return member == nullptr ? std::nullopt : std::optional{member->rec.status};
  }

  [[nodiscard]] ids_by_role oldest() const {
    ids_by_role result;
    for (const auto& [role, member] : sut.oldest_by_role())
      result[role] = member.id;
    return result;
  }

  caf_gossip::detail::member_roster sut{3};
  const attributes labelled{{"l0", "k=v\n"}};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(member_roster, small_roster)

BOOST_AUTO_TEST_CASE(reports_arrivals_with_labels_and_changes_of_labels) {
  BOOST_TEST(!apply("a", 1, joining, {{"zone", "z"}}));
  BOOST_TEST(apply("a", 1, up, labelled));
  BOOST_TEST(!apply("a", 1, suspect, labelled));
  BOOST_TEST(!apply("a", 1, up, {{"l0", "k=v\n"}, {"vote", "1"}}));
  BOOST_TEST(apply("a", 2, up, labelled), "a new incarnation");
  BOOST_TEST(apply("a", 2, up), "the last label is removed");
  BOOST_TEST(!apply("a", 2, dead, labelled));
}

BOOST_AUTO_TEST_CASE(keeps_the_last_labels_of_a_dead_member_with_the_cause_of_its_death) {
  apply("a", 1, up);
  auto death = sut.present().at("a");
  apply("a", 1, up, labelled);
  death.rec.status = dead;
  death.since = unix_time{std::chrono::seconds{5}};
  death.why.kind = cause_kind::downed;
  sut.apply(death);
  BOOST_TEST(sut.present().empty());
  BOOST_REQUIRE(sut.find("a", 1) != nullptr);
  death.rec.attrs = labelled;
  BOOST_TEST(*sut.find("a", 1) == death);
}

BOOST_AUTO_TEST_CASE(ignores_the_death_of_a_member_that_was_never_present) {
  apply("a", 1, dead);
  BOOST_TEST(!status("a"));
}

BOOST_AUTO_TEST_CASE(finds_each_incarnation_and_the_newest_by_default) {
  apply("b", 2, up);
  apply("b", 4, leaving);
  BOOST_TEST(status("b") == leaving);
  BOOST_TEST(status("b", 2) == removed);
  apply("b", 4, dead);
  BOOST_TEST(status("b") == dead);
  BOOST_TEST(status("b", 2) == removed);
  for (const std::uint64_t unknown : {1U, 3U, 5U})
    BOOST_TEST(!status("b", unknown), unknown);
  BOOST_TEST(!status("a"));
  BOOST_TEST(!status("c"));
}

BOOST_AUTO_TEST_CASE(forgets_the_member_that_departed_first) {
  for (const auto* id : {"a", "b", "c", "d"})
    apply(id, 1, up);
  for (const auto* id : {"c", "a", "d"})
    apply(id, 1, dead);
  apply("d", 1, removed);
  BOOST_TEST(status("c") == dead, "the removal of a dead member takes no second place");
  apply("b", 1, removed);
  BOOST_TEST(!status("c"));
  BOOST_TEST(status("a") == dead);
  BOOST_TEST(status("b") == removed);
}

BOOST_AUTO_TEST_CASE(keeps_no_departed_member_by_default) {
  sut = caf_gossip::detail::member_roster{};
  apply("a", 1, up);
  apply("a", 1, dead);
  BOOST_TEST(!status("a"));
}

BOOST_AUTO_TEST_CASE(lets_all_members_depart_when_this_node_stops) {
  apply("a", 1, up);
  sut.clear();
  BOOST_TEST(sut.present().empty());
  BOOST_TEST(status("a") == removed);
  BOOST_TEST(apply("a", 1, up, labelled));
  BOOST_TEST(status("a") == up, "after a restart of this node");
}

BOOST_AUTO_TEST_CASE(has_an_oldest_up_or_suspect_member_for_each_role) {
  BOOST_TEST(oldest().empty());
  apply("new", 1, joining, {{"roles", "db,cache"}});
  apply("c", 2, up);
  apply("b", 3, suspect, {{"roles", "db"}});
  apply("a", 4, up, {{"roles", "db,web"}});
  BOOST_TEST(oldest() == (ids_by_role{{"", "c"}, {"db", "b"}, {"web", "a"}}));
  apply("c", 2, leaving);
  apply("b", 5, up, {{"roles", "db"}});
  BOOST_TEST(oldest() == (ids_by_role{{"", "a"}, {"db", "a"}, {"web", "a"}}));
  apply("a", 4, dead);
  BOOST_TEST(oldest() == (ids_by_role{{"", "b"}, {"db", "b"}}));
}

BOOST_AUTO_TEST_CASE(takes_the_lower_id_of_two_equally_old_members) {
  apply("b", 1, up);
  apply("a", 1, up);
  BOOST_TEST(oldest() == (ids_by_role{{"", "a"}}));
}

BOOST_AUTO_TEST_CASE(the_caller_of_a_test_is_not_the_oldest_of_any_role) {
  apply("caller", 1, up, {{"roles", "web," + std::string{caf_gossip::detail::test_caller_role}}});
  BOOST_TEST(oldest().empty());
  apply("a", 2, up, {{"roles", "web"}});
  BOOST_CHECK((oldest() == ids_by_role{{"", "a"}, {"web", "a"}}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
