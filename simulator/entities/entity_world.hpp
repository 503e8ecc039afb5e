/// Entities on the nodes of a simulation.
///
/// The nodes run the production core and `activation_machine`. Actors, connections and the
/// store are models. What must never happen is reported to the simulator: members that have a
/// living one in common run the same entity; a request comes twice, too early, or although it was
/// refused; it gets no result; an acknowledged change vanishes in silence. Where the settings
/// promise it, no acknowledged change may be lost, no read may be stale, and no loss may be
/// reported; with the default options, not until an operator accepts the loss of a shard that
/// refuses requests. Each reminder that a last state includes has changed it exactly once, without
/// a message to the entity, and remembered entities run. No state includes a rolled-back change,
/// and no deleted state returns.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "caf_gossip/entities/entity_config.hpp"
#include "simulator/entities/control_traffic.hpp"
#include "simulator/entities/entity_schedules.hpp"
#include "simulator/entities/placement_costs.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

/// The number of entities grows with the hosts and the types.
struct entity_scale {
  std::uint32_t hosts = schedule_hosts_min;
  /// All types have the same settings and hosts, and share the workers and the store connections.
  std::size_t types = 1;
  /// For each type.
  std::size_t shards = 16;
  /// During the schedule, hosts are also drained and change their weights.
  bool changes_shares = false;
  /// One of `seed_arrangements`, for the schedule `outages`.
  std::string_view arrangement = "list";
  /// Changes the options, but not the checks, which shows that these can fail.
  void (*weaken)(entity_config&) = nullptr;
  /// For the same purpose: restarted hosts have `bootstrap-expect=1`, and no state directory.
  bool founds_at_once = false;
};

struct entity_totals {
  std::uint64_t answered = 0;
  std::uint64_t failed = 0;
  /// Entities that began on another node than they ran on last.
  std::uint64_t moves = 0;
  /// Entities that lack an answered change at the end.
  std::uint64_t losses = 0;
  /// Lost shards that an operator has had to start.
  std::uint64_t accepted_shards = 0;
  /// Responses from the states of a second cluster.
  std::uint64_t forked = 0;
  /// Responses that a store's conflict or refusal, or a lost ownership, has turned into errors.
  std::uint64_t fenced = 0;
  std::uint64_t reminders_fired = 0;
  /// Remembered entities that were activated without a message or a reminder.
  std::uint64_t resumed = 0;
  /// Unread requests that have migrated with their shard.
  std::uint64_t inherited = 0;
  /// Requests whose handler has failed, and acknowledged deletions.
  std::uint64_t rolled_back = 0;
  std::uint64_t deleted = 0;
  /// Entities that have a deleted state at the end.
  std::uint64_t resurrected = 0;
  /// Entities that the check has had to resume.
  std::uint64_t parked = 0;
  control_traffic traffic;
};

/// Starts a cluster in an empty simulator, and lets requests go on during the schedule. One of
/// simulator/entities/local_faults.hpp follows, which the totals do not include.
entity_totals run_entities(simulator& nodes, entity_schedule which, const entity_scale& scale = {});

/// Hosts entities on the nodes of a converged cluster, with a write-through store or else with one
/// replica. No request may fail, and no acknowledged change may be lost.
std::vector<placement_cost> run_placement(simulator& nodes, const entity_scale& scale,
                                          bool is_write_through);

/// Runs entities with one replica and no store on the nodes of a converged cluster, and loses these
/// hosts at once under requests. No acknowledged change may be lost.
entity_totals run_entities_and_lose(simulator& nodes, const std::vector<std::uint32_t>& victims);

} // namespace caf_gossip::test
