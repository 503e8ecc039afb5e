/// What looks wrong with a node and its cluster, and what an operator can do about it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/cluster/admin/doctor_window.hpp"
#include "actors/cluster/admin/event_log.hpp"
#include "actors/cluster/extension/finding.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/member_access.hpp"
#include "caf_gossip/membership/death_record.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip {

class gossiper;

/// Returns nothing when all is well.
[[nodiscard]] std::vector<finding> diagnose(const member_access& node, const config& cfg,
                                            const event_log& events,
                                            const std::vector<death_record>& deaths,
                                            doctor_window<net::transport_stats>& window,
                                            bool is_poll);

/// Returns which members are suspected, now or often, and whose name a stranger has.
[[nodiscard]] std::vector<finding> told_by_events(const membership_snapshot& now,
                                                  const event_log& events);

/// Returns what a new cluster still waits for.
[[nodiscard]] std::vector<finding> bootstrap_findings(const membership_snapshot& now);

/// Returns whether this side is stopped, and each absent seat.
[[nodiscard]] std::vector<finding> seat_findings(const membership_snapshot& now);

/// Reports a node that uses more than 90 % of its state keys.
[[nodiscard]] std::optional<finding> state_keys_finding(std::size_t used, std::size_t limit);

/// Reports the entries that this node has refused, and the peers that refuse its own.
[[nodiscard]] std::vector<finding> refusal_findings(const gossiper& core);

/// Counts the calls that have failed at a limit.
struct limit_counters {
  std::uint64_t subscriptions_refused = 0;
  std::uint64_t descriptor_shortages = 0;
};

[[nodiscard]] std::vector<finding> limit_findings(const limit_counters& now,
                                                  const limit_counters& before);

/// Reports the members that respond to probes only over TCP.
[[nodiscard]] std::optional<finding> datagram_finding(const std::vector<node_id>& members);

/// For a death that `death_list` counts as replaced.
[[nodiscard]] finding replacement_finding(const death_record& replaced);

/// For a node whose `worker_canary` has stopped.
[[nodiscard]] finding stuck_workers_finding();

/// Returns which clocks differ, and whose is wrong.
[[nodiscard]] std::vector<finding> wrong_clocks(const membership_snapshot& now);

} // namespace caf_gossip
