/// A program of docs/reference/configuration.md, for CAF 0.17.6.
#include <iostream>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/exec_main.hpp>
#include <caf_gossip/cluster.hpp>

struct my_config : caf::actor_system_config {
  my_config() { caf_gossip::load(*this); }
};

void caf_main(caf::actor_system& sys, const my_config&) {
  auto cluster = caf_gossip::cluster::of(sys);
  if (auto started = cluster.start(); !started)
    std::cerr << to_string(started.error()) << '\n';
}

CAF_MAIN()
