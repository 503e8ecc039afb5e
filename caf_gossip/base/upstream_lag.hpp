/// How long a client waits before it gives up what it knows for what its upstream says.
#pragma once

#include <chrono>

namespace caf_gossip {

/// One member may learn of something so much later than another one. All members of a large cluster
/// learn of a change within a second.
inline constexpr std::chrono::seconds upstream_lag_max{3};

} // namespace caf_gossip
