/// Nodes that remember their cluster in a folder.
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <set>
#include <sstream>

#include <unistd.h>

#include "caf_gossip/net/secret_numbers.hpp"
#include "tests/integration/nodes.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/paths.hpp"

using namespace caf_gossip::test;

namespace {

struct state_folder_of_test {
  std::filesystem::path path =
      std::filesystem::temp_directory_path() / ("caf_gossip_saved_" + std::to_string(::getpid()));

  state_folder_of_test() { std::filesystem::remove_all(path); }
  ~state_folder_of_test() { std::filesystem::remove_all(path); }
  state_folder_of_test(const state_folder_of_test&) = delete;
  state_folder_of_test& operator=(const state_folder_of_test&) = delete;

  [[nodiscard]] words option() const { return {"--gossip.state-dir=" + path.string()}; }

  /// Waits until the file has an address or a name.
  void expect_saved(const std::string& text_in_it) const {
    BOOST_REQUIRE(eventually([&] {
      std::stringstream all;
      all << std::ifstream{path / "node.json"}.rdbuf();
      return all.str().find('"' + text_in_it + '"') != std::string::npos;
    }));
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(saved_state)

BOOST_AUTO_TEST_CASE(a_node_finds_its_cluster_when_its_seeds_are_gone) {
  const state_folder_of_test folder;
  nodes cluster{2, quick};
  const words seeds{cluster[0].address()};
  auto third = std::make_unique<node>("n03", seeds, quick + folder.option());
  third->expect_members({"n01", "n02", "n03"});
  folder.expect_saved(cluster[1].address());
  third->process().signal(SIGKILL);
  third->process().wait_for_exit(process_patience);
  cluster.take(0)->process().signal(SIGKILL);
  // Without its name, which it remembers too.
  node_process again{CAF_GOSSIP_NODE_PROGRAM,
                     words{"--gossip.seeds=" + line(seeds).dump()} + quick + folder.option()};
  BOOST_TEST(again.wait_for(lists({"n02", "n03"}), process_patience).has_value(), again.errors());
}

BOOST_AUTO_TEST_CASE(a_node_without_seeds_forms_its_cluster_again_when_all_others_are_gone) {
  const state_folder_of_test folder;
  auto first = std::make_unique<node>("n01", words{}, quick + folder.option());
  node second{"n02", {first->address()}, quick};
  first->expect_members({"n01", "n02"});
  folder.expect_saved(second.address());
  for (auto* one : {first.get(), &second}) {
    one->process().signal(SIGKILL);
    one->process().wait_for_exit(process_patience);
  }
  first = std::make_unique<node>("n01", words{}, quick + folder.option());
  first->expect_members({"n01"});
}

BOOST_AUTO_TEST_CASE(a_node_keeps_the_name_that_it_was_given_by_chance) {
  const state_folder_of_test folder;
  std::string name;
  for (int run = 0; run < 2; ++run) {
    node_process process{CAF_GOSSIP_NODE_PROGRAM, folder.option()};
    const auto alive = process.wait_for(is("alive"), process_patience);
    BOOST_REQUIRE(alive.has_value());
    const auto given = alive->at("member").get<std::string>();
    if (run == 0)
      name = given;
    BOOST_TEST(given == name);
    folder.expect_saved(name);
    process.signal(SIGKILL);
    process.wait_for_exit(process_patience);
  }
}

// As an image does that was made after its first start.
BOOST_AUTO_TEST_CASE(hosts_with_a_copied_folder_form_a_cluster) {
  if (caf_gossip::net::this_machine().empty()) {
    std::cout << "skipped: noticing a copied state directory needs /etc/machine-id\n";
    return;
  }
  const state_folder_of_test folder;
  std::vector<std::unique_ptr<node_process>> hosts;
  words seeds;
  std::set<std::string> names;
  for (const auto* host : {"1", "2", "3"}) {
    std::filesystem::create_directories(folder.path / host);
    std::ofstream{folder.path / host / "node.json"}
        << R"({"format": 1, "cluster": "caf-gossip", "node": "image", "incarnation": 1,
              "members": [], "machine": "where the image was made"})";
    hosts.push_back(std::make_unique<node_process>(
        CAF_GOSSIP_NODE_PROGRAM, words{"--gossip.seeds=" + line(seeds).dump(),
                                       "--gossip.state-dir=" + (folder.path / host).string()}));
    const auto started = hosts.back()->wait_for(is("started"), process_patience);
    BOOST_REQUIRE(started.has_value());
    seeds.push_back(started->at("address").get<std::string>());
    const auto joined = hosts.back()->wait_for(
        [&](const line& said) {
          return said.value("event", "") == "topology" && said.at("members").size() == seeds.size();
        },
        process_patience);
    BOOST_REQUIRE(joined.has_value());
    names = joined->at("members").get<std::set<std::string>>();
  }
  BOOST_TEST(names.size() == 3U);
  BOOST_TEST(!names.contains("image"));
  for (const auto& one : hosts)
    BOOST_TEST(one->wait_for(lists({names.begin(), names.end()}), process_patience).has_value());
}

BOOST_AUTO_TEST_CASE(a_second_node_does_not_start_in_the_same_folder) {
  const state_folder_of_test folder;
  node first{"n01", {}, folder.option()};
  first.address();
  node_process second{CAF_GOSSIP_NODE_PROGRAM, words{"--gossip.node-id=n01"} + folder.option()};
  BOOST_TEST(second.wait_for_exit(process_patience).value_or(-1) == 1);
  BOOST_TEST(second.errors().find("another node uses the directory") != std::string::npos,
             second.errors());
}

BOOST_AUTO_TEST_SUITE_END()
