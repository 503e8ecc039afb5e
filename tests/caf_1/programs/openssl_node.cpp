/// Loads caf::openssl "before" or "after" the module, as its argument says, and starts the node.
#include <iostream>
#include <string_view>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/io/middleman.hpp>
#include <caf/openssl/manager.hpp>

#include "caf_gossip/cluster.hpp"

int main(int argc, char** argv) {
  const bool is_openssl_first = argc > 1 && std::string_view{argv[1]} == "before";
  caf::io::middleman::init_global_meta_objects();
  caf::actor_system_config cfg;
  cfg.load<caf::io::middleman>();
  if (is_openssl_first)
    cfg.load<caf::openssl::manager>();
  cfg.load<caf_gossip::node_module>();
  if (!is_openssl_first)
    cfg.load<caf::openssl::manager>();
  caf::actor_system sys{cfg};
  const auto started = caf_gossip::cluster::of(sys).start();
  if (!started)
    std::cerr << to_string(started.error().code) << '\n';
  return started ? 0 : 1;
}
