/// Follows the timers, messages, requests and transactions that go back to an actor's factory, so
/// that the next run of the factory neither multiplies nor postpones them.
///
/// Threads: it belongs to the actor's thread.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include <caf/fwd.hpp>

#include "caf_gossip/entities/turn/activation_input.hpp"
#include "caf_gossip/entities/turn/timer_ledger.hpp"

namespace caf_gossip {

class factory_effects {
public:
  /// Before the factory: takes the timers of the replaced actor.
  void succeed(factory_effects& predecessor);
  /// The actor has terminated. A pending timer would keep it, and thus this object, alive.
  void release_timers() { timers_ = {}; }

  /// `end_turn` follows both.
  void begin_factory(caf::scheduled_actor& self);
  void begin_turn(caf::scheduled_actor& self, const caf::mailbox_element& input);
  /// `consumed` is null for the factory, and for a skipped input.
  void end_turn(caf::scheduled_actor& self, const caf::mailbox_element* consumed);

  /// See `admit_entity_timer`.
  [[nodiscard]] std::optional<time_point>
  admit_timer(caf::actor_system& sys, time_point due, const caf::mailbox_element& element,
              std::shared_ptr<detail::revocable_timer> handle);
  [[nodiscard]] bool is_tracked(const caf::mailbox_element& element) const;
  /// Is it an earlier factory's message, which the present factory has not sent again?
  [[nodiscard]] bool has_ended(const caf::mailbox_element& element) const;
  /// The same, but a pending timer stands for the message.
  [[nodiscard]] bool is_cancelled(const caf::mailbox_element& element) const {
    return timers_.is_cancelled(&element);
  }
  void forget(const caf::mailbox_element& element);

  /// The present turn calls a transaction. `request` is 0 without a continuation.
  void note_transaction(detail::request_number request, bool is_durable = false);
  void note_loan() { was_lent_ = true; }
  /// A transaction has changed the state. Returns whether the factory may have called it.
  bool note_change();
  /// Would a restart for this input only repeat the factory's own transaction, without end?
  [[nodiscard]] bool belongs_to_start(const caf::mailbox_element& input) const;
  [[nodiscard]] bool calls_transactions() const { return calls_transactions_; }

  [[nodiscard]] bool is_from_factory(detail::request_number request) const;
  /// Includes the requests of its timers.
  [[nodiscard]] bool has_open_requests() const;
  /// The factory's messages or continuations may still start timers.
  [[nodiscard]] bool is_starting() const;

  /// After a handler. `before` is the number of weak references to the actor before the handler.
  void note_references(caf::scheduled_actor& self, std::size_t before);
  /// Has a handler left a weak reference to the actor, as monitors, links and weak timers do?
  /// Other threads can disturb the count, so this only decides on a warning.
  [[nodiscard]] bool has_handler_monitors(caf::scheduled_actor& self) const;

private:
  using origin = detail::turn_origin;
  using message_set = std::set<const caf::mailbox_element*>;

  struct mailbox_scan {
    /// Plain messages from the actor itself, or without a sender.
    message_set untracked;
    std::size_t size = 0;
  };

  /// Consecutive turns of one origin. Scans before and after them find what they have sent to their
  /// own actor. A run is shorter than the mailbox, so it ends before those messages are read.
  struct turn_run {
    origin source;
    message_set earlier_messages;
    std::size_t turns_left;
  };
  /// The length of a run keeps the cost of a scan at this many messages for each turn.
  static constexpr std::size_t visits_per_turn = 16;

  [[nodiscard]] origin origin_of(const caf::mailbox_element& input) const;
  [[nodiscard]] mailbox_scan scan_mailbox(caf::scheduled_actor& self) const;
  /// Ends the run, if any.
  void track_sent_messages(caf::scheduled_actor& self);
  void track_message(caf::actor_system& sys, const caf::mailbox_element& element, origin source);

  detail::timer_ledger timers_;
  /// The open requests, unless they go back to a handler.
  std::map<detail::request_number, origin> requests_;
  /// The factory's unread messages without a delay.
  message_set unread_;

  /// This factory or an earlier factory has led to a transaction.
  bool calls_transactions_ = false;
  /// Those calls that may still change the state.
  std::multimap<detail::request_number, origin> transactions_;
  /// Inputs with a lower origin have seen no change but the factory's own.
  origin restarts_from_ = origin::handler;
  /// They have waited for the factory's transaction since before it began.
  message_set early_messages_;
  bool was_lent_ = false;
  /// Those calls of `request_durable` that have no response yet.
  int durable_calls_ = 0;

  /// The actor's weak references before its first factory, and those that handlers have added.
  std::optional<std::size_t> initial_references_;
  std::size_t handler_references_ = 0;

  // The present turn.
  origin origin_ = origin::handler;
  std::optional<detail::timer_ledger::timer> fired_;
  detail::request_number last_request_ = 0;
  std::optional<turn_run> run_;
};

} // namespace caf_gossip
