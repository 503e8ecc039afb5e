/// One actor system that spawns actors by name.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/actors/deterministic_actors.hpp"

namespace caf_gossip::test {

inline caf::behavior idle_worker(caf::event_based_actor*) {
  return {[](int) {}};
}

/// A system with two kinds of actors and the module.
struct factory_system {
  net::memory_network network;
  caf::actor_system_config cfg;
  std::optional<virtual_system> sys;

  factory_system() {
    cfg.add_actor_type("worker", idle_worker);
    cfg.add_actor_type("clerk", idle_worker);
    load_module(
        cfg, {[this](const config&) { return std::make_shared<net::memory_transport>(network); }});
    sys.emplace(cfg);
  }

  ~factory_system() { end_module(*sys); }

  void run() { dynamic_cast<virtual_scheduler&>(sys->scheduler()).run(); }

  caf::actor spawn(const std::string& kind) {
    auto result = sys->spawn<caf::actor>(kind, caf::make_message());
    BOOST_REQUIRE(!!result);
    return *result;
  }

  std::map<std::string, std::int64_t> now() {
    return caf_gossip::cluster_module::of(*sys)->counter()->read().actor_counts;
  }
};

} // namespace caf_gossip::test
