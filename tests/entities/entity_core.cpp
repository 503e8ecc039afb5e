// Single rules and bounds; whole clusters are in simulation/entity_moves.
#include "caf_gossip/entities/entity_core.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/support/membership/seen_roster.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
namespace step = entity_step;

struct text final : parcel {
  explicit text(std::string what) : is(std::move(what)) {}
  std::string is;
};

/// Members whose messages arrive at once. An entity appends each message to its state.
struct cores {
  cores() { cfg.slots = 16; }

  /// Some members learn who is there, and which of those are hosts.
  void show(const std::string& to, const std::string& members, const std::string& hosts) {
    for (const char name : to) {
      auto roster = seen_roster(members);
      roster.self = lettered(name);
      entity_view view{std::make_shared<membership_snapshot>(roster), {}, true};
      for (const char one : members)
        view.reached.push_back({lettered(one), hosts.find(one) != std::string::npos});
      core(name).follow(view, now);
    }
    carry();
  }
  void show(const std::string& members) { show(members, members, members); }

  entity_core& core(char name) {
    return all.try_emplace(name, cfg, partition_policy::everybody, static_cast<unsigned>(name))
        .first->second;
  }

  void send(char from, const std::string& key, const std::string& what) {
    core(from).send(key, std::make_unique<text>(what), now);
    carry();
  }

  void pass(duration span) {
    for (const auto end = now + span; now < end; carry()) {
      now += 25ms;
      for (auto& [name, one] : all)
        if (now >= one.next_deadline())
          one.tick(now);
    }
  }

  void carry() {
    for (bool goes_on = true; std::exchange(goes_on, false);)
      for (auto& member : all)
        for (auto& one : member.second.take_outcome()) {
          goes_on = true;
          std::visit([&](auto& what) { carry_out(member.first, what); }, one);
        }
  }

  void carry_out(char, step::tell& what) {
    if (!is_lost || !is_lost(what.what))
      core(what.to.id[0]).receive(what.from, std::move(what.what), now);
  }
  void carry_out(char, step::post& what) { core(what.to.id[0]).receive(std::move(what.what), now); }
  void carry_out(char at, step::recall& what) {
    auto letters = core(what.from.id[0]).give_back(what.what);
    if (!letters)
      return;
    for (auto& one : *letters)
      core(at).receive(std::move(one), now);
    core(at).recalled(what.what.number, now);
  }
  void carry_out(char, step::refuse& what) { refused.push_back(what.why.code); }
  void carry_out(char at, step::start& what) {
    running[at][what.key] = what.state;
    seats[at][what.seat] = what.key;
  }
  void carry_out(char at, step::deliver& what) {
    const auto& key = what.what.head.key;
    BOOST_TEST(seats[at][what.seat] == key);
    const auto& state = running[at].at(key) += static_cast<text&>(*what.what.what).is;
    core(at).changed(key, state, now);
    core(at).answer(key, std::make_unique<text>(state), now);
  }
  void carry_out(char at, step::end& what) {
    BOOST_TEST(seats[at][what.seat] == what.key);
    if ((!are_slow || what.at_once) && running[at].erase(what.key) > 0)
      core(at).ended(what.key, {}, now);
  }
  void carry_out(char, step::answer& what) {
    answer = what.is_safe ? static_cast<text&>(*what.what).is : "?";
  }
  void carry_out(char at, step::load& what) { core(at).loaded(what.key, store[what.key], now); }
  void carry_out(char at, step::save& what) {
    batches.push_back(what.states.size());
    if (does_store_work)
      for (const auto& [key, state] : what.states)
        store[key] = state;
    core(at).saved(does_store_work, now);
  }
  void carry_out(char, step::lost& what) { lost.insert(what.were_forked); }
  void carry_out(char, step::side&) {}

  template <class Message>
  void lose() {
    is_lost = [](const slot_message& what) { return std::holds_alternative<Message>(what); };
  }

