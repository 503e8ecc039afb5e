// The disks of the test kit's hosts.
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/test_kit.hpp"
#include "tests/actors/test_kit/failure_text.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

/// Each start of a host adds one byte to a file in its state directory.
struct start_counter {
  explicit start_counter(const test_options& options = {}) : nodes(setup(), options) {}

  host_setup setup() {
    return [this](caf::actor_system& sys) {
      const fs::path directory = caf::get_or(sys.config(), "gossip.state-dir", "");
      std::ofstream{directory / "starts", std::ios::app} << 'x';
      starts[caf::get_or(sys.config(), "gossip.node-id", "")] = fs::file_size(directory / "starts");
    };
  }

  /// As each host has found them at its last start.
  std::map<node_id, std::uintmax_t> starts;
  test_cluster nodes;
};

} // namespace

BOOST_AUTO_TEST_SUITE(host_disks)

BOOST_FIXTURE_TEST_CASE(a_disk_survives_each_kind_of_restart, start_counter) {
  nodes.restart("host-1");
  nodes.crash("host-1");
  nodes.restart("host-1", setup());
  nodes.stop("host-1");
  nodes.restart_all();
  const auto added = nodes.add_host();
  BOOST_TEST(starts.at("host-1") == 4U);
  BOOST_TEST(starts.at("host-2") == 2U);
  BOOST_TEST(starts.at(added) == 1U);
  BOOST_TEST(fs::file_size(nodes.disk("host-1") / "starts") == 4U);
  BOOST_TEST(nodes.node().members().size() == 4U);
}

BOOST_FIXTURE_TEST_CASE(a_lost_disk_is_empty_and_its_host_is_down, start_counter) {
  nodes.advance(1h);
  BOOST_TEST(fs::exists(nodes.disk("host-1") / "node.json"));
  nodes.lose_disk("host-1");
  BOOST_TEST(nodes.hosts() == std::vector<node_id>{"host-2"});
  nodes.advance(1min);
  BOOST_TEST(fs::is_empty(nodes.disk("host-1")));
  nodes.lose_disk("host-1");
  nodes.restart_all();
  BOOST_TEST(starts.at("host-1") == 1U);
  BOOST_TEST(starts.at("host-2") == 2U);
  BOOST_TEST(nodes.node().members().size() == 3U);
}

BOOST_FIXTURE_TEST_CASE(a_host_joins_with_an_old_or_a_damaged_disk, start_counter) {
  const temporary_folder backup;
  nodes.advance(5s);
  fs::copy(nodes.disk("host-1"), backup.file("old"), fs::copy_options::recursive);
  nodes.restart("host-1");
  nodes.advance(5s);
  nodes.lose_disk("host-1");
  fs::copy(backup.file("old"), nodes.disk("host-1"), fs::copy_options::recursive);
  nodes.crash("host-2");
  fs::resize_file(nodes.disk("host-2") / "node.json", 10);
  nodes.restart_all();
  BOOST_TEST(starts.at("host-1") == 2U);
  BOOST_TEST(nodes.node().members().size() == 3U);
}

BOOST_AUTO_TEST_CASE(each_cluster_has_private_disks_until_it_ends) {
  fs::path disk;
  {
    test_cluster first{test_options{.hosts = 1}};
    const test_cluster second{test_options{.hosts = 1}};
    disk = first.disk("host-1");
    BOOST_TEST(disk != second.disk("host-1"));
    BOOST_CHECK(fs::status(disk).permissions() == fs::perms::owner_all);
    first.restart_all();
    check_throws("is not a host", [&] { (void)first.disk("caller"); });
  }
  BOOST_TEST(!fs::exists(disk.parent_path()));
}

BOOST_AUTO_TEST_CASE(the_state_directory_of_a_test_wins_and_is_never_emptied) {
  const temporary_folder own;
  const auto configure = [&](const node_id& name, caf::actor_system_config& cfg) {
    cfg.set("gossip.state-dir", own.file(name));
  };
  {
    start_counter site{{.configure_host = configure}};
    site.nodes.restart("host-1");
    BOOST_TEST(site.nodes.disk("host-1") == own.file("host-1"));
    check_throws("empty it yourself", [&] { site.nodes.lose_disk("host-1"); });
    BOOST_TEST(site.nodes.hosts().size() == 2U);
  }
  BOOST_TEST(fs::file_size(own.file("host-1/starts")) == 2U);
}

BOOST_AUTO_TEST_CASE(an_empty_state_dir_gives_a_host_no_disk) {
  const auto configure = [](auto& cfg) { cfg.set("gossip.state-dir", ""); };
  test_cluster nodes{test_options{.configure = configure}};
  check_throws("has no disk", [&] { nodes.lose_disk("host-1"); });
}

BOOST_AUTO_TEST_CASE(two_hosts_cannot_share_a_directory) {
  const temporary_folder own;
  const auto configure = [&](auto& cfg) { cfg.set("gossip.state-dir", own.file("all")); };
  check_throws("another node uses the directory",
               [&] { const test_cluster nodes{test_options{.configure = configure}}; });
}

BOOST_AUTO_TEST_CASE(the_disks_are_in_tmpdir_if_that_is_set) {
  const temporary_folder chosen;
  const char* const variable = std::getenv("TMPDIR");
  const std::string before = variable != nullptr ? variable : "";
  ::setenv("TMPDIR", chosen.file("tmp").c_str(), 1);
  check_throws("set TMPDIR to a writable directory", [] { const test_cluster nodes; });
  fs::create_directory(chosen.file("tmp"));
  BOOST_TEST(test_cluster{}.disk("host-1").string().starts_with(chosen.file("tmp/")));
  if (before.empty())
    ::unsetenv("TMPDIR");
  else
    ::setenv("TMPDIR", before.c_str(), 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
