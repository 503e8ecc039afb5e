/// What looks wrong with a node and its cluster, and what an operator can do about it.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "actors/cluster/admin/event_log.hpp"
#include "actors/entities/region/published_stats.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip {

/// The counters at the last diagnosis.
struct doctor_baseline {
  net::transport_stats network{};
  std::vector<entity_stats> entities{};
};

/// Returns nothing when all is well. `before` has the counters of the last call, and gets those of
/// now: what they have counted earlier is not told again.
[[nodiscard]] std::vector<finding> diagnose(const cluster& node, const config& cfg,
                                            const event_log& events, doctor_baseline& before);

/// Returns which members are suspected, now or often, and whose name a stranger has.
[[nodiscard]] std::vector<finding> told_by_events(const membership_snapshot& now,
                                                  const event_log& events);

/// Returns what is wrong with the hosts of entities. Counters count from `before` on.
/// `published` are the hosts' own findings, which may explain overdue reminders.
[[nodiscard]] std::vector<finding> entity_findings(const std::vector<entity_stats>& hosts,
                                                   const std::vector<entity_stats>& before,
                                                   const std::vector<finding>& published = {});

/// Returns whether a new cluster still waits for members, or a restart could found a second
/// majority.
[[nodiscard]] std::vector<finding> bootstrap_findings(const membership_snapshot& now,
                                                      const config& cfg);

/// Reports a node that uses more than 90 % of its state keys.
[[nodiscard]] std::optional<finding> state_keys_finding(std::size_t used, std::size_t limit);

/// For a node whose `worker_canary` has stopped.
[[nodiscard]] finding stuck_workers_finding();

/// Returns which clocks differ, and whose is wrong.
[[nodiscard]] std::vector<finding> wrong_clocks(const membership_snapshot& now);

} // namespace caf_gossip
