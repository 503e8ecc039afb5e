/// Runs the messages of an activation that arrive in their stored form: keyed requests, durable
/// messages, and the events of a follower.
///
/// Threads: the actor's thread, except where noted. `overtaking_` needs the activation's lock.
#pragma once

#include <atomic>
#include <memory>

#include <caf/fwd.hpp>
#include <caf/message.hpp>

#include "actors/entities/activation/activation_part.hpp"
#include "actors/entities/messages/activation_signals.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

class entity_envelope;

class stored_message_handler : public activation_part {
public:
  using activation_part::activation_part;

  // -- for the executor; see `hosted_activation` --------------------------------------------------

  void let_overtake(durable_signal& signal);
  bool consume_without_actor(const inbox_message& message, detail::execution_unit* ctx);

  // -- for the actor ------------------------------------------------------------------------------

  [[nodiscard]] bool has_overtaking() const { return has_overtaking_; }
  /// After a consumed message: runs the signals of `let_overtake`.
  void run_overtaking(entity_body& body, caf::mailbox_element& consumed);

  void handle_keyed(entity_body& body, entity_envelope& envelope, handler_call& call);
  void handle_durable(entity_body& body, caf::mailbox_element& signal, handler_call& call);

  /// No handler matches. Returns false unless the message is an event that may be skipped.
  bool skip_unhandled_event(const handler_call& call);
  /// After the rollback of a turn with `handler_call::unfollowed_event`.
  void retry_if_followed(const inbox_message& event, detail::execution_unit* ctx);
  /// For a prepared turn in which the entity deletes itself.
  void report_follower_quit();

private:
  /// Returns false if the event needs no handler here; the turn then skips or delays the event.
  bool admit_event(const detail::durable_delivery& delivery, handler_call& call);

  std::atomic<bool> has_overtaking_ = false;
  /// Valid while `has_overtaking_` is set.
  caf::message overtaking_;
};

} // namespace caf_gossip
