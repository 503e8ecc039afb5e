/// Several nodes in one process, on loopback ports that the kernel chooses.
#define BOOST_TEST_MODULE members
#include "members.hpp"

#include <condition_variable>
#include <mutex>
#include <optional>
#include <set>
#include <vector>

#include <boost/test/unit_test.hpp>

using namespace std::chrono_literals;

struct test_config : caf::actor_system_config {
  test_config(const std::string& id, const std::vector<std::string>& seeds) {
    caf_gossip::compat::add_id_block<caf::id_block::members>(*this);
    caf_gossip::load_cluster(*this);
    set("gossip.node-id", id);
    set("gossip.seeds", seeds);
    // A slow machine must not turn a running or leaving node into a dead node.
    for (const std::string timer : {"gossip.suspicion-timeout", "gossip.suspicion-timeout-min",
                                    "gossip.heartbeat-expiration", "gossip.leave-timeout"})
      set(timer, caf::timespan{10min});
  }
};

class test_node {
public:
  explicit test_node(const std::string& id, const std::vector<std::string>& seeds = {})
      : config_(id, seeds) {}

  void start(const std::string& greeting) {
    members::start(system_, greeting, [this](const std::string& line) {
      const std::lock_guard guard{mutex_};
      lines_.insert(line);
      changed_.notify_all();
    });
  }

  std::string address() { return to_string(caf_gossip::member_access::of(system_).self().address); }

  /// Waits for the line, and consumes it. The timeout only ends a test that has failed.
  bool reports(const std::string& line) {
    std::unique_lock guard{mutex_};
    return changed_.wait_for(guard, 5min, [&] { return lines_.erase(line) > 0; });
  }

private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::set<std::string> lines_;
  test_config config_;
  caf::actor_system system_{config_};
  caf_gossip::leave_on_return leaving_{system_};
};

BOOST_AUTO_TEST_CASE(members_share_greetings_until_they_leave) {
  test_node anna{"anna"};
  anna.start("hello");
  BOOST_REQUIRE(anna.reports("members: anna"));

  std::optional<test_node> ben{std::in_place, "ben", std::vector{anna.address()}};
  ben->start("hola");
  BOOST_REQUIRE(anna.reports("members: anna ben"));
  BOOST_REQUIRE(anna.reports("ben says hola"));
  BOOST_REQUIRE(ben->reports("members: anna ben"));
  BOOST_REQUIRE(ben->reports("anna says hello"));

  ben.reset();
  BOOST_REQUIRE(anna.reports("ben left"));
  BOOST_REQUIRE(anna.reports("ben has no greeting"));
}

BOOST_AUTO_TEST_CASE(a_failed_start_throws) {
  test_node anna{"anna", {"not an address"}};
  BOOST_CHECK_THROW(anna.start("hello"), std::runtime_error);
}
