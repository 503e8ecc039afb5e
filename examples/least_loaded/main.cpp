/// Three nodes publish their load as shared state, and each picks the least loaded node.
///
///     least_loaded --jobs=7 --gossip.port=4711
///     least_loaded --jobs=2 --gossip.seeds=127.0.0.1:4711
///     least_loaded --jobs=5 --gossip.seeds=127.0.0.1:4711
#include <algorithm>
#include <cstdint>
#include <iostream>

#include <caf_gossip/main.hpp>

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;
using caf_gossip::or_throw;

/// A shared value can have any type that CAF can inspect.
struct load {
  std::int32_t jobs = 0;
  double jobs_per_second = 0;
};

template <class Inspector>
auto inspect(Inspector& f, load& x) {
  return compat::fields(f, x, "jobs", x.jobs, "jobs_per_second", x.jobs_per_second);
}

struct config : caf::actor_system_config {
  std::int32_t jobs = 0;

  config() { opt_group{custom_options_, "global"}.add(jobs, "jobs", "the load of this node"); }
};

bool knows_three_loads(const caf_gossip::cluster& node) {
  const auto loads = node.get<load>("load");
  return loads && loads->size() >= 3;
}

int caf_main(caf::actor_system& sys, const config& cfg) {
  auto node = caf_gossip::cluster::of(sys);
  or_throw(node.start());
  or_throw(node.await_joined(60s));
  std::cout << "ready at " << to_string(node.self().address) << std::endl;
  or_throw(node.set("load", load{cfg.jobs, 0.5 * cfg.jobs}));
  std::cout << "Waiting for the loads of three nodes." << std::endl;
  or_throw(node.await_state(knows_three_loads, 10min));
  const auto loads = or_throw(node.get<load>("load"));
  const auto less = [](const auto& a, const auto& b) { return a.second.jobs < b.second.jobs; };
  std::cout << "picked " << std::min_element(loads.begin(), loads.end(), less)->first << std::endl;
  caf_gossip::wait_for_signal();
  return 0;
}

CAF_GOSSIP_MAIN()
