/// The metrics of the program, for /metrics.
#pragma once

#include <string>

#include <caf/fwd.hpp>

namespace caf_gossip::compat {

/// Returns CAF's metrics registry as Prometheus text, without the families whose names start with
/// `caf_gossip_`. Thread-safe. CAF 0.17 has no such registry.
[[nodiscard]] inline std::string program_metrics_text(caf::actor_system&) {
  return {};
}

} // namespace caf_gossip::compat
