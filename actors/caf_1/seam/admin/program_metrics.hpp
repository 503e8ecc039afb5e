/// The metrics of the program, for /metrics. The header for 0.17 has the comments.
#pragma once

#include <string>

#include <caf/fwd.hpp>

namespace caf_gossip::compat {

[[nodiscard]] std::string program_metrics_text(caf::actor_system& sys);

} // namespace caf_gossip::compat
