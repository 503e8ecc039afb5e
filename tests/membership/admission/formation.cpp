#include "caf_gossip/membership/admission/formation.hpp"

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

struct fixture {
  caf_gossip::formation sut;
  time_point now{1h};
  authority a{"a", 1};
  authority b{"b", 1};

  bool is_due() const { return sut.is_due("m", now); }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(formation, fixture)

BOOST_AUTO_TEST_CASE(the_first_seed_begins_as_soon_as_no_other_seed_has_a_cluster) {
  sut.start({a, b}, true, now);
  sut.no_cluster_at(a);
  BOOST_TEST(!is_due());
  sut.no_cluster_at(b);
  BOOST_TEST(is_due());
  BOOST_TEST(sut.next_deadline(now) == now);
}

BOOST_AUTO_TEST_CASE(the_first_seed_does_not_wait_long_for_silent_ones) {
  sut.start({a}, true, now);
  now = sut.next_deadline(now);
  BOOST_TEST(now == time_point{1h + 1s});
  BOOST_TEST(is_due());
}

BOOST_AUTO_TEST_CASE(who_has_found_a_cluster_never_forms_one) {
  sut.start({a}, true, now);
  sut.stop();
  now += 1h;
  BOOST_TEST(!is_due());
  BOOST_TEST(sut.next_deadline(now) == never);
}

BOOST_AUTO_TEST_CASE(a_node_that_reaches_itself_at_the_first_seed_is_the_first_seed) {
  sut.start({a, b}, false, now);
  sut.is_itself(a, true);
  sut.no_cluster_at(b);
  BOOST_TEST(is_due());
}

BOOST_AUTO_TEST_CASE(of_nodes_that_wait_for_each_other_the_lowest_one_begins) {
  sut.start({a}, false, now);
  sut.is_joining("x", now);
  BOOST_TEST(!is_due());
  now = sut.next_deadline(now);
  BOOST_TEST(is_due());
  sut.is_joining("c", now);
  BOOST_TEST(!is_due(), "c comes first");
  now += 16s;
  sut.is_joining("x", now);
  BOOST_TEST(is_due(), "c is gone");
}

BOOST_AUTO_TEST_CASE(a_refusal_counts_until_the_next_ones_would_have_come) {
  sut.start({a}, true, now);
  sut.refused(1min, now);
  now += 179s;
  sut.is_joining("x", now);
  BOOST_TEST(!is_due());
  now = sut.next_deadline(now);
  BOOST_TEST(is_due());
  now += 16s;
  BOOST_TEST(!is_due(), "nobody waits for this node any more");
}

BOOST_AUTO_TEST_CASE(a_node_that_hears_nobody_waits_for_its_seeds) {
  sut.start({a}, false, now);
  sut.no_cluster_at(a);
  now += 1h;
  BOOST_TEST(!is_due());
}

BOOST_AUTO_TEST_CASE(nobody_begins_before_the_seeds_are_known) {
  sut.hold_until(never, now);
  sut.start({}, true, now);
  BOOST_TEST(!is_due());
  BOOST_TEST(sut.next_deadline(now) == never);
  now += 1h;
  BOOST_TEST(!is_due());
  sut.hold_until(now + 5s, now);
  BOOST_TEST(sut.next_deadline(now) == now + 5s);
  now += 5s;
  BOOST_TEST(is_due());
}

BOOST_AUTO_TEST_CASE(seeds_that_are_known_late_get_their_time_to_answer) {
  sut.hold_until(never, now);
  sut.start({a}, false, now);
  sut.is_joining("x", now);
  now += 10s;
  sut.use({a, b}, true, now);
  sut.hold_until({}, now);
  BOOST_TEST(!is_due());
  BOOST_TEST(sut.next_deadline(now) == now + 1s);
  sut.no_cluster_at(b);
  BOOST_TEST(is_due(), "a had its time");
  sut.use({a, b}, false, now);
  BOOST_TEST(sut.next_deadline(now) == now + 3s);
}

BOOST_AUTO_TEST_CASE(remembers_a_bounded_number_of_others) {
  sut.start({a}, false, now);
  for (std::size_t i = 0; i < caf_gossip::formation::others_max; ++i)
    sut.is_joining("x" + std::to_string(i), now);
  sut.is_joining("a", now);
  now += 3s;
  BOOST_TEST(is_due(), "there was no room for a");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
