/// The nodes of a `test_cluster`: their processes, their faults and their clock.
#pragma once

#include <chrono>
#include <deque>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "actors/test_kit/fault_plan.hpp"
#include "actors/test_kit/recorded_spans.hpp"
#include "actors/test_kit/strict_mode.hpp"
#include "actors/test_kit/test_database.hpp"
#include "actors/test_kit/test_disks.hpp"
#include "actors/test_kit/test_process.hpp"
#include "actors/test_kit/time_skipper.hpp"
#include "actors/test_kit/virtual_world.hpp"
#include "caf_gossip/test_kit.hpp"

namespace caf_gossip::detail {

class test_deployment : public virtual_world {
public:
  struct machine {
    node_id name;
    authority address;
    /// Null for the caller.
    const host_setup* setup = nullptr;
    /// The last one; null before the first start.
    test_process* process = nullptr;
    std::optional<store_fault> fault{};
    /// Only machines on the same side reach each other.
    unsigned side = 0;

    [[nodiscard]] bool is_running() const { return process != nullptr && process->is_running(); }
  };

  test_deployment(host_setup setup, test_options options);
  ~test_deployment() override;

  [[nodiscard]] const test_options& options() const { return options_; }
  [[nodiscard]] test_database& database() { return database_; }
  [[nodiscard]] const test_disks& disks() const { return disks_; }
  [[nodiscard]] fault_plan& plan() { return plan_; }
  [[nodiscard]] recorded_spans& spans() { return spans_; }
  [[nodiscard]] std::chrono::system_clock::time_point time_of_day() const;

  [[nodiscard]] machine& caller() { return machines_.front(); }
  /// These two throw for any other name.
  [[nodiscard]] machine& host(const node_id& name);
  [[nodiscard]] machine& running_host(const node_id& name);
  [[nodiscard]] std::vector<machine*> hosts();
  machine& add_host();
  void replace_setup(machine& target, host_setup setup) {
    target.setup = &setups_.emplace_back(std::move(setup));
  }

  /// Starts a new process on each machine, and calls `await_stable`.
  void start(const std::vector<machine*>& targets);
  /// Leaves gracefully, and calls `await_stable`.
  void stop(machine& target);
  /// Advances the clock until all nodes agree on the members, and all shards run. It gives up
  /// silently, because a fault or the split-brain strategy may prevent that.
  void await_stable();
  /// No time is skipped while the nodes react to a change.
  void expect_changes();

  /// Without a target, for all machines.
  void set_store_fault(machine* target, std::optional<store_fault> fault);
  /// An empty side heals all partitions.
  void partition(const std::vector<machine*>& side);

private:
  time_point next_stop(time_point end) override;
  bool run_job(virtual_scheduler& scheduler) override;
  bool on_idle() override;
  void count_step(const node_id& node, std::string action, bool is_unacknowledged = false);
  void inject(const planned_fault& fault);
  void check_messages();
  void configure(const machine& target, caf::actor_system_config& cfg) const;
  void launch(machine& target);
  void apply_partitions();
  [[nodiscard]] bool is_stable();

  /// Outlives the processes, which may write while they terminate.
  test_disks disks_;
  /// New hosts get the first. Replaced ones stay, because actors may refer to their captures.
  std::deque<host_setup> setups_;
  test_options options_;
  test_database database_;
  time_skipper skipper_;
  std::mt19937_64 seeds_;
  fault_plan plan_;
  strict_mode strict_;
  recorded_spans spans_;
  /// Inside a node's `setup`, `start` or `stop`, which neither a fault nor a defect may interrupt.
  bool is_in_lifecycle_call_ = false;
  /// The host whose running job has written to the store.
  const machine* writer_ = nullptr;
  /// An entity or the store has worked since `check_messages`.
  bool needs_check_ = false;
  unsigned last_side_ = 0;
  /// The caller is the first. New hosts inherit its `fault`.
  std::deque<machine> machines_;
  std::deque<test_process> processes_;
};

} // namespace caf_gossip::detail

struct caf_gossip::test_cluster::impl : detail::test_deployment {
  using test_deployment::test_deployment;
};
