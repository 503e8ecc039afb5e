/// Counts the steps of one run of `crash_after_each_step`, and decides when its fault is due.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/test_kit.hpp"

namespace caf_gossip::detail {

struct test_step {
  node_id node;
  std::string action;
  /// The store has committed, and `node` does not know that yet.
  bool is_unacknowledged = false;
  std::vector<node_id> running_hosts{};
};

struct planned_fault {
  /// From 1 on.
  std::size_t step = 0;
  host_fault kind = host_fault::crash;
  /// Empty for `crash_all`.
  node_id host{};
  /// For `test_cluster::fault_text`.
  std::string text{};

  [[nodiscard]] bool affects(const node_id& name) const { return host.empty() || host == name; }
};

/// Invariants: the fault is taken at most once, and no step counts once the fault is due.
/// A default-constructed plan counts nothing.
class fault_plan {
public:
  fault_plan() = default;
  /// For the run without a fault, which records the steps.
  explicit fault_plan(std::size_t steps_max) : is_counting_(true), steps_max_(steps_max) {}
  explicit fault_plan(planned_fault fault) : is_counting_(true), fault_(std::move(fault)) {}

  [[nodiscard]] bool is_counting() const { return is_counting_; }
  void count(test_step step) {
    ++count_;
    if (steps_.size() < steps_max_)
      steps_.push_back(std::move(step));
    is_due_ = has_reached_fault();
    is_counting_ = !is_due_;
  }
  /// The steps so far keep their numbers, but get no fault.
  void begin() {
    exempt_ = count_;
    steps_.clear();
  }
  void end() { is_counting_ = false; }

  /// Does this host crash when the running actor returns?
  [[nodiscard]] bool is_crashing(const node_id& host) const {
    return is_due_ && fault_->kind != host_fault::stop && fault_->affects(host);
  }
  [[nodiscard]] bool take_due_fault() { return std::exchange(is_due_, false); }
  [[nodiscard]] const std::optional<planned_fault>& fault() const { return fault_; }
  [[nodiscard]] bool has_reached_fault() const { return fault_ && count_ == fault_->step; }

  /// The first `steps_max` of the `step_count` steps since `begin`, and the number of the first.
  [[nodiscard]] const std::vector<test_step>& steps() const { return steps_; }
  [[nodiscard]] std::size_t step_count() const { return count_ - exempt_; }
  [[nodiscard]] std::size_t first_step() const { return exempt_ + 1; }

private:
  bool is_counting_ = false;
  bool is_due_ = false;
  std::size_t count_ = 0;
  std::size_t exempt_ = 0;
  std::size_t steps_max_ = 0;
  std::vector<test_step> steps_;
  std::optional<planned_fault> fault_;
};

} // namespace caf_gossip::detail
