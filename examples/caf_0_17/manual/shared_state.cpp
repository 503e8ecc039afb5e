/// A program of docs/guide/sharing-state.md, for CAF 0.17.6.
#include <algorithm>
#include <iostream>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf_gossip/cluster.hpp>

using namespace std::chrono_literals;

struct load { // any type that CAF can inspect
  int jobs = 0;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, load& x) {
  return f(x.jobs);
}

int main() {
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  auto cluster = caf_gossip::cluster::of(sys);
  if (!cluster.start())
    return 1;

  if (!cluster.set("load", load{7}) // this member's value, visible here at once
      || !cluster.set_map_state("topics", "orders", {42})) // one entry of a map, as bytes
    return 1;
  const auto loads = cluster.get<load>("load"); // of all members, by node id
  std::cout << loads->size() << " members have told their load\n";

  // Waits until the state is as wanted, here until somebody has few jobs.
  const auto somebody_is_free = [](const caf_gossip::cluster& now) {
    const auto all = now.get<load>("load");
    return all
           && std::any_of(all->begin(), all->end(), [](auto& one) { return one.second.jobs < 9; });
  };
  if (!cluster.await_state(somebody_is_free, 10s))
    return 1;
  return cluster.await_converged(10s) ? 0 : 1; // everybody has what this member has published
}
