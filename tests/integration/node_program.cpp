/// The node program from outside: options, configuration files, addresses, exit codes.
#include <filesystem>
#include <fstream>

#include <unistd.h>

#include "tests/integration/nodes.hpp"
#include "tests/support/net/key_file.hpp"
#include "tests/support/net/raw_socket.hpp"
#include "tests/support/paths.hpp"

using namespace caf_gossip::test;

namespace {

/// Lets the node program run to its end. Returns its exit code and what it said on standard error.
std::pair<int, std::string> outcome_of(const words& options) {
  node_process process{CAF_GOSSIP_NODE_PROGRAM, options};
  const auto code = process.wait_for_exit(patience);
  return {code.value_or(-1), process.errors()};
}

void expect_refusal(const words& options, const std::string& text, int exit_code = 1) {
  const auto [code, errors] = outcome_of(options);
  BOOST_TEST(code == exit_code);
  BOOST_TEST(errors.find(text) != std::string::npos, errors);
}

/// A file that is gone afterwards.
struct temporary_file {
  std::string path;

  explicit temporary_file(const std::string& content)
      : path(std::filesystem::temp_directory_path()
             / ("caf_gossip_" + std::to_string(getpid()) + ".ini")) {
    std::ofstream{path} << content;
  }
  ~temporary_file() { std::filesystem::remove(path); }

  temporary_file(const temporary_file&) = delete;
  temporary_file& operator=(const temporary_file&) = delete;
};

/// An address where nobody listens.
std::string closed_address() {
  return to_string(raw_socket::reserved_address());
}

/// Two nodes come together when the second asks at `seeds`.
void expect_join(node& first, const words& seeds, const words& options = {}) {
  node second{"n02", seeds, options};
  second.expect_members({"n01", "n02"});
  first.expect_members({"n01", "n02"});
}

} // namespace

BOOST_AUTO_TEST_SUITE(node_program)

// -- joining --------------------------------------------------------------------------------------

/// Two nodes that both have both as seeds, by the names that `host` gives, form one cluster.
void expect_one_cluster(const std::string& host, const words& options) {
  const auto port_of = [](const std::string& where) { return where.substr(where.rfind(':') + 1); };
  const words ports{port_of(closed_address()), port_of(closed_address())};
  const words seeds{host + ":" + ports[0], host + ":" + ports[1]};
  node first{"n01", seeds, options + words{"--gossip.port=" + ports[0]}};
  node second{"n02", seeds, options + words{"--gossip.port=" + ports[1]}};
  first.expect_members({"n01", "n02"});
  second.expect_members({"n01", "n02"});
}

// Neither node knows itself by the name that stands in its list of seeds.
BOOST_AUTO_TEST_CASE(nodes_recognize_themselves_among_their_seeds) {
  expect_one_cluster("localhost", {});
}

BOOST_AUTO_TEST_CASE(nodes_bound_to_all_interfaces_find_out_where_others_reach_them) {
  expect_one_cluster("127.0.0.1",
                     {"--gossip.bind-address=0.0.0.0", "--gossip.security-insecure=true"});
}

// Without the keys they would refuse to listen there.
BOOST_AUTO_TEST_CASE(nodes_with_keys_listen_on_all_interfaces) {
  const key_file keys;
  expect_one_cluster("127.0.0.1", {"--gossip.bind-address=0.0.0.0",
                                   "--gossip.security-keyring-file=" + keys.path()});
}

BOOST_AUTO_TEST_CASE(it_joins_through_any_seed_while_others_are_down) {
  node first{"n01", {}};
  expect_join(first, {closed_address(), closed_address(), first.address()});
}

BOOST_AUTO_TEST_CASE(it_waits_for_a_seed_that_starts_later) {
  const auto seed = closed_address();
  node second{"n02", {seed}};
  second.address();
  node first{"n01", {}, {"--gossip.port=" + seed.substr(seed.rfind(':') + 1)}};
  second.expect_members({"n01", "n02"});
  first.expect_members({"n01", "n02"});
}

