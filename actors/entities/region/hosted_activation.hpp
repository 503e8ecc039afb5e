/// An activation and its outputs, as their region sees them.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <caf/actor_control_block.hpp>

#include "actors/entities/messages/activation_signals.hpp"
#include "actors/entities/spans/entity_span.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/entity_actor.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/trace_context.hpp"

namespace caf_gossip {

/// Only the region's executor calls these functions.
class hosted_activation : public entity_home {
public:
  struct unread_messages {
    std::vector<entity_message> messages;
    /// Set if a successor would do no better.
    std::optional<error> rejection;
  };

  /// Before the actor is spawned. The factory runs in the trace of the message that activates the
  /// entity.
  virtual void set_trace_cause(const trace_context& parent, time_point arrival) = 0;
  /// Rejects the message if the mailbox is full.
  virtual void deliver(const caf::strong_actor_ptr& actor, entity_message&& message,
                       detail::execution_unit* ctx) = 0;
  virtual void passivate(const caf::strong_actor_ptr& actor, const entity_action::passivate& action,
                         detail::execution_unit* ctx) = 0;
  virtual void wake(const caf::strong_actor_ptr& actor, entity_action::wake action,
                    detail::execution_unit* ctx) = 0;
  [[nodiscard]] virtual bool has_unread_requests() const = 0;
  /// A copy of the signal runs after the present turn. Send the signal all the same, because the
  /// actor may be idle by now, or skip the copy.
  virtual void let_overtake(durable_signal& signal) = 0;
  /// The core wants `wakeup_started` for the signal that follows.
  virtual void await_worker(detail::execution_unit* ctx) = 0;
  /// See `entity_action::abandon`. Copies of its unread messages migrate, and the actor terminates
  /// when it runs again.
  virtual void abandon(bool is_leaving, detail::execution_unit* ctx) = 0;
  /// These five terminate an activation that has no actor.
  virtual void execute_without_actor(entity_message command, detail::execution_unit* ctx) = 0;
  /// Returns false, and does nothing, unless the entity has no subscription for this publication.
  virtual bool close_if_unsubscribed(const entity_message& message,
                                     detail::execution_unit* ctx) = 0;
  /// The same, unless the message needs no handler.
  virtual bool consume_without_actor(const inbox_message& message, detail::execution_unit* ctx) = 0;
  virtual void close_without_actor(detail::execution_unit* ctx) = 0;
  virtual void failed_to_spawn(const std::string& exception, detail::execution_unit* ctx) = 0;
  [[nodiscard]] virtual unread_messages take_unread() = 0;
  /// After its end. Returns nullptr unless the entity restarts after a transaction.
  [[nodiscard]] virtual std::shared_ptr<hosted_activation> make_successor() = 0;
};

/// The payload of every output of an activation.
class held_output : public entity_payload {
public:
  /// The output gate has released it.
  virtual void complete(const std::optional<error>& failure, detail::execution_unit* ctx) = 0;

  [[nodiscard]] std::string commit_trace() const final {
    return commit_span ? detail::encode_context(commit_span->context()) : std::string{};
  }

  /// If set, this output only ends the span.
  std::unique_ptr<entity_span> commit_span;
};

} // namespace caf_gossip
