/// How a member is probed, in which ways, and how others help.
#include <boost/test/unit_test.hpp>

#include "caf_gossip/membership/probes/probe_relay.hpp"
#include "caf_gossip/membership/probes/probing.hpp"
#include "tests/support/membership/coordinator_fixture.hpp"

namespace caf_gossip::test {

using enum member_status;

BOOST_FIXTURE_TEST_SUITE(probing, probing_fixture)

BOOST_AUTO_TEST_CASE(silence_is_only_a_reason_to_look) { // S3.2.3
  until_probed();
  const auto direct = sent<ping>(subject);
  BOOST_TEST(direct.size() == 1U);
  for (const auto& helper : peers)
    BOOST_TEST(sent<probe_request>(helper).empty());
  BOOST_TEST(status(subject) == std::optional{up});
  BOOST_TEST(core->metrics()->probes == 1U);
}

BOOST_AUTO_TEST_CASE(an_answer_ends_the_probe) {
  until_probed();
  (void)receive(subject, ping_ack{1}, outbounds.back().head.correlation);
  forget();
  live(900ms);
  BOOST_TEST(outbounds.size() <= 3U); // heartbeats
  BOOST_TEST(status(subject) == std::optional{up});
  BOOST_TEST(core->metrics()->probes_failed == 0U);
}

BOOST_AUTO_TEST_CASE(a_probe_without_answer_asks_others_and_opens_a_stream) {
  until_widened();
  std::size_t asked = 0;
  std::uint64_t number = 0;
  for (const auto& message : outbounds)
    if (const auto* request = std::get_if<probe_request>(&message.payload)) {
      BOOST_TEST(request->subject == subject);
      BOOST_TEST((number == 0 || number == message.head.correlation));
      number = message.head.correlation;
      ++asked;
    }
  BOOST_TEST(asked == cfg.probe_helpers);
  std::size_t asked_observers = 0;
  for (const auto& observer : observers)
    asked_observers += sent<probe_request>(observer).size();
  BOOST_TEST(asked_observers == asked - 1); // those that watch it too, and one that does not
  const auto streams = all_of(channel::new_stream);
  BOOST_REQUIRE(streams.size() == 1U);
  BOOST_TEST(streams[0].target == subject.address);
  BOOST_TEST(streams[0].expects_reply);
  BOOST_TEST(streams[0].head.correlation != number);
  BOOST_TEST(status(subject) == std::optional{up});
}

BOOST_AUTO_TEST_CASE(no_helpers_are_asked_where_none_are_wanted) {
  cfg.probe_helpers = 0;
  begin();
  until_widened();
  for (const auto& peer : peers)
    BOOST_TEST(sent<probe_request>(peer).empty());
  live(700ms);
  BOOST_TEST(status(subject) == std::optional{suspect});
  BOOST_TEST(health() == 0U); // nobody was asked, so nobody failed to answer
}

BOOST_AUTO_TEST_CASE(a_helper_that_reaches_it_ends_the_probe) {
  until_widened();
  const auto number = outbounds[outbounds.size() - 2].head.correlation;
  BOOST_REQUIRE(std::holds_alternative<probe_request>(outbounds[outbounds.size() - 2].payload));
  (void)receive(observers[0], probe_report{subject, true}, number);
  BOOST_TEST(core->metrics()->probes_relayed == 1U);
  live(800ms);
  BOOST_TEST(core->metrics()->probes == 1U); // that was a sign of life
  BOOST_TEST(status(subject) == std::optional{up});
  BOOST_TEST(told<member_status_changed>().empty());
}

BOOST_AUTO_TEST_CASE(a_report_about_somebody_else_or_of_no_probe_changes_nothing) {
  until_widened();
  const auto number = outbounds[outbounds.size() - 2].head.correlation;
  (void)receive(observers[0], probe_report{observers[1], true}, number);
  (void)receive(observers[0], probe_report{subject, true}, number + 1);
  (void)receive(observers[0], probe_report{subject, true}, 0);
  live(700ms);
  BOOST_TEST(status(subject) == std::optional{suspect});
}

BOOST_AUTO_TEST_CASE(the_way_a_probe_fails_is_the_evidence) {
  const std::vector<std::tuple<std::optional<errc>, cause_kind, evidence>> ways{
      {errc::unreachable, cause_kind::silence, evidence::silent},
      {errc::timeout, cause_kind::unresponsive, evidence::unresponsive},
      {std::nullopt, cause_kind::unresponsive, evidence::unresponsive},
      {errc::connection_refused, cause_kind::refused, evidence::refused}};
  for (const auto& [failure, kind, found] : ways) {
    streams_fail = failure;
    begin();
    until_widened();
    live(700ms);
    BOOST_TEST(status(subject) == std::optional{suspect});
    const auto changes = told<member_status_changed>();
    BOOST_REQUIRE(changes.size() == 1U);
    BOOST_TEST(changes[0].why.kind == kind);
    BOOST_TEST(changes[0].why.silent_for >= 1s);
    BOOST_TEST(core->metrics()->probes_failed >= 1U);
    for (const auto& other : observers) {
      BOOST_REQUIRE(!sent<suspicion_report>(other).empty());
      BOOST_TEST(sent<suspicion_report>(other)[0] == (suspicion_report{subject, 1, found}));
    }
  }
}

// Who has lost the report that says so would take silence for a lost host.
BOOST_AUTO_TEST_CASE(that_a_host_was_found_alive_goes_on_with_every_report) {
  streams_fail = errc::unreachable;
  until_probed();
  (void)report_failed(observers[0], subject, evidence::unresponsive);
  live(1s);
  BOOST_TEST_REQUIRE(status(subject) == std::optional{suspect});
  for (const auto& other : observers) {
    BOOST_TEST_REQUIRE(!sent<suspicion_report>(other).empty());
    BOOST_TEST(
        (sent<suspicion_report>(other)[0] == suspicion_report{subject, 1, evidence::unresponsive}));
  }
}

BOOST_AUTO_TEST_CASE(an_own_finding_that_a_host_is_alive_is_not_taken_back_by_silence) {
  streams_fail = errc::timeout;
  until_probed();
  live(1s);
  streams_fail = errc::unreachable;
  forget();
  (void)report_failed(observers[0], subject); // so that it looks again
  live(3s);
  BOOST_TEST_REQUIRE(!sent<suspicion_report>(observers[1]).empty());
  for (const auto& said : sent<suspicion_report>(observers[1]))
    BOOST_TEST(said.found == evidence::unresponsive);
}

// A process may end after its pause.
BOOST_AUTO_TEST_CASE(a_refusal_is_told_as_it_is_where_a_host_was_found_alive) {
  streams_fail = errc::connection_refused;
  until_probed();
  (void)report_failed(observers[0], subject, evidence::unresponsive);
  live(1s);
  BOOST_TEST_REQUIRE(!sent<suspicion_report>(observers[1]).empty());
  BOOST_TEST(
      (sent<suspicion_report>(observers[1])[0] == suspicion_report{subject, 1, evidence::refused}));
}

BOOST_AUTO_TEST_CASE(a_probe_that_this_node_cannot_send_has_found_nothing) { // Lifeguard 4.1
  for (const auto why : {errc::limit_reached, errc::network_error}) {
    streams_fail = why;
    begin();
    until_widened();
    live(300ms);
    BOOST_TEST(health() == 1U);
    live(500ms);
    BOOST_TEST(status(subject) == std::optional{up});
    BOOST_TEST(core->metrics()->probes_failed == 0U);
    for (const auto& other : observers)
      BOOST_TEST(sent<suspicion_report>(other).empty());
  }
}

BOOST_AUTO_TEST_CASE(a_refused_connection_is_not_waited_for_any_longer) {
  streams_fail = errc::connection_refused;
  until_widened();
  BOOST_TEST(status(subject) == std::optional{suspect});
}

// A process that ends may take connections until the last of its sockets is closed.
BOOST_AUTO_TEST_CASE(a_stream_that_closes_without_an_answer_is_opened_again_at_once) {
  until_widened();
  fail_stream(subject, errc::send_failed);
  BOOST_TEST(all_of(channel::new_stream).size() == 2U);
  BOOST_TEST(status(subject) == std::optional{up});
  fail_stream(subject, errc::connection_refused);
  BOOST_TEST(status(subject) == std::optional{suspect});
}

BOOST_AUTO_TEST_CASE(who_closes_all_streams_is_not_called_for_ever) {
  until_widened();
  for (int i = 0; i < 10; ++i)
    fail_stream(subject, errc::send_failed);
  BOOST_TEST(all_of(channel::new_stream).size() == 4U);
}

BOOST_AUTO_TEST_CASE(a_report_makes_the_others_look_for_themselves) {
  (void)hear(subject);
  forget();
  BOOST_TEST(report_failed(observers[0], subject).has_value());
  BOOST_TEST(sent<ping>(subject).size() == 2U); // in all ways at once: over a stream, too
  BOOST_TEST(all_of(channel::new_stream).size() == 1U);
  std::size_t asked = 0;
  for (const auto& peer : peers)
    asked += sent<probe_request>(peer).size();
  BOOST_TEST(asked == 1U);                          // its own link may be as bad as the reporter's
  BOOST_TEST(status(subject) == std::optional{up}); // hearsay alone suspects nobody
  BOOST_TEST(report_failed(observers[0], subject).has_value()); // twice is once
  BOOST_TEST(report_failed(observers[1], subject).has_value());
  BOOST_TEST(core->metrics()->probes == 1U);
}

BOOST_AUTO_TEST_CASE(who_is_asked_for_help_with_a_member_that_it_watches_looks_for_itself) {
  (void)hear(subject);
  forget();
  (void)receive(observers[0], probe_request{subject}, 5);
  BOOST_TEST(core->metrics()->probes == 1U);
  BOOST_TEST(all_of(channel::new_stream).size() == 1U);
}

BOOST_AUTO_TEST_CASE(with_tls_a_helper_opens_no_connection_to_a_member_that_responds) {
  cfg.security_certificate_file = "node.pem";
  begin();
  forget();
  for (std::uint64_t request = 1; request <= 10; ++request) {
    (void)receive(observers[0], probe_request{subject}, request);
    (void)receive(subject, ping_ack{1}, outbounds.back().head.correlation);
  }
  BOOST_TEST(core->metrics()->probes == 10U);
  BOOST_TEST(all_of(channel::new_stream).empty());
}

BOOST_AUTO_TEST_CASE(with_tls_a_report_opens_a_connection_only_after_an_unanswered_ping) {
  cfg.security_certificate_file = "node.pem";
  for (const auto reported : {evidence::silent, evidence::unresponsive}) {
    begin();
    forget();
    (void)report_failed(observers[0], subject, reported);
    BOOST_TEST(sent<ping>(subject).size() == 1U);
    BOOST_TEST(all_of(channel::new_stream).empty());
    live(300ms);
    BOOST_TEST(all_of(channel::new_stream).size() == 1U);
    std::size_t helpers = 0;
    for (const auto& peer : peers)
      helpers += sent<probe_request>(peer).size();
    BOOST_TEST(helpers == 1U);
    live(500ms);
    BOOST_TEST(status(subject) == std::optional{suspect});
  }
}

BOOST_AUTO_TEST_CASE(with_tls_a_report_of_a_refused_connection_is_checked_at_once) {
  cfg.security_certificate_file = "node.pem";
  for (const bool is_pinging : {false, true}) {
    begin();
    forget();
    if (is_pinging)
      (void)receive(observers[0], probe_request{subject}, 5);
    (void)report_failed(observers[0], subject, evidence::refused);
    BOOST_TEST(all_of(channel::new_stream).size() == 1U);
  }
}

BOOST_AUTO_TEST_CASE(reports_of_strangers_and_of_the_gone_are_refused) {
  BOOST_TEST(report_failed(observers[0], named("stranger")).error().code
             == errc::unknown_authority);
  BOOST_TEST(report_failed(named("stranger"), subject).error().code == errc::unknown_authority);
  BOOST_TEST(report_failed(observers[0], named(subject.id, 999)).error().code
             == errc::unknown_authority);
  down(subject);
  BOOST_TEST(report_failed(observers[0], subject).error().code == errc::unknown_authority);
  BOOST_TEST(core->metrics()->probes == 0U);
}

BOOST_AUTO_TEST_CASE(a_report_that_is_refuted_already_is_ignored) {
  (void)tell(observers[0], record_of(subject, up, 7));
  (void)report_failed(observers[0], subject, evidence::silent, 3);
  BOOST_TEST(core->metrics()->probes == 0U);
}

BOOST_AUTO_TEST_CASE(regular_heartbeats_are_no_reason_to_look_whenever_they_began) {
  cfg.detector = "overdue-heartbeat";
  cfg.probe_timeout = 100ms;
  start();
  add(subject);
  pass(300ms);
  for (int i = 0; i < 20; ++i) {
    (void)hear(subject);
    pass(cfg.heartbeat_interval);
  }
  BOOST_TEST(core->metrics()->probes <= 1U); // the first one may seem late
}

BOOST_AUTO_TEST_CASE(who_leaves_drops_its_probes) {
  until_widened();
  (void)call([&](auto& sut) { return sut.leave_cluster(now); });
  forget();
  live(2s);
  for (const auto& event : told<member_status_changed>())
    BOOST_TEST(event.to != suspect);
  for (const auto& peer : peers)
    BOOST_TEST(sent<suspicion_report>(peer).empty());
}

BOOST_AUTO_TEST_CASE(who_was_declared_dead_answers_for_nobody) {
  (void)receive(observers[0], probe_request{subject}, 5);
  (void)tell(observers[0], record_of(self, dead, 9));
  forget();
  pass(5s);
  BOOST_TEST(sent<probe_report>(observers[0]).empty());
}

// Lifeguard 4.1: nack.
BOOST_AUTO_TEST_CASE(a_helper_says_once_that_there_is_no_answer_yet_and_still_passes_one_on) {
  (void)receive(observers[0], probe_request{subject}, 5);
  const auto number = outbounds.front().head.correlation;
  live(5 * cfg.probe_timeout / 2 - 50ms);
  const probe_report none{subject, false};
  BOOST_TEST(sent<probe_report>(observers[0]) == std::vector{none});
  (void)receive(subject, ping_ack{7}, number);
  (void)receive(subject, ping_ack{7}, number);
  const probe_report alive{subject, true};
  BOOST_TEST(sent<probe_report>(observers[0]) == (std::vector{none, alive}));
}

BOOST_AUTO_TEST_CASE(a_helper_forgets_what_nobody_waits_for_any_more) {
  (void)receive(observers[0], probe_request{subject}, 5);
  const auto number = outbounds.front().head.correlation;
  live(5 * cfg.probe_timeout / 2);
  forget();
  (void)receive(subject, ping_ack{7}, number);
  BOOST_TEST(sent<probe_report>(observers[0]).empty());
}

// -- bounds -------------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(more_probes_than_the_bound_are_refused_and_counted) {
  for (int i = 0; i < 70; ++i) {
    add(named("x" + std::to_string(i)));
    (void)report_failed(observers[0], named("x" + std::to_string(i)));
  }
  BOOST_TEST(core->metrics()->probes == caf_gossip::probing::probes_max);
  BOOST_TEST(core->metrics()->probes_refused == 70 - caf_gossip::probing::probes_max);
}

