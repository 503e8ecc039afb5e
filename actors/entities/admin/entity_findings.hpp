/// What `doctor` reports about entities, their stores and their feeds.
#pragma once

#include <vector>

#include "actors/cluster/admin/doctor_window.hpp"
#include "actors/cluster/extension/finding.hpp"
#include "actors/entities/admin/store_findings.hpp"
#include "actors/entities/messages/feed_messages.hpp"
#include "caf_gossip/cluster.hpp"

namespace caf_gossip {

/// Appends to `result`.
void diagnose_entities(caf::actor_system& sys, doctor_window<std::vector<entity_census>>& window,
                       bool is_poll, std::vector<finding>& result);

/// What the hosts of entities report.
struct entity_reports {
  std::vector<entity_census> hosts;
  /// Counters count from here on.
  std::vector<entity_census> before{};
  /// The hosts' own findings.
  std::vector<finding> published{};
  std::vector<detail::feed_report> feeds{};
  detail::type_profiles profiles{};
  /// Stands in for the hosts that `before` lacks.
  std::vector<entity_census> old_errors{};
};

/// Returns one finding for each cause.
[[nodiscard]] std::vector<finding> entity_findings(const entity_reports& reports);

} // namespace caf_gossip
