/// How the entries of entity hosts reach the members of a large cluster, also after losses.
#include "caf_gossip/state/exchange/direct_broadcast.hpp"

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "tests/support/state/gossiper_fixture.hpp"
#include "tests/support/state/state_cluster.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

struct twenty_members {
  twenty_members() {
    nodes.frames = 2;
    nodes.start_all(20);
    BOOST_REQUIRE(nodes.converges_within(30s));
    BOOST_REQUIRE(nodes.falls_silent_within(60s));
    nodes.on_request = [this](const state_node&, const state_outbound& request) {
      for (const auto& [id, state] : request.what.state.members)
        for (const auto& [key, entry] : state.entries)
          in_requests += caf_gossip::detail::is_host_entry(key) ? 1 : 0;
    };
  }
  ~twenty_members() {
    for (const auto& violation : nodes.violations())
      BOOST_ERROR(violation);
  }

  void host_types(int member, int count) {
    for (int type = 0; type < count; ++type)
      BOOST_REQUIRE(nodes.set_map(member, "caf.hosts", std::to_string(type)));
  }

  void lose_datagrams() {
    nodes.make_black_hole(2);
    host_types(1, 10);
    nodes.run_for(100ms);
    nodes.heal();
    BOOST_TEST(!nodes.converged());
  }

  state_cluster nodes{1};
  int in_requests = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(direct_broadcast, twenty_members)

BOOST_AUTO_TEST_CASE(covers_regions_and_profiles_but_no_entry_of_users) {
  using caf_gossip::detail::is_host_entry;
  BOOST_TEST(is_host_entry(map_entry_key(actors_key, "e7")));
  BOOST_TEST(!is_host_entry(map_entry_key(actors_key, "7")));
  BOOST_TEST(!is_host_entry(map_entry_key("hosts", "e7")));
  BOOST_TEST(!is_host_entry("caf.hosts"));
}

BOOST_AUTO_TEST_CASE(each_member_gets_one_datagram_and_no_delta) {
  const auto before = nodes.updates();
  host_types(1, 8);
  BOOST_TEST(nodes.converges_within(100ms));
  BOOST_TEST(nodes.updates() - before == 19U);
  nodes.start(21);
  nodes.announce();
  BOOST_TEST(nodes.converges_within(10s));
  BOOST_TEST(in_requests == 0);
}

BOOST_AUTO_TEST_CASE(many_types_take_several_ticks) {
  const auto before = nodes.updates();
  host_types(1, 100);
  nodes.run_for(30ms);
  BOOST_TEST(nodes.updates() - before == 19 * caf_gossip::detail::direct_broadcast::datagrams_max);
  BOOST_TEST(nodes.converges_within(100ms));
}

BOOST_AUTO_TEST_CASE(a_member_that_has_missed_all_datagrams_is_repaired_soon) {
  lose_datagrams();
  BOOST_TEST(nodes.converges_within(1500ms));
}

BOOST_AUTO_TEST_CASE(a_host_with_more_entries_than_one_list_holds_is_repaired_soon) {
  nodes.thorough = false;
  for (std::size_t key = 0; key <= state_question::entries_max; ++key)
    nodes.set(1, std::to_string(key));
  BOOST_REQUIRE(nodes.converges_within(30s));
  lose_datagrams();
  BOOST_TEST(nodes.converges_within(3s));
}

BOOST_AUTO_TEST_CASE(a_holder_has_acknowledged_the_host_entries) {
  auto& host = *nodes.at(1).core;
  nodes.cut_both(1, 2);
  host_types(1, 1);
  nodes.run_for(1s);
  host.confirm_host_entries();
  nodes.run_for(4s);
  BOOST_TEST(host.holders().holders == 18U);
  nodes.heal();
  host_types(1, 2);
  nodes.run_for(4s);
  BOOST_TEST(host.holders().holders == 19U);
}

BOOST_AUTO_TEST_CASE(a_long_outage_is_repaired_while_the_application_keeps_writing) {
  const auto write_for = [this](int steps) {
    for (int step = 0; step < steps; ++step, nodes.run_for(50ms))
      nodes.set(1 + step % 20, "k");
  };
  nodes.make_black_hole(2);
  host_types(1, 10);
  write_for(240);
  nodes.heal();
  write_for(600);
  BOOST_TEST(nodes.at(2).core->get_merged_map("caf.hosts").value().size() == 10U);
}

BOOST_AUTO_TEST_CASE(more_differences_than_one_list_holds_are_repaired) {
  nodes.thorough = false;
  nodes.network.loss = 0.3;
  for (int member = 1; member <= 20; ++member)
    host_types(member, 110);
  nodes.run_for(200ms);
  nodes.network.loss = 0;
  BOOST_TEST(nodes.converges_within(6s));
}

BOOST_AUTO_TEST_CASE(entries_from_before_the_join_reach_members_that_do_not_know_their_owner) {
  nodes.frames = 0;
  nodes.start(21);
  host_types(21, 10);
  nodes.set_members(21, {nodes.living().begin(), nodes.living().end()});
  nodes.run_for(50ms);
  nodes.announce();
  nodes.run_for(1ms);
  for (int member = 1; member <= 20; ++member)
    BOOST_TEST(nodes.at(member).core->get_merged_map("caf.hosts").value().size() == 10U);
}

BOOST_AUTO_TEST_CASE(converges_through_losses_and_new_incarnations) {
  for (int step = 0; step < 40; ++step) {
    const auto member = 1 + step * 7 % 20;
    nodes.network.loss = step % 6 / 10.0;
    host_types(member, 1 + step % 12);
    if (step % 3 == 0) {
      nodes.renew(member);
      nodes.announce();
    }
    nodes.run_for(step * 10ms);
  }
  nodes.network.loss = 0;
  nodes.run_for(25s); // A new incarnation reports the missing entries late.
  BOOST_TEST(nodes.converged());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
