/// What the entities, the tables and the singleton of the scenario `seats` have in common.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "simulator/connections.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

/// The inherent limits that the schedule has reached, and that excuse a check.
struct seat_excuses {
  /// Nodes without a memory have founded a second cluster. It holds until the end of the run.
  bool has_second_cluster = false;
  /// Half of some node's voters or holders have lost their memory. It holds until all are back.
  bool has_amnesia = false;
};

/// The shell of one service on all nodes that have it.
class seat_service {
public:
  using snapshot_ptr = std::shared_ptr<const membership_snapshot>;

  seat_service(simulator& world, const seat_excuses& excuses)
      : world_(world), excuses_(excuses), wires_(world) {}
  seat_service(const seat_service&) = delete;
  seat_service& operator=(const seat_service&) = delete;
  virtual ~seat_service() = default;

  virtual void start(host number) = 0;
  /// The membership of a node has changed.
  virtual void follow(host number, const snapshot_ptr& membership) = 0;
  /// Starts one operation of the workload.
  virtual void work(host number) = 0;
  /// Is called again and again until it returns true.
  virtual bool hand_over(host number) = 0;
  /// The process has ended.
  void end(host number) {
    for (host other = 0; other < world_.size(); ++other)
      wires_.end(number, other);
    forget(number);
  }

protected:
  virtual void forget(host number) = 0;

  void report(host number, const std::string& what) {
    if (!excuses_.has_second_cluster)
      world_.report(world_.node(number), what);
  }
  /// Calls the membership in a turn of its own, as a message to its actor does.
  void tell_membership(host number, std::function<void(membership_coordinator&, time_point)> call) {
    wires_.later(number, {}, [this, number, call = std::move(call)] {
      world_.call(number, [&](sim_node& node, time_point now) { call(*node.membership, now); });
    });
  }

  simulator& world_;
  const seat_excuses& excuses_;
  connections wires_;
};

} // namespace caf_gossip::test
