/// The response to `GET /v1/traffic`.
#pragma once

#include <nlohmann/json_fwd.hpp>

namespace caf_gossip {

class remoting;

/// Returns the counters of each peer that this node is connected to or has sent a message to,
/// sorted by node id.
[[nodiscard]] nlohmann::json traffic_json(const remoting& wire);

} // namespace caf_gossip
