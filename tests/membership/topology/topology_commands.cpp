/// A topology that a program applies to the membership.
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/support/membership/coordinator_fixture.hpp"
#include "tests/support/membership/virtual_cluster.hpp"

namespace caf_gossip::test {

namespace {

using refs = std::vector<member_ref>;

topology topology_of(refs members, refs left = {}, refs dead = {}) {
  return {{}, std::move(left), std::move(dead), std::move(members), {}, 0};
}

struct three_members : two_peers_fixture {
  three_members() { start_with_both(1s); }
  ~three_members() { BOOST_TEST(violations == std::vector<std::string>{}); }

  expected<void> apply(const topology& update) {
    return call([&](auto& sut) { return sut.apply(update, now); });
  }

  /// Returns the only update since the last call.
  topology published() {
    const auto updates = told<topology_updated>();
    BOOST_REQUIRE(updates.size() == 1U);
    forget();
    return updates.front().update;
  }

  void expect_refusal(const topology& update, const member_ref& culprit, const std::string& rule) {
    const auto version = core->table().version();
    const auto result = apply(update);
    BOOST_REQUIRE(!result);
    BOOST_TEST(result.error().code == errc::invalid_topology);
    BOOST_TEST(result.error().text.starts_with(to_string(culprit) + rule), result.error().text);
    BOOST_TEST(core->table().version() == version, "nothing has changed");
  }

  member_ref c = named("c");
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(topology_commands, three_members)

BOOST_AUTO_TEST_CASE(that_describe_the_present_change_nothing) {
  BOOST_TEST(apply(topology_of({a, b, self})).has_value());
  BOOST_TEST(apply(topology_of({self, b, a}, {named("a", 99)}, {c})).has_value());
  BOOST_TEST(events.empty());
}

BOOST_AUTO_TEST_CASE(remove_and_admit_members_in_one_immediate_update) {
  const auto update = topology_of({c, self}, {a}, {b});
  BOOST_REQUIRE(apply(update));
  BOOST_TEST(status(a) == member_status::leaving);
  BOOST_TEST(status(b) == member_status::dead);
  BOOST_TEST(status(c) == member_status::joining);
  const auto result = published();
  BOOST_TEST(result.left == refs{a});
  BOOST_TEST(result.dead == refs{b});
  BOOST_TEST(result.joined == refs{c});
  BOOST_TEST(result.members == update.members);
  BOOST_TEST(apply(result).has_value(), "a repetition is harmless");
  BOOST_TEST(events.empty());
}

BOOST_AUTO_TEST_CASE(replace_a_member_that_has_left_by_its_next_incarnation) {
  const auto restarted = named("a", a.incarnation + 1);
  BOOST_REQUIRE(apply(topology_of({restarted, b, self}, {a})));
  BOOST_TEST(published().members == (refs{restarted, b, self}));
}

BOOST_AUTO_TEST_CASE(that_are_outdated_bring_no_member_back) {
  const auto outdated = topology_of({a, c, self}, {b});
  const std::string rule = " is in members, but has left, died or been replaced";
  down(a);
  expect_refusal(outdated, a, rule);
  now += 1min; // The quarantine is over.
  tick();
  BOOST_REQUIRE(join(named("a", a.incarnation + 1)));
  expect_refusal(outdated, a, rule);
}

BOOST_AUTO_TEST_CASE(that_omit_a_member_are_refused) {
  expect_refusal(topology_of({c, self}, {}, {a}), b, " is a member, and must be in");
}

BOOST_AUTO_TEST_CASE(that_move_a_member_to_another_address_are_refused) {
  auto moved = a;
  ++moved.address.port;
  expect_refusal(topology_of({moved, b, self}, {a}), moved, " is in members, but");
}

BOOST_AUTO_TEST_CASE(cannot_remove_this_node) {
  for (const auto& update :
       {topology_of({a, b}), topology_of({a, b}, {self}), topology_of({a, b}, {}, {self})})
    expect_refusal(update, self, " is this node");
}

BOOST_AUTO_TEST_CASE(that_contradict_themselves_are_refused) {
  expect_refusal(topology_of({a, b, self}, {}, {a}), a, " is in left or dead, but also in members");
}

BOOST_AUTO_TEST_CASE(keep_and_publish_the_changes_before_a_refused_admission) {
  const auto result = apply(topology_of({named("a", a.incarnation + 1), b, self}, {}, {a}));
  BOOST_REQUIRE(!result);
  BOOST_TEST(result.error().code == errc::quarantined);
  BOOST_TEST(published().dead == refs{a});
}

BOOST_AUTO_TEST_CASE(need_a_running_member) {
  caf_gossip::membership_coordinator other{cfg, 1, clock};
  BOOST_TEST(other.apply(topology_of({self}), now).error().code == errc::not_started);
  BOOST_REQUIRE(other.start_client(self, {a.address}, now));
  BOOST_TEST(other.apply(topology_of({self}), now).error().code == errc::invalid_state);
}

BOOST_AUTO_TEST_CASE(hold_for_the_whole_cluster) {
  virtual_cluster nodes{1};
  for (int number = 1; number <= 4; ++number)
    nodes.start(number);
  BOOST_REQUIRE(nodes.converges_within(1min));
  const auto ref = [&](int number) { return nodes.at(number).self; };
  nodes.pause(4);
  const auto update = topology_of({ref(1), ref(2)}, {ref(3)}, {ref(4)});
  BOOST_REQUIRE(nodes.call(1, [&](auto& sut, time_point when) { return sut.apply(update, when); }));
  nodes.run_for(500ms); // No failure detector is as fast.
  BOOST_TEST(nodes.at(2).core->table().members() == update.members);
  BOOST_TEST(nodes.status(2, 4) == member_status::dead);
  BOOST_TEST(nodes.status(2, 3) != member_status::dead);
  BOOST_TEST(nodes.violations() == std::vector<std::string>{});
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
