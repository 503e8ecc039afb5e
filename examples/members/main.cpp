/// Membership and shared state, with the library caf_gossip::cluster alone.
///
///     members --gossip.node-id=anna --greeting=hello --gossip.port=4711
///     members --gossip.node-id=ben --greeting=hola --gossip.seeds=127.0.0.1:4711
#include <iostream>
#include <string>

#include "members.hpp"

struct config : caf::actor_system_config {
  std::string greeting = "hello";

  config() { opt_group{custom_options_, "global"}.add(greeting, "greeting", "the value to share"); }
};

void print(const std::string& line) {
  std::cout << line + '\n' << std::flush; // One write, because two threads print.
}

int caf_main(caf::actor_system& sys, const config& cfg) {
  members::start(sys, cfg.greeting, print);
  print("ready at " + to_string(caf_gossip::member_access::of(sys).self().address));
  caf_gossip::wait_for_signal();
  return 0;
}

// Loads the module and reads the settings. The node leaves the cluster when caf_main returns.
CAF_GOSSIP_CLUSTER_MAIN(caf::id_block::members)
