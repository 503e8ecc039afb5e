/// How a member changes its labels, and how the other members learn of the change.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/membership/members/bootstrap_stage.hpp"
#include "caf_gossip/membership/members/vote.hpp"
#include "simulator/toy_signatures.hpp"
#include "tests/support/membership/coordinator_fixture.hpp"
#include "tests/support/membership/signing_members.hpp"
#include "tests/support/membership/trial.hpp"

namespace caf_gossip::test {

namespace {

struct labelled_member : coordinator_fixture {
  labelled_member() {
    cfg.labels = {"rack=7", "version=1"};
    start();
    add(named("a"));
  }
  ~labelled_member() { BOOST_TEST(violations == std::vector<std::string>{}); }

  errc change(const label_map& set, const std::vector<std::string>& remove = {}) {
    const auto result = call([&](auto& sut) { return sut.change_labels(set, remove, now); });
    return result ? errc::none : result.error().code;
  }

  [[nodiscard]] record own() const { return *core->table().find(self.id)->rec; }

  const label_map configured{{"rack", "7"}, {"version", "1"}};
};

bool set_labels(virtual_cluster& nodes, int number, const label_map& set) {
  return nodes.call(number, [&](auto& core, time_point now) {
    return core.change_labels(set, {}, now).has_value();
  });
}

/// Runs until the cluster has converged, and each member sees these labels at member `number`.
bool all_learn(virtual_cluster& nodes, int number, const label_map& wanted) {
  const auto has_learned = [&](int reader) {
    return labels_of(*nodes.at(reader).core->table().find(nodes.id_of(number))->rec) == wanted;
  };
  return nodes.run_until(
      [&] { return nodes.converged() && std::ranges::all_of(nodes.living(), has_learned); }, 2min);
}

void start_three(trial& run) {
  for (int number = 1; number <= 3; ++number)
    run.cluster.start(number);
  run.require(run.cluster.converges_within(2min), "three members form a cluster");
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(label_changes, labelled_member)

BOOST_AUTO_TEST_CASE(remove_first_then_set_and_raise_the_version_once) {
  BOOST_TEST(labels_of(own()) == configured);
  const auto version = own().version;
  BOOST_TEST(change({{"version", "2"}, {"new", ""}}, {"rack", "version", "absent"}) == errc::none);
  BOOST_TEST(labels_of(own()) == (label_map{{"new", ""}, {"version", "2"}}));
  BOOST_TEST(core->settings().labels == (std::vector<std::string>{"new=", "version=2"}));
  pass(1s);
  BOOST_TEST(own().version == version + 1);
}

BOOST_AUTO_TEST_CASE(to_the_same_labels_raise_no_version) {
  const auto before = own();
  BOOST_TEST(change({}) == errc::none);
  BOOST_TEST(change({{"rack", "7"}}, {"rack", "absent"}) == errc::none);
  pass(1s);
  BOOST_TEST(own() == before);
}

BOOST_AUTO_TEST_CASE(that_are_refused_change_nothing) {
  const auto before = own();
  BOOST_TEST(change({{"good", "v"}, {"not good", "v"}}, {"rack"}) == errc::invalid_argument);
  const label_map largest{{"k", std::string(1021, 'v')}};
  BOOST_TEST(change(largest, {"rack"}) == errc::limit_reached);
  pass(1s);
  BOOST_TEST(own() == before);
  BOOST_TEST(core->settings().labels == cfg.labels);
  BOOST_TEST(change(largest, {"rack", "version"}) == errc::none);
  BOOST_TEST(labels_of(own()) == largest);
}

BOOST_AUTO_TEST_CASE(of_a_stopped_node_are_in_its_first_record) {
  BOOST_TEST(change({{"version", "2"}}) == errc::none);
  BOOST_REQUIRE(core->shut_down(now)); // The invariants of the fixture hold for one start only.
  BOOST_REQUIRE(core->change_labels({{"state", "restarted"}}, {"rack"}, now));
  ++self.incarnation;
  BOOST_REQUIRE(core->start_member(self, {{"seed", 1}}, now));
  BOOST_TEST(own().status == member_status::joining);
  BOOST_TEST(labels_of(own()) == (label_map{{"state", "restarted"}, {"version", "2"}}));
}

BOOST_AUTO_TEST_CASE(of_a_member_that_is_declared_dead_wait_for_its_next_incarnation) {
  (void)tell(named("a"), with_status(own(), member_status::dead));
  const auto tombstone = own();
  BOOST_REQUIRE(tombstone.status == member_status::dead);
  BOOST_TEST(change({{"version", "2"}}) == errc::none);
  BOOST_TEST(own() == tombstone);
  tick();
  BOOST_TEST(own().incarnation > tombstone.incarnation);
  BOOST_TEST(labels_of(own()) == (label_map{{"rack", "7"}, {"version", "2"}}));
}

BOOST_AUTO_TEST_CASE(of_a_leaving_member_are_refused) {
  BOOST_REQUIRE(call([&](auto& sut) { return sut.leave_cluster(now); }));
  BOOST_TEST(change({{"version", "2"}}) == errc::invalid_state);
  BOOST_TEST(labels_of(own()) == configured);
  BOOST_TEST(core->settings().labels == cfg.labels);
}

BOOST_AUTO_TEST_CASE(of_a_client_are_refused) {
  config settings;
  settings.mode = "client";
  membership_coordinator client{settings, 1, clock};
  BOOST_REQUIRE(client.start_client(self, {{"seed", 1}}, now));
  const auto result = client.change_labels({{"k", "v"}}, {}, now);
  BOOST_REQUIRE(!result);
  BOOST_TEST(result.error().code == errc::invalid_state);
  BOOST_TEST(client.settings().labels.empty());
}

BOOST_AUTO_TEST_CASE(reach_all_members) {
  for_seeds("label changes", 3, [](trial& run) {
    auto& nodes = run.cluster;
    start_three(run);
    for (int version = 1; version <= 5; ++version, nodes.run_for(30ms))
      run.require(set_labels(nodes, 2, {{"version", std::to_string(version)}}), "is accepted");
    run.require(all_learn(nodes, 2, {{"version", "5"}}), "the last change wins");
    nodes.start(4);
    run.require(all_learn(nodes, 2, {{"version", "5"}}), "a new member learns the labels");
  });
}

BOOST_AUTO_TEST_CASE(of_a_joining_node_survive_its_admission) {
  for_seeds("labels while joining", 8, [](trial& run) {
    auto& nodes = run.cluster;
    start_three(run);
    nodes.start(4);
    nodes.run_for((run.seed() - 1) * 400us); // Each seed hits another step of the admission.
    run.require(set_labels(nodes, 4, {{"k", "v"}}), "is accepted");
    run.require(all_learn(nodes, 4, {{"k", "v"}}), "all members learn the labels");
  });
}

BOOST_AUTO_TEST_CASE(before_and_during_a_rejoin_reach_all_members) {
  virtual_cluster nodes{1};
  for (int number = 1; number <= 3; ++number)
    nodes.start(number);
  BOOST_REQUIRE(nodes.converges_within(1min));
  BOOST_REQUIRE(set_labels(nodes, 3, {{"before", "1"}}));
  const auto first = nodes.at(3).self;
  BOOST_REQUIRE(nodes.call(1, [&](auto& sut, auto when) { return sut.down(first.address, when); }));
  BOOST_REQUIRE(nodes.run_until([&] { return !nodes.told<self_declared_dead>(3).empty(); }, 1min));
  BOOST_REQUIRE(set_labels(nodes, 3, {{"during", "2"}}));
  BOOST_TEST(all_learn(nodes, 3, {{"before", "1"}, {"during", "2"}}));
  BOOST_TEST(nodes.at(3).self.incarnation > first.incarnation);
  BOOST_TEST(nodes.violations() == std::vector<std::string>{});
}

BOOST_AUTO_TEST_CASE(are_signed_and_fit_beside_all_other_attributes) {
  virtual_cluster nodes{1};
  nodes.signatures = [](const node_id& id) { return std::make_shared<toy_signatures>(id); };
  for (char role = 'a'; role < 'a' + 8; ++role)
    nodes.cfg.roles.emplace_back(15, role);
  nodes.cfg.zone = std::string(63, 'z');
  nodes.cfg.bootstrap_expect = 3;
  for (int number = 1; number <= 3; ++number) {
    nodes.start(number);
    nodes.call(number, [](auto& sut, time_point when) { sut.enable_voting(when); });
  }
  const auto seen = [&] { return *nodes.at(1).core->table().find("n2")->rec; };
  BOOST_REQUIRE(nodes.run_until([&] { return nodes.converged() && vote_of(seen()); }, 2min));
  const label_map largest{{"k", std::string(1021, 'v')}};
  BOOST_REQUIRE(set_labels(nodes, 2, largest));
  BOOST_REQUIRE(all_learn(nodes, 2, largest));
  auto full = seen();
  full.attrs.emplace(caf_gossip::detail::bootstrap_stage::attribute,
                     caf_gossip::detail::bootstrap_stage::awaits_survivors);
  BOOST_TEST(full.attrs.size() == 14U);
  BOOST_TEST(is_valid(full));
  BOOST_TEST(roles_of(full) == nodes.cfg.roles);
  BOOST_TEST(nodes.violations() == std::vector<std::string>{});
}

BOOST_FIXTURE_TEST_CASE(by_another_member_are_not_believed_if_members_sign, signing_members) {
  const auto relabelled = changed(honest, [](record& member) {
    caf_gossip::detail::write_labels(member, {"k=v"});
    ++member.version;
  });
  const auto seen = [&] { return labels_of(*core->table().find(honest.id)->rec); };
  (void)tell(evil, relabelled);
  BOOST_TEST(refused() == 1U);
  BOOST_TEST(seen().empty());
  (void)tell(evil, signed_by(honest_key, relabelled));
  BOOST_TEST(seen() == (label_map{{"k", "v"}}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
