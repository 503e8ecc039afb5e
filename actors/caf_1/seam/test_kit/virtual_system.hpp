/// An actor system whose scheduler runs when it is told to, and whose clock stands still. A shared
/// CAF 1.x does not export its own test scheduler.
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>
#include <limits>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include <caf/abstract_actor.hpp>
#include <caf/action.hpp>
#include <caf/actor_clock.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/detail/actor_system_access.hpp>
#include <caf/disposable.hpp>
#include <caf/scheduled_actor.hpp>
#include <caf/scheduler.hpp>

#include "caf_gossip/base/time.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

class virtual_clock final : public caf::actor_clock {
public:
  struct timer {
    caf::action call;
    caf::actor_id owner = 0;
  };

  time_point current_time{duration_type{1}};
  /// The owner of new timers; 0 if no actor is running.
  caf::actor_id running_actor = 0;

  [[nodiscard]] time_point now() const noexcept override { return current_time; }

  using caf::actor_clock::schedule;
  caf::disposable schedule(time_point due, caf::action call) override {
    return timers_.emplace(due, timer{std::move(call), running_actor})->second.call.as_disposable();
  }

  /// The first timer has not been cancelled.
  const auto& schedule() {
    while (!timers_.empty() && timers_.begin()->second.call.disposed())
      timers_.erase(timers_.begin());
    return timers_;
  }

  bool trigger_timeout() {
    if (schedule().empty())
      return false;
    auto first = timers_.extract(timers_.begin());
    current_time = std::max(current_time, first.key());
    first.mapped().call.run();
    return true;
  }

  /// Dropping a timer may terminate an actor, which may set or cancel others.
  void cancel_all() {
    while (!timers_.empty())
      timers_.extract(timers_.begin()).mapped().call.dispose();
  }

private:
  std::multimap<time_point, timer> timers_;
};

class virtual_scheduler final : public caf::scheduler {
public:
  explicit virtual_scheduler(virtual_clock& clock) : clock_(clock) {}

  virtual_clock& clock() { return clock_; }
  [[nodiscard]] const std::deque<caf::resumable*>& jobs() const { return jobs_; }

  /// An open promise keeps its own actor alive, so the system has to end these when it ends.
  std::vector<caf::actor_addr> actors_with_promises;

  /// Returns how many turns there were.
  std::size_t run(std::size_t turns_max = std::numeric_limits<std::size_t>::max()) {
    std::size_t turns = 0;
    for (; turns < turns_max && !jobs_.empty(); ++turns) {
      auto* const job = jobs_.front();
      jobs_.pop_front();
      const auto* actor = dynamic_cast<caf::abstract_actor*>(job);
      clock_.running_actor = actor != nullptr ? actor->id() : 0;
      if (job->resume(this, 1) == caf::resumable::resume_later)
        jobs_.push_front(job);
      else
        job->deref_resumable();
    }
    clock_.running_actor = 0;
    return turns;
  }

  void schedule(caf::resumable* job) override { jobs_.push_back(job); }
  void delay(caf::resumable* job) override { jobs_.push_back(job); }
  void start() override {}
  void stop() override {
    do {
      run();
      clock_.cancel_all();
    } while (!jobs_.empty());
  }

private:
  virtual_clock& clock_;
  std::deque<caf::resumable*> jobs_;
};

[[nodiscard]] inline time_point first_timer_except(virtual_scheduler& scheduler,
                                                   const std::set<caf::actor_id>& actors) {
  for (const auto& [due, timer] : scheduler.clock().schedule())
    if (!timer.call.disposed() && !actors.contains(timer.owner))
      return due;
  return never;
}

[[nodiscard]] inline caf::resumable* next_job(virtual_scheduler& scheduler) {
  return scheduler.jobs().empty() ? nullptr : scheduler.jobs().front();
}

class virtual_system final : public caf::actor_system {
public:
  explicit virtual_system(caf::actor_system_config& cfg)
      : caf::actor_system((compat::set_policy(cfg, "testing"), cfg), set_up, nullptr) {}

  ~virtual_system() override {
    auto& jobs = static_cast<virtual_scheduler&>(scheduler());
    for (const auto& actor : std::exchange(jobs.actors_with_promises, {}))
      compat::send_exit(actor, caf::exit_reason::kill);
    jobs.run();
  }

private:
  static void set_up(caf::actor_system& sys, caf::actor_system_config&, void*) {
    auto clock = std::make_unique<virtual_clock>();
    caf::detail::actor_system_access access{sys};
    access.scheduler(std::make_unique<virtual_scheduler>(*clock));
    access.clock(std::move(clock));
  }
};

} // namespace caf_gossip::detail
