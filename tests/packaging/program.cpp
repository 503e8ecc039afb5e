// A program as a user of the packages writes it: it forms a cluster alone, and ends.
#include <iostream>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf_gossip/cluster.hpp>

int main() {
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  auto cluster = caf_gossip::cluster::of(sys);
  const auto joined =
      cluster.start().and_then([&] { return cluster.await_joined(std::chrono::seconds{10}); });
  std::cout << (joined ? "joined" : to_string(joined.error())) << '\n';
  return joined ? 0 : 1;
}
