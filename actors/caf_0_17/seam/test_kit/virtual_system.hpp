/// An actor system whose scheduler runs when it is told to, and whose clock stands still.
#pragma once

#include <cstddef>
#include <limits>
#include <set>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scheduled_actor.hpp>
#include <caf/scheduler/test_coordinator.hpp>
#include <caf/scoped_execution_unit.hpp>

#include "caf_gossip/base/time.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip::detail {

/// It has `run`, and a `clock` with `current_time`, `schedule`,
/// `trigger_timeout` and `cancel_all`.
class virtual_scheduler final : public caf::scheduler::test_coordinator {
public:
  explicit virtual_scheduler(caf::actor_system& sys) : test_coordinator(sys), worker_(&sys) {}

  /// Returns how many turns there were. CAF's own `run` has its execution unit on the stack, so a
  /// promise that a test delivers afterwards would use a dangling pointer.
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method)
  std::size_t run(std::size_t turns_max = std::numeric_limits<std::size_t>::max()) {
    std::size_t turns = 0;
    for (; turns < turns_max && !jobs.empty(); ++turns) {
      auto* const job = jobs.front();
      jobs.pop_front();
      if (job->resume(&worker_, 1) == caf::resumable::resume_later)
        jobs.push_front(job);
      else
        intrusive_ptr_release(job);
    }
    return turns;
  }

private:
  void stop() override {
    while (run() > 0)
      clock().trigger_timeouts();
  }

  caf::scoped_execution_unit worker_;
};

/// Returns the first timer that is not one of these actors' own.
[[nodiscard]] inline time_point first_timer_except(virtual_scheduler& scheduler,
                                                   const std::set<caf::actor_id>& actors) {
  using clock = caf::detail::simple_actor_clock;
  const auto owner_of = [](const clock::delayed_event& event) -> caf::actor_id {
    if (event.subtype == clock::actor_msg_type)
      return static_cast<const clock::actor_msg&>(event).receiver->id();
    if (event.subtype == clock::ordinary_timeout_type)
      return static_cast<const clock::ordinary_timeout&>(event).self->id();
    return 0;
  };
  for (const auto& [due, event] : scheduler.clock().schedule())
    if (const auto owner = owner_of(*event); owner == 0 || !actors.contains(owner))
      return due;
  return never;
}

/// Returns null if there is no job.
[[nodiscard]] inline caf::resumable* next_job(virtual_scheduler& scheduler) {
  return scheduler.jobs.empty() ? nullptr : scheduler.jobs.front();
}

class virtual_system final : public caf::actor_system {
public:
  explicit virtual_system(caf::actor_system_config& cfg) : caf::actor_system(configure(cfg)) {}

private:
  static caf::actor_system_config& configure(caf::actor_system_config& cfg) {
    compat::set_policy(cfg, "testing");
    cfg.module_factories.emplace(cfg.module_factories.begin(),
                                 [](caf::actor_system& sys) { return new virtual_scheduler{sys}; });
    return cfg;
  }
};

} // namespace caf_gossip::detail
