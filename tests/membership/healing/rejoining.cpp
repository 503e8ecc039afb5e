#include <algorithm>
#include <variant>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/membership/dissemination/dissemination.hpp"
#include "tests/support/membership/coordinator_fixture.hpp"

namespace caf_gossip::test {

using enum member_status;

namespace {

struct fixture : two_peers_fixture {
  fixture() { start_with_both(); }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(rejoining, fixture)

BOOST_AUTO_TEST_CASE(a_dead_member_is_quarantined_once) { // S3.3.1
  down(a);
  BOOST_REQUIRE(told<member_quarantined>().size() == 1U);
  const auto event = told<member_quarantined>()[0];
  BOOST_TEST(event.address == a.address);
  BOOST_TEST(event.id == "a");
  BOOST_TEST(!event.reason.empty());
  BOOST_TEST(event.expires_at == clock.at(now + cfg.quarantine_ttl));
  (void)tell(b, record_of(a, dead));
  BOOST_TEST(told<member_quarantined>().size() == 1U);
}

BOOST_AUTO_TEST_CASE(who_is_declared_dead_again_soon_is_kept_out_longer) { // RFC 2439 4.2
  down(a);
  now += cfg.quarantine_ttl;
  const auto again = named("a", a.incarnation + 1);
  add(again);
  now += 10s;
  forget();
  down(again);
  BOOST_REQUIRE(told<member_quarantined>().size() == 1U);
  BOOST_TEST(told<member_quarantined>()[0].expires_at > clock.at(now + cfg.quarantine_ttl));
}

BOOST_FIXTURE_TEST_CASE(no_more_are_quarantined_than_the_setting_allows, coordinator_fixture) {
  cfg.quarantine_max = 2;
  start();
  for (const auto* id : {"a", "b", "c"})
    BOOST_TEST(core->quarantine_authority(named(id).address, "", 1min, now).has_value());
  BOOST_TEST(core->quarantined(now).size() == 2U);
}

BOOST_AUTO_TEST_CASE(a_node_that_is_declared_dead_returns_only_if_the_setting_says_so) {
  for (const bool returns : {true, false}) {
    coordinator_fixture node;
    node.cfg.rejoin_when_declared_dead = returns;
    node.start();
    node.add(a);
    (void)node.tell(a, record_of(node.core->self(), dead, 9));
    BOOST_TEST(node.told<self_declared_dead>().at(0).returns_at.has_value() == returns);
  }
}

// Who is new has not seen the removals, and lets it in.
BOOST_AUTO_TEST_CASE(a_quarantine_ends_when_others_have_let_the_member_in) {
  down(a);
  forget();
  const auto again = record_of(named("a", a.incarnation + 1), up);
  BOOST_TEST(join(ref_of(again)).error().code == errc::quarantined); // at this door
  (void)tell(b, again);
  BOOST_TEST(is_member(ref_of(again)));
  BOOST_TEST(told<quarantine_cleared>().size() == 1U);
  BOOST_TEST(core->quarantined(now).empty());
}

// A name, and the authority that it comes with, may be kept out for different reasons.
BOOST_AUTO_TEST_CASE(all_that_keeps_a_member_out_ends_when_others_have_let_it_in) {
  const auto c = named("c");
  add(c);
  down(a);
  down(b);
  const member_ref mixed{a.id, a.incarnation + 1, b.address};
  BOOST_TEST(core->quarantined(now).size() == 2U);
  (void)tell(c, record_of(mixed, up));
  BOOST_TEST(is_member(mixed));
  BOOST_TEST(core->quarantined(now).empty());
}

// The other members learn that it must not be in, whoever has admitted it.
BOOST_AUTO_TEST_CASE(whom_an_operator_has_quarantined_is_declared_dead_again) {
  (void)call([&](auto& sut) { return sut.quarantine_authority(a.address, "r", 5s, now); });
  now += 5s - 1ms;
  const auto again = named("a", a.incarnation + 2'000'000);
  (void)tell(b, record_of(again, up));
  BOOST_TEST(status(again) == std::optional{dead});
  now += 1ms;
  const auto third = named("a", again.incarnation + 1);
  (void)tell(b, record_of(third, up));
  BOOST_TEST(is_member(third));
}

BOOST_AUTO_TEST_CASE(the_dead_that_are_tried_again_are_told_that_they_are_dead) {
  down(a);
  forget();
  for (int i = 0; i < 20 && sent<ping>(a).empty(); ++i)
    pass(cfg.reconnect_interval);
  BOOST_REQUIRE(sent<ping>(a).size() == 1U);
  BOOST_TEST(sent<ping>(a)[0].updates == shared_records{record_of(a, dead)});
}

BOOST_AUTO_TEST_CASE(many_members_together_try_one_of_the_dead_once_per_interval) {
  constexpr int members = 20;
  constexpr int intervals = 400;
  for (int i = 3; i < members; ++i) // besides this node, a and b
    (void)join(named("m" + std::to_string(i)));
  down(a);
  BOOST_REQUIRE(core->table().active_count() == members - 1U);
  forget();
  pass(intervals * cfg.reconnect_interval);
  const auto pings = static_cast<double>(sent<ping>(a).size());
  BOOST_TEST(pings > 0.5 * intervals / members);
  BOOST_TEST(pings < 2.0 * intervals / members);
}

BOOST_AUTO_TEST_CASE(the_larger_side_does_not_give_way) {
  down(a);
  forget();
  (void)receive(a, ping{{record_of(self, dead)}}); // two are here, one is there
  BOOST_TEST(told<self_declared_dead>().empty());
  BOOST_TEST(sent<delta>(a).size() == 1U); // it is told what this side thinks
  down(b);
  (void)receive(a, ping{{record_of(self, dead)}});
  BOOST_TEST(told<self_declared_dead>().size() == 1U);
}

BOOST_AUTO_TEST_CASE(of_two_equal_sides_the_one_without_the_first_on_the_ring_gives_way) {
  (void)call([&](auto& sut) { return sut.leave(b.address, now); });
  BOOST_REQUIRE(hash_of_id(a.id) > hash_of_id(self.id));
  down(a);
  (void)receive(a, ping{{record_of(self, dead)}});
  BOOST_TEST(told<self_declared_dead>().empty());
  auto before = named("0");
  for (char name = '1'; hash_of_id(before.id) > hash_of_id(self.id); ++name)
    before = named(std::string(1, name));
  add(before);
  down(before);
  auto behind = named("A");
  for (char name = 'B'; hash_of_id(behind.id) < hash_of_id(self.id); ++name)
    behind = named(std::string(1, name));
  add(behind); // two are here, two are there
  (void)receive(before, ping{{record_of(self, dead)}});
  BOOST_TEST(told<self_declared_dead>().size() == 1U);
}

BOOST_AUTO_TEST_CASE(strangers_that_buried_this_node_are_asked_to_let_it_in) {
  const auto stranger = named("stranger");
  const auto buried = record_of(self, dead);
  BOOST_TEST(receive(stranger, ping{{buried}}).error().code == errc::unknown_authority);
  BOOST_TEST(told<self_declared_dead>().empty()); // it might have made that up
  tick();
  const auto asked = std::find_if(outbounds.begin(), outbounds.end(), [](const auto& message) {
    return std::holds_alternative<join_request>(message.payload);
  });
  BOOST_REQUIRE(asked != outbounds.end());
  BOOST_TEST(asked->target == stranger.address);
  const auto open = asked->head.correlation;
  outbounds.clear();
  const refusal gone{errc::invalid_transition, "dead", self.incarnation, 0ms};
  (void)receive(stranger, join_response{gone, {}}, open);
  tick();
  BOOST_REQUIRE(sent<join_request>(stranger).size() == 1U);
  BOOST_TEST(sent<join_request>(stranger)[0].self.incarnation > self.incarnation);
}

// They look for a member that was at this address before.
BOOST_AUTO_TEST_CASE(strangers_that_do_not_know_this_node_are_nothing_to_it) {
  const auto stranger = named("stranger");
  auto gone = record_of(named("gone", self.incarnation - 1), dead);
  gone.address = self.address;
  for (const auto& updates : {gone, record_of(a, dead), record_of(self, up)}) {
    auto head = head_of(stranger);
    head.receiver_incarnation = gone.incarnation;
    (void)call([&](auto& sut) { return sut.receive({head, ping{{updates}}}, now); });
  }
  tick();
  BOOST_TEST(sent<join_request>(stranger).empty());
}

BOOST_AUTO_TEST_CASE(strangers_that_knew_an_earlier_run_of_this_node_are_asked_to_let_it_in) {
  for (const auto& [status, incarnation] : {std::pair{up, 99U}, {dead, 99U}, {up, 101U}}) {
    start();
    forget();
    const auto earlier = record_of(named("self", incarnation), status);
    (void)receive(named("stranger"), ping{{earlier}});
    tick();
    const auto asked = sent<join_request>(named("stranger"));
    BOOST_REQUIRE(asked.size() == 1U);
    BOOST_TEST(asked[0].receiver == "stranger", "nobody else at its address is meant");
  }
}

// The network may work again at any time.
BOOST_AUTO_TEST_CASE(who_was_declared_dead_goes_on_asking_without_long_pauses) {
  (void)tell(b, record_of(self, dead, 9));
  pass(30s);
  forget();
  pass(1min);
  BOOST_TEST(sent<join_request>(a).size() >= 40U);
  // Now it is heard, but kept out.
  const auto asked = std::find_if(outbounds.rbegin(), outbounds.rend(), [](const auto& message) {
    return std::holds_alternative<join_request>(message.payload);
  });
  (void)receive(b, join_response{refusal{errc::quarantined, "no", 0, 1s}, {}},
                asked->head.correlation);
  pass(30s);
  forget();
  pass(1min);
  BOOST_TEST(sent<join_request>(a).size() <= 20U);
}

BOOST_AUTO_TEST_CASE(who_returns_takes_the_word_of_the_others_for_who_is_dead) {
  down(a);
  (void)tell(b, record_of(self, dead, 9));
  pass(cfg.quarantine_ttl);
  BOOST_TEST(core->self().incarnation > self.incarnation);
  BOOST_TEST(core->table().find(a.id) == nullptr);
}

// Two processes with one name: the record of the other one names an address that is kept out.
BOOST_AUTO_TEST_CASE(no_member_moves_to_an_address_that_is_kept_out) {
  const member_ref elsewhere{"a", a.incarnation, {"host-z", 7000}};
  (void)call([&](auto& sut) { return sut.quarantine_authority(elsewhere.address, "r", 1h, now); });
  (void)tell(b, record_of(elsewhere, up, 2));
  BOOST_TEST(!is_member(elsewhere));
}

BOOST_AUTO_TEST_CASE(who_moves_to_the_address_of_a_newer_member_is_replaced_by_it) {
  const auto newer = named("z", a.incarnation + 1);
  add(newer);
  (void)call([&](auto& sut) { return sut.quarantine_authority(newer.address, "r", 1h, now); });
  (void)tell(b, record_of(a, suspect));
  forget();
  (void)tell(b, record_of({"a", a.incarnation, newer.address}, up, 2));
  BOOST_REQUIRE(told<member_status_changed>().size() == 1U);
  BOOST_TEST(told<member_status_changed>()[0].to == removed);
  BOOST_TEST(told<member_status_changed>()[0].why.kind == cause_kind::replaced);
  BOOST_TEST(violations.empty());
}

BOOST_AUTO_TEST_CASE(a_quarantined_member_stays_out_whatever_arrives) { // S3.3.2
  (void)call([&](auto& sut) { return sut.quarantine_authority(a.address, "noisy", 0ms, now); });
  BOOST_TEST(!is_member(a));
  (void)hear(a);
  (void)tell(b, record_of(a, up, 9));
  (void)tell(b, record_of(named("a", a.incarnation + 1), up));
  BOOST_TEST(!is_member(a));
  BOOST_TEST(core->table().members().size() == 2U);
  BOOST_TEST(core->updates().peers() == std::vector{b});
  const auto code = static_cast<std::size_t>(errc::quarantined);
  BOOST_TEST(core->metrics()->messages_refused[code] == 1U);
}

BOOST_AUTO_TEST_CASE(a_rejoin_while_quarantined_is_refused_with_its_reason) { // S3.3.3, D9
  down(a);
  forget();
  const auto version = core->table().version();
  auto elsewhere = named("a", a.incarnation + 1);
  elsewhere.address = {"elsewhere", 1};
  auto renamed = named("other", a.incarnation + 1);
  renamed.address = a.address;
  for (const auto& who : {named("a", a.incarnation + 1), elsewhere, renamed}) {
    const auto result = join(who);
    BOOST_REQUIRE(!result.has_value());
    BOOST_TEST(result.error().code == errc::quarantined);
    BOOST_TEST(result.error().text.find("declared dead") != std::string::npos);
  }
  BOOST_TEST(told<rejoin_refused>().size() == 3U);
  BOOST_TEST(core->table().version() == version);
}

BOOST_AUTO_TEST_CASE(the_refusal_travels_to_the_newcomer) { // S3.3.3
  down(a);
  forget();
  const auto again = named("a", a.incarnation + 1);
  now += 400ms;
  (void)receive(again, join_request{record_of(again, joining)}, 55);
  const auto answers = sent<join_response>(again);
  BOOST_REQUIRE(answers.size() == 1U);
  BOOST_REQUIRE(answers[0].refused.has_value());
  BOOST_TEST(answers[0].refused->code == errc::quarantined);
  BOOST_TEST(answers[0].refused->retry_after == cfg.quarantine_ttl - 400ms);
  BOOST_TEST(outbounds.back().head.correlation == 55U);
}

BOOST_AUTO_TEST_CASE(at_the_expiry_a_rejoin_succeeds_without_a_poll) { // S3.3.4
  down(a);
  forget();
  now += cfg.quarantine_ttl;
  BOOST_TEST(join(named("a", a.incarnation + 1)).has_value());
  BOOST_TEST(told<quarantine_cleared>().size() == 1U);
  tick();
  BOOST_TEST(told<quarantine_cleared>().size() == 1U);
}

BOOST_AUTO_TEST_CASE(the_same_incarnation_never_comes_back) { // D9
  down(a);
  now += cfg.quarantine_ttl;
  BOOST_TEST(join(a).error().code == errc::invalid_transition);
  BOOST_TEST(join(named("a", a.incarnation - 1)).error().code == errc::stale_incarnation);
}

BOOST_AUTO_TEST_CASE(the_list_of_the_quarantined_is_sorted_and_complete) { // S3.3.5
  down(b);
  down(a);
  const auto list = core->quarantined(now);
  BOOST_REQUIRE(list.size() == 2U);
  BOOST_TEST(list[0].address == a.address);
  BOOST_TEST(!list[0].reason.empty());
  BOOST_TEST(list[0].expires_at == now + cfg.quarantine_ttl);
  (void)call([&](auto& sut) { return sut.shut_down(now); });
  BOOST_TEST(core->quarantined(now).empty());
}

BOOST_AUTO_TEST_CASE(operators_can_clear_and_switch_off_the_quarantine) { // D9
  down(a);
  forget();
  BOOST_TEST(call([&](auto& sut) { return sut.clear_quarantine(a.address, now); }).has_value());
  BOOST_TEST(told<quarantine_cleared>().size() == 1U);
  BOOST_TEST(core->clear_quarantine(a.address, now).error().code == errc::unknown_authority);
  BOOST_TEST(join(named("a", a.incarnation + 1)).has_value());
  cfg.quarantine_ttl = 0ms;
  start();
  add(a);
  down(a);
  BOOST_TEST(core->quarantined(now).empty());
  BOOST_TEST(core->quarantine_authority(b.address, "r", 0ms, now).error().code == errc::disabled);
  BOOST_TEST(core->quarantine_authority(self.address, "r", 0ms, now).has_value() == false);
}

BOOST_AUTO_TEST_CASE(a_late_relay_of_a_removed_member_is_refused_and_corrected) { // D15
  (void)call([&](auto& sut) { return sut.leave(a.address, now); });
  (void)tell(b, record_of(a, removed));
  now += 1s;
  forget();
  (void)tell(b, record_of(a, up));
  BOOST_TEST(status(a) == std::optional{removed});
  BOOST_REQUIRE(sent<delta>(b).size() == 1U);
  BOOST_TEST(sent<delta>(b)[0].records == shared_records{record_of(a, removed)});
}

BOOST_AUTO_TEST_CASE(a_live_name_is_not_given_to_another_authority) {
  auto intruder = named("a", a.incarnation);
  intruder.address = {"elsewhere", 1};
  (void)receive(intruder, join_request{record_of(intruder, joining)}, 5);
  const auto answers = sent<join_response>(intruder);
  BOOST_REQUIRE(answers.size() == 1U);
  BOOST_TEST(answers[0].refused->code == errc::authority_conflict);
  BOOST_TEST(answers[0].refused->known_incarnation == 0U); // nothing to outbid
  BOOST_TEST(hear(intruder).error().code == errc::authority_conflict);
  BOOST_TEST(join(named("self", 999)).error().code == errc::authority_conflict);
}

BOOST_AUTO_TEST_CASE(an_authority_taken_by_a_newer_one_asks_for_a_higher_incarnation) { // S4.9
  auto newer = named("c", 500);
  newer.address = a.address;
  BOOST_TEST(join(newer).has_value());
  BOOST_TEST(status(a) == std::optional{removed});
  auto older = named("d", 400);
  older.address = a.address;
  BOOST_TEST(join(older).error().code == errc::authority_conflict);
  down(newer);
  now += cfg.quarantine_ttl;
  BOOST_TEST(join(older).error().code == errc::stale_incarnation);
  older.incarnation = 501;
  BOOST_TEST(join(older).has_value());
}

BOOST_AUTO_TEST_CASE(an_address_that_nobody_can_reach_enters_no_roster) {
  auto nowhere = record_of(named("nowhere"), up);
  nowhere.address.host = "::";
  (void)tell(b, nowhere);
  BOOST_TEST(core->table().find(nowhere.id) == nullptr);
  const auto code = static_cast<std::size_t>(errc::invalid_config);
  BOOST_TEST(core->metrics()->messages_refused[code] == 1U);
}

BOOST_AUTO_TEST_CASE(a_full_cluster_refuses_newcomers) {
  cfg.members_max = 2;
  start();
  add(a);
  BOOST_TEST(join(b).error().code == errc::limit_reached);
  BOOST_TEST(join(named("a", a.incarnation + 1)).has_value());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
