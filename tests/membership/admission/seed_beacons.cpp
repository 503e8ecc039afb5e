// Seeds whose address does not say who is there: names, and load balancers.
#include "caf_gossip/membership/admission/seed_beacons.hpp"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "tests/support/membership/coordinator_fixture.hpp"

namespace caf_gossip::test {

namespace {

struct fixture : coordinator_fixture {
  member_ref balancer = named("balancer");
  member_ref stranger = named("stranger");

  /// Takes the messages of one kind to the balancer.
  template <class Payload>
  std::vector<membership_outbound> take() {
    auto result = std::exchange(outbounds, {});
    std::erase_if(result, [this](const auto& message) {
      return message.target != balancer.address
             || !std::holds_alternative<Payload>(message.payload);
    });
    return result;
  }

  void deliver(const envelope& head, membership_payload payload) {
    const auto receive = [&](auto& sut) { return sut.receive({head, std::move(payload)}, now); };
    BOOST_TEST(call(receive).has_value());
  }

  /// The balancer leads so many join requests back to this node.
  void echo_requests(int count) {
    for (int i = 0; i < count; ++i) {
      const auto request = take<join_request>().at(0);
      deliver(request.head, request.payload);
    }
  }

  void form_behind_balancer() {
    start({balancer.address});
    tick();
    echo_requests(caf_gossip::joining::echo_checks + 1);
    tick();
    BOOST_REQUIRE(core->has_formed());
    pass(cfg.join_retry_min);
  }

  void beacon_from(const member_ref& sender) {
    deliver({cfg.cluster_name, sender, 0, 9}, ping{{record_of(sender, member_status::up)}});
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(seed_beacons, fixture)

BOOST_AUTO_TEST_CASE(an_echo_does_not_form_a_cluster) {
  start({balancer.address});
  tick();
  echo_requests(caf_gossip::joining::echo_checks);
  tick();
  BOOST_TEST(!core->is_joined());
  const auto request = take<join_request>().at(0);
  deliver(head_of(stranger, request.head.correlation),
          join_response{refusal{errc::invalid_state, "still joining"}, {}});
  pass(1s);
  echo_requests(1);
  tick();
  BOOST_TEST(!core->is_joined(), "another node is behind that address");
}

BOOST_AUTO_TEST_CASE(a_failed_backend_does_not_delay_the_check_of_an_echo) {
  start({balancer.address});
  tick();
  echo_requests(1);
  for (int i = 0; i < caf_gossip::joining::echo_checks; ++i)
    fail_stream(balancer, errc::connection_refused);
  tick();
  BOOST_TEST(core->has_formed());
}

BOOST_AUTO_TEST_CASE(an_echo_expires) {
  form_behind_balancer();
  for (int round = 0; round < 3; ++round) {
    const auto beacons = take<ping>();
    BOOST_REQUIRE(beacons.size() == 1U);
    deliver(beacons[0].head, beacons[0].payload);
    pass(cfg.join_retry_max - 2 * cfg.join_retry_min);
    BOOST_TEST(take<ping>().empty());
    pass(2 * cfg.join_retry_min);
  }
}

BOOST_AUTO_TEST_CASE(a_response_holds_only_while_its_member_is_up) {
  form_behind_balancer();
  add(stranger);
  (void)receive(stranger, ping_ack{}, take<ping>().at(0).head.correlation);
  pass(1s);
  BOOST_TEST(take<ping>().empty());
  down(stranger);
  pass(cfg.join_retry_min);
  BOOST_TEST(take<ping>().size() == 1U);
}

BOOST_AUTO_TEST_CASE(a_tombstone_as_the_response_completes_a_beacon) {
  form_behind_balancer();
  const auto correlation = take<ping>().at(0).head.correlation;
  (void)receive(stranger, delta{0, {record_of(self, member_status::dead)}}, correlation);
  pass(cfg.join_retry_min);
  BOOST_TEST(take<ping>().size() == 1U);
}

BOOST_AUTO_TEST_CASE(a_frozen_seed_gets_one_beacon_at_a_time) {
  form_behind_balancer();
  pass(1s);
  BOOST_TEST(sent<ping>(balancer).size() == 1U);
  fail_stream(balancer, errc::timeout);
  pass(cfg.join_retry_min);
  BOOST_TEST(sent<ping>(balancer).size() == 2U);
  BOOST_TEST(told<gossip_send_failed>().empty());
}

BOOST_AUTO_TEST_CASE(many_absent_seeds_are_called_in_turn) {
  std::vector seeds{self.address};
  for (int i = 0; i < 20; ++i)
    seeds.push_back(named(std::to_string(i)).address);
  start(seeds);
  const auto called = [&] {
    return std::ranges::count_if(outbounds, [](const auto& message) {
      return std::holds_alternative<ping>(message.payload);
    });
  };
  for (const auto limit = now + 5s; called() == 0 && now < limit;)
    pass(10ms);
  BOOST_TEST(std::cmp_equal(called(), detail::seed_beacons::per_round_max));
  pass(2 * cfg.join_retry_min);
  BOOST_TEST(called() == 20);
}

BOOST_AUTO_TEST_CASE(silent_seeds_leave_connections_for_probes) {
  std::vector seeds{self.address};
  for (int i = 0; i < 100; ++i)
    seeds.push_back(named(std::to_string(i)).address);
  start(seeds);
  pass(10s);
  const auto is_beacon = [](const auto& message) {
    return std::holds_alternative<ping>(message.payload);
  };
  BOOST_TEST(std::ranges::count_if(outbounds, is_beacon) == 24);
}

BOOST_AUTO_TEST_CASE(a_node_asks_the_sender_of_a_beacon_at_once) {
  start({self.address, balancer.address});
  pass(30s);
  beacon_from(stranger);
  BOOST_TEST(sent<join_request>(stranger).size() == 1U);
  BOOST_TEST(sent<ping_ack>(stranger).size() == 1U);
}

BOOST_AUTO_TEST_CASE(a_node_refutes_the_suspicion_in_a_beacon) {
  start();
  add(stranger);
  const auto version = core->table().find(self.id)->rec->version;
  deliver({cfg.cluster_name, stranger, 0, 9},
          ping{{record_of(self, member_status::suspect, version),
                record_of(stranger, member_status::up)}});
  BOOST_TEST(core->table().find(self.id)->rec->version > version);
}

BOOST_AUTO_TEST_CASE(a_voter_leaves_it_to_a_new_cluster_to_join) {
  cfg.in_partition = "majority";
  cfg.bootstrap_expect = 1;
  start();
  pass(1s);
  const envelope head{cfg.cluster_name, stranger, 0, 9};
  const ping beacon{{record_of(stranger, member_status::up)}};
  BOOST_TEST(!call([&](auto& sut) { return sut.receive({head, beacon}, now); }).has_value());
  pass(1s);
  BOOST_TEST(sent<join_request>(stranger).empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
