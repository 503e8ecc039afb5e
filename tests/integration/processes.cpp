/// Clusters of processes: coming together, crashing, leaving.
#include <csignal>

#include "caf_gossip/base/config/config.hpp"
#include "tests/integration/nodes.hpp"

using namespace caf_gossip::test;

namespace {

/// That the default timers suspect no healthy member is a promise about real time.
nodes form_cluster(std::size_t count) {
  const auto probe_timeout = caf_gossip::config{}.probe_timeout;
  const words defaults{"--gossip.probe-timeout=" + std::to_string(probe_timeout.count()) + "ms"};
  stopwatch watch;
  nodes cluster{count, checks_timing() ? defaults : words{}};
  cluster.come_together();
  BOOST_TEST(watch.is_within(seconds{10}));
  if (!watch.has_stalled(probe_timeout))
    cluster.expect_no_suspicion();
  return cluster;
}

bool quits_promptly(node& member) {
  stopwatch watch;
  member.quit();
  return watch.is_within(seconds{10});
}

/// A leave ends only when the peers have acknowledged it.
const words full_leave{"--gossip.leave-timeout=60min"};

} // namespace

BOOST_AUTO_TEST_SUITE(processes)

// S1.4.3, S4.19: the views of all members are equal.
BOOST_AUTO_TEST_CASE(five_come_together) {
  auto cluster = form_cluster(5);
  const auto hash = cluster[0].expect_members(cluster.ids()).at("hash");
  for (const auto& one : cluster.all)
    BOOST_TEST(one->expect_members(cluster.ids()).at("hash") == hash);
}

BOOST_AUTO_TEST_CASE(sixteen_come_together_and_stop_promptly) {
  auto cluster = form_cluster(16);
  for (const auto& one : cluster.all)
    one->process().send("quit");
  for (const auto& one : cluster.all)
    one->quit();
}

// S3.3.1
BOOST_AUTO_TEST_CASE(all_others_call_a_killed_member_dead_and_nobody_else) {
  nodes cluster{5, quick};
  cluster.come_together();
  const auto victim = cluster.take(1);
  stopwatch watch;
  victim->process().signal(SIGKILL);
  for (const auto& one : cluster.all) {
    one->expect("dead", victim->id());
    one->expect("quarantined", victim->id());
    const auto after = one->expect_loss("dead", victim->id(), cluster.ids());
    BOOST_TEST(after.at("left").empty());
  }
  BOOST_TEST(watch.is_within(seconds{15}));
  cluster.expect_no_suspicion(victim->id());
}

// S2.9.1, S2.9.2
BOOST_AUTO_TEST_CASE(a_member_that_leaves_is_reported_as_left_and_never_as_dead) {
  nodes cluster{4, quick + full_leave};
  cluster.come_together();
  const auto leaver = cluster.take(2);
  leaver->process().send("leave");
  leaver->expect("stopped", "");
  for (const auto& one : cluster.all) {
    one->expect("left", leaver->id());
    const auto after = one->expect_loss("left", leaver->id(), cluster.ids());
    BOOST_TEST(after.at("dead").empty());
  }
  leaver->quit();
  // The last one to go notices nothing either.
  for (std::size_t i = cluster.all.size() - 1; i > 0; --i)
    cluster[i].quit();
  cluster[0].expect_members({cluster[0].id()});
  cluster.expect_no_suspicion();
}

BOOST_AUTO_TEST_CASE(a_member_that_gets_sigterm_leaves_gracefully) {
  nodes cluster{3, quick + full_leave};
  cluster.come_together();
  const auto leaver = cluster.take(2);
  leaver->terminate();
  for (const auto& one : cluster.all) {
    // It is no member from the moment on at which it starts to leave, but has left only later.
    one->expect("left", leaver->id());
    one->expect_loss("left", leaver->id(), cluster.ids());
  }
  cluster.expect_no_suspicion();
}

// S2.9.1: the leave ends when the others have it, not when its time is over.
BOOST_AUTO_TEST_CASE(stopping_is_prompt) {
  nodes cluster{3, full_leave};
  cluster.come_together();
  BOOST_TEST(quits_promptly(cluster[1]));
}

// S2.9.1
BOOST_AUTO_TEST_CASE(a_frozen_peer_cannot_hold_up_a_stop) {
  nodes cluster{2, {"--gossip.leave-timeout=500ms"}};
  cluster.come_together();
  cluster[1].process().signal(SIGSTOP);
  BOOST_TEST(quits_promptly(cluster[0]));
}

BOOST_AUTO_TEST_CASE(the_shutdown_timeout_bounds_all_waits_for_a_frozen_peer) {
  nodes cluster{2,
                {"--gossip.shutdown-timeout=1s", "--gossip.leave-timeout=60min",
                 "--gossip.request-timeout=60min", "--gossip.heartbeat-interval=60min"}};
  cluster.come_together();
  cluster[1].process().signal(SIGSTOP);
  BOOST_TEST(quits_promptly(cluster[0]));
}

BOOST_AUTO_TEST_CASE(a_paused_member_is_suspected_and_refutes) {
  nodes cluster{3,
                quick + words{"--gossip.probe-timeout=200ms", "--gossip.suspicion-timeout=60min"}};
  cluster.come_together();
  auto& paused = cluster[2];
  paused.process().signal(SIGSTOP);
  cluster[0].expect("suspect", paused.id());
  const auto mark = cluster[0].process().line_count();
  paused.process().signal(SIGCONT);
  cluster[0].expect("alive", paused.id(), mark);
  for (const auto& one : cluster.all)
    BOOST_TEST(one->said(is("dead")).empty());
}

BOOST_AUTO_TEST_CASE(members_join_and_leave_again_and_again) {
  const auto* wanted = std::getenv("CAF_GOSSIP_REPEAT");
  const auto repetitions = wanted == nullptr ? 5 : std::stoi(wanted);
  node first{"n01", {}, quick + full_leave};
  const words both{"n01", "n02"};
  for (auto i = 0; i < repetitions; ++i) {
    const auto mark = first.process().line_count();
    node second{"n02", {first.address()}, quick + full_leave};
    second.expect_members(both);
    first.expect_members(both, mark);
    const auto before_leave = first.process().line_count();
    second.quit();
    BOOST_TEST(first.expect_members({"n01"}, before_leave).at("left") == words{"n02"});
  }
  BOOST_TEST(first.said(is("dead")).empty());
  BOOST_TEST_MESSAGE(repetitions << " times joined and left");
}

BOOST_AUTO_TEST_SUITE_END()
