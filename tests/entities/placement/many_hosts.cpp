// Placement beyond a small cluster: pacing, witnesses, deputies and bystanders.
#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/activation/wakeup_poller.hpp"
#include "caf_gossip/entities/placement/claim_bystander.hpp"
#include "caf_gossip/entities/placement/member_hashes.hpp"
#include "caf_gossip/entities/placement/placement_pace.hpp"
#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

namespace {

struct twelve_hosts : core_cluster {
  twelve_hosts() {
    cfg.shards = 64;
    intercept = [this](char from, char to, shard_message& message) {
      if (std::holds_alternative<shard_claim>(message))
        asked[from].insert(to);
      ++sent_to[to];
      return !silent.contains(from) && !silent.contains(to);
    };
  }

  void start() {
    show(members);
    pass(1s);
    asked.clear();
    sent_to.clear();
  }
  void start_write_through() {
    cfg.store = store_kind::conditional;
    cfg.save_after.reset();
    start();
    send('a', "k", "x");
  }
  char owner() { return core(members[0]).owner("k")->id[0]; }
  void kill(const std::set<char>& victims) {
    silent = victims;
    std::erase_if(members, [&](char name) { return victims.contains(name); });
    show(members);
  }
  [[nodiscard]] std::vector<shard_id> lost_shards() const {
    std::vector<shard_id> shards;
    for (const auto& loss : losses)
      shards.insert(shards.end(), loss.shards.begin(), loss.shards.end());
    return shards;
  }
  std::size_t members_asked_in_failover() {
    const char victim = owner();
    std::set<char> addressees;
    intercept = [&](char, char to, shard_message& message) {
      if (const auto* claim = std::get_if<shard_claim>(&message))
        for (const auto& entry : claim->shards)
          if (entry.shard == shard && entry.won_by == 0)
            addressees.insert(to);
      return true;
    };
    kill({victim});
    send(members[0], "k", "y");
    BOOST_TEST(response == "xy");
    intercept = nullptr;
    return addressees.size();
  }
  /// Uses a second shard of the owner of "k".
  std::set<char> witnesses() {
    std::string key = "w";
    while (core('a').owner(key)->id[0] != owner() || shard_of(key, cfg.shards) == shard)
      key += 'w';
    send('a', key, "x");
    return asked[owner()];
  }

  const shard_id shard = shard_of("k", 64);
  std::string members = "abcdefghijkl";
  std::set<char> silent;
  std::map<char, std::set<char>> asked;
  std::map<char, std::size_t> sent_to;
};

struct lagging_bystander {
  void receive_claim() {
    bystander.receive(
        {"cart", lettered('a'),
         shard_claim{{{7, 1, {}, 0, {}}}, {}, detail::member_hashes::of(view_of("ab")).digest}},
        now);
  }
  static std::vector<placement_member> view_of(const std::string& names) {
    std::vector<placement_member> view;
    for (const char name : names)
      view.push_back({lettered(name)});
    return view;
  }
  std::size_t grants(const std::string& view, bool knows_type = false) {
    const auto is_known = [=](const std::string&) { return knows_type; };
    return bystander.respond(view_of(view), is_known, now).size();
  }

