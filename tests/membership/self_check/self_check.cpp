#include "caf_gossip/membership/self_check/self_check.hpp"

#include <boost/test/unit_test.hpp>

#include "tests/support/membership/protocol_fixture.hpp"

namespace caf_gossip::test {

namespace {

struct fixture : protocol_fixture {
  caf_gossip::self_check sut{node, updates};

  fixture() {
    for (const auto* id : {"a", "b", "c"})
      add(id);
    sut.start();
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(self_check, fixture)

// Lifeguard 4.1
BOOST_AUTO_TEST_CASE(waits_longer_the_worse_its_health_is) {
  BOOST_TEST(sut.patient(100ms) == 100ms);
  sut.went_wrong();
  BOOST_TEST(sut.patient(100ms) == 200ms);
  sut.went_well();
  BOOST_TEST(sut.patient(100ms) == 100ms);
}

BOOST_AUTO_TEST_CASE(counts_a_failing_network_once_in_a_poll_interval) {
  for (int i = 0; i < 100; ++i)
    sut.network_failed();
  BOOST_TEST(sut.score() == 1U);
  node.now += node.cfg.detector_poll_interval;
  sut.network_failed();
  BOOST_TEST(sut.score() == 2U);
}

// Lifeguard 3
BOOST_AUTO_TEST_CASE(notices_that_the_process_was_paused) {
  sut.woke_up_late(node.cfg.detector_poll_interval);
  BOOST_TEST(!sut.begin_poll().has_value());
  sut.woke_up_late(10s);
  const auto paused = sut.begin_poll();
  BOOST_REQUIRE(paused.has_value());
  BOOST_TEST(*paused == 10s);
  BOOST_TEST(sut.score() == 1U);
}

BOOST_AUTO_TEST_CASE(looks_at_the_detectors_only_when_there_may_be_something_to_see) {
  const auto soon = node.now + node.cfg.detector_poll_interval;
  const auto overdue = node.now + 2s;
  const auto planned = [&](time_point first_failure, bool has_suspects) {
    sut.plan_poll(first_failure, has_suspects);
    return sut.next_poll();
  };
  BOOST_TEST((planned(overdue, false) == overdue));
  BOOST_TEST((planned(node.now, false) == soon), "somebody is silent");
  BOOST_TEST((planned(overdue, true) == soon), "there are suspects");
  sut.woke_up_late(10s);
  BOOST_TEST((planned(overdue, false) == soon), "it was paused");
  (void)sut.begin_poll();
  sut.went_well();
  BOOST_TEST((planned(overdue, false) == overdue));
  sut.assess(true);
  BOOST_TEST((planned(overdue, false) == soon), "it hears nobody");
}

BOOST_AUTO_TEST_CASE(isolates_a_node_that_receives_nothing_and_ends_that) {
  node.now += 4 * node.cfg.heartbeat_interval;
  sut.assess(true);
  BOOST_TEST(node.is<life::isolated>());
  BOOST_TEST(sut.holds_declarations());
  node.now += 1ms;
  sut.received_from("a");
  sut.assess(false);
  BOOST_TEST(node.is<life::member>());
  BOOST_TEST(!sut.holds_declarations());
}

BOOST_AUTO_TEST_CASE(gives_the_suspects_time_to_reconnect_after_an_isolation) {
  node.now += 4 * node.cfg.heartbeat_interval;
  sut.assess(true);
  BOOST_TEST(!sut.is_reconnecting());
  node.now += 1ms;
  sut.received_from("a");
  sut.assess(false);
  node.now += node.cfg.reconnect_interval;
  BOOST_TEST(sut.is_reconnecting());
  node.now += node.cfg.reconnect_interval;
  BOOST_TEST(!sut.is_reconnecting());
}

BOOST_AUTO_TEST_CASE(declares_others_dead_again_after_the_isolation_timeout) {
  sut.assess(true);
  BOOST_TEST(sut.holds_declarations());
  node.now += node.cfg.isolation_timeout;
  BOOST_TEST(!sut.holds_declarations());
}

BOOST_AUTO_TEST_CASE(checks_one_member_when_it_is_time) {
  BOOST_TEST(sut.tick().empty());
  node.now += 20s;
  BOOST_TEST(sut.tick().size() == 1U);
}

BOOST_AUTO_TEST_CASE(the_local_health_is_good_at_first) {
  BOOST_TEST(local_health{}.score() == 0U);
  BOOST_TEST(local_health{}.patient(200ms) == 200ms);
}

// Lifeguard 4.1: the score saturates at 0 and at S.
BOOST_AUTO_TEST_CASE(the_local_health_stays_between_good_and_the_worst) {
  local_health sut;
  sut.better();
  BOOST_TEST(sut.score() == 0U);
  for (std::uint32_t i = 1; i <= 20; ++i) {
    sut.worse();
    BOOST_TEST(sut.score() == std::min(i, local_health::worst));
  }
  for (std::uint32_t i = 0; i < local_health::worst; ++i)
    sut.better();
  BOOST_TEST(sut.score() == 0U);
  sut.better();
  BOOST_TEST(sut.score() == 0U);
}

// Lifeguard 4.1: timeout = base timeout * (LHM + 1).
BOOST_AUTO_TEST_CASE(the_local_health_makes_patient_in_proportion) {
  local_health sut;
  for (int factor = 1; factor <= 9; ++factor) {
    BOOST_TEST(sut.patient(200ms) == factor * 200ms);
    sut.worse();
  }
  BOOST_TEST(sut.patient(200ms) == 1800ms); // the worst
}

BOOST_AUTO_TEST_CASE(the_local_health_is_unsound_from_the_limit_on) {
  local_health sut;
  for (std::uint32_t i = 0; i < local_health::unsound; ++i, sut.worse())
    BOOST_TEST(sut.is_sound());
  BOOST_TEST(!sut.is_sound());
  sut.better();
  BOOST_TEST(sut.is_sound());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
