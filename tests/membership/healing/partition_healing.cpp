#include "caf_gossip/membership/healing/partition_healing.hpp"

#include <algorithm>
#include <cstdint>

#include <boost/test/unit_test.hpp>

#include "simulator/simulator.hpp"
#include "tests/support/membership/coordinator_fixture.hpp"
#include "tests/support/membership/protocol_fixture.hpp"

namespace caf_gossip::test {

using enum member_status;
using reaction = caf_gossip::partition_healing::reaction;

namespace {

struct fixture : protocol_fixture {
  caf_gossip::partition_healing sut{node};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(partition_healing, fixture)

BOOST_AUTO_TEST_CASE(pings_dead_members_and_tells_them_so) {
  add("a", dead);
  sut.start();
  for (int i = 0; i < 10; ++i) {
    node.now = sut.next_deadline();
    sut.tick();
  }
  BOOST_REQUIRE(!sent<ping>().empty());
  const auto message = sent<ping>()[0];
  BOOST_TEST(message.target == record_of("a").address);
  BOOST_TEST(std::get<ping>(message.payload).updates[0]->status == dead);
}

BOOST_AUTO_TEST_CASE(pings_over_few_connections_that_close_by_themselves) {
  node.cfg.gossip_request_timeout = 1h;
  add("a", dead);
  sut.start();
  const auto pings_after = [&](int intervals) {
    for (int i = 0; i < intervals; ++i) {
      node.now = sut.next_deadline();
      sut.tick();
    }
    return sent<ping>();
  };
  const auto pings = pings_after(50);
  BOOST_REQUIRE(pings.size() == caf_gossip::partition_healing::pings_max);
  for (const auto& message : pings)
    BOOST_TEST((message.via == channel::new_stream && message.expects_reply));
  BOOST_TEST(sut.failed(pings[0].head.correlation));
  BOOST_TEST(!sut.failed(pings[0].head.correlation));
  BOOST_TEST(pings_after(10).size() == pings.size() + 1);
}

BOOST_FIXTURE_TEST_CASE(a_dead_member_gets_its_tombstone_as_the_response, probing_fixture) {
  down(subject);
  pass(1s);
  forget();
  (void)receive(subject, ping{}, 77);
  BOOST_REQUIRE(sent<delta>(subject).size() == 1U);
  BOOST_TEST(outbounds.back().head.correlation == 77U, "over the request's connection");
}

BOOST_FIXTURE_TEST_CASE(a_failed_ping_to_a_dead_member_is_no_event, probing_fixture) {
  for (const auto& peer : peers)
    down(peer);
  forget();
  pass(cfg.reconnect_interval);
  BOOST_REQUIRE(std::ranges::count(outbounds, channel::new_stream, &membership_outbound::via) > 0);
  for (const auto& peer : peers)
    fail_stream(peer, errc::unreachable);
  BOOST_TEST(told<gossip_send_failed>().empty());
}

BOOST_AUTO_TEST_CASE(without_udp_a_paused_member_dies_and_returns) {
  for (const std::uint32_t count : {3U, 4U, 7U}) {
    simulator world{count};
    world.network.passing_datagram_bytes_max = 0;
    while (world.size() < count)
      world.add();
    for (std::uint32_t number = 0; number < count; ++number)
      world.start(number, {0});
    world.run_for(20s);
    world.pause(count - 1, 30s);
    world.run_for(30s);
    BOOST_TEST(world.node(0).membership->table().active_count() == count - 1);
    BOOST_TEST(world.run_until([&] { return world.converged(); }, 15s), count << " nodes");
  }
}

BOOST_AUTO_TEST_CASE(tells_a_member_at_once_that_it_was_declared_dead) {
  add("a", dead);
  const auto& gone = *node.members.table().find("a");
  sut.tell(gone);
  BOOST_TEST(sent<ping>().size() == 1U);
  forget();
  node.life = life::client{};
  sut.tell(gone);
  BOOST_TEST(sent<ping>().empty(), "a client is no member that one could join through");
}

BOOST_AUTO_TEST_CASE(the_smaller_side_gives_way) {
  add("a", dead);
  add("b", dead);
  BOOST_TEST(sut.reaction_to(head_of("a"), record_of("self", dead)) == reaction::give_way);
  add("c");
  add("d");
  BOOST_TEST(sut.reaction_to(head_of("a"), record_of("self", dead)) == reaction::none);
}

BOOST_AUTO_TEST_CASE(joins_through_a_stranger_whose_cluster_knew_this_node) {
  BOOST_TEST(sut.reaction_to(head_of("x"), record_of("self", dead)) == reaction::join_sender);
  BOOST_TEST(sut.reaction_to(head_of("x"), record_of("self", up, 99)) == reaction::join_sender);
  auto other = record_of("self", dead, 101);
  BOOST_TEST(sut.reaction_to(head_of("x"), other) == reaction::join_sender, "an earlier run here");
  other.address = {"elsewhere", 1};
  BOOST_TEST(sut.reaction_to(head_of("x"), other) == reaction::none);
}

BOOST_FIXTURE_TEST_CASE(one_of_the_dead_is_tried_again_in_each_interval, probing_fixture) {
  const auto& alive = observers[0];
  for (const auto& peer : peers)
    if (peer != subject && peer != alive)
      down(peer);
  const auto pings_to_the_dead = [&] {
    std::size_t count = 0;
    for (const auto& peer : peers)
      count += peer == subject || peer == alive ? 0 : sent<ping>(peer).size();
    return count;
  };
  forget();
  for (int i = 1; i <= 10; ++i) {
    for (auto end = now + cfg.reconnect_interval; now < end;) {
      pass(500ms);
      (void)hear(alive);
      (void)hear(subject);
    }
    BOOST_TEST(pings_to_the_dead() == static_cast<std::size_t>(i));
  }
}

BOOST_FIXTURE_TEST_CASE(whose_place_is_taken_is_not_tried_again, probing_fixture) {
  cfg.quarantine_ttl = 0ms;
  begin();
  down(subject);
  auto successor = named("successor", 200);
  successor.address = subject.address;
  add(successor);
  (void)call([&](auto& sut) { return sut.leave(observers[0].address, now); });
  forget();
  for (const auto end = now + 3 * cfg.reconnect_interval; now < end;) {
    live(500ms);
    (void)hear(successor);
  }
  for (const auto& message : outbounds)
    BOOST_TEST(!(message.head.receiver_incarnation == subject.incarnation
                 && message.target == subject.address));
  BOOST_TEST(sent<ping>(observers[0]).empty()); // who has left is not dead
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
