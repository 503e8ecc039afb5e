/// Members are ordered by their admission, whatever the clocks of their hosts show.
#include <algorithm>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/highest_version.hpp"
#include "tests/support/membership/coordinator_fixture.hpp"
#include "tests/support/membership/virtual_cluster.hpp"

namespace caf_gossip::test {

using enum member_status;

namespace {

constexpr std::uint64_t minute = 60'000'000;

/// The member that runs singletons, as a node sees it.
node_id oldest(const membership_coordinator& core) {
  const auto members = core.table().members();
  return std::min_element(
             members.begin(), members.end(),
             [](const auto& lhs, const auto& rhs) {
               return std::pair{lhs.incarnation, lhs.id} < std::pair{rhs.incarnation, rhs.id};
             })
      ->id;
}

struct member_that_admits : coordinator_fixture {
  member_ref late = named("late", 50);

  member_that_admits() {
    start();
    add(named("a", 10 * minute));
  }

  std::uint64_t newest_told_to(const member_ref& who) const {
    return sent<roster_request>(who).back().newest;
  }
};

struct newcomer : coordinator_fixture {
  member_ref seed = named("a", 10 * minute);

  newcomer() {
    start({seed.address});
    tick();
  }

  std::uint64_t request() const { return outbounds.back().head.correlation; }

