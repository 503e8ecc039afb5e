/// Derives the threads of the actor connections from the settings and from CAF's configuration.
#pragma once

#include <caf/fwd.hpp>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/net/letter_stream.hpp"

namespace caf_gossip {

/// Sets `reader_threads`, `runs_work_inline` and `wrap_thread` of `connections`.
void configure_threads(caf::actor_system& sys, const config& cfg, net::letter_config& connections);

} // namespace caf_gossip
