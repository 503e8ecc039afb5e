// One-way messages that are lost while a program terminates are reported.
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>

#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "tests/support/captured_stderr.hpp"

namespace caf_gossip::test {

namespace {

/// Runs `send` with the handle of a type without a host, and returns standard error.
template <class Send>
std::string errors_of_program(const std::string& log_file, const Send& send) {
  const captured_stderr output;
  {
    caf::actor_system_config cfg;
    caf_gossip::load(cfg);
    cfg.set(compat::option_name("scheduler.max-threads"), 2);
    cfg.set("gossip.actors-enabled", true);
    cfg.set("gossip.log-file", log_file);
    caf::actor_system sys{cfg};
    send(cluster::of(sys).entities<int>("hostless").value());
  }
  return output.text();
}

} // namespace

BOOST_AUTO_TEST_SUITE(losses_at_exit)

// The first loss starts the pause between two reports, and the program terminates within it.
BOOST_AUTO_TEST_CASE(include_buffered_messages_with_and_without_a_log) {
  for (const std::string log_file : {"", "stderr"}) {
    const auto errors = errors_of_program(log_file, [](const caf::actor& handle) {
      compat::tell(handle, std::string{"an id of the wrong type"});
      compat::tell(handle, 1, 1);
    });
    BOOST_TEST(errors.find("lost: hostless") != std::string::npos, errors);
    BOOST_TEST(errors.starts_with("caf_gossip: ") == log_file.empty(), errors);
  }
}

BOOST_AUTO_TEST_CASE(include_the_first_loss_of_a_node_with_a_log) {
  const auto errors =
      errors_of_program("stderr", [](const caf::actor& handle) { compat::tell(handle, 1, 1); });
  BOOST_TEST(errors.find("a message was lost: hostless") != std::string::npos, errors);
}

BOOST_AUTO_TEST_CASE(do_not_include_requests) {
  const auto errors = errors_of_program("", [](const caf::actor& handle) {
    const caf::scoped_actor self{handle.home_system()};
    (void)compat::request(self, handle, caf::infinite, 1, 1);
  });
  BOOST_TEST(errors == "");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