  detail::claim_bystander bystander;
  time_point now{1h};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(many_hosts, twelve_hosts)

BOOST_AUTO_TEST_CASE(idle_hosts_wait_until_the_view_has_settled_but_a_request_does_not) {
  show(members);
  BOOST_TEST(sent_to.empty());
  send('a', "k", "x");
  BOOST_TEST(response == "x");
  pass(250ms);
  for (const char name : members)
    BOOST_TEST(core(name).stats().coming.empty());
}

BOOST_AUTO_TEST_CASE(a_loss_and_endless_growth_end_the_settling) {
  detail::placement_pace pace{6};
  pace.set_view(100, 100, false, 0, now);
  pace.set_view(100, 101, true, 0, now);
  BOOST_TEST(!pace.is_settling());
  for (int joined = 0; joined < 20; ++joined)
    pace.set_view(100, 102 + static_cast<std::size_t>(joined), false, 0, now + joined * 500ms);
  BOOST_TEST((pace.next_deadline() == now + 10s));
}

BOOST_AUTO_TEST_CASE(a_host_with_late_timers_postpones_its_claims_and_echoes) {
  const auto tick_late = [this](int times) {
    for (int tick = 0; tick < times; ++tick, run())
      core('a').tick(now += 400ms);
  };
  silent = {'b'};
  show(members);
  tick_late(44);
  BOOST_TEST(sent_to['b'] == 0U);
  tick_late(21);
  BOOST_TEST(sent_to['b'] == 1U);
  tick_late(1);
  BOOST_TEST(sent_to['b'] == 2U);
}

BOOST_AUTO_TEST_CASE(the_last_host_hands_over_at_once_to_hosts_that_are_still_settling) {
  show(members, members, "a");
  pass(1s);
  send('a', "k", "x");
  show(members, members, "");
  show(members, members, "bc");
  BOOST_TEST(core('a').is_empty());
  send('b', "k", "y");
  BOOST_TEST(response == "xy");
}

BOOST_AUTO_TEST_CASE(a_member_that_knows_fewer_members_gets_the_list_after_the_digest) {
  start();
  members += 'm';
  show(members);
  show("a", "abcdefghijkm", "abcdefghijkm");
  pass(2s);
  BOOST_TEST(core('m').stats().slots > 0U);
}

BOOST_AUTO_TEST_CASE(a_starved_member_gets_ever_fewer_messages) {
  start();
  silent = {'a'};
  show(members += 'm');
  pass(2s);
  asked.clear();
  sent_to.clear();
  pass(5s);
  BOOST_TEST(sent_to['a'] <= 8U);
  BOOST_TEST(std::ranges::none_of(asked, [](const auto& by) { return by.second.contains('a'); }));
  silent.clear();
  pass(2s);
  BOOST_TEST(core('m').stats().coming.empty());
}

BOOST_AUTO_TEST_CASE(only_witnesses_hear_of_a_first_use_and_only_that_shard_is_reported_lost) {
  start();
  send('a', "k", "x");
  BOOST_TEST(response == "x");
  BOOST_TEST(asked[owner()].size() == 3U);
  kill({owner()});
  BOOST_TEST(lost_shards() == std::vector{shard});
}

BOOST_AUTO_TEST_CASE(a_loss_is_reported_although_the_witnesses_are_gone_too) {
  start();
  send('a', "k", "x");
  auto victims = asked[owner()];
  victims.insert(owner());
  kill(victims);
  BOOST_TEST(std::ranges::count(lost_shards(), shard) == 1);
}

BOOST_AUTO_TEST_CASE(a_loss_is_reported_although_the_witnesses_have_missed_the_first_use) {
  start();
  silent = witnesses();
  send(owner(), "k", "x");
  pass(250ms);
  BOOST_TEST(response == "x");
  kill({owner()});
  BOOST_TEST(std::ranges::count(lost_shards(), shard) == 1);
}

BOOST_AUTO_TEST_CASE(a_deputy_takes_over_after_asking_its_witnesses) {
  start_write_through();
  BOOST_TEST(members_asked_in_failover() == 3U);
}

BOOST_AUTO_TEST_CASE(a_deputy_waits_for_a_living_owner) {
  start_write_through();
  const char former = owner();
  auto others = members;
  std::erase(others, former);
  show(others, members, others);
  send(others[0], "k", "y");
  pass(1s);
  BOOST_TEST(response.empty());
  show({former}, members, others);
  BOOST_TEST(response == "xy");
  BOOST_TEST(running[former].empty());
}

BOOST_AUTO_TEST_CASE(a_deputy_gets_the_unread_messages_that_went_to_another_member) {
  cfg.witnesses = 0;
  start_write_through();
  const char former = owner();
  blocked = {former};
  slowest_passivation = passivation_mode::finish;
  send('a', "k", "y");
  auto others = members;
  std::erase(others, former);
  show(members, members, others);
  auto without_deputy = others;
  std::erase(without_deputy, owner());
  show({former}, members, without_deputy);
  pass(1s);
  BOOST_TEST(response == "xy");
}

BOOST_FIXTURE_TEST_CASE(a_bystander_grants_when_its_view_has_caught_up, lagging_bystander) {
  receive_claim();
  BOOST_TEST(grants("b") == 0U);
  BOOST_TEST(grants("abc") == 0U);
  BOOST_TEST(grants("ab") == 1U);
  receive_claim();
  BOOST_TEST(grants("ab", true) == 0U);
  BOOST_TEST(bystander.is_empty());
}

BOOST_FIXTURE_TEST_CASE(a_bystander_holds_claims_within_limits, lagging_bystander) {
  for (std::size_t i = 0; i <= detail::claim_bystander::waiting_max; ++i)
    receive_claim();
  BOOST_TEST(grants("ab") == detail::claim_bystander::waiting_max);
  receive_claim();
  now += detail::claim_bystander::wait_limit;
  BOOST_TEST(grants("b") == 0U);
  BOOST_TEST(bystander.is_empty());
}

BOOST_AUTO_TEST_CASE(a_view_does_not_settle_while_a_larger_one_is_expected) {
  show(members);
  now += 200ms;
  core('a').expect_growth(now);
  core('a').tick(now);
  core('b').tick(now);
  BOOST_TEST(!core('a').take_settled_view());
  BOOST_TEST(core('b').take_settled_view().has_value());
}

BOOST_AUTO_TEST_CASE(a_type_settles_with_another_type_that_has_the_same_view) {
  show(members);
  core('b').tick(now += 200ms);
  const auto view = core('b').take_settled_view().value();
  core('a').follow_settled_view(view + 1, now);
  BOOST_TEST(core('a').pending_actions() == 0U);
  core('a').follow_settled_view(view, now);
  BOOST_TEST(core('a').pending_actions() == 11U);
}

BOOST_AUTO_TEST_CASE(one_of_many_hosts_polls_the_store_less_often_and_further_ahead) {
  cfg.store = store_kind::conditional;
  entity_actions actions;
  wakeup_poller poller{cfg, actions};
  time_point time{1h};
  for (shard_id adopted = 0; const auto period : {4s, 1s}) {
    poller.adopt(adopted++);
    poller.rescan();
    poller.dispatch(time, 0);
    poller.polled({}, time);
    BOOST_TEST((poller.next_deadline() == (time += period)));
    BOOST_TEST(std::get<entity_action::poll>(actions.back()).query->until == 3 * period / 1ms);
    BOOST_TEST(poller.horizon(0) == 3 * period / 1ms);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
