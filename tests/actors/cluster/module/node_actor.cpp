// Each message of the node actor, with its errors.
#include "actors/cluster/module/node_actor.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "seam/sending.hpp"
#include "tests/actors/cluster/membership/labeled_nodes.hpp"
#include "tests/actors/listener.hpp"

namespace caf_gossip::test {

namespace {

using values = std::optional<std::vector<byte_buffer>>;
using counts = std::map<std::string, std::int64_t>;

struct asked_nodes : labeled_nodes {
  texts ids_of(const get_members& query, std::size_t index = 0) {
    texts ids;
    const auto response = ask<member_list>(query, index);
    for (const auto& member : response.value().members)
      ids.push_back(member.rec.id);
    return ids;
  }

  label_map labels_seen(const node_id& id) {
    return labels_of(ask<found_member>(get_member{id}).value().member.rec);
  }

  void set_everywhere(const std::string& key, std::uint8_t value) {
    for (auto* member : nodes)
      BOOST_REQUIRE(member->facade().set_state(key, {value}));
    world.advance(2s);
  }

  /// Adds a node that has not started.
  std::size_t add_idle() {
    nodes.push_back(&world.add("d", {deterministic_actors::through_first()}));
    return nodes.size() - 1;
  }

  /// The first timer of the node actor of a member.
  time_point next_timer(std::size_t index) {
    std::set<caf::actor_id> others;
    for (caf::actor_id id = 1; id <= nodes[index]->sys().latest_actor_id(); ++id)
      others.insert(id);
    others.erase(facade(index).node_actor().id());
    return detail::first_timer_except(nodes[index]->scheduler(), others);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(node_actor, asked_nodes)

// -- this node ------------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(responds_when_the_node_has_joined) {
  BOOST_TEST(ask(await_joined{}).code() == errc::none);
  const auto late = add_idle();
  const auto at_once = ask(await_joined{}, late);
  BOOST_TEST((at_once.arrived() && at_once.code() == errc::timeout));
  const auto joining = ask(await_joined{1h}, late);
  world.advance(1s);
  BOOST_TEST(!joining.arrived());
  BOOST_REQUIRE(nodes[late]->start().code() == errc::none);
  BOOST_REQUIRE(world.advance_until([&] { return joining.arrived(); }, 5s));
  BOOST_TEST(joining.code() == errc::none);
  BOOST_TEST(facade(late).is_joined());
  BOOST_TEST(facade(late).members().size() == 4U);
}

BOOST_AUTO_TEST_CASE(responds_at_the_moment_of_the_change) {
  const auto late = add_idle();
  const auto joining = ask(await_joined{1h}, late);
  BOOST_REQUIRE(nodes[late]->start().code() == errc::none);
  BOOST_REQUIRE(world.advance_until(
      [&] { return facade(late).is_joined() && !facade(late).members().empty(); }));
  BOOST_TEST(joining.code() == errc::none);

  for (const auto index : {1U, 2U, 3U})
    BOOST_REQUIRE(facade(index).set_state("key", {1}));
  const auto agreement = ask<agreement_changed>(await_agreement{{"key"}, 1h});
  world.advance(2s);
  BOOST_TEST(!agreement.arrived());
  BOOST_REQUIRE(sut.set_state("key", {1}));
  world.settle(); // No time passes.
  BOOST_TEST(agreement.code() == errc::none);

  cut_off(2);
  BOOST_REQUIRE(sut.set_state("key", {2}));
  const auto converging = ask(await_converged{1h});
  world.advance(200ms);
  BOOST_TEST(!converging.arrived());
  reconnect(2);
  BOOST_REQUIRE(world.advance_until([&] { return sut.await_converged(0s).has_value(); }));
  BOOST_TEST(converging.code() == errc::none);
}

BOOST_AUTO_TEST_CASE(has_no_timer_but_for_the_deadline_of_a_waiter) {
  const auto late = add_idle();
  BOOST_CHECK(next_timer(late) == never);
  const auto joining = ask(await_joined{1min}, late);
  BOOST_CHECK(next_timer(late) == world.now() + 1min);
  world.advance(1min);
  BOOST_TEST((joining.arrived() && joining.code() == errc::timeout));
  BOOST_CHECK(next_timer(late) == never);
}

BOOST_AUTO_TEST_CASE(gives_each_waiter_its_own_timeout) {
  const auto late = add_idle();
  const auto patient = ask(await_joined{2s}, late);
  const auto hasty = ask(await_joined{1s}, late);
  world.advance(999ms);
  BOOST_TEST(!hasty.arrived());
  world.advance(1ms);
  BOOST_TEST((hasty.arrived() && hasty.code() == errc::timeout));
  BOOST_TEST(hasty.text().starts_with("this node has not joined"), hasty.text());
  BOOST_TEST(!patient.arrived());
  world.advance(1s);
  BOOST_TEST((patient.arrived() && patient.code() == errc::timeout));
}

BOOST_AUTO_TEST_CASE(asks_the_peers_to_confirm_the_member_list_only_for_a_waiter) {
  started_nodes many{24, {{"fan-out", caf::config_value{1}}}};
  const auto is_confirmed = [&](std::size_t index) {
    return many.facade(index).snapshot()->phase == gossip_phase::confirmed;
  };
  many.add();
  BOOST_REQUIRE(many.world.advance_until([&] { return many.know_each_other(); }));
  const auto waiting = many[1].ask<void>(many.facade(1).node_actor(), await_converged{1h});
  many.world.advance(4 * config{}.gossip_interval);
  BOOST_TEST((is_confirmed(1) && !is_confirmed(2)));
  BOOST_TEST(many.world.advance_until([&] { return waiting.arrived(); }));
}

BOOST_AUTO_TEST_CASE(responds_when_all_peers_have_the_state) {
  cut_off(2);
  BOOST_REQUIRE(sut.set_state("key", bytes_of("value")));
  const auto hasty = ask(await_converged{200ms});
  const auto patient = ask(await_converged{1h});
  world.advance(200ms);
  BOOST_TEST((hasty.arrived() && hasty.code() == errc::timeout));
  BOOST_TEST(hasty.text().find(" of 2 peers have") != std::string::npos, hasty.text());
  BOOST_TEST(!patient.arrived());
  reconnect(2);
  BOOST_REQUIRE(world.advance_until([&] { return patient.arrived(); }));
  BOOST_TEST(patient.code() == errc::none);
  BOOST_TEST(seen(2, "a", "key") == "value");
}

BOOST_AUTO_TEST_CASE(limits_the_waiters_and_still_responds_to_others) {
  std::vector<answer<agreement_changed>> waiters;
  for (std::size_t i = 0; i < node_waiters_max; ++i)
    waiters.push_back(ask<agreement_changed>(await_agreement{{"key"}, 10ms}));
  BOOST_TEST(!waiters.back().arrived());
  BOOST_TEST(ask<agreement_changed>(await_agreement{{"key"}, 10ms}).code() == errc::limit_reached);
  BOOST_TEST(ask(await_joined{1h}).code() == errc::none);
  world.advance(10ms);
  BOOST_TEST((waiters.front().arrived() && waiters.back().arrived()));
  BOOST_TEST(!ask<agreement_changed>(await_agreement{{"key"}, 10ms}).arrived());
}

BOOST_AUTO_TEST_CASE(responds_to_waiters_and_dismisses_watchers_when_it_terminates) {
  const auto waiter = ask<agreement_changed>(await_agreement{{"key"}, 1h});
  const listener<agreement_changed> watcher{node.sys()};
  BOOST_TEST(ask<std::uint64_t>(watch_agreement{watcher.pointer(), {"key"}}).code() == errc::none);
  node.owner().retire(caf::actor_cast<caf::actor>(sut.node_actor()));
  world.settle();
  BOOST_TEST((waiter.arrived() && waiter.code() == errc::timeout));
  BOOST_TEST(compat::is_terminated(*watcher.pointer()->get()));
  BOOST_TEST(sut.consensus().checks == 0U);
}

BOOST_AUTO_TEST_CASE(tells_the_status_that_the_facade_has) {
  BOOST_REQUIRE(sut.set_state("key", {1}));
  BOOST_TEST(!sut.get<std::string>("key", "a"));
  const auto check = sut.register_consensus_check("key", [](const auto&) { return 1U; });
  world.advance(5s);
  const auto status = ask<node_status>(get_node_status{}).value();
  BOOST_TEST(status.self == sut.self());
  BOOST_TEST(status.is_joined);
  BOOST_TEST(status.why_not_ready == "");
  BOOST_TEST(status.admin_address == "");
  BOOST_TEST(status.own_sequence == sut.own_sequence());
  BOOST_TEST((state_holders{status.holders, status.peers}) == (state_holders{2, 2}));
  BOOST_TEST(status.undecodable == 1U);
  BOOST_TEST(status.consensus.checks == 1U);
  const auto late = add_idle();
  const auto idle = ask<node_status>(get_node_status{}, late).value();
  BOOST_TEST(!idle.is_joined);
  BOOST_TEST(idle.why_not_ready == facade(late).why_not_ready().value().what);
}

BOOST_AUTO_TEST_CASE(reloads_the_keys) {
  BOOST_TEST(ask(reload_keys{}).code() == errc::none);
  BOOST_TEST(node.network().reloads == 1U);
  node.network().refuse_reload = error{errc::invalid_config, "no key"};
  BOOST_TEST(ask(reload_keys{}).code() == errc::invalid_config);
}

// -- members --------------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(selects_members_by_role_and_labels) {
  BOOST_TEST(ids_of({}) == (texts{"a", "b", "c"}));
  BOOST_TEST(ids_of({"worker"}) == (texts{"b", "c"}));
  BOOST_TEST(ids_of({"", {{"gpu", "a100"}, {"rack", "1"}}}) == texts{"b"});
  BOOST_TEST(ids_of({"", {{"gpu", "a100"}, {"rack", "2"}}}).empty());
  relabel(0, {{{"rack", "1"}}});
  BOOST_TEST(ids_of({"", {{"rack", "1"}}}, 2) == (texts{"a", "b", "c"}));
  stop(2);
  BOOST_TEST(ids_of({"worker", {{"rack", "1"}}}) == texts{"b"});
}

BOOST_AUTO_TEST_CASE(removes_labels_before_it_sets_others) {
  relabel(1, {{{"rack", "2"}, {"empty", ""}}, {"gpu", "rack", "unknown"}});
  BOOST_TEST(labels_seen("b") == (label_map{{"empty", ""}, {"rack", "2"}}));
  BOOST_TEST(ids_of({"worker"}) == (texts{"b", "c"}));
}

BOOST_AUTO_TEST_CASE(changes_no_label_after_an_error) {
  const label_map largest{{"k", std::string(labels_bytes_max - 3, 'v')}};
  relabel(2, {largest, {"rack"}});
  BOOST_TEST(ask(change_labels{{{"l", ""}}}, 2).code() == errc::limit_reached);
  BOOST_TEST(ask(change_labels{{{"a=b", "c"}}, {"k"}}, 2).code() == errc::invalid_argument);
  BOOST_TEST(ask(change_labels{{{"a", "\n"}}, {"k"}}, 2).code() == errc::invalid_argument);
  world.advance(2s);
  BOOST_TEST(labels_seen("c") == largest);
}

BOOST_AUTO_TEST_CASE(keeps_labels_from_before_the_start_and_across_a_stop) {
  const auto late = add_idle();
  relabel(late, {{{"rack", "2"}}});
  BOOST_REQUIRE(nodes[late]->start().code() == errc::none);
  relabel(late, {{{"gpu", "none"}}});
  const label_map both{{"gpu", "none"}, {"rack", "2"}};
  BOOST_TEST(labels_seen("d") == both);
  stop(late);
  BOOST_REQUIRE(nodes[late]->start().code() == errc::none);
  world.advance(2s);
  BOOST_TEST(ids_of({"", both}) == texts{"d"});
}

BOOST_AUTO_TEST_CASE(finds_a_member_also_after_it_has_left) {
  const auto b = ref(1);
  stop(1);
  BOOST_TEST(ref_of(ask<found_member>(get_member{"b"}).value().member.rec) == b);
  BOOST_TEST(ref_of(ask<found_member>(get_member{"b", b.incarnation}).value().member.rec) == b);
  BOOST_TEST(ask<found_member>(get_member{"b", b.incarnation + 1}).code()
             == errc::unknown_authority);
  BOOST_TEST(ask<found_member>(get_member{"nobody"}).code() == errc::unknown_authority);
}

BOOST_AUTO_TEST_CASE(names_the_same_oldest_member_on_each_node) {
  for (std::size_t index = 0; index < 3; ++index) {
    BOOST_TEST(ask<member_ref>(get_oldest{}, index).value() == ref(0));
    BOOST_TEST(ask<member_ref>(get_oldest{"worker"}, index).value() == ref(1));
  }
  BOOST_TEST(ask<member_ref>(get_oldest{"web"}).code() == errc::unknown_authority);
  BOOST_TEST(ask<member_ref>(get_oldest{}, add_idle()).code() == errc::unknown_authority);
}

BOOST_AUTO_TEST_CASE(removes_only_a_voter_that_is_gone) {
  for (auto* member : nodes)
    compat::tell(member->owner().membership(), enable_voting{});
  world.advance(30s);
  const remove_voter request{nodes[2]->where()};
  BOOST_TEST(ask(request).code() == errc::invalid_state);
  cut_off(2);
  BOOST_REQUIRE(world.advance_until([this] { return sut.members().size() == 2; }));
  BOOST_TEST(ask(request).code() == errc::none);
  BOOST_TEST(ask(request, add_idle()).code() == errc::not_started);
}

// -- shared state ---------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(reads_the_value_of_one_member) {
  BOOST_REQUIRE(facade(1).set_state("key", {7}));
  world.advance(1s);
  BOOST_TEST(ask<member_state_value>(get_member_state{"b", "key"}).value().entry.value
             == byte_buffer{7});
  BOOST_TEST(ask<member_state_value>(get_member_state{"c", "key"}).code() == errc::state_not_found);
  BOOST_TEST(ask<member_state_value>(get_member_state{"d", "key"}).code()
             == errc::unknown_authority);
}

BOOST_AUTO_TEST_CASE(reads_one_entry_of_all_members) {
  BOOST_TEST(ask(set_map_entry{"map", "x", {1}}, 1).code() == errc::none);
  BOOST_TEST(ask(set_map_entry{"map", "x", {2}}, 2).code() == errc::none);
  BOOST_TEST(ask(set_map_entry{"map", "y", {3}}, 2).code() == errc::none);
  world.advance(1s);
  BOOST_TEST(ask<merged_map_values>(get_merged_map_entry{"map", "x"}).value().entries
             == (merged_map{{"x", {{"b", {1}}, {"c", {2}}}}}));
  BOOST_TEST(ask<merged_map_values>(get_merged_map_entry{"map", "z"}).value().entries.empty());
  BOOST_TEST(ask<merged_map_values>(get_merged_map_entry{"map", "x"}, add_idle()).code()
             == errc::not_started);
}

BOOST_AUTO_TEST_CASE(removes_a_map_entry_after_its_time_to_live_unless_it_is_set_again) {
  BOOST_TEST(ask(set_map_entry{"map", "by message", {1}, 10s}).code() == errc::none);
  for (const auto* entry : {"by call", "renewed", "permanent"})
    BOOST_REQUIRE(sut.set_map_entry("map", entry, {1}, 10s));
  world.advance(5s);
  BOOST_REQUIRE(sut.set_map_entry("map", "renewed", {1}, 10s));
  BOOST_TEST(ask(set_map_entry{"map", "permanent", {1}}).code() == errc::none);
  world.advance(4999ms);
  BOOST_TEST(sut.get_map_keys("map").value().size() == 4U);
  world.advance(1s);
  BOOST_TEST(sut.get_map_keys("map").value() == (texts{"permanent", "renewed"}));
  BOOST_TEST(facade(1).get_merged_map_state("map").value().size() == 2U);
  world.advance(5s);
  BOOST_TEST(sut.get_map_keys("map").value() == texts{"permanent"});
  BOOST_TEST(ask(set_map_entry{"map", "x", {1}, 0ms}).code() == errc::invalid_argument);
}

BOOST_AUTO_TEST_CASE(ends_one_subscription_and_keeps_the_others) {
  listener<gossip_update> subscriber{node.sys()};
  auto keys_heard = [&, value = std::uint8_t{0}]() mutable {
    ++value;
    for (const auto* key : {"cpu", "cpu/0", "disk", "net/in"})
      BOOST_REQUIRE(facade(1).set_state(key, {value}));
    world.advance(1s);
    texts keys;
    for (const auto& update : subscriber.take())
      keys.push_back(update.key);
    std::ranges::sort(keys);
    return keys;
  };
  const auto subscribers = node.stats().subscribers;
  for (const auto* key : {"cpu", "disk"})
    BOOST_REQUIRE(sut.subscribe_state(subscriber.handle, key));
  for (const auto* prefix : {"cpu", "net/"})
    BOOST_REQUIRE(sut.subscribe_prefix(subscriber.handle, prefix));
  BOOST_TEST(ask(unsubscribe_key{subscriber.pointer(), "cpu", true}).code() == errc::none);
  BOOST_TEST(ask(unsubscribe_key{subscriber.pointer(), "net/", false}).code() == errc::none);
  BOOST_TEST(ask(unsubscribe_key{nullptr, "disk"}).code() == errc::none);
  BOOST_TEST(keys_heard() == (texts{"cpu", "disk", "net/in"}));
  sut.unsubscribe_key(subscriber.handle, "disk");
  BOOST_TEST(keys_heard() == (texts{"cpu", "net/in"}));
  sut.unsubscribe_prefix(subscriber.handle, "net/");
  BOOST_TEST(keys_heard() == texts{"cpu"});
  sut.unsubscribe_key(subscriber.handle, "cpu");
  BOOST_TEST(keys_heard().empty());
  BOOST_TEST(node.stats().subscribers == subscribers);
  BOOST_TEST(subscriber.pointer()->strong_refs.load() == 2U, "the event stream has released it");
}

// -- actor statistics -----------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(sums_the_actor_counts_of_all_members) {
  const actor_count_map of_b{{"clerk", 1}, {"worker", 2}};
  BOOST_TEST(ask(set_actor_counts{of_b}, 1).code() == errc::none);
  BOOST_TEST(ask(set_actor_counts{actor_count_map{{"worker", 3}}}).code() == errc::none);
  BOOST_TEST(ask(set_actor_counts{actor_count_map{{"", 3}}}).code() == errc::invalid_argument);
  world.advance(30s);
  const auto statistics = ask<actor_statistics>(get_actor_statistics{}).value();
  BOOST_TEST(statistics.members.size() == 3U);
  BOOST_TEST(statistics.members.at("b") == of_b);
  BOOST_TEST(statistics.totals == (counts{{"clerk", 1}, {"worker", 5}}));
  BOOST_TEST(ask(set_actor_counts{}, 1).code() == errc::none);
  world.advance(30s);
  BOOST_TEST(sut.actor_statistics().value().totals == (counts{{"worker", 3}}));
  BOOST_TEST(ask<actor_statistics>(get_actor_statistics{}, add_idle()).code() == errc::not_started);
}

