// Peers that send what they should not, over plain sockets. Whatever they do, it is bounded and
// counted, and a good frame is delivered afterwards (S1.1.3).

#include <boost/test/unit_test.hpp>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "tests/support/net/attacked_transport.hpp"
#include "tests/support/net/outdated_frame.hpp"

using namespace caf_gossip;
using namespace caf_gossip::test;
using namespace std::chrono_literals;

namespace {

using wire::decode_error;

// Where the fields of the header stand; docs/internals/wire-format.md.
constexpr std::size_t major_at = 4;
constexpr std::size_t length_at = 8;

wire::bytes with_length(std::uint32_t length) {
  auto result = good_frame();
  for (std::size_t i = 0; i < 4; ++i)
    result[length_at + i] = static_cast<std::uint8_t>(length >> (8 * i));
  return result;
}

wire::bytes with_broken_body() {
  auto result = good_frame();
  result.back() ^= 0xffU;
  return result;
}

wire::bytes with_major_version(std::uint8_t version) {
  auto result = good_frame();
  result[major_at] = version;
  return result;
}

wire::bytes from_other_cluster(std::uint64_t correlation) {
  auto frame = frame_from(stranger, heartbeat{1, {}}, correlation);
  frame.head.cluster = "other";
  return encoded(frame);
}

} // namespace

BOOST_AUTO_TEST_SUITE(hostile_input)

BOOST_AUTO_TEST_CASE(garbage_on_a_stream_closes_it) {
  attacked_transport node;
  auto client = node.connect();
  BOOST_REQUIRE(client.send(wire::bytes(1000, 'x')));
  BOOST_TEST(client.closed_by_peer());
  BOOST_TEST(node.counts(decode_error::wrong_magic));
  node.check_service();
}

BOOST_AUTO_TEST_CASE(a_request_of_another_protocol_closes_the_stream) {
  attacked_transport node;
  auto client = node.connect();
  const std::string text = "GET / HTTP/1.1\r\n\r\n";
  BOOST_REQUIRE(client.send(wire::bytes(text.begin(), text.end())));
  BOOST_TEST(client.closed_by_peer());
  BOOST_TEST(node.counts(decode_error::wrong_magic));
  node.check_service();
}

