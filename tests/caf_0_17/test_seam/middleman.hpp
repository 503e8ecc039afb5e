/// CAF's module for sockets, with CAF 0.17.
#pragma once

#include <caf/actor_system_config.hpp>
#include <caf/io/middleman.hpp>

namespace caf_gossip::test {

inline void load_middleman(caf::actor_system_config& cfg) {
  cfg.load<caf::io::middleman>();
}

} // namespace caf_gossip::test
