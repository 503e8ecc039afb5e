// Strangers that take all places, all memory or all descriptors (S1.1.3).

#include <boost/test/unit_test.hpp>

#include <chrono>
#include <cstdint>
#include <ctime>
#include <vector>

#include "tests/support/net/attacked_transport.hpp"
#include "tests/support/net/no_descriptors.hpp"

using namespace caf_gossip;
using namespace caf_gossip::test;
using namespace std::chrono_literals;

BOOST_AUTO_TEST_SUITE(crowds)

BOOST_AUTO_TEST_CASE(a_full_house_makes_room_from_those_that_never_sent_a_frame) {
  auto cfg = patient_config();
  cfg.connections_max = 4;
  attacked_transport node{cfg};
  std::vector<raw_socket> proven;
  for (std::uint64_t i = 1; i <= 3; ++i) {
    proven.push_back(node.connect());
    BOOST_REQUIRE(proven.back().send(good_frame(i)));
    BOOST_REQUIRE(node.got.wait_for_frames(i));
  }
  node.got.frames.clear();
  auto idler = node.connect();
  BOOST_REQUIRE(eventually([&] { return node.transport.stats().connections_open == 4; }));
  auto late = node.connect();
  BOOST_TEST(idler.closed_by_peer());
  BOOST_TEST(node.transport.stats().connections_refused == 1U);
  BOOST_REQUIRE(late.send(good_frame(9)));
  BOOST_REQUIRE(node.got.wait_for_frames(1));
  // Now everybody has proved itself, and a new one has to go.
  auto too_late = node.connect();
  BOOST_TEST(too_late.closed_by_peer());
  BOOST_TEST(node.transport.stats().connections_refused == 2U);
  for (auto& item : proven)
    BOOST_TEST(item.send(good_frame(10)));
  BOOST_REQUIRE(node.got.wait_for_frames(4));
}

BOOST_AUTO_TEST_CASE(one_host_cannot_push_out_the_connections_of_others) {
  auto cfg = patient_config();
  cfg.connections_max = 4;
  attacked_transport node{cfg};
  auto first = raw_socket::connected_from(2, node.at);
  std::vector<raw_socket> crowd;
  for (std::uint64_t i = 0; i < 20; ++i) {
    crowd.push_back(node.connect());
    BOOST_REQUIRE(eventually([&] { return node.transport.stats().connections_accepted == i + 2; }));
  }
  BOOST_TEST(node.transport.stats().connections_refused == 17U);
  BOOST_REQUIRE(first.send(good_frame()));
  BOOST_TEST(node.got.wait_for_frames(1));
}

// Frames can be had by recording them, so a valid one does not earn a place for ever.
BOOST_AUTO_TEST_CASE(an_address_with_very_many_connections_makes_room_for_others) {
  auto cfg = patient_config();
  cfg.connections_max = 16;
  attacked_transport node{cfg};
  std::vector<raw_socket> crowd;
  for (std::uint64_t i = 1; i <= 15; ++i) {
    crowd.push_back(node.connect());
    BOOST_REQUIRE(crowd.back().send(good_frame(i)));
    BOOST_REQUIRE(node.got.wait_for_frames(i));
  }
  node.got.frames.clear();
  auto one_more = node.connect();
  BOOST_REQUIRE(one_more.send(good_frame()));
  BOOST_TEST(one_more.closed_by_peer());
  auto other = raw_socket::connected_from(2, node.at);
  BOOST_TEST(node.transport.stats().connections_refused == 1U, "a stranger pushes out nobody");
  BOOST_REQUIRE(other.send(good_frame()));
  BOOST_TEST(crowd.front().closed_by_peer(), "it has been silent for the longest time");
}

BOOST_AUTO_TEST_CASE(ten_thousand_idle_connections_do_not_stop_the_service) {
  auto cfg = patient_config();
  cfg.connections_max = 256;
  attacked_transport node{cfg};
  auto member = node.connect();
  BOOST_REQUIRE(member.send(good_frame(1)));
  BOOST_REQUIRE(node.got.wait_for_frames(1));
  const auto before = resident_kilobytes();
  constexpr std::uint64_t count = 10'000;
  std::vector<raw_socket> clients;
  for (std::uint64_t i = 1; i <= count; ++i) {
    clients.push_back(node.connect());
    // More than the node has places for stay open; the rest was evicted long before. This only
    // bounds the descriptors of the test.
    if (clients.size() == 700) {
      BOOST_REQUIRE(eventually([&] { return node.transport.stats().connections_accepted > i; }));
      clients.erase(clients.begin(), clients.begin() + 350);
    }
    if (i % 1000 == 0) {
      BOOST_REQUIRE(eventually([&] { return node.transport.stats().connections_accepted > i; }));
      BOOST_TEST(node.transport.stats().connections_open <= 256U);
      BOOST_REQUIRE(member.send(good_frame(i)));
      BOOST_REQUIRE(node.got.wait_for_frames(1 + i / 1000));
    }
  }
  BOOST_TEST(node.transport.stats().connections_refused >= count - 256);
  BOOST_TEST(resident_kilobytes() < before + 50'000);
  node.got.frames.clear();
  node.check_service();
}

// One member has sent a whole frame before, so it keeps its half one.
BOOST_AUTO_TEST_CASE(unfinished_frames_of_all_connections_are_bounded_together) {
  auto cfg = patient_config();
  cfg.partial_bytes_max = std::size_t{4} << 20U;
  attacked_transport node{cfg};
  const auto data = encoded(large_frame_from(stranger, 900'000));
  const auto all_but_one = std::span{data}.first(data.size() - 1);
  auto member = node.connect();
  BOOST_REQUIRE(member.send(good_frame()));
  BOOST_REQUIRE(node.got.wait_for_frames(1));
  BOOST_REQUIRE(member.send(all_but_one));
  constexpr std::uint64_t count = 20;
  std::vector<raw_socket> clients;
  for (std::uint64_t i = 0; i < count; ++i) {
    clients.push_back(node.connect());
    clients.back().send(all_but_one);
  }
  BOOST_TEST(eventually([&] {
    const auto now = node.transport.stats();
    return now.connections_refused >= count - 4 && now.connections_open <= 5;
  }));
  BOOST_REQUIRE(member.send(std::span{data}.last(1)));
  BOOST_REQUIRE(node.got.wait_for_frames(2));
  node.got.frames.clear();
  node.check_service();
}

BOOST_AUTO_TEST_CASE(a_lack_of_descriptors_is_survived_without_spinning) {
  attacked_transport node;
  node.check_service(); // Its thread has begun.
  raw_socket probe{SOCK_STREAM};
  {
    const no_descriptors lack;
    BOOST_REQUIRE(probe.try_connect(node.at.port));
    const auto begin = std::clock();
    BOOST_TEST(!eventually([&] { return !node.got.poll().frames.empty(); }, 300ms));
    BOOST_TEST(static_cast<double>(std::clock() - begin) / CLOCKS_PER_SEC < 0.2);
  }
  BOOST_REQUIRE(probe.send(good_frame(3)));
  BOOST_REQUIRE(node.got.wait_for_frames(1));
}

BOOST_AUTO_TEST_SUITE_END()
