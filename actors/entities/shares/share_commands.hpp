/// Changes the weight of this host, drains it, and reports on both. Thread-safe, and never waits.
#pragma once

#include <vector>

#include <caf/fwd.hpp>

#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/messages/inspection_messages.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/host_status.hpp"

namespace caf_gossip::detail {

/// Errors: those of `cluster::set_host_weight` and `cluster::drain`.
[[nodiscard]] expected<host_status> execute_share_request(caf::actor_system& sys,
                                                          const share_request& request);

/// Reports the draining hosts of the cluster, and shares without effect.
[[nodiscard]] std::vector<finding> share_findings(caf::actor_system& sys);

} // namespace caf_gossip::detail
