#include "caf_gossip/membership/lost_members.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using enum member_status;

/// Two of three members have died.
struct deaths {
  lost_members sut{std::chrono::hours{1}};
  membership_snapshot now;
  unix_time time{std::chrono::seconds{1}};

  void tell(const node_id& member, std::optional<member_status> from, member_status to,
            const std::string& host = "") {
    time += std::chrono::milliseconds{1};
    sut.learn({{0, time}, {member, 1, {host.empty() ? member : host, 1}}, from, to, {}});
  }

  [[nodiscard]] std::string lost() const {
    std::string result;
    for (const auto& one : sut.all(now, time))
      result += one.member.id;
    return result;
  }

  [[nodiscard]] std::string replaced_after(std::uint64_t count) const {
    std::string result;
    for (const auto& death : sut.replaced_after(count, time))
      result += death.member.id;
    return result;
  }

  deaths() {
    for (const auto* one : {"a", "b", "c"})
      tell(one, joining, up);
    tell("b", suspect, dead);
    tell("c", suspect, dead);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(lost_members, deaths)

BOOST_AUTO_TEST_CASE(are_told_until_they_are_back_or_given_up) {
  BOOST_TEST(lost() == "bc");
  tell("c", joining, up);
  BOOST_TEST(lost() == "b");
  BOOST_TEST(!sut.give_up("c", time));
  BOOST_TEST(sut.give_up("b", time));
  BOOST_TEST(lost() == "");
  tell("a", suspect, dead);
  tell("a", dead, removed);
  BOOST_TEST(lost() == "");
}

BOOST_AUTO_TEST_CASE(are_replaced_by_those_who_come_later) {
  tell("a", joining, up); // It was there before.
  tell("e", suspect, up); // So was this one, before the first of these events.
  BOOST_TEST(lost() == "bc");
  tell("d", {}, up);
  BOOST_TEST(lost() == "c");
  now.members.push_back({{"f", {"c", 1}, 1, 1, member_status::up, {}}, {}, {}});
  BOOST_TEST(lost() == "", "another node has the address");
}

BOOST_AUTO_TEST_CASE(are_not_hidden_by_the_restart_of_another_one_under_a_new_name) {
  tell("x", joining, up, "c");
  BOOST_TEST(lost() == "b");
}

BOOST_AUTO_TEST_CASE(are_forgotten_after_a_time) {
  time += std::chrono::hours{1};
  BOOST_TEST(lost() == "c");
  tell("a", suspect, dead);
  BOOST_TEST(lost() == "a");
  tell("z", joining, up);
  BOOST_TEST(lost() == "", "the forgotten ones need no replacement");
}

BOOST_AUTO_TEST_CASE(and_the_names_of_members_are_bounded) {
  constexpr auto bound = caf_gossip::lost_members::remembered_max;
  for (std::size_t i = 0; i < bound; ++i)
    tell(std::to_string(i), suspect, up);
  tell("a", joining, up);
  BOOST_TEST(lost() == "c", "it counts as new");
  for (std::size_t i = 0; i < bound; ++i)
    tell(std::to_string(i), suspect, dead);
  BOOST_TEST(sut.all(now, {}).size() == bound);
  BOOST_TEST(sut.all(now, {}).front().member.id == "0");
}

BOOST_AUTO_TEST_CASE(are_given_up_by_other_nodes_before_or_after_the_death) {
  BOOST_TEST(!sut.give_up_remotely("b", 0), "about an earlier incarnation");
  BOOST_TEST(lost() == "bc");
  BOOST_TEST(sut.give_up_remotely("c", 1));
  BOOST_TEST(!sut.give_up_remotely("a", 1));
  tell("a", suspect, dead);
  BOOST_TEST(lost() == "b");
  for (auto left = sut.remembered_max; left > 0; --left)
    sut.give_up_remotely("other", 1);
  tell("a", suspect, dead);
  BOOST_TEST(lost() == "ba", "the oldest notices were dropped");
}

BOOST_AUTO_TEST_CASE(that_a_new_member_has_replaced_are_listed_after_an_earlier_count) {
  BOOST_TEST(replaced_after(0) == "");
  tell("d", joining, up);
  const auto count = sut.replacements();
  BOOST_TEST(replaced_after(0) == "b");
  BOOST_TEST(replaced_after(count) == "");
  tell("e", joining, up);
  tell("f", joining, up);
  BOOST_TEST(sut.replacements() == 2U);
  BOOST_TEST(replaced_after(0) == "bc");
  BOOST_TEST(replaced_after(count) == "c");
  time += std::chrono::hours{1} - std::chrono::milliseconds{3};
  BOOST_TEST(replaced_after(0) == "c", "the age of the death counts");
}

BOOST_AUTO_TEST_CASE(that_were_replaced_end_when_they_return_or_lose_their_address) {
  tell("d", joining, up);
  tell("e", joining, up);
  tell("a", suspect, dead);
  tell("b", joining, up);
  BOOST_TEST(replaced_after(0) == "c");
  tell("x", joining, up, "c");
  BOOST_TEST(replaced_after(0) == "");
  BOOST_TEST(lost() == "a", "a restart replaces no other member");
}

BOOST_AUTO_TEST_CASE(that_were_replaced_are_bounded) {
  tell("d", joining, up);
  tell("e", joining, up);
  for (std::size_t i = 1; i < sut.remembered_max; ++i) {
    tell("old" + std::to_string(i), suspect, dead);
    tell("new" + std::to_string(i), joining, up);
  }
  const auto replaced = sut.replaced_after(0, time);
  BOOST_TEST_REQUIRE(replaced.size() == sut.remembered_max);
  BOOST_TEST(replaced.front().member.id == "c");
}

BOOST_AUTO_TEST_CASE(that_were_replaced_can_be_given_up) {
  tell("d", joining, up);
  tell("e", joining, up);
  BOOST_TEST(sut.give_up("b", time));
  sut.give_up_remotely("c", 0);
  BOOST_TEST(replaced_after(0) == "c");
  sut.give_up_remotely("c", 1);
  BOOST_TEST(replaced_after(0) == "");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
