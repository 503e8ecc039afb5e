// What every transport promises, run against all of them (S4.12).

#include <sys/resource.h>

#include <boost/test/unit_test.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <ctime>
#include <future>

#include "tests/support/net/worlds.hpp"

using namespace caf_gossip;
using namespace caf_gossip::test;
using namespace std::chrono_literals;

namespace {

/// CPU time of this process or thread.
std::chrono::microseconds cpu_time(clockid_t of) {
  timespec now{};
  clock_gettime(of, &now);
  return std::chrono::duration_cast<std::chrono::microseconds>(
      std::chrono::seconds{now.tv_sec} + std::chrono::nanoseconds{now.tv_nsec});
}

} // namespace

BOOST_AUTO_TEST_SUITE(conformance)

// S1.1.1, S1.1.3
BOOST_AUTO_TEST_CASE_TEMPLATE(delivers_a_delta_to_its_target_and_nobody_else, World, worlds) {
  three_nodes<World> nodes;
  const auto sent = delta_of_all_statuses();
  BOOST_REQUIRE(nodes.a->send(to(nodes.at_b, frame_from(nodes.at_a, sent))));
  std::vector<std::pair<authority, delta>> got;
  BOOST_REQUIRE(nodes.world.until([&] {
    for (auto& item : nodes.b->poll_deltas())
      got.push_back(std::move(item));
    return !got.empty();
  }));
  BOOST_TEST(got.size() == 1U);
  BOOST_TEST(got[0].first == nodes.at_a);
  BOOST_TEST(got[0].second == sent);
  BOOST_TEST(got[0].second.records.size() == all_statuses.size());
  BOOST_TEST(nodes.b->poll_deltas().empty());
  BOOST_TEST(nodes.c->poll().empty());
  BOOST_TEST(nodes.c->stats().frames_received == 0U);
}

// S1.1.3
BOOST_AUTO_TEST_CASE_TEMPLATE(names_the_sender_as_it_advertises_itself, World, worlds) {
  three_nodes<World> nodes;
  const authority advertised{"node-a.example.org", 4711};
  for (const auto via : {channel::datagram, channel::stream}) {
    const auto sent = frame_from(advertised, delta_of_all_statuses());
    BOOST_REQUIRE(nodes.a->send(to(nodes.at_b, sent, via)));
    collector got{*nodes.b};
    BOOST_REQUIRE(got.wait_for_frames(1));
    BOOST_TEST(got.frames.front() == sent);
  }
}

// S1.1.3
BOOST_AUTO_TEST_CASE_TEMPLATE(keeps_the_order_of_each_sender, World, worlds) {
  three_nodes<World> nodes;
  constexpr std::uint64_t count = 200;
  for (std::uint64_t i = 1; i <= count; ++i) {
    BOOST_REQUIRE(nodes.a->send(to(nodes.at_c, frame_from(nodes.at_a, heartbeat{i, {}}))));
    BOOST_REQUIRE(nodes.b->send(to(nodes.at_c, frame_from(nodes.at_b, heartbeat{i, {}}))));
  }
  collector got{*nodes.c};
  BOOST_REQUIRE(got.wait_for_frames(2 * count));
  for (const auto& sender : {nodes.at_a, nodes.at_b}) {
    std::uint64_t next = 1;
    for (const auto& frame : got.frames)
      if (frame.head.sender.address == sender)
        BOOST_TEST(number_in(frame) == next++);
    BOOST_TEST(next == count + 1);
  }
}

// S1.1.2
BOOST_AUTO_TEST_CASE_TEMPLATE(refuses_at_once_what_cannot_be_sent, World, worlds) {
  World world;
  auto cfg = patient_config();
  cfg.frame_bytes_max = 4096;
  const auto node = world.make(cfg);
  const auto refused = [&](const net::outbound& what, const std::string& reason) {
    const auto before = node->stats().sends_refused;
    const auto result = node->send(what);
    BOOST_REQUIRE(!result);
    BOOST_TEST(result.error().code == errc::send_failed);
    BOOST_TEST(result.error().text.find(reason) != std::string::npos, result.error().text);
    BOOST_TEST(node->stats().sends_refused == before + 1);
  };
  refused(to({"127.0.0.1", 4711}, frame_from({"127.0.0.1", 1})), "not started");
  const auto self = node->start(any_port).value();
  refused(to({"", 4711}, frame_from(self)), "host");
  refused(to({"not a host", 4711}, frame_from(self)), "not a host");
  refused(to({"127.0.0.1", 0}, frame_from(self)), "port");
  refused(to(self, large_frame_from(self, 4096)), "4096");
  refused(request_to(self, frame_from(self)), "correlation");
  node->stop();
  refused(to(self, frame_from(self)), "not started");
}