  entity_config cfg;
  time_point now{1h};
  std::map<char, entity_core> all;
  std::function<bool(const slot_message&)> is_lost;
  bool are_slow = false;
  bool does_store_work = true;
  std::map<char, std::map<std::string, std::string>> running;
  std::map<char, std::map<entity_seat, std::string>> seats;
  std::map<std::string, std::string> store;
  std::vector<std::size_t> batches;
  std::string answer;
  std::vector<errc> refused;
  std::set<bool> lost;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(entity_core, cores)

BOOST_AUTO_TEST_CASE(moves_only_its_share_to_one_more_member) {
  cfg.slots = slot_count;
  show("abc");
  lose<slot_claim>();
  show("abcd");
  const auto share = core('d').census().coming.size();
  BOOST_TEST((share > 900 && share < 1150), share);
  std::size_t going = 0;
  for (const char name : {'a', 'b', 'c'}) {
    BOOST_TEST(core(name).census().coming.empty());
    going += core(name).census().going.size();
  }
  BOOST_TEST(going == share);
  is_lost = {};
  pass(100ms);
  BOOST_TEST(core('d').census().slots == share);
  for (const auto& [name, one] : all)
    BOOST_TEST((one.next_deadline() == never));
}

BOOST_AUTO_TEST_CASE(moves_some_slots_at_a_time_and_first_those_that_are_needed) {
  cfg.slots = slot_count;
  show("ab", "ab", "a");
  lose<slot_grant>();
  show("ab", "ab", "b");
  BOOST_TEST(core('a').census().slots == slot_count - placement::moving_max);
  is_lost = {};
  BOOST_REQUIRE(slot_of("anna", slot_count) >= placement::moving_max);
  send('a', "anna", "1");
  BOOST_TEST(answer == "1");
}

BOOST_AUTO_TEST_CASE(gives_the_seats_of_ended_entities_to_new_ones) {
  cfg.running_max = 3;
  show("a");
  for (const auto* key : {"1", "2", "3", "4", "3", "5", "1", "3"})
    send('a', key, "x");
  BOOST_TEST(answer == "xxx");
  BOOST_TEST(seats['a'].rbegin()->first == 2U);
}

BOOST_AUTO_TEST_CASE(sends_large_states_in_several_messages) {
  cfg.copies = 1;
  show("abc", "abc", "a");
  for (int i = 0; i < 40; ++i)
    send('a', std::to_string(i), std::string(placement::batch_bytes, 'x'));
  int sent = 0;
  is_lost = [&](const slot_message& what) {
    const auto* grant = std::get_if<slot_grant>(&what);
    const auto* copies = std::get_if<slot_contents>(&what);
    const int before = sent;
    if (grant != nullptr || copies != nullptr)
      for (const auto& one : grant != nullptr ? grant->contents : copies->slots)
        sent += one.states.empty() ? 0 : 1;
    BOOST_TEST(sent - before <= 1);
    return false;
  };
  show("abc", "abc", "bc");
  BOOST_TEST(sent > 16);
  BOOST_TEST(core('b').census().states + core('c').census().states == 40U);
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
  BOOST_TEST(answer == "12");
}

BOOST_AUTO_TEST_CASE(keeps_the_last_messages_of_members_that_it_does_not_know) {
  show("a", "a", "");
  for (std::uint32_t i = 0; i < 1000; ++i)
    core('a').receive(lettered('b'), slot_echo{i, false}, now);
  std::size_t answers = 0;
  is_lost = [&](const slot_message&) { return ++answers > 0; };
  show("a", "ab", "");
  BOOST_TEST(answers == placement::early_max);
}

BOOST_AUTO_TEST_CASE(ignores_slots_that_do_not_exist) {
  constexpr slot_id none = 60'000;
  show("ab");
  const slot_states states{none, {9, 9}, {}, {}};
  for (const auto& what : std::vector<slot_message>{
           slot_claim{{{none, 1, {}, 1, {}, false}}, {}},
           slot_grant{{{none, 1, {}, true}}, {states}, {{none, {}}}}, slot_contents{1, {states}},
           slot_change{none, {}, "anna", "x"}, slots_copied{1, {{none, {}}}}})
    core('a').receive(lettered('b'), what, now);
  BOOST_TEST(core('a').give_back({1, 1, {none}})->empty());
  send('a', "anna", "1");
  BOOST_TEST(answer == "1");
}

BOOST_AUTO_TEST_CASE(recalls_letters_before_it_sends_to_the_next_owner) {
  show("ab", "abc", "a");
  show("c", "abc", "b");
  send('c', "anna", "1");
  send('c', "anna", "2");
  BOOST_TEST(core('b').census().waiting == 2U);
  show("c", "abc", "a");
  send('c', "anna", "3");
  BOOST_TEST(answer == "123");
}

BOOST_AUTO_TEST_CASE(bounds_what_waits_at_the_origin_and_at_the_owner) {
  cfg.waiting_max = 3;
  show("b", "ab", "");
  for (const auto& [hosts, waits] : {std::pair{"", 'a'}, std::pair{"b", 'b'}}) {
    refused.clear();
    show("a", "ab", hosts);
    for (int i = 0; i < 4; ++i)
      send('a', "anna", "1");
    pass(cfg.wait - 25ms);
    BOOST_TEST((refused == std::vector{errc::limit_reached}));
    BOOST_TEST(core(waits).census().waiting == 3U);
    pass(25ms);
    BOOST_TEST(refused.back() == errc::timeout);
    BOOST_TEST(core(waits).census().refused == 4U);
    BOOST_TEST(core(waits).census().waiting == 0U);
  }
}

BOOST_AUTO_TEST_CASE(answers_when_a_lost_change_was_repeated) {
  cfg.copies = 1;
  show("ab");
  lose<slot_change>();
  send('a', "anna", "1");
  BOOST_TEST(answer.empty());
  pass(50ms);
  BOOST_TEST(answer == "1");
}

BOOST_AUTO_TEST_CASE(never_calls_a_change_safe_that_no_copy_has) {
  cfg.copies = 1;
  cfg.waiting_max = 2;
  show("ab");
  lose<slots_copied>();
  for (int i = 0; i < 3; ++i)
    send('a', "anna", "1");
  BOOST_TEST((refused == std::vector{errc::limit_reached}));
  pass(cfg.wait);
  BOOST_TEST(answer == "?");
}

BOOST_AUTO_TEST_CASE(keeps_what_only_one_side_of_a_partition_has_changed) {
  cfg.slots = 1;
  show("ab", "ab", "a");
  send('a', "anna", "1");
  send('a', "both", "1");
  show("a");
  show("b");
  BOOST_TEST((lost == std::set{false}));
  send('b', "bert", "2");
  send('b', "both", "2");
  show("ab");
  BOOST_TEST(lost.contains(true));
  for (const auto& [key, state] : {std::pair{"anna", "13"}, {"bert", "23"}, {"both", "23"}}) {
    send('a', key, "3");
    BOOST_TEST(answer == state);
  }
}

BOOST_AUTO_TEST_CASE(hurries_an_entity_that_holds_up_its_move) {
  show("ab", "ab", "a");
  send('a', "anna", "1");
  are_slow = true;
  show("ab", "ab", "b");
  send('a', "anna", "2");
  pass(cfg.wait / 2 - 25ms);
  BOOST_TEST(answer == "1");
  pass(25ms);
  BOOST_TEST(answer == "12");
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
  BOOST_TEST((refused == std::vector{errc::limit_reached}));
  send('a', "bert", "2");
  BOOST_TEST(answer == "12");
}

BOOST_AUTO_TEST_CASE(saves_in_batches_and_forgets_what_is_saved_and_idle) {
  cfg.has_store = true;
  cfg.idle = 2s;
  show("a");
  for (std::size_t i = 0; i < 3 * unsaved_states::batch_states / 2; ++i)
    send('a', std::to_string(i), "1");
  BOOST_TEST(batches.empty());
  pass(cfg.idle);
  BOOST_TEST(batches.size() == 2U);
  BOOST_TEST(core('a').census().states == 0U);
  send('a', "7", "2");
  BOOST_TEST(answer == "12");
}

BOOST_AUTO_TEST_CASE(saves_slots_that_move_without_the_others) {
  cfg.has_store = true;
  cfg.save_after = 1h;
  show("ab", "ab", "a");
  for (int i = 0; i < 100; ++i)
    send('a', std::to_string(i), "1");
  show("ab", "ab", "ab");
  pass(100ms);
  BOOST_TEST(core('b').census().slots > 0U);
  BOOST_TEST(!store.empty());
  for (const auto& [key, state] : store)
    BOOST_TEST((state.empty() || core('a').owner(key)->id == "b"), key);
}

BOOST_AUTO_TEST_CASE(leaves_a_slow_store_time_for_loads) {
  cfg.has_store = true;
  show("a");
  send('a', "anna", "1");
  auto& sut = core('a');
  const auto saves = [&](duration later) {
    sut.tick(now += later);
    return std::ranges::any_of(sut.take_outcome(), [](const auto& one) {
      return std::holds_alternative<step::save>(one);
    });
  };
  BOOST_REQUIRE(saves(1s));
  sut.changed("anna", "12", now);
  sut.send("bert", std::make_unique<text>("1"), now);
  sut.saved(true, now += 2s);
  BOOST_TEST(!saves(1999ms));
  BOOST_TEST(saves(1ms));
}

BOOST_AUTO_TEST_CASE(is_not_empty_while_its_letters_wait_at_a_former_owner) {
  show("abc", "abc", "b");
  show("bc", "abc", "c");
  send('a', "anna", "1");
  core('a').await_letters(now);
  pass(200ms);
  BOOST_TEST(!core('a').is_empty());
  show("a", "abc", "c");
  pass(100ms);
  BOOST_TEST(answer == "1");
  BOOST_TEST(core('a').is_empty());
}

BOOST_AUTO_TEST_CASE(gives_nothing_back_for_a_recall_that_is_repeated) {
  show("ab", "ab", "b");
  const letter_recall first{7, 5, {slot_of("anna", cfg.slots)}};
  BOOST_TEST(core('a').give_back(first)->empty());
  core('a').receive({{"anna", first.origin, 6}, std::make_unique<text>("1")}, now);
  BOOST_TEST(core('a').give_back(first)->empty());
  BOOST_TEST(core('a').give_back({first.origin, 7, first.slots})->size() == 1U);
}

BOOST_AUTO_TEST_CASE(remembers_the_recalls_of_so_many_origins) {
  show("ab", "ab", "b");
  const letter_recall first{7, 5, {slot_of("anna", cfg.slots)}};
  (void)core('a').give_back(first);
  core('a').receive({{"anna", first.origin, 6}, std::make_unique<text>("1")}, now);
  for (std::uint64_t other = 1; other < entity_table::origins_max; ++other)
    (void)core('a').give_back({first.origin + other, 1, first.slots});
  BOOST_TEST(core('a').give_back(first)->empty());
  (void)core('a').give_back({1, 1, first.slots});
  BOOST_TEST(core('a').give_back(first)->size() == 1U);
}

BOOST_AUTO_TEST_CASE(moves_other_slots_while_a_large_one_is_refused) {
  show("ab", "ab", "a");
  std::string key = "x";
  while (slot_of(key, cfg.slots) != cfg.slots - 1)
    key += 'x';
  send('a', key, std::string(placement::batch_bytes, 'x'));
  pass(cfg.idle); // All slots can go at the same moment.
  is_lost = [](const slot_message& what) {
    const auto* grant = std::get_if<slot_grant>(&what);
    return grant != nullptr && std::ranges::any_of(grant->contents, [](const auto& one) {
             return !one.states.empty();
           });
  };
  show("ab", "ab", "b");
  pass(1s);
  BOOST_TEST(core('b').census().slots == cfg.slots - 1);
}

BOOST_AUTO_TEST_CASE(saves_as_last_host_although_the_store_has_failed_earlier) {
  cfg.has_store = true;
  cfg.save_after = 1h;
  show("ab", "ab", "a");
  send('a', "anna", "1");
  does_store_work = false;
  show("ab", "ab", "b");
  pass(100ms);
  does_store_work = true;
  pass(2s);
  show("ab", "ab", "a");
  pass(100ms);
  send('a', "anna", "2");
  show("ab", "ab", "");
  pass(100ms);
  BOOST_TEST(store["anna"] == "12");
}

BOOST_AUTO_TEST_CASE(drops_a_load_that_nobody_waits_for) {
  cfg.has_store = true;
  show("a");
  core('a').send("anna", std::make_unique<text>("1"), now);
  (void)core('a').take_outcome();
  BOOST_TEST(core('a').shall_load("anna", now));
  pass(cfg.wait);
  BOOST_TEST(!core('a').shall_load("anna", now));
  BOOST_TEST(core('a').census().running == 0U);
}

BOOST_AUTO_TEST_CASE(lets_others_answer_for_an_entity_only_if_it_has_moved_whole) {
  cfg.copies = 1;
  show("ab", "ab", "a");
  show("ab", "ab", "b");
  show("b", "a", "a"); // It was declared dead.
  for (const char name : {'a', 'b'}) {
    core(name).answer("anna", std::make_unique<text>("late"), now);
    carry();
    BOOST_TEST(answer == (name == 'a' ? "late" : "?"));
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
