/// A changed entry is sent at once, not with the next round. Whoever receives it passes it on.
#include <algorithm>
#include <set>

#include <boost/test/data/test_case.hpp>
#include <boost/test/unit_test.hpp>

#include "tests/support/state/gossiper_fixture.hpp"

using boost::unit_test::description;
using namespace std::chrono_literals;
namespace data = boost::unit_test::data;

namespace caf_gossip::test {

namespace {

std::vector<member_ref> many(std::size_t count) {
  std::vector<member_ref> result;
  for (std::size_t i = 0; i < count; ++i)
    result.push_back(node("m" + std::to_string(1000 + i)));
  return result;
}

/// A burst of other keys would be pushed instead of broadcast.
std::string library_key(std::size_t number) {
  return "caf." + std::to_string(number);
}

/// One round takes a minute, so that everything before it is due to broadcasts.
config slow() {
  config cfg;
  cfg.gossip_interval = std::chrono::seconds{60};
  cfg.heartbeat_expiration.reset();
  return cfg;
}

bool carries(const state_broadcast& updates, const node_id& owner, const std::string& key) {
  const auto found = updates.what.state.members.find(owner);
  return found != updates.what.state.members.end() && found->second.entries.contains(key);
}

std::size_t count(const std::vector<state_broadcast>& all, const node_id& owner,
                  const std::string& key) {
  return static_cast<std::size_t>(std::count_if(
      all.begin(), all.end(), [&](const auto& one) { return carries(one, owner, key); }));
}

/// A member of a cluster where rounds are rare, so that broadcasts have to carry all changes.
struct member_of_many : one_gossiper {
  explicit member_of_many(std::size_t members = 10, const config& with = slow())
      : one_gossiper(with) {
    sut.set_topology(many(members - 1), now);
    (void)take();
  }

  void set(const std::string& key, std::string_view value = "v") {
    BOOST_REQUIRE(sut.set_entry(key, bytes(value), now));
  }

  /// Returns the broadcasts of the next burst.
  std::vector<state_broadcast> burst() {
    step();
    return take_updates();
  }

  /// Returns the broadcasts of a time.
  std::vector<state_broadcast> updates_of(duration span) {
    (void)run_for(span);
    return take_updates();
  }

