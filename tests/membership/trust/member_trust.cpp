// What a member with the keys of the cluster can say of another one, when the members sign.
#include "caf_gossip/membership/trust/member_trust.hpp"

#include <limits>

#include <boost/test/unit_test.hpp>

#include "tests/support/membership/signing_members.hpp"
#include "tests/support/membership/virtual_cluster.hpp"

namespace caf_gossip::test {

using enum member_status;

BOOST_FIXTURE_TEST_SUITE(member_trust, signing_members)

BOOST_AUTO_TEST_CASE(a_node_that_does_not_sign_is_not_admitted) {
  const auto refused = join(named("c"));
  BOOST_TEST(refused.error().code == errc::not_authentic);
  BOOST_TEST(refused.error().text.find("gossip.security-trust") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(nobody_takes_the_name_of_a_member) {
  const auto impostor = named("honest", 200);
  BOOST_TEST(join_as(evil_key, impostor).error().code == errc::not_authentic);
  (void)tell(evil, signed_by(evil_key, record_of(impostor, up)));
  BOOST_TEST(refused() == 1U);
  BOOST_TEST(status(honest) == up);
  BOOST_TEST(join_as(honest_key, impostor).has_value(), "the node itself may start again");
}

BOOST_AUTO_TEST_CASE(nobody_makes_another_member_leave) {
  for (const auto gone : {leaving, removed})
    (void)tell(evil, changed(honest, [&](record& what) { what.status = gone; }));
  BOOST_TEST(refused() == 2U);
  BOOST_TEST(status(honest) == up);
  const auto asked = call([&](auto& sut) { return sut.leave(honest.address, now); });
  BOOST_TEST(asked.error().code == errc::not_authentic);
  (void)tell(honest, signed_by(honest_key, record_of(honest, leaving, 2)));
  BOOST_TEST(status(honest) == leaving);
}

BOOST_AUTO_TEST_CASE(nobody_changes_what_another_member_says_of_itself) {
  (void)tell(evil, changed(honest, [](record& what) { what.version = 9; }));
  (void)tell(evil, changed(honest, [](record& what) { what.address.port = 9; }));
  (void)tell(evil, changed(honest, [](record& what) { what.attrs["roles"] = "master"; }));
  BOOST_TEST(refused() == 3U);
  BOOST_TEST(core->table().find("honest")->rec->version == 1U);
  BOOST_TEST(core->table().find("honest")->rec->address.port == honest.address.port);
}

BOOST_AUTO_TEST_CASE(others_may_suspect_a_member_and_it_refutes) {
  (void)tell(evil, changed(honest, [](record& what) { what.status = suspect; }));
  BOOST_TEST(status(honest) == suspect);
  (void)tell(evil, signed_by(honest_key, record_of(honest, up, 2)));
  BOOST_TEST(status(honest) == up, "whoever passes it on");
  BOOST_TEST(refused() == 0U);
}

BOOST_AUTO_TEST_CASE(nobody_declares_a_healthy_member_dead) {
  (void)tell(evil, changed(honest, [](record& what) { what.status = dead; }));
  BOOST_TEST(status(honest) == up);
  tick();
  BOOST_TEST(sent<ping>(honest).size() == 2U, "it is asked by datagram and by stream");
  (void)hear(honest);
  BOOST_TEST(status(honest) == up);
  BOOST_REQUIRE(told<transition_refused>().size() == 1U);
  BOOST_TEST(told<transition_refused>()[0].informant == "evil");
}

BOOST_AUTO_TEST_CASE(a_death_counts_when_this_node_cannot_reach_the_member_either) {
  (void)tell(evil, changed(honest, [](record& what) { what.status = dead; }));
  tick();
  fail_stream(honest, errc::connection_refused);
  BOOST_TEST(status(honest) == dead);
}

BOOST_AUTO_TEST_CASE(a_member_that_lies_without_end_does_not_make_others_probe_without_end) {
  const auto before = core->metrics()->probes;
  for (int i = 0; i < 1200; ++i) {
    (void)tell(evil, changed(honest, [](record& what) { what.status = dead; }));
    pass(100ms);
    (void)hear(honest);
  }
  const auto probes = core->metrics()->probes - before;
  BOOST_TEST(probes < 20U, "in two minutes, with those of the self-check");
  BOOST_TEST(status(honest) == up);
}

// The liar may have heard of a new incarnation before this node has.
BOOST_AUTO_TEST_CASE(the_death_of_an_incarnation_that_nobody_has_seen_is_checked_too) {
  const auto again = named("honest", 200);
  (void)tell(evil, signed_by(honest_key, record_of(again, dead)));
  BOOST_TEST(status(again) == up);
  tick();
  (void)hear(again);
  BOOST_TEST(status(again) == up);
  toy_signatures stranger_key{"stranger"};
  (void)tell(evil, signed_by(stranger_key, record_of(named("stranger"), dead)));
  BOOST_TEST(!status(named("stranger")), "it may come yet");
}

BOOST_AUTO_TEST_CASE(a_node_whose_address_was_taken_while_it_was_silent_comes_back) {
  (void)tell(evil, changed(self, [](record& what) { what.status = removed; }));
  BOOST_TEST(told<self_declared_dead>().size() == 1U);
  pass(10ms);
  BOOST_TEST(core->self().incarnation > self.incarnation);
}

BOOST_AUTO_TEST_CASE(a_quarantined_node_takes_nobodys_address_with_it) {
  toy_signatures ghost_key{"ghost"};
  const authority elsewhere{"host-ghost", 1};
  (void)call([&](auto& sut) { return sut.quarantine_authority(elsewhere, "bad", 1h, now); });
  (void)tell(evil, signed_by(ghost_key, record_of({"ghost", 200, elsewhere}, up)));
  (void)tell(evil, signed_by(ghost_key, record_of({"ghost", 201, honest.address}, up)));
  BOOST_TEST(status(honest) == up);
}

// Whoever has the keys of the cluster can write reports in the name of others.
BOOST_AUTO_TEST_CASE(made_up_reports_end_nobody) {
  toy_signatures other_key{"other"};
  admit(other_key, named("other"));
  (void)tell(evil, changed(honest, [](record& what) { what.status = suspect; }));
  for (const auto& reporter : {evil, named("other")})
    (void)report_failed(reporter, honest, evidence::refused);
  tick();
  BOOST_TEST(status(honest) == suspect);
  (void)tell(evil, signed_by(honest_key, record_of(honest, up, 2)));
  fail_stream(honest, errc::connection_refused);
  BOOST_TEST(status(honest) == suspect, "its refutation is worth more than those reports");
}

BOOST_AUTO_TEST_CASE(nobody_takes_the_address_of_a_member) {
  toy_signatures ghost_key{"ghost"};
  const member_ref ghost{"ghost", 200, honest.address};
  (void)tell(evil, signed_by(ghost_key, record_of(ghost, up)));
  BOOST_TEST(join_as(ghost_key, ghost).error().code == errc::authority_conflict);
  tick();
  answer_ping(honest);
  BOOST_TEST(status(honest) == up);
  BOOST_TEST(!is_member(ghost));
  pass(5s);
  BOOST_TEST(join_as(ghost_key, ghost).error().code == errc::authority_conflict);
  tick();
  fail_stream(honest, errc::connection_refused);
  BOOST_TEST(status(honest) == removed, "now it is free");
  BOOST_TEST(is_member(ghost));
}

BOOST_AUTO_TEST_CASE(a_node_keeps_its_own_address) {
  toy_signatures ghost_key{"ghost"};
  const member_ref ghost{"ghost", 200, self.address};
  (void)tell(evil, signed_by(ghost_key, record_of(ghost, up)));
  BOOST_TEST(status(self) == up);
  BOOST_TEST(!is_member(ghost));
}

// It comes back at once when others say that it is dead. A single liar must not use that.
BOOST_AUTO_TEST_CASE(a_node_that_has_just_come_back_does_not_go_again) {
  const auto say_dead = [this] {
    (void)tell(evil, changed(self, [](record& what) { what.status = dead; }));
    tick();
  };
  say_dead();
  BOOST_TEST(told<self_declared_dead>().size() == 1U);
  say_dead();
  BOOST_TEST(told<self_declared_dead>().size() == 1U);
  now += cfg.suspicion_timeout;
  say_dead();
  BOOST_TEST(told<self_declared_dead>().size() == 2U);
}

BOOST_AUTO_TEST_CASE(nobody_alone_makes_a_newcomer_wait) {
  start({evil.address});
  tick();
  BOOST_REQUIRE(sent<join_request>(evil).size() == 1U);
  (void)receive(evil, join_response{refusal{errc::quarantined, "no", 0, 1h}, {}},
                outbounds.back().head.correlation);
  pass(4 * cfg.join_retry_min);
  BOOST_TEST(sent<join_request>(evil).size() > 1U);
}

BOOST_AUTO_TEST_CASE(nobody_drives_a_node_out_of_the_possible_incarnations) {
  refuse(std::numeric_limits<std::uint64_t>::max() - 1);
  BOOST_TEST(core->self().incarnation == self.incarnation);
  refuse(self.incarnation);
  BOOST_TEST(core->self().incarnation == self.incarnation + 1, "it had a clock that was behind");
}

BOOST_AUTO_TEST_CASE(nobody_makes_a_node_begin_one_incarnation_after_the_other) {
  cfg.suspicion_timeout = 1min;
  start();
  refuse(self.incarnation);
  refuse(self.incarnation + 1);
  BOOST_TEST(core->self().incarnation == self.incarnation + 1);
  now += cfg.suspicion_timeout;
  refuse(self.incarnation + 1);
  BOOST_TEST(core->self().incarnation == self.incarnation + 2);
}

BOOST_AUTO_TEST_CASE(nobody_drives_up_the_version_of_a_node) {
  const auto version = core->table().find("self")->rec->version;
  const auto refused = report_failed(evil, self, evidence::silent, version + 1000);
  BOOST_TEST(refused.error().code == errc::invalid_argument);
  BOOST_TEST(core->table().find("self")->rec->version == version);
  BOOST_TEST(report_failed(evil, self, evidence::silent, version).has_value());
  BOOST_TEST(core->table().find("self")->rec->version == version + 1, "it refutes");
}

BOOST_AUTO_TEST_CASE(only_a_proven_message_shows_that_its_sender_lives) {
  const auto suspected = changed(honest, [](record& what) { what.status = suspect; });
  (void)tell(evil, suspected);
  const auto left = changed(honest, [](record& what) { what.status = leaving; });
  BOOST_TEST(!receive_unproven(honest, heartbeat{1, {}}));
  (void)receive_unproven(honest, delta{0, {left}});
  BOOST_TEST(status(honest) == suspect);
  (void)hear(honest);
  BOOST_TEST(status(honest) == up);
}

BOOST_AUTO_TEST_CASE(a_node_may_leave_before_it_can_prove_anything) {
  (void)receive_unproven(honest, delta{0, {signed_by(honest_key, record_of(honest, leaving, 2))}});
  BOOST_TEST(status(honest) == leaving);
}

// Only dead members are asked whether they are back, for instance when the network is whole again.
BOOST_AUTO_TEST_CASE(nobody_says_of_a_dead_member_that_it_has_left) {
  down(honest);
  (void)tell(evil, changed(honest, [](record& what) { what.status = removed; }));
  BOOST_TEST(status(honest) == dead);
}

BOOST_AUTO_TEST_CASE(nothing_is_kept_of_those_who_have_left_before_they_were_known) {
  const toy_signatures key{"stranger"};
  for (const auto gone : {leaving, removed, dead})
    (void)tell(evil, signed_by(key, record_of(named("stranger"), gone)));
  BOOST_TEST(!status(named("stranger")));
  (void)tell(evil, signed_by(honest_key, record_of(named("honest", 200), removed)));
  BOOST_TEST(status(named("honest", 200)) == removed, "it has come back and left meanwhile");
}

// The claim waits until the holder of the address has been asked.
BOOST_AUTO_TEST_CASE(a_claim_that_waits_does_not_outlive_its_key) {
  const toy_signatures false_key{"ghost", "another word"};
  (void)tell(evil, signed_by(false_key, record_of({"ghost", 200, honest.address}, up)));
  const toy_signatures ghost_key{"ghost"};
  const auto ghost = named("ghost", 150);
  admit(ghost_key, ghost);
  tick();
  fail_stream(honest, errc::connection_refused);
  BOOST_TEST(status(ghost) == up);
}

BOOST_AUTO_TEST_CASE(a_node_is_not_told_that_it_leaves_or_was_replaced) {
  (void)tell(evil, changed(self, [](record& what) { what.status = leaving; }));
  (void)tell(evil, signed_by(evil_key, record_of(named("self", 200), up)));
  BOOST_TEST(refused() == 2U);
  BOOST_TEST(core->mode() == node_mode::member);
  BOOST_TEST(status(self) == up);
}

BOOST_AUTO_TEST_CASE(a_name_is_free_when_nobody_remembers_the_node) {
  const auto down = call([&](auto& sut) { return sut.down(honest.address, now); });
  BOOST_REQUIRE(down.has_value());
  BOOST_TEST(own->knows("honest"));
  pass(cfg.tombstone_ttl + 2min);
  BOOST_TEST(!own->knows("honest"));
}

BOOST_AUTO_TEST_CASE(when_there_is_no_room_for_keys_those_of_former_members_go) {
  own->remember("former", toy_signatures{"former"}.introduce(statement{"hello"}));
  BOOST_REQUIRE(own->knows("former"));
  own->words_max = 1;
  const toy_signatures key{"c"};
  admit(key, named("c"));
  BOOST_TEST(!own->knows("former"));
  BOOST_TEST(own->knows("c"));
  BOOST_TEST(own->knows("honest"));
}

BOOST_AUTO_TEST_CASE(only_members_take_a_place_among_the_keys) {
  pass(200ms);
  shared_records made_up;
  for (int i = 0; i < 2000; ++i) {
    const auto name = "x" + std::to_string(i);
    made_up.push_back(signed_by(toy_signatures{name}, record_of(named(name), up)));
  }
  (void)receive(evil, delta{0, made_up});
  BOOST_TEST(own->knows("x0"));
  BOOST_TEST(!own->knows("x1999"), "there was no room for it");
}

// Answers with the roster need no proof of their sender, so they must not prove anything.
BOOST_AUTO_TEST_CASE(nobody_keeps_a_dead_member_alive_with_pages_of_the_roster) {
  for (int i = 0; i < 600 && status(honest) != dead; ++i) {
    pass(100ms);
    (void)hear(evil);
    for (const auto& question : std::vector{outbounds})
      (void)receive(honest, roster_response{}, question.head.correlation);
    forget();
  }
  BOOST_TEST(status(honest) == dead);
}

// With signatures a cluster does what it does without: members join, die, return and leave.
BOOST_AUTO_TEST_CASE(clusters_live_as_ever) {
  virtual_cluster cluster{1};
  cluster.signatures = [](const node_id& id) { return std::make_shared<toy_signatures>(id); };
  for (int number = 1; number <= 8; ++number)
    (void)cluster.start(number);
  BOOST_TEST(cluster.converges_within(5s));
  cluster.kill(3);
  BOOST_TEST(cluster.converges_within(10s));
  (void)cluster.start(3);
  BOOST_TEST(cluster.converges_within(10s));
  (void)cluster.call(5, [](auto& core, time_point now) { return core.leave_cluster(now); });
  BOOST_TEST(cluster.run_until([&] { return cluster.status(1, 5) == removed; }, 10s));
  cluster.cut_both(1, 2);
  cluster.run_for(20s);
  cluster.heal();
  BOOST_TEST(cluster.run_until([&] { return cluster.status(1, 2) == up; }, 30s));
  for (const auto& what : cluster.violations())
    BOOST_ERROR(what);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
