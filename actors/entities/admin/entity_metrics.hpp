/// The metrics of the entity types that this node hosts, and of their stores, for Prometheus.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "actors/entities/messages/inbox_messages.hpp"
#include "actors/entities/monitoring/request_counters.hpp"
#include "actors/stores/inbox_admin.hpp"
#include "actors/stores/store_monitor.hpp"
#include "caf_gossip/entities/activation/activation_table.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/inbox/delivery_report.hpp"

namespace caf_gossip {

class cluster;
class entity_types;

struct typed_store_metrics {
  std::string type;
  store_metrics metrics;
  detail::store_evictions evictions{};
};

struct typed_request_metrics {
  std::string type;
  request_counters counters;
  std::size_t stuck = 0;
  std::size_t parked = 0;
  detail::delivery_report delivery{};
  detail::eviction_report evictions{};
  std::vector<detail::queue_status> queues{};
};

/// Each sample has the label `type`. A metric without samples keeps its HELP and TYPE lines.
[[nodiscard]] std::string
entity_metrics_text(const std::vector<entity_census>& types,
                    const std::vector<typed_store_metrics>& stores,
                    const std::vector<typed_request_metrics>& requests = {},
                    const std::vector<entity_census>& unhosted = {});
/// The same for the types that this node hosts.
[[nodiscard]] std::string entity_metrics_text(const cluster& node, const entity_types& types);

} // namespace caf_gossip
