/// CAF's module for sockets, with CAF 1.x.
#pragma once

#include <caf/actor_system_config.hpp>
#include <caf/io/middleman.hpp>

namespace caf_gossip::test {

/// Types must be added before any actor system runs.
inline const bool has_middleman_types = (caf::io::middleman::init_global_meta_objects(), true);

inline void load_middleman(caf::actor_system_config& cfg) {
  cfg.load<caf::io::middleman>();
}

} // namespace caf_gossip::test
