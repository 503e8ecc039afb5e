// A program learns when its token file, admin socket or log file is unusable.
#include <iostream>
#include <sstream>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#include "caf_gossip/cluster.hpp"
#include "seam/runtime.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

struct program_fixture {
  program_fixture() {
    caf_gossip::load(cfg);
    cfg.set(compat::option_name("scheduler.max-threads"), 2);
  }

  /// Returns the result of the start, and collects standard error in `errors`.
  expected<void> run_node() {
    auto* const previous = std::cerr.rdbuf(errors.rdbuf());
    caf::actor_system sys{cfg};
    std::cerr.rdbuf(previous);
    return cluster::of(sys).start();
  }

  temporary_folder folder;
  std::string missing = folder.file("missing/file");
  caf::actor_system_config cfg;
  std::ostringstream errors;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(unusable_paths, program_fixture)

BOOST_AUTO_TEST_CASE(a_token_file_is_reported) {
  cfg.set("gossip.admin-address", "127.0.0.1:0");
  cfg.set("gossip.admin-token-file", missing);
  BOOST_TEST(run_node().has_value());
  BOOST_TEST(errors.str().find("gossip.admin-token-file: '" + missing + "' cannot")
                 != std::string::npos,
             errors.str());
}

BOOST_AUTO_TEST_CASE(an_admin_socket_is_reported) {
  cfg.set("gossip.admin-address", "unix:" + missing);
  BOOST_TEST(run_node().has_value());
  BOOST_TEST(errors.str().find("running without the admin endpoint: ") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(a_log_file_is_reported) {
  cfg.set("gossip.log-file", missing);
  BOOST_TEST(run_node().has_value());
  BOOST_TEST(errors.str().find("running without a log: ") != std::string::npos);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