  /// Returns what this node says of itself then.
  record ask(std::uint64_t newest) {
    (void)receive(seed, roster_request::for_no_record(newest), 9);
    return *sent<roster_response>(seed).back().page.records.at(0);
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(order_of_members)

BOOST_FIXTURE_TEST_CASE(a_newcomer_learns_the_highest_incarnation, member_that_admits) {
  (void)receive(late, join_request{record_of(late, joining)}, 5);
  BOOST_TEST(newest_told_to(late) == 10 * minute);
  const auto renumbered = named("late", 10 * minute + 1000);
  (void)receive(renumbered, roster_response{{{record_of(renumbered, joining)}, {}}},
                question_to(late));
  BOOST_TEST(status(renumbered) == joining);
  BOOST_REQUIRE(sent<join_response>(late).size() == 1U);
  BOOST_TEST(!sent<join_response>(late)[0].refused.has_value());
  BOOST_TEST(outbounds.back().head.receiver_incarnation == renumbered.incarnation);
  (void)receive(named("b"), join_request{record_of(named("b"), joining)}, 6);
  BOOST_TEST(newest_told_to(named("b")) == renumbered.incarnation);
}

// Version 1.4 of the wire format has no such number.
BOOST_FIXTURE_TEST_CASE(an_older_program_is_admitted_with_the_number_it_has, member_that_admits) {
  ask_to_join(late);
  BOOST_TEST(status(late) == joining);
}

BOOST_FIXTURE_TEST_CASE(nobody_is_renumbered_by_another_node, member_that_admits) {
  (void)receive(late, join_request{record_of(late, joining)}, 5);
  const auto other = named("other", 20 * minute);
  (void)receive(other, roster_response{{{record_of(other, joining)}, {}}}, question_to(late));
  BOOST_REQUIRE(sent<join_response>(late).size() == 1U);
  BOOST_TEST(sent<join_response>(late)[0].refused->code == errc::authority_conflict);
}

// Nobody could follow it there if the clock of its host were right.
BOOST_FIXTURE_TEST_CASE(a_made_up_incarnation_drives_up_nobody, member_that_admits) {
  add(named("liar", highest_version(clock.at(now))));
  (void)receive(late, join_request{record_of(late, joining)}, 5);
  BOOST_TEST(newest_told_to(late) == 10 * minute);
}

// After a partition, members that come back ask each other too.
BOOST_FIXTURE_TEST_CASE(a_newcomer_keeps_the_incarnation_that_was_just_admitted, newcomer) {
  BOOST_REQUIRE(receive(seed, join_response{{}, {{record_of(seed, up)}, {}}}, request()));
  const auto other = named("b", 20 * minute);
  BOOST_REQUIRE(core->join_through(other.address, now));
  tick();
  BOOST_REQUIRE(sent<join_request>(other).size() == 1U);
  (void)receive(other, roster_request::for_no_record(20 * minute), 9);
  BOOST_TEST(core->self().incarnation == self.incarnation);
}

BOOST_FIXTURE_TEST_CASE(a_newcomer_takes_a_higher_incarnation, newcomer) {
  const auto asked = request();
  const auto own = ask(10 * minute);
  BOOST_TEST(own.incarnation > 10 * minute);
  BOOST_TEST(core->self().incarnation == own.incarnation);
  auto head = head_of(seed, asked);
  head.receiver_incarnation = self.incarnation;
  const join_response admitted{{}, {{record_of(seed, up)}, {}}};
  BOOST_TEST(!core->receive({head, admitted}, now).has_value(), "it was for the old one");
  BOOST_TEST(receive(seed, admitted, asked).has_value());
  BOOST_TEST(sent<heartbeat>(seed).size() == 1U);
  BOOST_TEST(told<join_refused>().empty());
  for (const auto& what : told<member_status_changed>())
    BOOST_TEST(is_active(what.to), "nobody has left");
}

BOOST_FIXTURE_TEST_CASE(a_newcomer_is_renumbered_once_for_each_request, newcomer) {
  const auto first = ask(10 * minute);
  BOOST_TEST(ask(20 * minute).incarnation == first.incarnation);
  pass(cfg.join_retry_max);
  BOOST_TEST(ask(20 * minute).incarnation > 20 * minute);
}

BOOST_FIXTURE_TEST_CASE(a_newcomer_does_not_follow_numbers_that_are_made_up, newcomer) {
  BOOST_TEST(ask(highest_version(clock.at(now)) - 1).incarnation == self.incarnation);
}

BOOST_AUTO_TEST_CASE(the_oldest_member_stays_whatever_the_clocks_show) {
  virtual_cluster cluster{1};
  (void)cluster.start_as(1, "first", 100 * minute, {1});
  BOOST_TEST(cluster.converges_within(5s));
  (void)cluster.start_as(2, "ahead", 700 * minute, {1});
  BOOST_TEST(cluster.converges_within(5s));
  (void)cluster.start_as(3, "behind", 5 * minute, {2});
  BOOST_TEST(cluster.converges_within(5s));
  for (const int number : cluster.living())
    BOOST_TEST(oldest(*cluster.at(number).core) == "first");
  BOOST_TEST(cluster.told<join_refused>(3).empty());
  cluster.kill(1);
  BOOST_TEST(cluster.converges_within(10s));
  for (const int number : cluster.living())
    BOOST_TEST(oldest(*cluster.at(number).core) == "ahead");
}

BOOST_AUTO_TEST_CASE(a_member_that_was_declared_dead_comes_back_as_the_youngest) {
  virtual_cluster cluster{2};
  for (int number = 1; number <= 4; ++number)
    (void)cluster.start_as(number, "n" + std::to_string(number),
                           static_cast<std::uint64_t>(number) * minute, {1});
  BOOST_TEST(cluster.converges_within(5s));
  cluster.pause(1);
  BOOST_TEST(cluster.run_until([&] { return cluster.status(3, 1) == dead; }, 30s));
  cluster.resume(1);
  BOOST_TEST(cluster.converges_within(30s));
  for (const int number : cluster.living())
    BOOST_TEST(oldest(*cluster.at(number).core) == "n2");
  for (const auto& what : cluster.told<member_status_changed>(3))
    BOOST_TEST((what.to == dead || !what.has_crashed), "the process is the same");
  for (const auto& what : cluster.violations())
    BOOST_ERROR(what);
}

// It has formed a cluster alone, because no seed ran.
BOOST_AUTO_TEST_CASE(a_node_that_was_alone_comes_last) {
  virtual_cluster cluster{3};
  (void)cluster.start_as(1, "n1", 10 * minute, {1});
  (void)cluster.start_as(2, "n2", 11 * minute, {1});
  (void)cluster.start_as(3, "alone", 1 * minute, {3, 1});
  cluster.cut_both(1, 3);
  BOOST_TEST(cluster.run_until([&] { return cluster.at(3).core->is_joined(); }, 10s));
  cluster.heal();
  BOOST_TEST(cluster.converges_within(60s));
  for (const int number : cluster.living())
    BOOST_TEST(oldest(*cluster.at(number).core) == "n1");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
