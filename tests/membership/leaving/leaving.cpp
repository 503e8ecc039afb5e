#include "caf_gossip/membership/leaving/leaving.hpp"

#include <boost/test/unit_test.hpp>

#include "tests/support/membership/coordinator_fixture.hpp"
#include "tests/support/membership/protocol_fixture.hpp"

namespace caf_gossip::test {

namespace {

struct fixture : protocol_fixture {
  caf_gossip::leaving sut{node, updates};

  fixture() {
    for (const auto* id : {"a", "b"})
      add(id);
    forget();
  }

  void acknowledge(const std::string& id) {
    sut.acknowledged(head_of(id, sent<ping>().at(0).head.correlation));
  }
};

struct whole_node : coordinator_fixture {
  std::vector<member_ref> peers;

  void with_peers(int count) {
    start();
    for (int i = 0; i < count; ++i) {
      peers.push_back(named("p" + std::to_string(i)));
      add(peers.back());
    }
    pass(200ms);
    forget();
  }

  void leave() {
    (void)call([&](auto& sut) { return sut.leave_cluster(now); });
    if (!outbounds.empty())
      announcement = outbounds.back().head.correlation;
  }

  /// The number of the pings that carry the announcement.
  std::uint64_t announcement = 0;

  void acknowledge(const member_ref& who, std::uint64_t number) {
    (void)receive(who, ping_ack{1}, number);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(leaving, fixture)

BOOST_AUTO_TEST_CASE(announces_until_enough_members_have_acknowledged_it) {
  sut.begin({});
  BOOST_TEST(status("self") == member_status::leaving);
  BOOST_TEST(sent<ping>().size() == 2U);
  acknowledge("a");
  BOOST_TEST(node.outcome.replies.empty());
  node.now = sut.next_deadline();
  sut.tick();
  BOOST_TEST(sent<ping>().size() == 3U, "only those that have not answered are asked again");
  acknowledge("b");
  BOOST_REQUIRE(node.outcome.replies.size() == 1U);
  BOOST_TEST(node.outcome.replies[0] == (leave_finished{2, 2}));
}

BOOST_AUTO_TEST_CASE(does_not_wait_for_members_that_cannot_be_reached) {
  sut.begin({});
  acknowledge("a");
  sut.unreachable(record_of("b").address);
  BOOST_TEST(node.outcome.replies.size() == 1U);
}

BOOST_AUTO_TEST_CASE(gives_up_after_the_leave_timeout) {
  sut.begin({});
  node.now += node.cfg.leave_timeout;
  sut.tick();
  BOOST_REQUIRE(node.outcome.replies.size() == 1U);
  BOOST_TEST(node.outcome.replies[0] == (leave_finished{0, 2}));
}

BOOST_AUTO_TEST_CASE(removes_another_leaving_member_after_the_leaving_timeout) {
  node.members.apply(record_of("a", member_status::leaving), cause{}, {});
  sut.changed(changes.back());
  sut.remove_due();
  BOOST_TEST(status("a") == member_status::leaving);
  node.now = sut.next_deadline();
  sut.remove_due();
  BOOST_TEST(status("a") == member_status::removed);
}

BOOST_FIXTURE_TEST_CASE(alone_the_leave_is_answered_at_once, whole_node) {
  with_peers(0);
  leave();
  BOOST_REQUIRE(replies.size() == 1U);
  BOOST_TEST(replies[0].asked == 0U);
  BOOST_TEST(status(self) == std::optional{member_status::leaving});
}

BOOST_FIXTURE_TEST_CASE(a_very_large_cluster_notifies_only_the_observers, whole_node) {
  with_peers(513);
  leave();
  BOOST_TEST(outbounds.size() == 6U + 4U);
}

BOOST_FIXTURE_TEST_CASE(enough_acknowledgements_end_the_wait, whole_node) {
  with_peers(8);
  leave();
  const auto notified = std::erase_if(outbounds, [](const auto& message) {
    return std::holds_alternative<delta>(message.payload);
  });
  BOOST_TEST(notified == 8U);
  BOOST_TEST(outbounds.size() == 6U); // twice the fan-out
  BOOST_TEST(replies.empty());
  std::vector<authority> asked;
  for (const auto& message : outbounds) {
    asked.push_back(message.target);
    BOOST_REQUIRE(std::holds_alternative<ping>(message.payload));
    BOOST_TEST(std::get<ping>(message.payload).updates.front()->status == member_status::leaving);
    BOOST_TEST(message.via == channel::stream);
  }
  for (std::size_t i = 0; i < 3; ++i) {
    BOOST_TEST(replies.empty());
    for (const auto& peer : peers)
      if (peer.address == asked[i])
        acknowledge(peer, announcement);
  }
  BOOST_REQUIRE(replies.size() == 1U);
  BOOST_TEST(replies[0].acknowledged == 3U);
  BOOST_TEST(replies[0].asked == 6U);
  pass(10s);
  BOOST_TEST(replies.size() == 1U);
}

BOOST_FIXTURE_TEST_CASE(without_acknowledgements_it_is_repeated_until_the_deadline, whole_node) {
  with_peers(2);
  leave();
  pass(cfg.leave_timeout - 1ns);
  BOOST_TEST(replies.empty());
  BOOST_TEST(sent<ping>(peers[0]).size() >= 20U);
  pass(1ns);
  BOOST_REQUIRE(replies.size() == 1U);
  BOOST_TEST(replies[0].acknowledged == 0U);
}

BOOST_FIXTURE_TEST_CASE(an_answer_to_another_ping_acknowledges_nothing, whole_node) {
  with_peers(2);
  leave();
  for (const auto& peer : peers)
    acknowledge(peer, announcement + 1);
  BOOST_TEST(replies.empty());
  for (const auto& peer : peers) {
    acknowledge(peer, announcement);
    acknowledge(peer, announcement); // twice is once
  }
  BOOST_REQUIRE(replies.size() == 1U);
  BOOST_TEST(replies[0].acknowledged == 2U);
}

BOOST_FIXTURE_TEST_CASE(leaving_again_is_answered_again, whole_node) {
  with_peers(0);
  leave();
  leave();
  BOOST_TEST(replies.size() == 2U);
  BOOST_TEST(told<member_status_changed>().size() == 1U);
}

BOOST_FIXTURE_TEST_CASE(who_leaves_sends_no_heartbeats_and_suspects_nobody, whole_node) {
  cfg.detector_timeout = 1s;
  with_peers(3);
  leave();
  forget();
  pass(30s);
  for (const auto& peer : peers)
    BOOST_TEST(sent<heartbeat>(peer).empty());
  for (const auto& event : told<member_status_changed>())
    BOOST_TEST(event.to != member_status::suspect);
}

BOOST_FIXTURE_TEST_CASE(who_is_asked_to_leave_by_another_member_does, whole_node) {
  with_peers(1);
  (void)tell(peers[0], record_of(self, member_status::leaving, 9));
  BOOST_TEST(status(self) == std::optional{member_status::leaving});
}

BOOST_FIXTURE_TEST_CASE(a_node_declared_dead_that_leaves_does_not_come_back, whole_node) {
  with_peers(2);
  (void)tell(peers[0], record_of(self, member_status::dead, 9));
  BOOST_REQUIRE(told<self_declared_dead>().size() == 1U);
  BOOST_TEST(told<self_declared_dead>()[0].returns_at.has_value());
  leave();
  BOOST_TEST(replies.size() == 1U);
  pass(1min);
  BOOST_TEST(core->self().incarnation == self.incarnation);
  BOOST_TEST(told<transition_refused>().empty());
}

BOOST_FIXTURE_TEST_CASE(who_leaves_before_it_is_admitted_tells_the_seeds, whole_node) {
  const auto seed = named("seed");
  start({seed.address});
  forget();
  leave();
  BOOST_REQUIRE(sent<delta>(seed).size() == 1U);
  BOOST_TEST(sent<delta>(seed)[0].records[0]->status == member_status::leaving);
  BOOST_TEST(replies.size() == 1U);
  forget();
  pass(1min);
  BOOST_TEST(sent<join_request>(seed).empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
