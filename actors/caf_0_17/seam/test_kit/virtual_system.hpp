/// An actor system whose scheduler runs when it is told to, and whose clock stands still.
#pragma once

#include <set>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scheduled_actor.hpp>
#include <caf/scheduler/test_coordinator.hpp>

#include "actors/entities/observed_clock.hpp"
#include "caf_gossip/base/time.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip::detail {

/// It has `run`, and a `clock` with `current_time`, `schedule`,
/// `trigger_timeout` and `cancel_all`.
using virtual_scheduler = caf::scheduler::test_coordinator;

/// Returns the first timer that is not one of these actors' own.
[[nodiscard]] inline time_point first_timer_except(virtual_scheduler& scheduler,
                                                   const std::set<caf::actor_id>& actors) {
  using clock = caf::detail::simple_actor_clock;
  for (const auto& [due, event] : scheduler.clock().schedule())
    if (event->subtype != clock::actor_msg_type
        || !actors.contains(static_cast<const clock::actor_msg&>(*event).receiver->id()))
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
  class manual_clock final : public caf::detail::test_actor_clock, public observed_clock {
  public:
    using test_actor_clock::schedule_message;
    void schedule_message(time_point due, caf::strong_actor_ptr receiver,
                          caf::mailbox_element_ptr content) override {
      if (admit_timer(due, receiver, *content))
        test_actor_clock::schedule_message(due, std::move(receiver), std::move(content));
    }
  };

  class manual_scheduler final : public virtual_scheduler {
  public:
    explicit manual_scheduler(caf::actor_system& sys) : virtual_scheduler(sys) {}

    caf::detail::test_actor_clock& clock() noexcept override { return observed_; }

  private:
    void stop() override {
      while (run() > 0)
        observed_.trigger_timeouts();
    }

    manual_clock observed_;
  };

  static caf::actor_system_config& configure(caf::actor_system_config& cfg) {
    compat::set_policy(cfg, "testing");
    cfg.module_factories.emplace(cfg.module_factories.begin(),
                                 [](caf::actor_system& sys) { return new manual_scheduler{sys}; });
    return cfg;
  }
};

} // namespace caf_gossip::detail
