/// The baseline for clients that poll `doctor`, such as the dashboard.
#pragma once

#include <chrono>
#include <utility>

#include "actors/cluster/admin/diagnosis.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// A finding about a counter stays for at least `length`, however often clients poll.
///
/// Not thread-safe. Invariant: `older_` was recorded at least `length` before `newer_`.
class doctor_window {
public:
  static constexpr std::chrono::minutes length{1};

  [[nodiscard]] const doctor_baseline& baseline() const { return older_; }

  /// Takes the counters that a diagnosis has just reported.
  void record(doctor_baseline counters, time_point now) {
    if (now < next_rotation_)
      return;
    older_ = std::exchange(newer_, std::move(counters));
    next_rotation_ = now + length;
  }

private:
  doctor_baseline older_;
  doctor_baseline newer_;
  time_point next_rotation_{};
};

} // namespace caf_gossip