  [[nodiscard]] std::uint32_t transmissions_max() const {
    return transmissions_of(cfg.dissemination_retransmit, sut.peers().size() + 1);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(gossiper_broadcasts, member_of_many)

BOOST_AUTO_TEST_CASE(go_to_some_peers_at_once, *description("S2.4.2")) {
  set("k");
  BOOST_TEST(sut.next_deadline() == now, "without waiting for the round");
  const auto reported = burst();
  BOOST_REQUIRE(reported.size() == cfg.gossip_fan_out);
  std::set<node_id> targets;
  for (const auto& one : reported) {
    targets.insert(one.target.id);
    BOOST_TEST(one.what.state.members.at("a").entries.at("k").value == bytes("v"));
    BOOST_TEST(one.what.state.members.at("a").incarnation == 1U);
    BOOST_TEST(one.what.from_member_id == "a");
    BOOST_TEST(one.head.sender == sut.self());
    BOOST_TEST(one.head.receiver_incarnation == 1U);
    BOOST_TEST(one.head.correlation == 0U, "nobody answers");
    BOOST_TEST(one.head.state_hash == sut.state_hash());
  }
  BOOST_TEST(targets.size() == reported.size());
  BOOST_TEST(sut.ticks() == 0U);
  BOOST_TEST(sut.metrics().broadcasts_sent == reported.size());
  BOOST_TEST(sut.metrics().requests_sent == 0U);
  BOOST_TEST(sut.is_idle());
}

BOOST_AUTO_TEST_CASE(contain_every_change_of_this_node, *description("S2.4.2 S2.4.3")) {
  const auto is_told = [this](const std::string& key, bool removed) {
    for (const auto& one : updates_of(1s))
      if (carries(one, "a", key))
        return one.what.state.members.at("a").entries.at(key).removed == removed;
    return false;
  };
  set("k");
  BOOST_TEST(is_told("k", false));
  BOOST_REQUIRE(sut.remove_state("k", now));
  BOOST_TEST(is_told("k", true));
  BOOST_REQUIRE(sut.set_map_state("m", "x", bytes("v"), now));
  BOOST_TEST(is_told("m\x1fx", false));
  BOOST_REQUIRE(sut.remove_map_state("m", "x", now));
  BOOST_TEST(is_told("m\x1fx", true));
  BOOST_REQUIRE(sut.set_state("t", bytes("v"), now, 5s));
  BOOST_TEST(is_told("t", false));
  BOOST_TEST(updates_of(3s).empty());
  BOOST_TEST(is_told("t", true), "its time is over");
  BOOST_REQUIRE(sut.remove_state("unknown", now));
  BOOST_TEST(count(updates_of(1s), "a", "unknown") == 0U);
}

BOOST_AUTO_TEST_CASE(contain_one_removal_for_a_whole_map, *description("S2.4.3 S2.4.2")) {
  for (const auto* key : {"x", "y"})
    BOOST_REQUIRE(sut.set_map_state("m", key, bytes("v"), now));
  (void)updates_of(1s);
  BOOST_REQUIRE(sut.remove_state("m", now));
  const auto reported = burst();
  BOOST_REQUIRE(!reported.empty());
  for (const auto& one : reported) {
    BOOST_TEST_REQUIRE(carries(one, "a", "m"));
    BOOST_TEST(one.what.state.members.at("a").entries.at("m").removed);
    BOOST_TEST(one.what.state.members.at("a").entries.size() == 1U, "its keys are gone");
  }
}

BOOST_AUTO_TEST_CASE(collect_changes_for_five_milliseconds, *description("S2.4.2")) {
  set("k");
  const auto first = now;
  (void)burst();
  for (int i = 0; i < 4; ++i) {
    now += 1ms;
    set("l" + std::to_string(i));
  }
  const auto reported = burst();
  BOOST_TEST(now == first + 5ms);
  BOOST_REQUIRE(!reported.empty());
  for (const auto& one : reported)
    for (int i = 0; i < 4; ++i)
      BOOST_TEST(carries(one, "a", "l" + std::to_string(i)));
}

BOOST_AUTO_TEST_CASE(contain_no_heartbeats, *description("S2.6.1")) {
  one_gossiper one;
  one.join({node("b"), node("c")});
  const auto beat = encode_heartbeat({{{"A", 1}}}).value();
  one.receive(node("b"), {{std::string{heartbeat_key}, {beat, 1, 0}}});
  (void)one.run_for(3s);
  BOOST_TEST(one.sut.get_state(heartbeat_key).value().size() == 2U);
  BOOST_TEST(one.take_updates().empty());
}

BOOST_AUTO_TEST_CASE(fit_into_a_datagram) {
  for (std::size_t i = 0; i < 100; ++i)
    set(library_key(i), std::string(50, 'v'));
  set("large", std::string(5000, 'v'));
  std::set<std::string> seen;
  for (const auto& one : updates_of(2s)) {
    std::size_t size = 0;
    const auto& entries = one.what.state.members.at("a").entries;
    for (const auto& [key, what] : entries) {
      size += entry_bytes(key, what.value);
      seen.insert(key);
    }
    BOOST_TEST((size <= 1200 || entries.size() == 1));
  }
  BOOST_TEST(seen.size() == 101U, "everything is told");
}

BOOST_DATA_TEST_CASE(fill_a_datagram_of_the_configured_size, data::make({576U, 1400U, 8900U}),
                     datagram_bytes) {
  auto settings = slow();
  settings.datagram_bytes_max = datagram_bytes;
  member_of_many member{10, settings};
  const std::string value(50, 'v');
  for (std::size_t i = 100; i < 300; ++i)
    member.set(library_key(i), value);
  std::size_t most = 0;
  for (const auto& broadcast : member.updates_of(2s))
    most = std::max(most, broadcast.what.state.members.at("a").entries.size());
  BOOST_TEST(most == (datagram_bytes - 200) / entry_bytes(library_key(100), bytes(value)));
}

BOOST_AUTO_TEST_CASE(leave_what_is_too_much_to_the_rounds, *description("S2.8.3")) {
  auto large = slow();
  large.state_keys_max = 10'000;
  large.state_message_bytes_max = 4U << 20U;
  member_of_many one{2, large};
  one.settle(1);
  const auto most = caf_gossip::entry_broadcasts::broadcasts_max;
  for (std::size_t i = 0; i < most + 8; ++i)
    one.set(library_key(i));
  BOOST_TEST(one.sut.metrics().broadcasts_deferred == 8U);
  const auto requests = one.tick();
  BOOST_REQUIRE(requests.size() == 1U);
  const auto& own = requests[0].what.state.members.at("a").entries;
  for (std::size_t i = most; i < most + 8; ++i)
    BOOST_TEST(own.contains(library_key(i)));
}

BOOST_AUTO_TEST_CASE(contain_as_many_members_as_configured, *description("S2.8.6")) {
  auto small = slow();
  small.gossip_max_send = 2;
  member_of_many one{10, small};
  for (int i = 0; i < 6; ++i) {
    const auto owner = node("m" + std::to_string(1000 + i));
    one.receive_broadcast(owner, owner, {{"x", entry("v", 1)}});
  }
  const auto reported = one.updates_of(30s);
  BOOST_TEST(!reported.empty());
  for (const auto& each : reported)
    BOOST_TEST(each.what.state.members.size() <= 2U);
}

BOOST_AUTO_TEST_CASE(are_repeated_after_growing_pauses, *description("D13")) {
  set("k");
  const auto begin = now;
  std::vector<duration> bursts;
  while (sut.next_deadline() < begin + 30s)
    if (!burst().empty())
      bursts.push_back(now - begin);
  const std::vector<duration> expected{0ms, 10ms, 30ms};
  BOOST_TEST(bursts == expected, "until it was told often enough");
}

BOOST_DATA_TEST_CASE(is_told_no_more_often_than_it_may,
                     data::make({2U, 3U, 5U, 8U, 10U, 16U, 33U, 100U, 300U}), members) {
  member_of_many one{members};
  one.set("k");
  const auto reported = count(one.updates_of(30s), "a", "k");
  BOOST_TEST(reported > 0U);
  BOOST_TEST(reported <= one.transmissions_max());
}

BOOST_AUTO_TEST_CASE(are_not_repeated_more_often_while_changes_follow) {
  set("k");
  std::vector<state_broadcast> all;
  for (int i = 0; i < 200; ++i) {
    for (auto& one : updates_of(5ms))
      all.push_back(std::move(one));
    set("other", std::to_string(i));
  }
  BOOST_TEST(count(all, "a", "k") <= transmissions_max());
}

BOOST_AUTO_TEST_CASE(are_sent_less_often_when_others_send_the_same,
                     *description("Demers et al. 1987")) {
  const gossip_member_state x{{"x", entry("v", 1)}};
  receive_broadcast(node("m1000"), node("m1001"), x);
  for (std::uint32_t i = 0; i < transmissions_max(); ++i)
    receive_broadcast(node("m1002"), node("m1001"), x);
  BOOST_TEST(updates_of(30s).empty());
  receive_broadcast(node("m1000"), node("m1001"), {{"x", entry("new", 2)}});
  BOOST_TEST(count(updates_of(30s), "m1001", "x") > 0U, "it has changed");
}

BOOST_AUTO_TEST_CASE(end_when_all_peers_have_the_change) {
  set("k");
  (void)burst();
  for (const auto& peer : sut.peers())
    sut.heard(peer, sut.state_hash(), now);
  BOOST_TEST(updates_of(30s).empty());
}

BOOST_AUTO_TEST_CASE(may_be_lost_without_harm, *description("S2.8.3")) {
  one_gossiper one;
  one.join({node("b")});
  (void)one.take();
  BOOST_REQUIRE(one.sut.set_state("k", bytes("v"), one.now));
  one.sut.tick(one.now);
  BOOST_TEST(one.take_updates().size() == 1U);
  one_gossiper other;
  other.join({node("b")});
  other.settle();
  BOOST_REQUIRE(other.sut.set_state("k", bytes("v"), other.now));
  const auto requests = other.tick();
  BOOST_REQUIRE(requests.size() == 1U);
  BOOST_TEST(requests[0].what.state.members.at("a").entries.contains("k"));
}

BOOST_AUTO_TEST_CASE(are_not_sent_without_bursts) {
  auto none = slow();
  none.dissemination_bursts = 0;
  member_of_many one{10, none};
  one.set("k");
  BOOST_TEST(one.sut.next_deadline() > one.now + 1s);
  BOOST_TEST(one.updates_of(30s).empty());
}

BOOST_AUTO_TEST_CASE(carry_the_leave_announcement, *description("S2.9.2")) {
  (void)updates_of(1s);
  BOOST_REQUIRE(sut.begin_stop(now));
  BOOST_TEST(count(updates_of(1s), "a", std::string{gracefully_left_key}) > 0U);
  BOOST_REQUIRE(sut.finish_stop());
  BOOST_TEST(sut.next_deadline() == never);
  BOOST_TEST(!sut.has_outcome());
}

BOOST_AUTO_TEST_CASE(do_not_wake_an_idle_node) {
  const auto deadlines_of = [](one_gossiper& one) {
    int result = 0;
    for (const auto end = one.now + 10s; one.sut.next_deadline() <= end; ++result) {
      one.step();
      BOOST_REQUIRE(one.sut.next_deadline() > one.now);
    }
    return result;
  };
  one_gossiper alone;
  BOOST_TEST(deadlines_of(alone) == 20, "ticks of the loop");
  BOOST_REQUIRE(alone.sut.set_state("k", bytes("v"), alone.now));
  BOOST_TEST(deadlines_of(alone) == 21, "and the burst that found nobody");

  config patient;
  patient.heartbeat_expiration.reset();
  one_gossiper one{patient};
  one.join({node("b"), node("c")});
  BOOST_TEST(deadlines_of(one) == 20);
  BOOST_REQUIRE(one.sut.set_state("k", bytes("v"), one.now));
  BOOST_TEST(deadlines_of(one) <= 20 + 4);
  one.receive_broadcast(node("b"), node("b"), {{"x", entry("v", 1)}});
  BOOST_TEST(deadlines_of(one) <= 20 + 4);
  one_gossiper with_one{patient};
  with_one.join({node("b")});
  (void)with_one.run_for(1s);
  with_one.receive_broadcast(node("b"), node("b"), {{"x", entry("v", 1)}});
  BOOST_TEST(deadlines_of(with_one) <= 21, "there is no peer that lacks it");
}

BOOST_AUTO_TEST_CASE(are_merged_and_passed_on, *description("S2.4.2 S5.3.3")) {
  receive_broadcast(node("m1000"), node("m1001"), {{"x", entry("v", 1)}});
  BOOST_TEST(sut.get_state("x").value().at("m1001").value == bytes("v"));
  BOOST_TEST(sut.next_deadline() == now);
  const auto reported = updates_of(30s);
  BOOST_TEST(only<gossip_update>(events).size() == 1U);
  BOOST_TEST(count(reported, "m1001", "x") > 0U);
  for (const auto& one : reported) {
    BOOST_TEST(one.target.id != "m1000");
    BOOST_TEST(one.target.id != "m1001");
  }
  BOOST_TEST(sut.metrics().broadcasts_received == 1U);
  BOOST_TEST(sut.metrics().requests_received == 0U);
}

BOOST_AUTO_TEST_CASE(follow_what_requests_and_answers_bring, *description("S2.4.2")) {
  receive(node("m1000"), {{"x", entry("v", 1)}});
  BOOST_TEST(count(updates_of(1s), "m1000", "x") > 0U);
  set("k");
  const auto requests = tick();
  BOOST_REQUIRE(!requests.empty());
  (void)take_updates();
  gossip_state state;
  state.members["m1005"] = {1, {{"y", entry("v", 1)}}};
  sut.answered(requests[0].token, {errc::none, state}, now);
  BOOST_TEST(count(updates_of(1s), "m1005", "y") > 0U);
}

BOOST_AUTO_TEST_CASE(are_not_passed_on_when_they_are_old, *description("S2.5.5")) {
  receive_broadcast(node("m1000"), node("m1001"), {{"x", entry("v", 2)}});
  (void)updates_of(1s);
  receive_broadcast(node("m1002"), node("m1001"), {{"x", entry("old", 1)}});
  receive_broadcast(node("m1002"), node("m1001"), {{"x", entry("v", 2)}});
  BOOST_TEST(sut.get_state("x").value().at("m1001").value == bytes("v"));
  BOOST_TEST(updates_of(30s).empty());
}

BOOST_AUTO_TEST_CASE(are_refused_from_unknown_members, *description("S2.8.2 S2.7.3 S2.10.2")) {
  auto members = many(9);
  members[0].incarnation = 2;
  sut.set_topology(members, now);
  (void)take();
  BOOST_REQUIRE(sut.block_members({"m1001"}, now));
  const gossip_member_state x{{"x", entry("v", 9)}};
  for (const auto& from : {node("stranger"), node("m1000", 3), node("m1000", 1), node("m1001")})
    receive_broadcast(from, node("m1005"), x);
  envelope head;
  head.sender = node("m1002");
  sut.receive_broadcast(head, {"m1003", {}}, now);
  BOOST_TEST(sut.get_state("x").value().empty());
  BOOST_TEST(updates_of(1s).empty());
  const auto counted = sut.metrics();
  const auto refused = [&](errc why) {
    return counted.requests_refused[static_cast<std::size_t>(why)];
  };
  BOOST_TEST(counted.broadcasts_received == 5U);
  BOOST_TEST(refused(errc::unknown_authority) == 2U);
  BOOST_TEST(refused(errc::stale_incarnation) == 1U);
  BOOST_TEST(refused(errc::blocked) == 1U);
  BOOST_TEST(refused(errc::invalid_argument) == 1U);
}

BOOST_AUTO_TEST_CASE(are_refused_unless_the_node_runs, *description("S2.9.3")) {
  BOOST_REQUIRE(sut.begin_stop(now));
  receive_broadcast(node("m1000"), node("m1000"), {{"x", entry("v", 1)}});
  BOOST_TEST(sut.metrics().requests_refused[static_cast<std::size_t>(errc::already_stopped)] == 1U);
  gossiper_core fresh{cfg};
  fresh.receive_broadcast({}, {}, now);
  BOOST_TEST(fresh.metrics().requests_refused[static_cast<std::size_t>(errc::not_started)] == 1U);
  BOOST_TEST(fresh.next_deadline() == never);
}

BOOST_AUTO_TEST_CASE(are_refused_for_blocked_owners, *description("S2.10.2")) {
  BOOST_REQUIRE(sut.block_members({"m1001"}, now));
  receive_broadcast(node("m1000"), node("m1001"), {{"x", entry("v", 1)}});
  BOOST_TEST(sut.get_state("x").value().empty());
  BOOST_TEST(sut.metrics().members_refused == 1U);
  BOOST_TEST(updates_of(1s).empty());
}

BOOST_AUTO_TEST_CASE(end_when_the_owner_is_removed, *description("S2.7.3")) {
  receive_broadcast(node("m1000"), node("m1001"), {{"x", entry("v", 1)}});
  BOOST_REQUIRE(sut.block_members({"m1001"}, now));
  BOOST_TEST(count(updates_of(1s), "m1001", "x") == 0U);
}

BOOST_AUTO_TEST_CASE(are_signs_of_life, *description("S2.6.3")) {
  config cfg_of_one;
  cfg_of_one.heartbeat_expiration = 2s;
  one_gossiper one{cfg_of_one};
  one.join({node("b"), node("c")});
  for (std::uint64_t i = 1; i <= 20; ++i) {
    one.receive_broadcast(node("b"), node("b"), {{"x", entry("v", i)}});
    (void)one.tick();
  }
  BOOST_TEST(!one.sut.is_blocked("b"));
  BOOST_TEST(one.sut.is_blocked("c"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