BOOST_AUTO_TEST_CASE(more_relays_than_the_bound_are_refused_and_counted) {
  for (std::uint64_t i = 1; i <= probe_relay::probes_max; ++i)
    BOOST_REQUIRE(receive(observers[0], probe_request{subject}, i).has_value());
  BOOST_TEST(receive(observers[0], probe_request{subject}, 9999).error().code
             == errc::limit_reached);
  BOOST_TEST(core->metrics()->probes_refused == 1U);
  live(700ms); // by then nobody waits for them any more
  BOOST_TEST(receive(observers[0], probe_request{subject}, 9999).has_value());
}

BOOST_AUTO_TEST_CASE(a_client_that_is_suspected_has_nothing_to_refute) {
  membership_coordinator client{cfg, 1};
  BOOST_REQUIRE(client.start_client(named("z"), {peers.front().address}, now));
  const auto from = [&](membership_payload payload) {
    membership_message message{{}, std::move(payload)};
    message.head.cluster = cfg.cluster_name;
    message.head.sender = peers.front();
    return client.receive(message, now);
  };
  BOOST_REQUIRE(from(roster_response{}).has_value() == false); // not asked for
  client.disseminate(now);
  const auto asked = client.take_outcome().outbounds;
  BOOST_REQUIRE(asked.size() == 1U);
  membership_message roster{{}, roster_response{{{record_of(peers.front(), up, 1)}, {}}}};
  roster.head.cluster = cfg.cluster_name;
  roster.head.sender = peers.front();
  roster.head.correlation = asked.front().head.correlation;
  BOOST_REQUIRE(client.receive(roster, now).has_value());
  const auto result = from(suspicion_report{named("z"), 1, evidence::silent});
  BOOST_REQUIRE(!result.has_value());
  BOOST_TEST(result.error().code == errc::invalid_state);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
