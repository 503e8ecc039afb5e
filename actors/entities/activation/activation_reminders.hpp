/// Passes the wakeups of an activation to its actor, and fires its reminders.
#pragma once

#include <atomic>

#include <caf/fwd.hpp>

#include "actors/entities/activation/activation_part.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

class activation_reminders : public activation_part {
public:
  using activation_part::activation_part;

  // -- for the executor; see `hosted_activation` --------------------------------------------------

  void wake(const caf::strong_actor_ptr& actor, entity_action::wake action,
            detail::execution_unit* ctx);
  void await_worker(detail::execution_unit* ctx);

  // -- for the actor ------------------------------------------------------------------------------

  /// The actor has a worker, so its wakeup no longer delays other actors.
  void note_worker(detail::execution_unit* ctx) {
    if (awaits_worker_.load(std::memory_order_relaxed))
      report_worker(ctx);
  }
  /// In the turn of a `wakeup_signal`.
  void on_wakeup(entity_body& body, caf::mailbox_element& signal, const detail::actor_facts& facts,
                 handler_call& call);
  /// The core knows only the earliest reminder. While that stays due, it has to be told of the
  /// next.
  void announce_next_reminder(detail::execution_unit* ctx);

private:
  void report_worker(detail::execution_unit* ctx);
  void fire(entity_body& body, const reminder_entry& fired, wake_time now, handler_call& call);

  std::atomic<bool> awaits_worker_ = false;
};

} // namespace caf_gossip
