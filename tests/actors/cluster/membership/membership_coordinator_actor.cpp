// The membership coordinator as an actor: its commands, its events, and the topology that it
// publishes.
#include <set>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "seam/sending.hpp"
#include "tests/actors/started_node.hpp"

namespace caf_gossip::test {

namespace {

topology topology_of(std::vector<member_ref> members) {
  topology result;
  result.joined = members;
  result.hash = topology_hash(members);
  result.members = std::move(members);
  return result;
}

} // namespace

BOOST_AUTO_TEST_SUITE(membership_coordinator_actor)

// S1.3.1
BOOST_FIXTURE_TEST_CASE(takes_in_what_peers_tell, started_node) {
  add(peer);
  arrive(peer, delta{1, {record_of(other, member_status::up)}});
  const auto snapshot = node.snapshot();
  BOOST_REQUIRE(find(snapshot, "other") != nullptr);
  BOOST_TEST(find(snapshot, "other")->rec.status == member_status::up);
  BOOST_TEST(*node.facade().snapshot() == snapshot);
}

// S3.5.4: the time is the moment of the change on the node's own clock.
BOOST_FIXTURE_TEST_CASE(stamps_events_with_the_time_of_day, started_node) {
  add(peer);
  world.advance(5s);
  const auto now_at_node = wall();
  all.forget();
  BOOST_TEST(tell(down_member{peer.address}).code() == errc::none);
  const auto changed = all.told<member_status_changed>();
  BOOST_REQUIRE(changed.size() == 1U);
  BOOST_TEST(changed.front().stamp.observed_at == now_at_node);
  world.advance(100ms);
  BOOST_REQUIRE(all.told<topology_updated>().size() == 1U);
  BOOST_TEST(
      (all.told<topology_updated>().front().stamp.observed_at - changed.front().stamp.observed_at)
          .count()
      == 100);
}

// S3.5.2
BOOST_FIXTURE_TEST_CASE(tells_every_change_of_status_once, started_node) {
  add(peer);
  (void)tell(down_member{peer.address});
  BOOST_TEST(tell(down_member{peer.address}).code() != errc::none);
  std::vector<member_status> seen;
  for (const auto& event : all.told<member_status_changed>())
    if (event.member.id == "peer")
      seen.push_back(event.to);
  const std::vector expected_statuses{member_status::joining, member_status::up,
                                      member_status::dead};
  BOOST_TEST(seen == expected_statuses);
}

// S1.3.3
BOOST_FIXTURE_TEST_CASE(sends_through_the_transport_and_never_to_itself, started_node) {
  add(peer);
  add(other);
  world.advance(3s);
  std::set<authority> targets;
  for (const auto& out : node.network().sent)
    targets.insert(out.target);
  BOOST_TEST(targets == (std::set{peer.address, other.address}));
}

// S1.3.4
BOOST_FIXTURE_TEST_CASE(reports_refused_sends_and_goes_on, started_node) {
  add(peer);
  add(other);
  node.network().sent.clear();
  all.forget();
  node.network().refuse = [](const net::outbound& what) -> std::optional<error> {
    if (what.target == peer.address)
      return error{errc::send_failed, "broken cable"};
    return std::nullopt;
  };
  world.advance(2s);
  const auto failures = all.told<gossip_send_failed>();
  BOOST_REQUIRE(!failures.empty());
  BOOST_TEST(failures.front().target == peer.address);
  BOOST_TEST(failures.front().code == errc::send_failed);
  BOOST_TEST(failures.front().reason == "broken cable");
  std::size_t to_other = 0;
  for (const auto& out : node.network().sent)
    to_other += out.target == other.address ? 1 : 0;
  BOOST_TEST(to_other >= 4U);
  const auto ticks = node.status().ticks;
  world.advance(1s);
  BOOST_TEST(node.status().ticks == ticks + 2);
}

// S3.1.1, S3.1.2
BOOST_FIXTURE_TEST_CASE(tells_its_start_and_its_end, started_node) {
  BOOST_REQUIRE(all.told<startup>().size() == 1U);
  BOOST_TEST(all.told<startup>().front().address == node.where());
  BOOST_TEST(all.told<startup>().front().mode == node_mode::member);
  BOOST_TEST(tell(join_member{record_of(peer, member_status::joining)}).code() == errc::none);
  BOOST_TEST(tell(shut_down_membership{}).code() == errc::none);
  BOOST_REQUIRE(all.told<shutdown>().size() == 1U);
  all.forget();
  world.advance(10s);
  BOOST_TEST(all.events().empty());
  BOOST_TEST(node.snapshot().members.empty());
}

// S3.1.3, S3.1.5
BOOST_AUTO_TEST_CASE(refuses_everything_before_the_start_again_and_again) {
  deterministic_actors world;
  auto& node = world.add("self");
  const auto whom = node.owner().membership();
  const auto before = node.snapshot();
  BOOST_TEST(before == membership_snapshot{});
  for (int i = 0; i < 3; ++i) {
    const auto newcomer = record_of(peer, member_status::joining);
    BOOST_TEST(node.ask<void>(whom, join_member{newcomer}).code() == errc::not_started);
    BOOST_TEST(node.ask<void>(whom, leave_member{peer.address}).code() == errc::not_started);
    BOOST_TEST(node.ask<void>(whom, down_member{peer.address}).code() == errc::not_started);
    BOOST_TEST(node.ask<void>(whom, heard_member{peer.address}).code() == errc::not_started);
    BOOST_TEST(node.ask<void>(whom, quarantine_member{peer.address, "bad"}).code()
               == errc::not_started);
    BOOST_TEST(node.ask<void>(whom, clear_quarantine{peer.address}).code() == errc::not_started);
    BOOST_TEST(node.ask<leave_finished>(whom, leave_cluster{}).code() == errc::not_started);
    BOOST_TEST(node.ask<void>(whom, shut_down_membership{}).code() == errc::not_started);
  }
  BOOST_TEST(node.snapshot() == before);
  BOOST_TEST(node.ask<std::vector<quarantine_view>>(whom, get_quarantine{}).value().empty());
}

// S3.1.3
BOOST_AUTO_TEST_CASE(lets_a_client_watch_only) {
  deterministic_actors world;
  auto& node = world.add("self");
  const auto whom = node.owner().membership();
  const member_ref self{"self", 1, node.where()};
  BOOST_TEST(node.ask<void>(whom, start_membership{self, {}, node_mode::client}).code()
             == errc::invalid_config);
  const start_membership start{self, {peer.address}, node_mode::client};
  BOOST_TEST(node.ask<void>(whom, start).code() == errc::none);
  BOOST_TEST(node.ask<void>(whom, start).code() == errc::already_started);
  BOOST_TEST(node.snapshot().mode == node_mode::client);
  const auto newcomer = record_of(peer, member_status::joining);
  BOOST_TEST(node.ask<void>(whom, join_member{newcomer}).code() == errc::invalid_state);
  BOOST_TEST(node.ask<leave_finished>(whom, leave_cluster{}).code() == errc::invalid_state);
}

// S3.1.5
BOOST_FIXTURE_TEST_CASE(gives_snapshots_that_do_not_change, started_node) {
  const auto before = node.facade().snapshot();
  const auto copy = *before;
  add(peer);
  BOOST_TEST(*before == copy);
  BOOST_TEST(*node.facade().snapshot() != copy);
  (void)node.stop();
  world.advance(6s);
  BOOST_TEST(*node.facade().snapshot() == membership_snapshot{});
  BOOST_TEST(node.facade().members().empty());
}

// S3.1.4
BOOST_AUTO_TEST_CASE(passes_a_join_on_to_all) {
  deterministic_actors world;
  auto& first = world.add("a");
  auto& second = world.add("b", {deterministic_actors::through_first()});
  auto& third = world.add("c", {deterministic_actors::through_first()});
  for (auto* node : {&first, &second, &third})
    BOOST_TEST(node->start().code() == errc::none);
  world.advance(5s);
  for (auto* node : {&first, &second, &third}) {
    std::vector<node_id> ids;
    for (const auto& who : node->facade().members())
      ids.push_back(who.id);
    BOOST_TEST(ids == (std::vector<node_id>{"a", "b", "c"}));
    BOOST_TEST(node->facade().phase() == gossip_phase::confirmed);
    BOOST_TEST(node->facade().snapshot()->confirmed_peers == 2U);
  }
}

// S3.1.4
BOOST_AUTO_TEST_CASE(sends_nothing_when_switched_off) {
  deterministic_actors world;
  auto& node = world.add(
      "a", patient_and({{"enabled", caf::config_value{false}},
                        {"seeds", caf::config_value{std::vector<std::string>{"127.0.0.1:6000"}}}}));
  (void)node.start();
  world.advance(10s);
  BOOST_TEST(node.network().sent.empty());
  BOOST_TEST(node.stop().code() == errc::none);
}

BOOST_FIXTURE_TEST_CASE(answers_everyone_who_waits_for_the_leave, started_node) {
  add(peer);
  const auto whom = node.owner().membership();
  const auto first = node.ask<leave_finished>(whom, leave_cluster{});
  const auto second = node.ask<leave_finished>(whom, leave_cluster{});
  BOOST_TEST(!first.arrived());
  BOOST_TEST(!second.arrived());
  world.advance(3s);
  BOOST_TEST(first.value() == (leave_finished{0, 1}));
  BOOST_TEST(second.value() == (leave_finished{0, 1}));
  BOOST_TEST(node.ask<leave_finished>(whom, leave_cluster{}).value() == (leave_finished{0, 1}));
}

BOOST_FIXTURE_TEST_CASE(answers_a_leave_that_a_shutdown_cuts_short, started_node) {
  add(peer);
  const auto leaving = node.ask<leave_finished>(node.owner().membership(), leave_cluster{});
  (void)tell(shut_down_membership{});
  BOOST_REQUIRE(leaving.arrived());
  BOOST_TEST(leaving.code() == errc::already_stopped);
}

BOOST_FIXTURE_TEST_CASE(answers_a_leave_when_it_is_ended, started_node) {
  add(peer);
  const auto leaving = node.ask<leave_finished>(node.owner().membership(), leave_cluster{});
  node.owner().supervision().stop();
  compat::send_exit(node.owner().membership(), caf::exit_reason::user_shutdown);
  world.settle();
  BOOST_REQUIRE(leaving.arrived());
  BOOST_TEST(leaving.code() == errc::already_stopped);
}

// S3.5.1, S3.5.3
BOOST_FIXTURE_TEST_CASE(counts_unless_switched_off, started_node) {
  add(peer);
  const auto metrics =
      node.ask<membership_metrics>(node.owner().membership(), get_membership_metrics{});
  BOOST_TEST(metrics.value().members == 2U);
  auto& mute = world.add("mute", {{"metrics-enabled", caf::config_value{false}}});
  auto heard = mute.subscribed();
  for (int i = 0; i < 2; ++i) {
    const auto refused =
        mute.ask<membership_metrics>(mute.facade().membership(), get_membership_metrics{});
    BOOST_TEST(refused.code() == errc::disabled);
    (void)mute.start();
    world.advance(1s);
  }
  BOOST_TEST(heard.told<topology_updated>().size() == 1U);
}

BOOST_FIXTURE_TEST_CASE(goes_on_with_changed_settings, started_node) {
  add(peer);
  BOOST_TEST(tell(change_setting{"quarantine-ttl-max", "7min"}).code() == errc::none);
  const auto now = node.ask<setting_values>(node.owner().membership(), get_settings{}).value();
  BOOST_TEST(now.values.at("quarantine-ttl-max") == "7min");
  (void)tell(quarantine_member{peer.address, "misbehaves"});
  const auto list =
      node.ask<std::vector<quarantine_view>>(node.owner().membership(), get_quarantine{});
  BOOST_TEST(list.value().front().expires_at == wall() + 7min);
  BOOST_TEST(tell(change_setting{"quarantine-ttl-max", "soon"}).code() == errc::invalid_config);
  BOOST_TEST(tell(change_setting{"no-such-setting", "1"}).code() == errc::invalid_config);
  BOOST_TEST(tell(change_setting{"port", "1"}).code() == errc::invalid_state);
}

BOOST_FIXTURE_TEST_CASE(shows_the_quarantine, started_node) {
  add(peer);
  BOOST_TEST(tell(quarantine_member{peer.address, "misbehaves"}).code() == errc::none);
  const auto list =
      node.ask<std::vector<quarantine_view>>(node.owner().membership(), get_quarantine{});
  BOOST_REQUIRE(list.value().size() == 1U);
  BOOST_TEST(list.value().front().address == peer.address);
  BOOST_TEST(list.value().front().reason == "misbehaves");
  BOOST_TEST(list.value().front().expires_at == wall() + 10min);
  BOOST_TEST(tell(clear_quarantine{peer.address}).code() == errc::none);
  BOOST_TEST(tell(clear_quarantine{peer.address}).code() == errc::unknown_authority);
}

// -- topology ------------------------------------------------------------------------------------

// S1.3.2, S3.4.1, S3.5.4
BOOST_FIXTURE_TEST_CASE(publishes_one_topology_after_the_emit_interval, started_node) {
  add(peer);
  all.forget();
  auto late = node.subscribed();
  arrive(peer, delta{1, {record_of(other, member_status::up)}});
  world.advance(99ms);
  BOOST_TEST(late.told<topology_updated>().empty());
  world.advance(1ms);
  BOOST_REQUIRE(late.told<topology_updated>().size() == 1U);
  const auto told = late.told<topology_updated>().front();
  BOOST_TEST(told.update.joined == std::vector{other});
  BOOST_TEST(told.update.members.size() == 3U);
  world.advance(2s);
  BOOST_TEST(late.told<topology_updated>().size() == 1U);
}

// S3.4.4
BOOST_FIXTURE_TEST_CASE(refuses_a_topology_that_contradicts_itself, started_node) {
  add(peer);
  const auto before = node.facade().members();
  all.forget();
  auto wrong = topology_of({other});
  wrong.left = {other};
  BOOST_TEST(tell(apply_topology{wrong}).code() == errc::invalid_topology);
  BOOST_REQUIRE(all.told<topology_apply_failed>().size() == 1U);
  BOOST_TEST(!all.told<topology_apply_failed>().front().reason.empty());
  BOOST_TEST(all.told<topology_apply_failed>().front().stamp.observed_at > unix_time{});
  BOOST_TEST(node.facade().members() == before);
  BOOST_TEST(tell(heard_member{peer.address}).code() == errc::none);
}

// S3.4.4
BOOST_AUTO_TEST_CASE(refuses_a_topology_before_the_start_and_after_a_failed_one) {
  deterministic_actors world;
  auto& node = world.add("self");
  auto all = node.subscribed();
  const auto whom = node.owner().membership();
  const apply_topology update{topology_of({peer})};
  BOOST_TEST(node.ask<void>(whom, update).code() == errc::not_started);
  const start_membership wrong{{"", 0, {}}, {}, node_mode::member};
  BOOST_TEST(node.ask<void>(whom, wrong).code() == errc::invalid_config);
  BOOST_TEST(node.ask<void>(whom, update).code() == errc::not_started);
  BOOST_TEST(all.told<topology_apply_failed>().size() == 2U);
  BOOST_TEST(node.facade().members().empty());
}

// S3.4.5
BOOST_FIXTURE_TEST_CASE(publishes_nothing_for_a_topology_that_it_has, started_node) {
  add(peer);
  all.forget();
  const auto applied = node.owner().view()->applied();
  BOOST_TEST(tell(apply_topology{topology_of(applied.members)}).code() == errc::none);
  world.advance(1s);
  BOOST_TEST(node.owner().view()->applied() == applied);
  BOOST_TEST(all.told<topology_updated>().empty());
  BOOST_TEST(all.told<topology_apply_failed>().empty());
}

// S3.4.5
BOOST_FIXTURE_TEST_CASE(admits_the_new_members_of_a_foreign_topology, started_node) {
  add(peer);
  all.forget();
  const auto sorted = topology_of({other, peer, node.facade().self()});
  BOOST_TEST(tell(apply_topology{sorted}).code() == errc::none);
  BOOST_TEST(node.facade().members() == sorted.members);
  BOOST_TEST(node.status().peers == 2U);
  BOOST_TEST(tell(apply_topology{sorted}).code() == errc::none);
  BOOST_REQUIRE(all.told<topology_updated>().size() == 1U);
  BOOST_TEST(all.told<topology_updated>().front().update.joined == std::vector{other});
  BOOST_TEST(all.told<topology_apply_failed>().empty());
}

// S3.4.5: whoever hears of a topology finds it in the view already.
BOOST_FIXTURE_TEST_CASE(applies_a_topology_before_subscribers_see_it, started_node) {
  std::vector<bool> was_applied;
  const auto facade = node.facade();
  auto witness = spawn_role(node.sys(), [&](caf::event_based_actor* self) -> caf::behavior {
    compat::set_default_handler(*self, caf::drop);
    return {[&, facade](const topology_updated& what) {
      was_applied.push_back(facade.members() == what.update.members
                            && facade.snapshot()->members.size() == what.update.members.size());
    }};
  });
  facade.subscribe(witness);
  world.settle();
  add(peer);
  arrive(peer, delta{1, {record_of(other, member_status::up)}});
  world.advance(1s);
  BOOST_TEST(was_applied == (std::vector<bool>{true, true}));
  compat::send_exit(witness, caf::exit_reason::kill);
  world.settle();
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
