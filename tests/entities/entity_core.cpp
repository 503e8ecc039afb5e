// Single rules and bounds; whole clusters are in simulation/entity_moves.
#include "caf_gossip/entities/entity_core.hpp"

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

BOOST_FIXTURE_TEST_SUITE(entity_core, core_cluster)

BOOST_AUTO_TEST_CASE(moves_only_its_share_to_one_more_member) {
  cfg.shards = shard_count;
  show("abc");
  lose<shard_claim>();
  show("abcd");
  const auto share = core('d').stats().coming.size();
  BOOST_TEST((share > 900 && share < 1150), share);
  std::size_t going = 0;
  for (const char name : {'a', 'b', 'c'}) {
    BOOST_TEST(core(name).stats().coming.empty());
    going += core(name).stats().going.size();
  }
  BOOST_TEST(going == share);
  is_lost = {};
  pass(100ms);
  BOOST_TEST(core('d').stats().slots == share);
  for (const auto& [name, one] : cores)
    BOOST_TEST((one.next_deadline() == never));
}

BOOST_AUTO_TEST_CASE(rebalances_some_shards_at_a_time_and_first_those_that_are_needed) {
  cfg.shards = shard_count;
  show("ab", "ab", "a");
  lose<shard_grant>();
  show("ab");
  BOOST_TEST(core('a').stats().slots == shard_count - shard_placement::migrating_max);
  is_lost = {};
  std::string key = "x";
  while (core('a').owner(key)->id != "b" || shard_of(key, shard_count) < shard_count / 2)
    key += 'x';
  send('a', key, "1");
  BOOST_TEST(response == "1");
}

BOOST_AUTO_TEST_CASE(acknowledges_the_changes_that_arrive_together_in_one_message) {
  cfg.replicas = 1;
  show("ab");
  std::vector<shard_change> changes;
  is_lost = [&](const shard_message& message) {
    const auto* change = std::get_if<shard_change>(&message);
    if (change != nullptr)
      changes.push_back(*change);
    return change != nullptr;
  };
  for (int id = 0; id < 2000 && changes.size() <= shard_placement::acknowledged_changes_max; ++id)
    if (core('a').owner(std::to_string(id))->id == "a")
      send('a', std::to_string(id), "1");
  BOOST_TEST_REQUIRE(changes.size() > shard_placement::acknowledged_changes_max);
  BOOST_TEST(response.empty());
  for (auto& change : changes)
    core('b').receive(lettered('a'), std::move(change), now);
  BOOST_TEST(core('b').pending_actions() == 2U);
  is_lost = {};
  run();
  BOOST_TEST(response == "1");
}

BOOST_AUTO_TEST_CASE(claims_all_shards_of_a_leaving_host_in_one_round_trip) {
  cfg.shards = shard_count;
  show("ab");
  lose<shard_grant>();
  show("ab", "ab", "b");
  BOOST_TEST(core('a').stats().slots == 0U);
}

BOOST_AUTO_TEST_CASE(keeps_a_bounded_window_of_states_in_transit) {
  cfg.shards = 64;
  show("ab", "ab", "a");
  for (int i = 0; i < 24; ++i)
    send('a', std::to_string(i), std::string(shard_placement::batch_bytes, 'x'));
  std::size_t states = 0;
  is_lost = [&](const shard_message& message) {
    if (const auto* grant = std::get_if<shard_grant>(&message))
      for (const auto& content : grant->contents)
        states += content.states.size();
    return std::holds_alternative<shard_echo>(message);
  };
  show("ab", "ab", "b");
  pass(cfg.wait);
  BOOST_TEST((states >= shard_placement::window_batches && states < 12), states);
  is_lost = {};
  pass(2s);
  BOOST_TEST(core('b').stats().states == 24U);
}

BOOST_AUTO_TEST_CASE(repeats_echoes_more_rarely_while_a_member_is_silent) {
  show("a", "a", "a");
  std::size_t echoes = 0;
  is_lost = [&](const shard_message& message) {
    echoes += std::holds_alternative<shard_echo>(message) ? 1 : 0;
    return true;
  };
  show("a", "ab", "a");
  pass(4s);
  BOOST_TEST((echoes > 5 && echoes < 20), echoes);
}

BOOST_AUTO_TEST_CASE(counts_the_states_that_a_leave_has_not_handed_over) {
  show("ab", "ab", "a");
  send('a', "anna", "1");
  send('a', "bert", "1");
  lose<shard_grant>();
  show("ab", "ab", "b");
  BOOST_TEST(core('a').finish_leave() == 2U);
  is_lost = {};
  pass(1s);
  BOOST_TEST(core('a').finish_leave() == 0U);
}

BOOST_AUTO_TEST_CASE(is_not_the_last_member_while_another_is_blocked) {
  show("ab", "ab", "a");
  send('a', "anna", "1");
  blocked_members = "b";
  show("a", "ab", "");
  BOOST_TEST(core('a').finish_leave() == 1U);
  show("a", "a", "");
  BOOST_TEST(core('a').finish_leave() == 0U);
}

