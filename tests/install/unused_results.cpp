// Each call with the comment "warns" has to give a warning; check_install.cmake counts them.
#include <chrono>

#include <caf/actor_system.hpp>
#include <caf_gossip/cluster.hpp>

void ignore_results(caf_gossip::cluster& node, const caf::actor& who) {
  node.start();                               // warns
  node.await_joined(std::chrono::seconds{1}); // warns
  node.set("colour", 1);                      // warns
  node.publish("worker", who);                // warns
  node.withdraw("worker", who);               // warns
  node.find("worker");                        // warns
  node.router("worker");                      // warns
  node.watch("worker", who);                  // warns
  node.subscribe_state(who, "colour");        // warns
  node.stop();
}
