#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf_gossip/cluster.hpp>

int main() {
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf::actor_system sys{cfg};
  return caf_gossip::cluster::of(sys).start() ? 0 : 1;
}
