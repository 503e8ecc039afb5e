// When a host gossips its statistics.
#include "caf_gossip/entities/stats_schedule.hpp"

#include <chrono>
#include <utility>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using std::chrono::seconds;

struct changed_stats {
  changed_stats() { current.running = 1; }

  /// Both times are in seconds.
  auto due_at(int now) {
    return sut.due(current, gossiped, readers, time_point{seconds{now}}, jitter).time_since_epoch()
           / seconds{1};
  }

  caf_gossip::detail::stats_schedule sut{false};
  caf_gossip::detail::stats_readers readers{30};
  entity_census current;
  entity_census gossiped;
  double jitter = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(stats_schedule, changed_stats)

BOOST_AUTO_TEST_CASE(gossips_every_change_in_a_small_cluster) {
  readers = {6};
  BOOST_TEST(due_at(1) == 1);
  readers = {7};
  BOOST_TEST(due_at(3) == 73);
}

BOOST_AUTO_TEST_CASE(counts_the_delay_from_the_first_change) {
  BOOST_TEST((sut.due(current, current, readers, {}) == never));
  BOOST_TEST(due_at(10) == 310);
  BOOST_TEST(due_at(200) == 310);
  BOOST_TEST(due_at(311) == 311);
  BOOST_TEST(due_at(312) == 612);
}

BOOST_AUTO_TEST_CASE(jitter_shortens_both_delays) {
  jitter = 0.5;
  BOOST_TEST(due_at(0) == 225);
  readers.has_member_without_actors = true;
  BOOST_TEST(due_at(0) == 11);
}

BOOST_AUTO_TEST_CASE(hurries_only_for_a_member_that_stays_without_actors) {
  BOOST_TEST(due_at(0) == 300);
  readers.has_member_without_actors = true;
  BOOST_TEST(due_at(100) == 115);
  readers.has_member_without_actors = false;
  BOOST_TEST(due_at(101) == 300);
  readers.has_member_without_actors = true;
  BOOST_TEST(due_at(200) == 215);
  BOOST_TEST(due_at(215) == 215);
  BOOST_TEST(due_at(216) == 231);
}

BOOST_AUTO_TEST_CASE(gossips_at_once_what_other_hosts_decide_by) {
  current.problem = "excluded";
  BOOST_TEST(due_at(1) == 1);
  gossiped = current;
  current.problem.clear();
  BOOST_TEST(due_at(2) == 2);
  gossiped = current;
  current.has_run = true;
  BOOST_TEST(due_at(3) == 303);
  sut = caf_gossip::detail::stats_schedule{true};
  BOOST_TEST(due_at(4) == 4);
}

BOOST_AUTO_TEST_CASE(does_not_hurry_for_a_failure_of_the_store) {
  current.problem = "the store has failed";
  current.slots = 40;
  BOOST_TEST(due_at(1) == 301);
  current.slots = 0;
  current.store_failing = 1;
  BOOST_TEST(due_at(2) == 301);
  gossiped = std::exchange(current, {});
  BOOST_TEST(due_at(3) == 3, "but for the end of a gossiped one");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