// -- agreement ------------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(reports_each_change_of_an_agreement_until_it_is_unwatched) {
  listener<agreement_changed> watcher{node.sys()};
  const auto id = ask<std::uint64_t>(watch_agreement{watcher.pointer(), {"x", "y"}}).value();
  set_everywhere("x", 1);
  BOOST_TEST(watcher.take().empty());
  set_everywhere("y", 2);
  BOOST_REQUIRE(facade(2).set_state("y", {3}));
  world.advance(2s);
  const auto changes = watcher.take();
  BOOST_REQUIRE(changes.size() == 2U);
  BOOST_TEST(changes[0].keys == (texts{"x", "y"}));
  BOOST_TEST(changes[0].values == values(std::vector{byte_buffer{1}, byte_buffer{2}}));
  BOOST_TEST(!changes[1].values);
  BOOST_TEST(ask(unwatch_agreement{id}).code() == errc::none);
  BOOST_TEST(ask(unwatch_agreement{id}).code() == errc::none);
  set_everywhere("y", 4);
  BOOST_TEST(watcher.take().empty());
  BOOST_TEST(sut.consensus().checks == 0U);
}

BOOST_AUTO_TEST_CASE(limits_the_watches_and_ends_them_with_their_subscriber) {
  listener<agreement_changed> watcher{node.sys()};
  const auto watch = [&](const caf::strong_actor_ptr& subscriber, const texts& keys) {
    return ask<std::uint64_t>(watch_agreement{subscriber, keys}).code();
  };
  BOOST_TEST(watch(nullptr, {"key"}) == errc::invalid_argument);
  BOOST_TEST(watch(watcher.pointer(), {}) == errc::invalid_argument);
  BOOST_TEST(watch(watcher.pointer(), {""}) == errc::invalid_argument);
  for (std::size_t i = 0; i < consensus_checks::checks_max; ++i)
    BOOST_REQUIRE(watch(watcher.pointer(), {"key"}) == errc::none);
  BOOST_TEST(watch(watcher.pointer(), {"key"}) == errc::limit_reached);
  kill(world, watcher.handle);
  BOOST_TEST(sut.consensus().checks == 0U);
}

BOOST_AUTO_TEST_CASE(responds_when_the_members_agree) {
  const auto hasty = ask<agreement_changed>(await_agreement{{"key"}, 1s});
  const auto patient = ask<agreement_changed>(await_agreement{{"key"}, 1h});
  BOOST_REQUIRE(sut.set_state("key", {7}));
  world.advance(1s);
  BOOST_TEST((hasty.arrived() && hasty.code() == errc::timeout));
  BOOST_TEST(!patient.arrived());
  set_everywhere("key", 7);
  BOOST_TEST(patient.value().values == values(std::vector<byte_buffer>{{7}}));
  BOOST_TEST(ask<agreement_changed>(await_agreement{{"key"}}).code() == errc::none);
  BOOST_TEST(ask<agreement_changed>(await_agreement{{}, 1h}).code() == errc::invalid_argument);
  BOOST_TEST(!ask<agreement_changed>(await_agreement{{"key"}, 1h}, add_idle()).arrived());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