BOOST_AUTO_TEST_CASE(gives_the_indexes_of_terminated_activations_to_new_ones) {
  cfg.running_max = 3;
  show("a");
  for (const auto* key : {"1", "2", "3", "4", "3", "5", "1", "3"})
    send('a', key, "x");
  BOOST_TEST(response == "xxx");
  BOOST_TEST(indexes['a'].rbegin()->first == 2U);
}

BOOST_AUTO_TEST_CASE(sends_large_states_in_several_messages) {
  cfg.replicas = 1;
  show("abc", "abc", "a");
  for (int i = 0; i < 40; ++i)
    send('a', std::to_string(i), std::string(shard_placement::batch_bytes, 'x'));
  int sent = 0;
  is_lost = [&](const shard_message& what) {
    const auto* grant = std::get_if<shard_grant>(&what);
    const auto* copies = std::get_if<shard_snapshots>(&what);
    const int before = sent;
    if (grant != nullptr || copies != nullptr)
      for (const auto& one : grant != nullptr ? grant->contents : copies->shards)
        sent += one.states.empty() ? 0 : 1;
    BOOST_TEST(sent - before <= 1);
    return false;
  };
  show("abc", "abc", "bc");
  BOOST_TEST(sent > 16);
  BOOST_TEST(core('b').stats().states + core('c').stats().states == 40U);
  BOOST_TEST(core('a').is_empty());
}

BOOST_AUTO_TEST_CASE(does_not_begin_while_another_member_knows_one_more) {
  show("ab", "ab", "a");
  send('b', "anna", "1");
  show("b", "abc", "c");
  show("c", "bc", "c");
  send('c', "anna", "2");
  pass(1s);
  BOOST_TEST(running['c'].empty());
  show("abc", "abc", "c");
  BOOST_TEST(response == "12");
}

BOOST_AUTO_TEST_CASE(keeps_the_last_messages_of_members_that_it_does_not_know) {
  show("a", "a", "");
  for (std::uint32_t i = 0; i < 1000; ++i)
    core('a').receive(lettered('b'), shard_echo{i, false}, now);
  std::size_t answers = 0;
  is_lost = [&](const shard_message&) { return ++answers > 0; };
  show("a", "ab", "");
  BOOST_TEST(answers == shard_placement::early_max);
}

BOOST_AUTO_TEST_CASE(ignores_shards_that_do_not_exist) {
  constexpr shard_id none = 60'000;
  show("ab");
  const shard_content states{none, {9, 9}, {}, {}};
  for (const auto& what : std::vector<shard_message>{
           shard_claim{{{none, 1, {}, 1, {}, false}}, {}},
           shard_grant{{{none, 1, {}, true}}, {states}, {{none, {}}}}, shard_snapshots{1, {states}},
           shard_change{none, {}, "anna", "x"}, replica_ack{1, {{none, {}}}}})
    core('a').receive(lettered('b'), what, now);
  BOOST_TEST(core('a').recall({1, 1, {none}})->empty());
  send('a', "anna", "1");
  BOOST_TEST(response == "1");
}

BOOST_AUTO_TEST_CASE(recalls_messages_before_it_sends_to_the_next_owner) {
  show("ab", "abc", "a");
  show("c", "abc", "b");
  send('c', "anna", "1");
  send('c', "anna", "2");
  BOOST_TEST(core('b').stats().waiting == 2U);
  show("c", "abc", "a");
  send('c', "anna", "3");
  BOOST_TEST(response == "123");
}

BOOST_AUTO_TEST_CASE(bounds_what_waits_at_the_origin_and_at_the_owner) {
  cfg.buffered_max = 3;
  show("b", "ab", "");
  for (const auto& [hosts, waits] : {std::pair{"", 'a'}, std::pair{"b", 'b'}}) {
    rejected.clear();
    show("a", "ab", hosts);
    for (int i = 0; i < 4; ++i)
      send('a', "anna", "1");
    pass(cfg.wait - 25ms);
    BOOST_TEST((rejected == std::vector{errc::limit_reached}));
    BOOST_TEST(core(waits).stats().waiting == 3U);
    pass(25ms);
    BOOST_TEST((rejected.back() == errc::timeout));
    BOOST_TEST(core(waits).stats().refused == 4U);
    BOOST_TEST(core(waits).stats().waiting == 0U);
  }
}

BOOST_AUTO_TEST_CASE(answers_when_a_lost_change_was_repeated) {
  cfg.replicas = 1;
  show("ab");
  lose<shard_change>();
  send('a', "anna", "1");
  BOOST_TEST(response.empty());
  pass(50ms);
  BOOST_TEST(response == "1");
}

BOOST_AUTO_TEST_CASE(keeps_its_replica_until_it_knows_the_member_that_replaces_it) {
  cfg.replicas = 1;
  show("ab");
  std::vector<std::string> keys;
  for (int id = 0; id < 40; ++id)
    send('a', keys.emplace_back(std::to_string(id)), "1");
  show("ac", "abc",
       "abc"); // Member c has joined through a, which crashes before b has heard of it.
  cores.erase('a');
  is_lost = [](const shard_message&) { return true; };
  show("b", "b", "b");
  for (const auto& key : keys) {
    send('b', key, "2");
    BOOST_TEST(response == "12", key);
  }
  BOOST_TEST(losses.empty());
}

