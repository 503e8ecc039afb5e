// Nodes with keys of their own, on real sockets: a name belongs to the node that had it first.
#include <unistd.h>

#include <filesystem>

#include <boost/test/unit_test.hpp>

#include "tests/integration/host.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

namespace fs = std::filesystem;

struct state_folders {
  fs::path root = fs::temp_directory_path() / ("caf_gossip_identity_" + std::to_string(::getpid()));

  state_folders() { fs::create_directory(root); }
  ~state_folders() { fs::remove_all(root); }
  state_folders(const state_folders&) = delete;
  state_folders& operator=(const state_folders&) = delete;

  [[nodiscard]] options node(const std::string& id, const std::string& folder,
                             const std::vector<std::string>& seeds = {}) const {
    return {{"node-id", caf::config_value{id}},
            {"seeds", list(seeds)},
            {"security-trust", caf::config_value{std::string{"pinned"}}},
            {"state-dir", caf::config_value{(root / folder).string()}}};
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(node_identity, state_folders)

BOOST_AUTO_TEST_CASE(a_name_belongs_to_the_node_that_had_it_first) {
  host a{node("a", "a")};
  BOOST_REQUIRE(a.facade().start().has_value());
  const std::vector<std::string> seeds{a.address()};
  {
    host b{node("b", "b", seeds)};
    BOOST_REQUIRE(b.facade().start().has_value());
    BOOST_TEST(b.facade().await_joined(patience).has_value());
    BOOST_REQUIRE(b.facade().set("greeting", std::string{"hello"}).has_value());
    BOOST_TEST(eventually([&] {
      const auto all = a.facade().get_state("greeting");
      return all && all->size() == 1;
    }));
    host impostor{node("b", "another", seeds)};
    (void)impostor.facade().start();
    BOOST_TEST(!impostor.facade().await_joined(1s).has_value());
    BOOST_TEST(eventually([&] {
      return impostor.facade().await_joined(0s).error().text.find("gossip.security-trust")
             != std::string::npos;
    }));
    BOOST_TEST(eventually([&] { return a.facade().members().size() == 2U; }));
  }
  host b{node("b", "b", seeds)};
  BOOST_REQUIRE(b.facade().start().has_value());
  BOOST_TEST(b.facade().await_joined(patience).has_value(), "it has kept its key");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
