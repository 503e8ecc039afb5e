/// Changed entries leave at once, and the rounds become rarer afterwards. Which entries a broadcast
/// contains, and for which peers.
#include "caf_gossip/state/exchange/state_broadcaster.hpp"

#include <boost/test/unit_test.hpp>

#include "tests/support/state/gossiper_fixture.hpp"

using boost::unit_test::description;
using namespace std::chrono_literals;

namespace caf_gossip::test {

namespace {

struct broadcaster_with_two : state_parts {
  broadcaster_with_two() {
    exchange.changed({peer_change::added, node("b")});
    exchange.changed({peer_change::added, node("c")});
  }

  caf_gossip::delta_exchange exchange{context, 1};
  caf_gossip::state_broadcaster sut{context, exchange};

  /// Returns the number of peers that a round goes to. None of them answers.
  std::size_t round() {
    sut.run_round();
    const auto sent = requests();
    for (const auto& request : sent)
      (void)exchange.failed(request.token, {errc::timeout, ""});
    return sent.size();
  }
};

constexpr std::uint32_t limit = 6;
constexpr std::size_t plenty = 1U << 20U;

state_limits many_keys() {
  config cfg;
  return {cfg.state_value_bytes_max, 10'000, cfg.state_member_bytes_max, cfg.state_bytes_max};
}

/// The broadcast queue of the member "a", which knows "b" and "c".
struct queue_of_a : one_store {
  queue_of_a() : one_store(many_keys()) {}

  caf_gossip::entry_broadcasts queue;
  std::uint64_t sequence = 0;

  void write(std::string_view key, std::string_view value = "v") {
    set(key, value);
    queue.add("a", std::string{key});
  }
  void hear(const node_id& owner, const std::string& key, std::string_view value = "v",
            std::uint32_t source = 1) {
    (void)merge(owner, {{key, entry(value, ++sequence)}}, source);
    queue.add(owner, key);
  }
  void remove(std::string_view key) { (void)sut.remove_own(key, now); }

  gossip_state take(const node_id& target = "z", std::uint32_t source = 0,
                    std::size_t bytes_max = plenty) {
    return queue.take(sut, {target, source}, {1000, bytes_max, 0}, limit);
  }
};

std::size_t count(const gossip_state& state) {
  std::size_t result = 0;
  for (const auto& [id, member] : state.members)
    result += member.entries.size();
  return result;
}

std::size_t count(const gossip_state& state, const node_id& owner) {
  const auto found = state.members.find(owner);
  return found == state.members.end() ? 0 : found->second.entries.size();
}

bool has(const gossip_state& state, const node_id& owner, const std::string& key) {
  const auto found = state.members.find(owner);
  return found != state.members.end() && found->second.entries.contains(key);
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(state_broadcaster, broadcaster_with_two)

// They lack what others have, or have what others lack, though there is nothing to broadcast.
BOOST_AUTO_TEST_CASE(runs_rounds_to_the_whole_fan_out_again_after_new_incarnations) {
  set("k");
  for (int i = 0; i < 10; ++i)
    (void)round();
  BOOST_TEST(round() == 1U);
  sut.restart();
  BOOST_TEST(round() == 2U);
  for (int i = 0; i < 10; ++i)
    (void)round();
  sut.entries_received("z", {{std::string{heartbeat_key}, {{}, 1, 0}}});
  BOOST_TEST(round() == 2U);
}

BOOST_AUTO_TEST_CASE(lets_only_entries_of_others_wait_while_it_is_busy) {
  for (int i = 0; i < 31; ++i)
    exchange.changed({peer_change::added, node("m" + std::to_string(i))});
  set("k");
  sut.entry_changed("a", "k");
  now += 100ms;
  sut.tick();
  sut.entry_changed("b", "k");
  BOOST_TEST(sut.next_deadline() == now + 200ms);
  sut.entry_changed("a", "k");
  BOOST_TEST(sut.next_deadline() == now + 5ms);
  BOOST_TEST(round() == 0U);
}

BOOST_AUTO_TEST_CASE(counts_its_changes_across_a_round_that_is_left_out) {
  for (int i = 0; i < 31; ++i) {
    store.admit("m" + std::to_string(i), 1);
    exchange.changed({peer_change::added, node("m" + std::to_string(i))});
  }
  const auto requests_after_writes = [this](const std::string& prefix) {
    for (int i = 0; i < 200; ++i) {
      set(prefix + std::to_string(i));
      sut.entry_changed("a", prefix + std::to_string(i));
    }
    now += 100ms;
    sut.tick();
    return requests().size();
  };
  // The keys of a program would be pushed.
  BOOST_TEST(requests_after_writes("caf.k") == 0U);
  BOOST_TEST(round() == 0U);
  BOOST_TEST(requests_after_writes("caf.l") == 3U);
}

BOOST_FIXTURE_TEST_SUITE(entry_broadcasts, queue_of_a)

BOOST_AUTO_TEST_CASE(carry_the_present_value) {
  write("k", "old");
  hear("b", "x");
  set("k", "new");
  const auto sent = take();
  BOOST_TEST(count(sent) == 2U);
  BOOST_TEST(sent.members.at("a").entries.at("k").value == bytes("new"));
  BOOST_TEST(sent.members.at("a").incarnation == 1U);
  BOOST_TEST(sent.members.at("b").entries.at("x").value == bytes("v"));
}

BOOST_AUTO_TEST_CASE(carry_removals) {
  write("k");
  remove("k");
  queue.add("a", "k");
  BOOST_TEST(take().members.at("a").entries.at("k").removed);
}

BOOST_AUTO_TEST_CASE(take_turns_by_owner, *description("who writes much holds nobody up")) {
  for (int i = 0; i < 100; ++i)
    write("k" + std::to_string(100 + i));
  hear("b", "x");
  hear("c", "y");
  const auto one = entry_bytes("k100", bytes("v"));
  const auto sent = take("z", 0, 6 * one);
  BOOST_TEST(has(sent, "b", "x"));
  BOOST_TEST(has(sent, "c", "y"));
  BOOST_TEST(count(sent, "a") >= 4U, "the rest is for who has more");
}

BOOST_AUTO_TEST_CASE(go_neither_to_their_owner_nor_back_to_their_source) {
  hear("b", "x", "v", 7);
  hear("c", "y", "v", 8);
  BOOST_TEST(!has(take("b", 8), "b", "x"));
  BOOST_TEST(take("b", 8).members.empty());
  BOOST_TEST(take("c", 7).members.empty());
  BOOST_TEST(count(take("z", 9)) == 2U);
  write("k");
  BOOST_TEST(has(take("z", 0), "a", "k"), "0 is nobody's source");
}

BOOST_AUTO_TEST_CASE(count_as_sent_to_peers_that_know_them) {
  hear("b", "x", "v", 7);
  for (std::uint32_t i = 0; i < limit; ++i) {
    BOOST_TEST(!queue.empty());
    BOOST_TEST(take("b", 9).members.empty());
  }
  BOOST_TEST(queue.empty(), "by its owner");
  hear("b", "x", "v", 7);
  for (std::uint32_t i = 0; i < limit; ++i)
    BOOST_TEST(take("c", 7).members.empty());
  BOOST_TEST(queue.empty(), "by its source");
}

BOOST_AUTO_TEST_CASE(fill_a_message_up_to_its_bound) {
  for (int i = 0; i < 20; ++i)
    write("k" + std::to_string(10 + i));
  const auto one = entry_bytes("k10", bytes("v"));
  BOOST_TEST(count(take("z", 0, 8 * one)) == 8U);
  BOOST_TEST(count(take("z", 0, 8 * one - 1)) == 7U);
  BOOST_TEST(count(take("z", 0, 5 * one)) == 5U);
  BOOST_TEST(!queue.has_untransmitted());
  BOOST_TEST(has(take("z", 0, one), "a", "k29"), "then the newest ones again");
}

BOOST_AUTO_TEST_CASE(are_sent_alone_when_they_are_too_large) {
  write("small");
  write("large", std::string(5000, 'v'));
  auto sent = take("z", 0, 1200);
  BOOST_TEST(count(sent) == 1U);
  BOOST_TEST(has(sent, "a", "large"));
  sent = take("z", 0, 1200);
  BOOST_TEST(count(sent) == 1U);
  BOOST_TEST(has(sent, "a", "small"));
  BOOST_TEST(!queue.has_untransmitted());
}

BOOST_AUTO_TEST_CASE(are_sent_first_when_they_were_never_sent,
                     *description("SWIM 4.1; of any size")) {
  write("small");
  (void)take("z", 0, 1200);
  hear("b", "large", std::string(1100, 'v'));
  BOOST_TEST(has(take("z", 0, 1200), "b", "large"));
}

BOOST_AUTO_TEST_CASE(do_not_delay_the_entries_of_other_owners) {
  hear("b", "large", std::string(1100, 'v'));
  hear("c", "y");
  bool large = false;
  bool behind = false;
  for (int i = 0; i < 100; ++i) {
    write("k", std::to_string(i));
    const auto sent = take("z", 0, 1200);
    large = large || has(sent, "b", "large");
    behind = behind || has(sent, "c", "y");
  }
  BOOST_TEST(large);
  BOOST_TEST(behind);
}

BOOST_AUTO_TEST_CASE(are_dropped_with_their_entries) {
  hear("b", "x");
  hear("c", "y");
  sut.forget("b");
  BOOST_TEST(queue.size() == 2U);
  for (std::uint32_t i = 0; i < limit; ++i) {
    const auto sent = take();
    BOOST_TEST(count(sent, "b") == 0U);
    BOOST_TEST(has(sent, "c", "y"));
  }
  BOOST_TEST(queue.empty());
}

BOOST_AUTO_TEST_CASE(are_limited_and_the_others_counted) {
  constexpr auto most = caf_gossip::entry_broadcasts::broadcasts_max;
  BOOST_TEST(most == 8192U);
  for (std::size_t i = 0; i < most; ++i)
    queue.add("b", std::to_string(i));
  BOOST_TEST(queue.deferred() == 0U);
  queue.add("b", "one more");
  queue.add("c", "another one");
  BOOST_TEST(queue.size() == most);
  BOOST_TEST(queue.deferred() == 2U);
  queue.add("b", "2");
  BOOST_TEST(queue.deferred() == 2U, "this one has its place");
}

BOOST_AUTO_TEST_CASE(make_room_for_new_ones_after_they_were_sent) {
  constexpr auto most = caf_gossip::entry_broadcasts::broadcasts_max;
  for (std::size_t i = 0; i < most; ++i)
    write("k" + std::to_string(i));
  while (queue.has_untransmitted())
    (void)take();
  const auto before = queue.deferred();
  write("urgent");
  BOOST_TEST(queue.deferred() == before);
  BOOST_TEST(has(take("z", 0, 1200), "a", "urgent"));
}

BOOST_AUTO_TEST_CASE(do_not_wait_for_those_before) {
  for (int i = 0; i < 5000; ++i)
    write("k" + std::to_string(i));
  write("urgent");
  BOOST_TEST(has(take("z", 0, 1200), "a", "urgent"));
}

BOOST_AUTO_TEST_CASE(do_not_go_to_peers_that_have_acknowledged_them) {
  for (int i = 0; i < 10; ++i)
    write("k" + std::to_string(i));
  const auto acknowledged = sut.revision();
  write("new");
  const auto sent = queue.take(sut, {"z", 0, acknowledged}, {1000, plenty, 0}, 1);
  BOOST_TEST(count(sent) == 1U);
  BOOST_TEST(has(sent, "a", "new"));
  BOOST_TEST(queue.empty(), "they count as sent");
}

BOOST_AUTO_TEST_CASE(are_sent_less_often_when_others_send_them) {
  write("k");
  for (std::uint32_t i = 0; i < limit - 1; ++i)
    queue.heard_again("a", "k", limit);
  BOOST_TEST(has(take(), "a", "k"));
  BOOST_TEST(queue.empty());
}

BOOST_AUTO_TEST_CASE(are_dropped_by_clear) {
  write("k");
  queue.clear();
  BOOST_TEST(queue.empty());
  BOOST_TEST(take().members.empty());
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
