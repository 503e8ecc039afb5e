// Loading the module into an actor system of CAF 1.x, alone and beside other modules.
#include <iostream>
#include <sstream>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/actor_system_module.hpp>
#include <caf/message.hpp>

#include "actors/cluster/module/module.hpp"
#include "caf_gossip/cluster.hpp"
#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

namespace {

/// Occupies the slot of one of CAF's modules, and records the calls that it gets.
template <caf::actor_system_module::id_t Slot>
class other_module final : public caf::actor_system_module {
public:
  static inline std::string calls;

  static void check_abi_compatibility(caf::version::abi_token) {}
  static void add_module_options(caf::actor_system_config&) { calls.clear(); }
  static caf::actor_system_module* make(caf::actor_system&) { return new other_module; }

  void init(caf::actor_system_config&) override { calls += "init "; }
  void start() override { calls += "start "; }
  void stop() override { calls += "stop"; }
  [[nodiscard]] id_t id() const override { return Slot; }
  void* subtype_ptr() override { return this; }
};

using in_slot_of_openssl = other_module<caf::actor_system_module::openssl_manager>;
using in_slot_of_net = other_module<caf::actor_system_module::network_manager>;

/// Captures `std::cerr`.
class loading {
public:
  loading() = default;
  ~loading() { std::cerr.rdbuf(original_); }

  loading(const loading&) = delete;
  loading& operator=(const loading&) = delete;

  void check_module_runs() {
    virtual_system sys{cfg};
    const auto gossiper = sys.spawn<gossiper_handle>("gossip", caf::make_message());
    BOOST_TEST((gossiper && *gossiper == cluster::of(sys).gossiper()));
    end_module(sys);
    BOOST_TEST(output_.str() == "");
  }

  void check_module_is_refused() {
    {
      virtual_system sys{cfg};
      BOOST_TEST(cluster::of(sys).start().error().code == errc::not_started);
    }
    BOOST_TEST(output_.str().find("not loaded, because caf::openssl::manager") != std::string::npos,
               output_.str());
    BOOST_TEST(in_slot_of_openssl::calls == "init start stop");
  }

  caf::actor_system_config cfg;

private:
  std::ostringstream output_;
  std::streambuf* const original_ = std::cerr.rdbuf(output_.rdbuf());
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(module_slots, loading)

BOOST_AUTO_TEST_CASE(take_the_module_by_its_type) {
  cfg.load<caf_gossip::node_module>();
  check_module_runs();
}

BOOST_AUTO_TEST_CASE(take_the_module_more_than_once) {
  cfg.load<caf_gossip::node_module>();
  load(cfg);
  cfg.load<caf_gossip::node_module>();
  check_module_runs();
  check_module_runs();
}

BOOST_AUTO_TEST_CASE(take_the_module_between_those_of_caf_net) {
  cfg.load<in_slot_of_net>();
  cfg.load<caf_gossip::node_module>();
  cfg.load<in_slot_of_net>();
  check_module_runs();
  BOOST_TEST(in_slot_of_net::calls == "init start stop");
}

BOOST_AUTO_TEST_CASE(refuse_the_module_after_that_of_caf_openssl) {
  cfg.load<in_slot_of_openssl>();
  load(cfg);
  check_module_is_refused();
}

BOOST_AUTO_TEST_CASE(refuse_the_module_before_that_of_caf_openssl) {
  load(cfg);
  cfg.load<in_slot_of_openssl>();
  check_module_is_refused();
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
