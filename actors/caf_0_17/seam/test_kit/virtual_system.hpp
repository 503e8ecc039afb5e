/// An actor system whose scheduler runs when it is told to, and whose clock stands still.
#pragma once

#include <set>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scheduled_actor.hpp>
#include <caf/scheduler/test_coordinator.hpp>

#include "caf_gossip/base/time.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip::detail {

/// It has `run`, `trigger_timeouts`, and a `clock` with `current_time`, `schedule`,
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

/// Visits the messages that an actor has neither handled nor skipped. The actor is not running.
template <class Visitor>
void for_each_unread(caf::scheduled_actor& self, const Visitor& visit) {
  auto& mailbox = self.mailbox();
  if (mailbox.closed() || mailbox.blocked())
    return;
  mailbox.fetch_more();
  mailbox.queue().peek_all([&](const caf::mailbox_element& element) {
    visit(const_cast<caf::mailbox_element&>(element));
  });
}

class virtual_system final : public caf::actor_system {
public:
  explicit virtual_system(caf::actor_system_config& cfg)
      : caf::actor_system((compat::set_policy(cfg, "testing"), cfg)) {}
};

} // namespace caf_gossip::detail
