/// What `doctor` reports about entities, their stores and their feeds.
#pragma once

#include <vector>

#include "actors/cluster/admin/doctor_window.hpp"
#include "actors/cluster/extension/finding.hpp"
#include "caf_gossip/cluster.hpp"

namespace caf_gossip {

/// Appends to `result`.
void diagnose_entities(caf::actor_system& sys, doctor_window<std::vector<entity_stats>>& window,
                       bool is_poll, std::vector<finding>& result);

/// Returns what is wrong with the hosts of entities. Counters count from `before` on.
/// `published` are the hosts' own findings, which may explain overdue reminders.
[[nodiscard]] std::vector<finding> entity_findings(const std::vector<entity_stats>& hosts,
                                                   const std::vector<entity_stats>& before,
                                                   const std::vector<finding>& published = {});

} // namespace caf_gossip
