/// What operators see of the open calls on this host.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/messages/inbox_messages.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/services/saturation_meter.hpp"

namespace caf_gossip {
class entity_core;
} // namespace caf_gossip

namespace caf_gossip::detail {

/// Has only the fields that name the queue.
[[nodiscard]] queue_status name_queue(const std::string& type, const std::string& key);
/// A service is listed even before its first call.
[[nodiscard]] std::vector<queue_status> queue_statuses(const entity_core& core,
                                                       duration time_of_day);
/// Returns nothing for a healthy queue.
[[nodiscard]] std::optional<finding> queue_finding(const queue_status& queue,
                                                   const service_delay& delay);

} // namespace caf_gossip::detail