BOOST_AUTO_TEST_CASE(it_is_refused_by_another_cluster_with_the_reason) {
  node first{"n01", {}, {"--gossip.cluster-name=red"}};
  node second{"n02", {first.address()}, {"--gossip.cluster-name=blue"}};
  const std::string reason = second.expect("join_refused", is("join_refused")).at("reason");
  BOOST_TEST(reason.find("wrong_cluster") != std::string::npos, reason);
  BOOST_TEST(first.said(is("alive", "n02")).empty());
  BOOST_TEST(second.said(is("alive", "n01")).empty());
}

// S4.1, S1.1.1
BOOST_AUTO_TEST_CASE(it_understands_host_names) {
  node first{"n01", {}, {"--gossip.bind-address=localhost"}};
  expect_join(first, {"localhost:" + first.port()}, {"--gossip.bind-address=localhost"});
}

// -- options --------------------------------------------------------------------------------------

// S1.2.4
BOOST_AUTO_TEST_CASE(it_names_field_value_and_what_is_allowed) {
  expect_refusal({"--gossip.interval=0ms"}, "gossip.interval = 0ms; expected 1ms to 1h");
  expect_refusal({"--gossip.fan-out=0"}, "gossip.fan-out = 0; expected 1 to 1024");
  expect_refusal({"--gossip.fan-out=many"}, "gossip.fan-out = \"many\"; expected 1 to 1024");
  expect_refusal({"--gossip.detector=crystal-ball"},
                 "gossip.detector = \"crystal-ball\"; expected overdue-heartbeat");
  expect_refusal({"--gossip.seeds=[\"nowhere\"]"}, "gossip.seeds = [\"nowhere\"]; expected");
}

BOOST_AUTO_TEST_CASE(it_refuses_what_is_no_option) {
  const auto [code, errors] = outcome_of({"--gossip.nonsense=1"});
  BOOST_TEST(code == 2);
  BOOST_TEST(errors.find("cluster_node: unknown setting gossip.nonsense") == 0U, errors);
}

// S1.2.4
BOOST_AUTO_TEST_CASE(it_says_when_its_port_is_in_use) {
  node first{"n01", {}};
  expect_refusal({"--gossip.port=" + first.port()}, first.port());
}

BOOST_AUTO_TEST_CASE(it_reads_a_configuration_file) {
  node first{"n01", {}, {"--gossip.cluster-name=shop"}};
  const temporary_file file{"[gossip]\ncluster-name=\"shop\"\nnode-id=\"from-file\"\nseeds=[\""
                            + first.address() + "\"]\n"};
  node_process second{CAF_GOSSIP_NODE_PROGRAM, {"--config-file=" + file.path}};
  BOOST_TEST(second.wait_for(lists({"from-file", "n01"}), patience).has_value());
}

BOOST_AUTO_TEST_CASE(it_refuses_a_wrong_configuration_file) {
  const temporary_file file{"[gossip]\ninterval=\"soon\"\n"};
  expect_refusal({"--config-file=" + file.path}, "gossip.interval = \"soon\"; expected", 2);
}

// -- commands -------------------------------------------------------------------------------------

BOOST_AUTO_TEST_CASE(it_answers_commands) {
  node first{"n01", {}};
  first.address();
  first.process().send("members");
  const auto answer = first.expect("members", is("members"));
  BOOST_TEST(answer.at("self") == "n01");
  BOOST_TEST(answer.at("members").size() == 1U);
  first.process().send("dance");
  const std::string reason = first.expect("error", is("error")).at("reason");
  BOOST_TEST(
      reason
      == "'dance' is none of members, set KEY VALUE, get KEY, remove KEY, "
         "map-set KEY ENTRY VALUE, map-get KEY ENTRY, map-del KEY ENTRY, blocked, "
         "unblock ID, await KEY VALUE, join HOST:PORT, quarantine HOST:PORT REASON, leave, quit");
  first.quit();
}

BOOST_AUTO_TEST_SUITE_END()
