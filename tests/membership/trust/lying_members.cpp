// What members, and strangers who have the key of the cluster, cannot do to a healthy node.
#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/rate_limit.hpp"
#include "tests/support/membership/signing_members.hpp"

namespace caf_gossip::test {

using enum member_status;

namespace {

/// A client that has polled the roster: it knows both members.
struct signing_client : signing_members {
  signing_client() {
    core = std::make_unique<membership_coordinator>(cfg, 7, clock, own);
    BOOST_REQUIRE(core->start_client(self, {evil.address}, now));
    round();
    say(signed_by(honest_key, record_of(honest, up)), signed_by(evil_key, record_of(evil, up)));
  }

  /// The evil member answers the poll of the client.
  template <class... Records>
  void say(const Records&... records) {
    roster_response answer;
    answer.page.records = {records...};
    (void)receive(evil, answer, outbounds.back().head.correlation);
    forget();
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(lying_members, signing_members)

BOOST_AUTO_TEST_CASE(forged_signatures_cost_little_time) {
  shared_records forged;
  for (std::uint64_t version = 100; version < 2000; ++version)
    forged.push_back(changed(self, [version](record& what) {
      what.version = version;
      what.status = removed;
    }));
  own->checks = 0;
  (void)receive(named("stranger"), ping{forged});
  BOOST_TEST(own->checks <= 3U);
  own->checks = 0;
  for (int i = 0; i < 10; ++i)
    (void)receive(evil, delta{0, forged});
  BOOST_TEST(own->checks <= 4 * member_trust::forgeries_max);
  now += member_trust::forgery_interval;
  own->checks = 0;
  (void)tell(evil, signed_by(honest_key, record_of(honest, up, 2)));
  BOOST_TEST(core->table().find("honest")->rec->version == 2U, "it is believed again");
}

// Nobody else learns of a run that only this one has admitted.
BOOST_AUTO_TEST_CASE(a_node_that_a_stranger_has_admitted_asks_the_members_too) {
  refuse(self.incarnation);
  BOOST_REQUIRE(core->self().incarnation > self.incarnation);
  pass(10ms);
  for (const auto& asked : std::vector{outbounds})
    if (std::holds_alternative<join_request>(asked.payload))
      (void)receive(named("stranger"), join_response{}, asked.head.correlation);
  // Its accomplice confirms that. Otherwise the node would ask again by itself.
  (void)tell(evil, changed(self, [](record& what) { what.status = up; }));
  BOOST_REQUIRE(status(core->self()) == std::optional{up});
  const auto ping_earlier_run = [this] {
    auto head = head_of(honest);
    head.receiver_incarnation = self.incarnation;
    forget();
    (void)call([&](auto& sut) { return sut.receive({head, ping{}}, now); });
    tick();
    return sent<join_request>(honest).size();
  };
  BOOST_TEST(ping_earlier_run() == 0U, "the update may be on its way");
  pass(5s);
  BOOST_TEST(ping_earlier_run() == 1U);
}

BOOST_AUTO_TEST_CASE(nobody_frees_the_name_of_a_member_that_is_away) {
  BOOST_REQUIRE(call([&](auto& sut) { return sut.down(honest.address, now); }).has_value());
  (void)tell(evil, changed(self, [](record& what) { what.status = dead; }));
  pass(2min);
  BOOST_TEST(core->self().incarnation > self.incarnation);
  BOOST_TEST(own->knows("honest"));
}

BOOST_AUTO_TEST_CASE(a_node_that_hears_nobody_answers_pings) {
  cfg.detector_timeout = 1s;
  start();
  admit(honest_key, honest);
  admit(evil_key, evil);
  pass(5s);
  BOOST_REQUIRE(std::holds_alternative<life::isolated>(core->life()));
  forget();
  (void)receive(honest, ping{});
  BOOST_TEST(sent<ping_ack>(honest).size() == 1U);
}

BOOST_AUTO_TEST_CASE(one_helper_cannot_keep_a_lost_member_in) {
  (void)tell(evil, changed(honest, [](record& what) { what.status = dead; }));
  tick();
  for (const auto& asked : std::vector{outbounds})
    if (std::holds_alternative<probe_request>(asked.payload))
      (void)receive(evil, probe_report{honest, true}, asked.head.correlation);
  fail_stream(honest, errc::connection_refused);
  BOOST_TEST(status(honest) == dead);
}

BOOST_AUTO_TEST_CASE(a_claim_that_waits_does_not_bring_back_who_is_kept_out) {
  const toy_signatures late_key{"late"};
  const member_ref late{"late", 300, honest.address};
  BOOST_TEST(join_as(late_key, late).error().code == errc::authority_conflict);
  BOOST_REQUIRE(join_as(late_key, named("late")).has_value());
  (void)call(
      [&](auto& sut) { return sut.quarantine_authority(named("late").address, "bad", 1h, now); });
  tick();
  fail_stream(honest, errc::connection_refused);
  BOOST_TEST(!is_member(late));
}

BOOST_AUTO_TEST_CASE(a_reported_death_brings_nobody_to_an_address_that_is_kept_out) {
  const member_ref moved{"evil", 200, {"host-bad", 7000}};
  (void)call([&](auto& sut) { return sut.quarantine_authority(moved.address, "bad", 1h, now); });
  auto death = signed_by(evil_key, record_of(moved, up));
  death.status = dead;
  (void)tell(honest, death);
  BOOST_TEST(!is_member(moved));
  BOOST_TEST(violations.empty());
}

BOOST_AUTO_TEST_CASE(whoever_holds_an_address_has_to_answer_there) {
  const toy_signatures ghost_key{"ghost"};
  const toy_signatures late_key{"late"};
  const member_ref late = named("late", 300);
  const member_ref ghost{"ghost", 200, late.address};
  (void)tell(evil, signed_by(ghost_key, record_of(ghost, up)));
  BOOST_REQUIRE(is_member(ghost));
  BOOST_TEST(join_as(late_key, late).error().code == errc::authority_conflict);
  tick();
  (void)hear(ghost);
  fail_stream(ghost, errc::connection_refused);
  BOOST_TEST(is_member(late));
  BOOST_TEST(!is_member(ghost));
}

BOOST_AUTO_TEST_CASE(a_member_that_makes_up_members_is_stopped) {
  signatures = nullptr;
  start();
  add(evil);
  add(honest);
  pass(200ms);
  shared_records made_up;
  for (std::size_t i = 0; i < 2 * sender_limit::at_once_min; ++i)
    made_up.push_back(record_of(named("x" + std::to_string(i)), up));
  (void)receive(evil, delta{0, made_up});
  BOOST_TEST(core->table().active_count() == sender_limit::at_once_min + 3);
  const auto refused = core->metrics()->messages_refused;
  BOOST_TEST(refused[static_cast<std::size_t>(errc::limit_reached)] == sender_limit::at_once_min);
  (void)tell(honest, record_of(named("real"), up));
  BOOST_TEST(is_member(named("real")), "others can still tell of new members");
}

BOOST_AUTO_TEST_CASE(a_member_that_compares_rosters_without_end_is_stopped) {
  for (std::size_t i = 0; i < sender_limit::at_once_min; ++i)
    BOOST_REQUIRE(receive(evil, range_request{}).has_value());
  BOOST_TEST(receive(evil, range_request{}).error().code == errc::limit_reached);
  BOOST_TEST(receive(honest, range_request{}).has_value());
  now += sender_limit::interval;
  BOOST_TEST(receive(evil, range_request{}).has_value());
}

BOOST_FIXTURE_TEST_CASE(a_client_asks_a_member_before_it_believes_that_it_is_dead, signing_client) {
  BOOST_REQUIRE(status(honest) == up);
  do
    round();
  while (outbounds.back().target != evil.address);
  say(changed(honest, [](record& what) { what.status = dead; }));
  BOOST_TEST(status(honest) == up);
  tick();
  BOOST_REQUIRE(sent<roster_request>(honest).size() == 1U);
  BOOST_TEST(outbounds.back().via == channel::new_stream);
  (void)receive(honest, roster_response{}, outbounds.back().head.correlation);
  pass(5s);
  BOOST_TEST(status(honest) == up);
}

BOOST_FIXTURE_TEST_CASE(a_client_believes_a_death_when_it_cannot_reach_the_member_either,
                        signing_client) {
  round();
  say(changed(honest, [](record& what) { what.status = dead; }));
  tick();
  fail_stream(honest, errc::connection_refused);
  BOOST_TEST(status(honest) == dead);
}

BOOST_FIXTURE_TEST_CASE(an_upstream_neither_ends_nor_changes_another_member, signing_client) {
  const auto upstream = signed_by(evil_key, record_of(evil, up));
  BOOST_REQUIRE(
      core->follow(evil.id, {upstream, signed_by(honest_key, record_of(honest, up))}, now));
  BOOST_REQUIRE(core->follow(
      evil.id, {upstream, signed_by(evil_key, record_of(honest, member_status::leaving, 2))}, now));
  BOOST_TEST(status(honest) == up);
  tick();
  BOOST_TEST(sent<roster_request>(honest).size() == 1U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
