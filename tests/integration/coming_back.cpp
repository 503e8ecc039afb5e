/// What happens to a node that crashed and is started again.
#include <csignal>

#include "tests/integration/nodes.hpp"
#include "tests/support/net/eventually.hpp"

using namespace caf_gossip::test;

namespace {

/// Three nodes, of which the last one was killed.
struct crashed_node {
  nodes cluster;
  std::string id = "n03";
  std::string port;
  std::uint64_t incarnation = 0;

  explicit crashed_node(const words& options) : cluster(3, options) {
    cluster.come_together();
    port = cluster[2].port();
    incarnation = cluster[0].expect("alive", id).at("incarnation");
    const auto victim = cluster.take(2);
    victim->process().signal(SIGKILL);
    victim->process().wait_for_exit(process_patience);
  }

  /// As operators do when a host misbehaves.
  void quarantine() {
    for (const auto& one : cluster.all) {
      one->expect("dead", id);
      one->process().send("quarantine 127.0.0.1:" + port + " a bad host");
      one->expect("quarantine", is("done"));
    }
  }

  /// Starts a successor of the killed node.
  std::unique_ptr<node> restart(const std::string& name, const std::string& where,
                                const words& options) {
    return std::make_unique<node>(name, words{cluster[0].address(), cluster[1].address()},
                                  options + words{"--gossip.port=" + where});
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(coming_back)

BOOST_AUTO_TEST_CASE(a_node_restarted_at_once_takes_the_place_of_its_predecessor) {
  crashed_node crashed{quick + words{"--gossip.suspicion-timeout=60min"}};
  auto& first = crashed.cluster[0];
  const auto again = crashed.restart(crashed.id, crashed.port, quick);
  again->expect_members({"n01", "n02", "n03"});
  const auto is_successor = [&](const line& said) {
    return is("alive", crashed.id)(said) && said.at("incarnation") > crashed.incarnation;
  };
  for (const auto& one : crashed.cluster.all) {
    one->expect("alive n03 with a higher incarnation", is_successor);
    BOOST_TEST(one->said(is("refused")).empty());
  }
  BOOST_TEST(again->address() == "127.0.0.1:" + crashed.port);
  BOOST_TEST(first.process().wait_for_exit(milliseconds{0}).has_value() == false);
}

BOOST_AUTO_TEST_CASE(a_node_restarted_after_it_was_declared_dead_is_back_at_once) {
  crashed_node crashed{quick};
  std::vector<std::size_t> marks;
  for (const auto& one : crashed.cluster.all) {
    one->expect("dead", crashed.id);
    marks.push_back(one->process().line_count());
  }
  const auto again = crashed.restart(crashed.id, crashed.port, quick);
  const words all{"n01", "n02", "n03"};
  again->expect_members(all);
  for (std::size_t i = 0; i < marks.size(); ++i) {
    crashed.cluster[i].expect("quarantine_cleared", crashed.id);
    crashed.cluster[i].expect_members(all, marks[i]);
  }
  BOOST_TEST(again->said(is("join_refused")).empty());
  BOOST_TEST(again->said(is("self_declared_dead")).empty());
}

// S3.3.3 over the network: by address and by id.
BOOST_AUTO_TEST_CASE(a_quarantined_node_is_refused_with_the_reason) {
  crashed_node crashed{quick};
  crashed.quarantine();
  const auto same_address = crashed.restart("n99", crashed.port, quick);
  const auto same_id = crashed.restart(crashed.id, "0", quick);
  for (auto* one : {same_address.get(), same_id.get()}) {
    const auto refusal = one->expect("join_refused", is("join_refused"));
    const std::string reason = refusal.at("reason");
    BOOST_TEST(reason.find("a bad host") != std::string::npos, reason);
    BOOST_TEST(one->said(is("alive", "n01")).empty());
  }
  const auto& first = crashed.cluster[0];
  for (const auto& said : first.said(is("topology")))
    BOOST_TEST(said.at("members").dump().find("n99") == std::string::npos, said.dump());
  // The seed may print its line later than the one that it has refused.
  BOOST_TEST(eventually([&] {
    return !first.said(is("refused")).empty() || !crashed.cluster[1].said(is("refused")).empty();
  }));
}

// The name belongs to the process that was started last. The other one is told, and takes the name
// again when that process is gone.
BOOST_AUTO_TEST_CASE(of_two_processes_with_one_name_the_newer_one_wins_and_the_other_one_knows) {
  nodes cluster{3, quick};
  cluster.come_together();
  auto& loser = cluster[2];
  node winner{loser.id(), words{cluster[0].address()}, quick};
  winner.expect_members(cluster.ids());
  for (auto* one : {&cluster[0], &cluster[1], &loser})
    BOOST_TEST(one->expect("conflict", loser.id()).at("kept") == winner.address());
  loser.process().send("set key value");
  const std::string reason = loser.expect("error", is("error")).at("reason");
  BOOST_TEST(reason.find("another process runs as 'n03'") != std::string::npos, reason);
  const auto mark = cluster[0].process().line_count();
  winner.quit();
  cluster[0].expect("left", loser.id(), mark);
  cluster[0].expect_members(cluster.ids(), mark);
}

BOOST_AUTO_TEST_CASE(a_node_that_lost_its_name_stops_if_it_was_told_to) {
  nodes cluster{2, quick + words{"--gossip.stop-when-replaced=true"}};
  cluster.come_together();
  node winner{cluster[1].id(), words{cluster[0].address()}, quick};
  winner.expect_members(cluster.ids());
  cluster[1].expect("stopped", is("stopped"));
}

BOOST_AUTO_TEST_SUITE_END()
