/// Admits the messages that the region delivers to an activation, and keeps track of them until a
/// handler has them or they go back to the core.
///
/// Threads: the counters are atomic. The lists need the activation's lock, which the functions take
/// unless they are listed under "with the lock".
///
/// Invariant: a message runs here or goes back to the core, never both.
#pragma once

#include <atomic>
#include <cstddef>

#include <caf/fwd.hpp>

#include "actors/entities/activation/activation_part.hpp"
#include "actors/entities/region/hosted_activation.hpp"
#include "caf_gossip/entities/turn/mailbox_rules.hpp"
#include "caf_gossip/entities/turn/unread_list.hpp"

namespace caf_gossip {

class entity_envelope;

class activation_mailbox : public activation_part {
public:
  using unread_messages = hosted_activation::unread_messages;
  using activation_part::activation_part;

  [[nodiscard]] detail::mailbox_load load() const { return {messages_, bytes_}; }

  // -- for the executor; see `hosted_activation` --------------------------------------------------

  void deliver(const caf::strong_actor_ptr& actor, entity_message&& message,
               detail::execution_unit* ctx);
  /// After the activation's end.
  [[nodiscard]] unread_messages take_unread();

  // -- for the actor ------------------------------------------------------------------------------

  void note_turn() { first_arrival_.store(never, std::memory_order_relaxed); }
  /// Fails a request that nobody waits for. Returns false for any other message.
  bool shed_if_expired(entity_envelope& envelope, duration waited);
  /// After a turn with this message.
  void note_consumed(entity_envelope& message);
  void note_skipped(entity_envelope& message);
  /// The actor has terminated with these messages, which precede those delivered since.
  void close(unread_messages left);

  // -- with the lock ------------------------------------------------------------------------------

  /// A handler gets the message.
  void begin_turn(detail::unread_link& message) { enqueued_.remove(message); }
  /// The actor is abandoned, so copies of its messages go back to the core.
  void release_copies();
  /// The actor terminates, and is about to empty its mailbox.
  void forget_enqueued() { enqueued_.clear(); }

private:
  /// Returns the time since the first arrival that no turn has followed.
  [[nodiscard]] duration note_arrival(time_point now);
  [[nodiscard]] bool is_open() const { return !turn().is_closed() && !machine_.is_abandoned(); }

  /// Each message is added once, and then removed once or by `close`.
  std::atomic<std::size_t> messages_ = 0;
  std::atomic<std::size_t> bytes_ = 0;
  std::atomic<time_point> first_arrival_ = never;
  /// The messages in the actor's mailbox, and those that go back to the core.
  detail::unread_list enqueued_;
  unread_messages unread_;
};

} // namespace caf_gossip