BOOST_AUTO_TEST_CASE(never_calls_a_change_safe_that_no_copy_has) {
  cfg.replicas = 1;
  cfg.buffered_max = 2;
  show("ab");
  lose<replica_ack>();
  for (int i = 0; i < 3; ++i)
    send('a', "anna", "1");
  BOOST_TEST((rejected == std::vector{errc::limit_reached}));
  pass(cfg.wait);
  BOOST_TEST(response == "?");
}

BOOST_AUTO_TEST_CASE(confirms_a_read_with_the_replicas_unless_stale_reads_are_allowed) {
  cfg.replicas = 1;
  cfg.shards = 1;
  for (const bool stale_reads : {false, true}) {
    cfg.stale_reads = stale_reads;
    cores.clear();
    show("ab");
    send('a', "anna", "1");
    is_lost = [](const shard_message&) { return true; };
    send('a', "anna", "");
    pass(cfg.wait);
    BOOST_TEST(response == (stale_reads ? "1" : "?"));
    is_lost = {};
  }
}

BOOST_AUTO_TEST_CASE(ends_the_entity_that_was_idle_longest_to_make_room) {
  cfg.running_max = 2;
  cfg.states_max = 3;
  show("a");
  for (const auto* key : {"anna", "bert", "anna", "carl"})
    send('a', key, "1");
  BOOST_TEST(running['a'].size() == 2U);
  BOOST_TEST(!running['a'].contains("bert"));
  send('a', "dora", "1");
  BOOST_TEST((rejected == std::vector{errc::limit_reached}));
  send('a', "bert", "2");
  BOOST_TEST(response == "12");
}

BOOST_AUTO_TEST_CASE(is_not_empty_while_its_messages_wait_at_a_former_owner) {
  show("abc", "abc", "b");
  show("bc", "abc", "c");
  send('a', "anna", "1");
  core('a').await_delivery(now);
  pass(200ms);
  BOOST_TEST(!core('a').is_empty());
  show("a", "abc", "c");
  pass(100ms);
  BOOST_TEST(response == "1");
  BOOST_TEST(core('a').is_empty());
}

BOOST_AUTO_TEST_CASE(gives_nothing_back_for_a_recall_that_is_repeated) {
  show("ab", "ab", "b");
  const message_recall first{7, 5, {shard_of("anna", cfg.shards)}};
  BOOST_TEST(core('a').recall(first)->empty());
  core('a').receive({{"anna", first.origin, 6}, std::make_unique<text_payload>("1")}, now);
  BOOST_TEST(core('a').recall(first)->empty());
  BOOST_TEST(core('a').recall({first.origin, 7, first.shards})->size() == 1U);
}

BOOST_AUTO_TEST_CASE(remembers_the_recalls_of_so_many_origins) {
  show("ab", "ab", "b");
  const message_recall first{7, 5, {shard_of("anna", cfg.shards)}};
  (void)core('a').recall(first);
  core('a').receive({{"anna", first.origin, 6}, std::make_unique<text_payload>("1")}, now);
  for (std::uint64_t other = 1; other < detail::message_buffer::origins_max; ++other)
    (void)core('a').recall({first.origin + other, 1, first.shards});
  BOOST_TEST(core('a').recall(first)->empty());
  (void)core('a').recall({1, 1, first.shards});
  BOOST_TEST(core('a').recall(first)->size() == 1U);
}

BOOST_AUTO_TEST_CASE(moves_other_shards_while_a_large_one_is_refused) {
  show("ab", "ab", "a");
  std::string key = "x";
  while (shard_of(key, cfg.shards) != cfg.shards - 1)
    key += 'x';
  send('a', key, std::string(shard_placement::batch_bytes, 'x'));
  pass(cfg.idle); // All slots can go at the same moment.
  is_lost = [](const shard_message& what) {
    const auto* grant = std::get_if<shard_grant>(&what);
    return grant != nullptr && std::ranges::any_of(grant->contents, [](const auto& one) {
             return !one.states.empty();
           });
  };
  show("ab", "ab", "b");
  pass(1s);
  BOOST_TEST(core('b').stats().slots == cfg.shards - 1);
}

BOOST_AUTO_TEST_CASE(reuses_a_short_list_of_actions_and_loses_no_action) {
  constexpr auto limit = caf_gossip::entity_core::recycled_actions_max;
  show("a");
  send('a', "anna", "1");
  const auto take_after_recycling = [&](std::size_t capacity) {
    entity_actions emptied;
    emptied.reserve(capacity);
    core('a').recycle_actions(std::move(emptied));
    return core('a').take_actions();
  };
  BOOST_TEST(take_after_recycling(limit).capacity() == limit);
  BOOST_TEST(take_after_recycling(limit + 1).capacity() == 0U);
  core('a').send("anna", std::make_unique<text_payload>("2"), now);
  BOOST_TEST(take_after_recycling(limit).size() == 1U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