BOOST_AUTO_TEST_CASE(an_announced_gigabyte_closes_the_stream_and_takes_no_memory) {
  attacked_transport node;
  const auto before = resident_kilobytes();
  for (std::uint64_t i = 1; i <= 20; ++i) {
    auto client = node.connect();
    BOOST_REQUIRE(client.send(with_length(1U << 30U)));
    BOOST_TEST(client.closed_by_peer());
    BOOST_TEST(node.counts(decode_error::too_large, i));
  }
  BOOST_TEST(resident_kilobytes() < before + 100'000);
  node.check_service();
}

BOOST_AUTO_TEST_CASE(frames_in_front_of_garbage_are_delivered) {
  attacked_transport node;
  auto client = node.connect();
  auto data = good_frame(7);
  data.insert(data.end(), {'?', '?', '?', '?'});
  BOOST_REQUIRE(client.send(data));
  BOOST_TEST(client.closed_by_peer());
  BOOST_REQUIRE(node.got.wait_for_frames(1));
  BOOST_TEST(number_in(node.got.frames[0]) == 7U);
}

// The connection goes on: one bad frame says nothing about the next.
BOOST_AUTO_TEST_CASE(a_whole_frame_with_bad_contents_is_skipped) {
  attacked_transport node;
  auto client = node.connect();
  for (std::uint64_t i = 1; i <= 3; ++i) {
    BOOST_REQUIRE(client.send(with_broken_body()));
    BOOST_REQUIRE(client.send(good_frame(i)));
    BOOST_REQUIRE(node.got.wait_for_frames(i));
    BOOST_TEST(node.counts(decode_error::wrong_checksum, i));
  }
  BOOST_TEST(node.transport.stats().connections_accepted == 1U);
  BOOST_TEST(node.transport.stats().connections_open == 1U);
}

BOOST_AUTO_TEST_CASE(a_frame_without_meaning_is_skipped) {
  attacked_transport node;
  auto client = node.connect();
  auto nameless = frame_from(stranger);
  nameless.head.sender.id.clear();
  BOOST_REQUIRE(client.send(encoded(nameless)));
  BOOST_REQUIRE(client.send(good_frame(5)));
  BOOST_REQUIRE(node.got.wait_for_frames(1));
  BOOST_TEST(number_in(node.got.frames[0]) == 5U);
  BOOST_TEST(node.errors(decode_error::invalid) == 1U);
}

BOOST_AUTO_TEST_CASE(a_connection_that_ends_within_a_frame_is_counted) {
  attacked_transport node;
  {
    auto client = node.connect();
    const auto data = good_frame();
    BOOST_REQUIRE(client.send(std::span{data}.first(data.size() / 2)));
  }
  BOOST_TEST(node.counts(decode_error::truncated));
  BOOST_TEST(eventually([&] { return node.transport.stats().connections_open == 0; }));
  node.check_service();
}

BOOST_AUTO_TEST_CASE(half_a_frame_and_silence_is_closed_after_the_frame_timeout) {
  auto cfg = patient_config();
  cfg.frame_timeout = 200ms;
  attacked_transport node{cfg};
  // It has proved itself before, so it is only the half frame that it is closed for.
  auto client = node.connect_and_deliver(1);
  const auto timeouts = node.transport.stats().connections_timed_out;
  node.got.frames.clear();
  const auto data = good_frame();
  const auto begin = std::chrono::steady_clock::now();
  BOOST_REQUIRE(client.send(std::span{data}.first(30)));
  BOOST_TEST(client.closed_by_peer());
  BOOST_TEST(std::chrono::steady_clock::now() - begin >= 200ms);
  BOOST_TEST(
      eventually([&] { return node.transport.stats().connections_timed_out == timeouts + 1; }));
  BOOST_TEST(node.errors(decode_error::truncated) == 1U);
  node.check_service();
}

BOOST_AUTO_TEST_CASE(a_frame_that_trickles_in_is_closed_after_the_frame_timeout) {
  auto cfg = patient_config();
  cfg.frame_timeout = 200ms;
  attacked_transport node{cfg};
  auto client = node.connect();
  const auto data = encoded(large_frame_from(stranger, 100'000));
  std::size_t sent = 0;
  BOOST_TEST(eventually([&] {
    if (sent == data.size())
      return true;
    return !client.send(std::span{data}.subspan(sent++, 1));
  }));
  BOOST_TEST(sent < data.size());
  BOOST_TEST(eventually([&] { return node.transport.stats().connections_timed_out == 1; }));
  node.check_service();
}

BOOST_AUTO_TEST_CASE(a_connection_without_any_frame_is_closed_after_the_frame_timeout) {
  auto cfg = patient_config();
  cfg.frame_timeout = 200ms;
  attacked_transport node{cfg};
  auto client = node.connect();
  BOOST_TEST(client.closed_by_peer());
  BOOST_TEST(eventually([&] { return node.transport.stats().connections_timed_out == 1; }));
}

BOOST_AUTO_TEST_CASE(bad_datagrams_are_counted_by_cause) {
  attacked_transport node;
  auto client = raw_socket::datagram();
  const auto data = good_frame();
  client.send_to(wire::bytes(100, 'x'), node.at);
  client.send_to(std::span{data}.first(data.size() - 1), node.at);
  client.send_to(with_length(1U << 30U), node.at);
  client.send_to(with_broken_body(), node.at);
  client.send_to({}, node.at);
  BOOST_TEST(node.counts(decode_error::wrong_magic, 1));
  BOOST_TEST(node.counts(decode_error::truncated, 2));
  BOOST_TEST(node.counts(decode_error::too_large, 1));
  BOOST_TEST(node.counts(decode_error::wrong_checksum, 1));
  node.check_service();
}

BOOST_AUTO_TEST_CASE(another_cluster_is_told_so_on_the_same_connection) {
  attacked_transport node;
  auto client = node.connect();
  BOOST_REQUIRE(client.send(from_other_cluster(17)));
  const auto answer = client.receive_frame();
  BOOST_TEST(answer.head.correlation == 17U);
  BOOST_TEST(answer.head.cluster == "caf-gossip");
  BOOST_TEST(answer.head.sender.address == node.at);
  BOOST_TEST(std::get<wire::reject>(answer.body).reason == errc::wrong_cluster);
  BOOST_TEST(node.transport.stats().wrong_cluster == 1U);
  node.check_service();
}

BOOST_AUTO_TEST_CASE(a_flood_of_another_cluster_is_answered_a_few_times) {
  auto cfg = patient_config();
  cfg.rejects_per_second_max = 3;
  attacked_transport node{cfg};
  auto client = node.connect();
  const stopwatch watch;
  for (std::uint64_t i = 1; i <= 300; ++i)
    BOOST_REQUIRE(client.send(from_other_cluster(i)));
  BOOST_TEST(eventually([&] { return node.transport.stats().wrong_cluster == 300; }));
  const auto answered = node.transport.stats().rejects_sent;
  BOOST_TEST(answered >= 3U);
  BOOST_TEST(answered <= 3 * static_cast<std::uint64_t>(watch.elapsed() / 1s + 2));
  node.check_service();
}

BOOST_AUTO_TEST_CASE(a_newer_protocol_is_told_so_before_the_connection_is_closed) {
  attacked_transport node;
  auto client = node.connect();
  BOOST_REQUIRE(client.send(with_major_version(9)));
  const auto answer = client.receive_frame();
  BOOST_TEST(std::get<wire::reject>(answer.body).reason == errc::wrong_protocol);
  BOOST_TEST(client.closed_by_peer());
  BOOST_TEST(node.counts(decode_error::wrong_version));
  auto datagrams = raw_socket::datagram();
  datagrams.send_to(with_major_version(9), node.at);
  BOOST_TEST(node.counts(decode_error::wrong_version, 2));
  BOOST_TEST(node.transport.stats().rejects_sent == 1U, "a datagram is not answered");
  node.check_service();
}

BOOST_AUTO_TEST_CASE(an_outdated_node_gets_a_reason_instead_of_the_member_list) {
  attacked_transport node;
  auto client = node.connect();
  BOOST_REQUIRE(client.send(outdated_frame(frame_from(stranger, roster_request{}, 17))));
  const auto answer = client.receive_frame();
  BOOST_TEST(answer.head.correlation == 17U);
  const auto& refusal = std::get<wire::reject>(answer.body);
  BOOST_TEST(refusal.reason == errc::wrong_protocol);
  BOOST_TEST(refusal.text.find("0.7.0 or older") != std::string::npos, refusal.text);
  BOOST_TEST(node.transport.poll().empty());
}

BOOST_AUTO_TEST_CASE(the_other_frames_of_an_outdated_node_arrive_with_a_mark) {
  attacked_transport node;
  auto client = node.connect();
  BOOST_REQUIRE(client.send(outdated_frame(frame_from(stranger))));
  collector got{node.transport};
  BOOST_REQUIRE(got.wait_for_frames(1));
  BOOST_TEST(got.frames[0].head.is_outdated);
}

BOOST_AUTO_TEST_CASE(rejects_are_never_answered) {
  attacked_transport node;
  auto client = node.connect();
  auto frame = frame_from(stranger);
  frame.head.cluster = "other";
  frame.head.correlation = 5;
  frame.body = wire::reject{errc::wrong_cluster, "no"};
  BOOST_REQUIRE(client.send(encoded(frame)));
  BOOST_TEST(eventually([&] { return node.transport.stats().wrong_cluster == 1; }));
  BOOST_TEST(node.transport.stats().rejects_sent == 0U);
  BOOST_TEST(node.transport.poll().empty());
}

BOOST_AUTO_TEST_SUITE_END()
