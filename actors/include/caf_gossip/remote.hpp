/// For programs that use CAF's middleman besides. Link the library caf_gossip::remote.
#pragma once

// Otherwise the compiler could take the middleman's headers from another installation of CAF.
#ifdef CAF_GOSSIP_WITHOUT_CAF_IO
#  error "caf_gossip was built with a CAF that has no caf_io; use caf_gossip::load of cluster.hpp"
#endif

#include <caf/actor_system_config.hpp>
#include <caf/io/middleman.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/cluster.hpp"

namespace caf_gossip {

/// Like `load` of cluster.hpp, which is enough for actors of other nodes. Besides, it loads CAF's
/// middleman.
inline void load_remote(caf::actor_system_config& cfg) {
#if CAF_GOSSIP_CAF_1
  caf::io::middleman::init_global_meta_objects();
#endif
  cfg.load<caf::io::middleman>();
  load(cfg);
}

} // namespace caf_gossip
