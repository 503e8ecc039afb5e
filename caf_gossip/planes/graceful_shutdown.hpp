/// The phases in which a node drains its actors before it leaves the cluster.
///
/// The shell calls `next_step` until it returns nothing, and carries out each step. For everything
/// in a step that completes later, it calls `add_task` before the next `next_step`, and `complete`
/// or `unacknowledged` in any later call. A phase ends when it has no pending task, or at its
/// deadline. The phases share one deadline, which each progress postpones, up to a limit.
///
/// | phase | steps | why here |
/// |---|---|---|
/// | migrating | hand_over_entities | Peers can still send to the entities while they move. |
/// | draining | end_migration, drain_peers, hand_over_entities | Requests get responses. |
/// | stopping | stop_singletons, hand_over_entities | No request to a singleton is in flight. |
/// | flushing | drain_peers | Messages that were sent meanwhile arrive. |
/// | awaiting_responses | await_responses | The actors above may have sent requests. |
///
/// Threads: one at a time. There are no locks.
///
/// Invariants:
/// 1. Phases and their steps come in the order of the table, each once, and then `finish`.
///    `hurry_entities` comes at most once, between two phases.
/// 2. All pending tasks belong to the current phase, and expire at its deadline at the latest.
/// 3. `finish` is due `drain + singletons` after `begin` at the latest, and `stall + singletons`
///    after the last progress.
/// 4. An idle machine has no task and no deadline.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

enum class shutdown_phase : std::uint8_t {
  idle,
  migrating,
  draining,
  stopping,
  flushing,
  awaiting_responses,
};

enum class shutdown_step : std::uint8_t {
  /// One task for each entity type, until its region holds no entity and no message.
  hand_over_entities,
  /// Entities that have not migrated yet terminate now. No task.
  end_migration,
  /// Refuse new connections, withdraw the published actors, and send a drain request to each
  /// connected peer. One task for each peer, until it acknowledges. The acknowledgement shows that
  /// the peer has no request in flight to this node, and that all earlier messages have arrived.
  drain_peers,
  /// One task for each singleton, until its actor has terminated.
  stop_singletons,
  /// Send no more requests. One task, until those in flight have completed.
  await_responses,
  /// The node may leave. The machine is idle again.
  finish,
  /// Half of `stall` has passed without progress. Entities stop waiting for whatever can fail
  /// instead, so that their states can still migrate. No task.
  hurry_entities,
};

/// As in `shutdown_budget`.
struct drain_limits {
  std::chrono::milliseconds drain{};
  std::chrono::milliseconds stall{};
  std::chrono::milliseconds singletons{};
};

/// The numbers whose changes show that a drain makes progress.
struct drain_sample {
  /// The sum of `entity_core::handoff_backlog`. Requests can raise it, so only a new minimum
  /// counts.
  std::size_t entity_backlog = 0;
  /// The sum of `letter_stream::backlog_progress`. One large shard can take seconds to transfer.
  std::uint64_t transfers = 0;
  /// Responses to peers. They count after the drain request, which ends the peers' requests.
  std::uint64_t responses_sent = 0;
  /// Requests of this node. They count once it sends no new requests.
  std::size_t requests_in_flight = 0;
  /// Any `entity_core::awaits_hosts`. The hosts first copy replicas to each other, which this node
  /// cannot see. So this counts as progress of the migration, but does not postpone
  /// `hurry_entities`. The failure detector ends the wait for a host that has failed.
  bool awaits_hosts = false;
};

class graceful_shutdown {
public:
  using task_id = std::uint64_t;

  /// A peer that does not acknowledge a drain request learns from gossip that the actors are
  /// withdrawn. It gets this long for its in-flight requests.
  static constexpr std::chrono::milliseconds unacknowledged_grace{500};

  static constexpr std::chrono::milliseconds sample_interval{20};

  /// A shutdown that is in progress starts over, because the node may have restarted.
  void begin(const drain_limits& limits, time_point now);

  /// If so, call `observe` before `next_step`.
  [[nodiscard]] bool is_sample_due(time_point now) const { return now >= next_sample_; }
  void observe(drain_sample sample, time_point now);

  /// Returns nothing while the phase waits, and when the machine is idle.
  [[nodiscard]] std::optional<shutdown_step> next_step(time_point now);

  /// Adds a task to the current phase. The machine must not be idle. No id is used twice.
  [[nodiscard]] task_id add_task();
  /// Both ignore a task that is not pending, such as one of an earlier phase.
  void complete(task_id task);
  /// The drain request has failed, but its peer may still have requests in flight.
  void unacknowledged(task_id task, time_point now);

  /// When `next_step` has to be called without another input. Valid after it has returned nothing.
  [[nodiscard]] time_point next_deadline() const;
  [[nodiscard]] shutdown_phase phase() const { return phase_; }

private:
  void enter(shutdown_phase phase, time_point now);
  [[nodiscard]] bool shows_progress(const drain_sample& sample) const;
  /// Starts the time of `stall` again.
  void postpone_deadline(time_point now);
  [[nodiscard]] time_point phase_deadline() const;
  [[nodiscard]] bool holds_invariants() const;

  shutdown_phase phase_ = shutdown_phase::idle;
  std::size_t steps_taken_ = 0;
  drain_limits limits_;
  time_point deadline_ = never;
  time_point deadline_max_ = never;
  /// Singletons get their time even if earlier phases have reached the deadline.
  time_point singletons_until_ = never;
  /// `never` after `hurry_entities`, and if only `deadline_max_` applies, which entities know.
  time_point hurry_at_ = never;
  /// `never` once the deadline is final.
  time_point next_sample_ = never;
  /// A task has completed since the last sample, which is progress too.
  bool has_completed_ = false;
  /// With the minimum of `entity_backlog`.
  std::optional<drain_sample> last_sample_;
  /// With the time at which a task expires before its phase does, or `never`.
  std::map<task_id, time_point> pending_;
  task_id last_task_ = 0;
};

} // namespace caf_gossip