// S1.1.2
BOOST_AUTO_TEST_CASE_TEMPLATE(refuses_without_blocking_when_the_queue_is_full, World, worlds) {
  World world;
  auto cfg = patient_config();
  cfg.outbound_frames_per_peer_max = 32;
  const auto node = world.make(cfg);
  const auto self = node->start(any_port).value();
  const auto target = world.stalled();
  const auto frame = large_frame_from(self, 200'000);
  expected<void> result;
  for (int i = 0; i < 1000 && result; ++i) {
    stopwatch watch;
    result = node->send(to(target, frame));
    BOOST_TEST(watch.is_within(100ms));
  }
  BOOST_REQUIRE(!result);
  BOOST_TEST(result.error().code == errc::limit_reached);
  BOOST_TEST(result.error().text.find("32") != std::string::npos, result.error().text);
  BOOST_TEST(result.error().text.find(to_string(target)) != std::string::npos);
  BOOST_TEST(!node->flush(1ms));
  // Others are not affected.
  const auto other = world.make();
  const auto at_other = other->start(any_port).value();
  BOOST_TEST(node->send(to(at_other, frame_from(self))).has_value());
  collector got{*other};
  BOOST_TEST(got.wait_for_frames(1));
}

// S1.1.2
BOOST_AUTO_TEST_CASE_TEMPLATE(reports_every_frame_that_could_not_be_delivered, World, worlds) {
  three_nodes<World> nodes;
  const auto target = nodes.world.unbound();
  for (std::uint64_t i = 1; i <= 10; ++i)
    BOOST_REQUIRE(nodes.a->send(to(target, frame_from(nodes.at_a, heartbeat{i, {}}, i))));
  collector got{*nodes.a};
  BOOST_REQUIRE(got.wait_for_failures(10));
  for (std::uint64_t i = 1; i <= 10; ++i) {
    const auto& failed = got.failures[i - 1];
    BOOST_TEST(failed.target == target);
    BOOST_TEST(failed.correlation == i);
    BOOST_TEST(failed.reason.code == errc::send_failed);
    BOOST_TEST(failed.reason.text.find(to_string(target)) != std::string::npos);
  }
  BOOST_TEST(got.poll().failures.size() == 10U);
  BOOST_TEST(nodes.a->stats().deliveries_failed == 10U);
  BOOST_TEST(nodes.a->flush(patience));
}

// Names of clusters are checked on both ways; a joiner learns why it is refused.
BOOST_AUTO_TEST_CASE_TEMPLATE(refuses_other_clusters_and_tells_them_why, World, worlds) {
  World world;
  auto cfg = patient_config();
  cfg.cluster_name = "other";
  const auto a = world.make();
  const auto b = world.make(cfg);
  const auto at_a = a->start(any_port).value();
  const auto at_b = b->start(any_port).value();
  BOOST_REQUIRE(a->send(request_to(at_b, frame_from(at_a, heartbeat{1, {}}, 5))));
  collector got{*a};
  BOOST_REQUIRE(got.wait_for_frames(1));
  BOOST_TEST(got.failures.empty());
  BOOST_TEST(got.frames[0].head.cluster == "other");
  BOOST_TEST(got.frames[0].head.correlation == 5U);
  const auto* reject = std::get_if<wire::reject>(&got.frames[0].body);
  BOOST_REQUIRE(reject != nullptr);
  BOOST_TEST(reject->reason == errc::wrong_cluster);
  BOOST_TEST(reject->text.find("other") != std::string::npos);
  // The address of a datagram may be made up.
  BOOST_REQUIRE(a->send(to(at_b, frame_from(at_a), channel::datagram)));
  BOOST_REQUIRE(world.until([&] { return b->stats().wrong_cluster == 2; }));
  BOOST_TEST(b->stats().rejects_sent == 1U);
  BOOST_TEST(b->poll().empty());
}

BOOST_AUTO_TEST_CASE_TEMPLATE(sends_few_refusals_and_never_answers_one, World, worlds) {
  World world;
  auto cfg = patient_config();
  cfg.cluster_name = "other";
  cfg.rejects_per_second_max = 2;
  const auto a = world.make();
  const auto b = world.make(cfg);
  const auto at_a = a->start(any_port).value();
  const auto at_b = b->start(any_port).value();
  const auto begin = world.now();
  for (int i = 0; i < 100; ++i)
    BOOST_REQUIRE(a->send(to(at_b, frame_from(at_a))));
  BOOST_REQUIRE(world.until([&] { return b->stats().wrong_cluster == 100; }));
  // They answer no request of ours, so they are counted and go no further.
  BOOST_REQUIRE(world.until([&] { return a->stats().wrong_cluster >= b->stats().rejects_sent; }));
  BOOST_TEST(b->stats().rejects_sent >= 1U);
  const auto windows = static_cast<std::uint64_t>((world.now() - begin) / 1s + 2);
  BOOST_TEST(b->stats().rejects_sent <= 2 * windows);
  BOOST_TEST(a->stats().rejects_sent == 0U);
  BOOST_TEST(a->poll().empty());
}

// S1.2.4
BOOST_AUTO_TEST_CASE_TEMPLATE(tells_why_it_cannot_start, World, worlds) {
  three_nodes<World> nodes;
  const auto twice = nodes.a->start(any_port);
  BOOST_REQUIRE(!twice);
  BOOST_TEST(twice.error().code == errc::already_started);
  const auto other = nodes.world.make();
  const auto taken = other->start(nodes.at_b);
  BOOST_REQUIRE(!taken);
  BOOST_TEST(taken.error().code == errc::network_error);
  BOOST_TEST(taken.error().text.find(to_string(nodes.at_b)) != std::string::npos);
  // Nothing was left behind: it starts elsewhere, and there again when the port is free.
  BOOST_TEST(other->start(any_port).has_value());
  other->stop();
  nodes.b->stop();
  const auto again = other->start(nodes.at_b);
  BOOST_REQUIRE(again);
  BOOST_REQUIRE(nodes.a->send(to(*again, frame_from(nodes.at_a))));
  collector got{*other};
  BOOST_TEST(got.wait_for_frames(1));
}

BOOST_AUTO_TEST_CASE_TEMPLATE(works_again_after_a_stop, World, worlds) {
  three_nodes<World> nodes;
  for (int i = 0; i < 3; ++i) {
    nodes.b->stop();
    nodes.b->stop();
    nodes.at_b = nodes.b->start(any_port).value();
    BOOST_REQUIRE(nodes.a->send(to(nodes.at_b, frame_from(nodes.at_a))));
    collector got{*nodes.b};
    BOOST_REQUIRE(got.wait_for_frames(1));
  }
}

// -- how the receiving side takes what has arrived ------------------------------------------------

// S1.1.4: between two events no thread of the transport does anything.
BOOST_AUTO_TEST_CASE(does_not_spin_while_nothing_happens) {
  // The cost of the one request is fixed, but that of spinning grows with the timeout.
  with_sufficient_timeout(300ms, [](std::chrono::milliseconds timeout) {
    asio_world world;
    auto cfg = patient_config();
    cfg.request_timeout = timeout;
    const auto node = world.make(cfg);
    std::promise<void> timed_out;
    node->on_arrival(net::inbox::membership, [&] { timed_out.set_value(); });
    const auto self = node->start(any_port).value();
    const auto busy = cpu_time(CLOCK_PROCESS_CPUTIME_ID);
    BOOST_REQUIRE(node->send(request_to(world.silent(), frame_from(self, heartbeat{1, {}}, 1))));
    timed_out.get_future().wait();
    return cpu_time(CLOCK_PROCESS_CPUTIME_ID) - busy < timeout / 10;
  });
}

// S1.1.4: a call that waits, for however short a time, gives up the processor.
BOOST_AUTO_TEST_CASE_TEMPLATE(never_blocks_when_it_polls_an_empty_queue, World, worlds) {
  three_nodes<World> nodes;
  const auto waits = [] {
    rusage usage{};
    getrusage(RUSAGE_THREAD, &usage);
    return usage.ru_nvcsw;
  };
  const auto waited = waits();
  const auto busy = cpu_time(CLOCK_THREAD_CPUTIME_ID);
  for (int i = 0; i < 1000; ++i)
    BOOST_REQUIRE(nodes.b->poll_deltas().empty());
  BOOST_TEST(waits() - waited < 10);
  BOOST_TEST((cpu_time(CLOCK_THREAD_CPUTIME_ID) - busy).count() < 100'000);
}

// S1.1.4
BOOST_AUTO_TEST_CASE_TEMPLATE(polls_empty_as_often_as_one_likes, World, worlds) {
  three_nodes<World> nodes;
  const auto all_empty = [&] {
    int found = 0;
    for (int i = 0; i < 1000; ++i)
      found += nodes.b->poll_deltas().empty() && nodes.b->poll().empty() ? 0 : 1;
    return found == 0;
  };
  const auto before = nodes.b->stats();
  BOOST_TEST(all_empty());
  BOOST_TEST(nodes.b->stats() == before);
  BOOST_REQUIRE(nodes.a->send(to(nodes.at_b, frame_from(nodes.at_a))));
  collector got{*nodes.b};
  BOOST_REQUIRE(got.wait_for_frames(1));
  BOOST_TEST(all_empty());
  nodes.b->stop();
  BOOST_TEST(all_empty());
}

BOOST_AUTO_TEST_CASE_TEMPLATE(keeps_everything_else_for_poll_when_deltas_are_polled, World,
                              worlds) {
  three_nodes<World> nodes;
  BOOST_REQUIRE(nodes.a->send(to(nodes.at_b, frame_from(nodes.at_a, heartbeat{1, {}}))));
  BOOST_REQUIRE(nodes.a->send(to(nodes.at_b, frame_from(nodes.at_a, delta_of_all_statuses()))));
  BOOST_REQUIRE(nodes.a->send(to(nodes.at_b, frame_from(nodes.at_a, heartbeat{2, {}}))));
  BOOST_REQUIRE(nodes.world.until([&] { return nodes.b->stats().frames_received == 3; }));
  BOOST_REQUIRE(nodes.world.until([&] { return !nodes.b->poll_deltas().empty(); }));
  collector got{*nodes.b};
  BOOST_REQUIRE(got.wait_for_frames(2));
  BOOST_TEST(number_in(got.frames[0]) == 1U);
  BOOST_TEST(number_in(got.frames[1]) == 2U);
}

BOOST_AUTO_TEST_CASE_TEMPLATE(drops_the_newest_and_counts_when_nobody_polls, World, worlds) {
  World world;
  auto cfg = patient_config();
  cfg.inbound_frames_max = 10;
  const auto a = world.make();
  const auto b = world.make(cfg);
  const auto at_a = a->start(any_port).value();
  const auto at_b = b->start(any_port).value();
  for (std::uint64_t i = 1; i <= 25; ++i)
    BOOST_REQUIRE(a->send(to(at_b, frame_from(at_a, heartbeat{i, {}}))));
  BOOST_REQUIRE(world.until([&] { return b->stats().inbound_dropped == 15; }));
  collector got{*b};
  BOOST_REQUIRE(got.wait_for_frames(10));
  BOOST_TEST(got.frames.size() == 10U);
  BOOST_TEST(number_in(got.frames.front()) == 1U);
  BOOST_TEST(number_in(got.frames.back()) == 10U);
  BOOST_TEST(got.dropped == std::vector<std::size_t>{15}, "and tells whoever polls, once");
  BOOST_TEST(got.poll().dropped.size() == 1U);
}

BOOST_AUTO_TEST_CASE_TEMPLATE(fails_a_request_whose_answer_has_no_room, World, worlds) {
  World world;
  auto cfg = patient_config();
  cfg.inbound_frames_max = 10;
  const auto a = world.make(cfg);
  const auto b = world.make();
  const auto at_a = a->start(any_port).value();
  const auto at_b = b->start(any_port).value();
  BOOST_REQUIRE(a->send({at_b, frame_from(at_a, ping{}, 77), channel::stream, true}));
  BOOST_REQUIRE(collector{*b}.wait_for_frames(1));
  for (std::uint64_t i = 1; i <= 10; ++i)
    BOOST_REQUIRE(b->send(to(at_a, frame_from(at_b, heartbeat{i, {}}))));
  BOOST_REQUIRE(world.until([&] { return a->stats().frames_received == 10; }));
  BOOST_REQUIRE(b->send(to(at_a, frame_from(at_b, ping_ack{}, 77))));
  BOOST_REQUIRE(world.until([&] { return a->stats().inbound_dropped == 1; }));
  collector got{*a};
  BOOST_REQUIRE(got.poll().failures.size() == 1U);
  BOOST_TEST(got.failures[0].correlation == 77U);
  BOOST_TEST(got.failures[0].reason.code == errc::limit_reached);
}

// A poll empties the queue, so there is one call for each poll that finds something.
BOOST_AUTO_TEST_CASE_TEMPLATE(wakes_when_the_queue_stops_being_empty, World, worlds) {
  World world;
  std::atomic<int> wakes{0};
  const auto a = world.make();
  const auto b = world.make();
  b->on_arrival(net::inbox::membership, [&] { ++wakes; });
  const auto at_a = a->start(any_port).value();
  const auto at_b = b->start(any_port).value();
  int successful_polls = 0;
  for (int round = 1; round <= 3; ++round) {
    for (int i = 0; i < 5; ++i)
      BOOST_REQUIRE(a->send(to(at_b, frame_from(at_a))));
    BOOST_REQUIRE(world.until([&] { return wakes > successful_polls; }));
    std::size_t frames = 0;
    BOOST_REQUIRE(world.until([&] {
      const auto found = b->poll(net::inbox::membership);
      successful_polls += found.empty() ? 0 : 1;
      frames += found.size();
      return frames == 5;
    }));
  }
  b->stop();
  BOOST_TEST(wakes == successful_polls);
}

BOOST_AUTO_TEST_SUITE_END()
