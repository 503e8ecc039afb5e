/// Decides which input of an activation may run now, and what its turn means for the messages that
/// the entity is working on. The actor and the simulator are shells around this class.
///
///     starting -> serving <-> lent       starting, serving -> stopping
///     any phase -> abandoned, closed
///
/// | input                   | starting, serving, stopping: waits while           | lent |
/// |-------------------------|----------------------------------------------------|------|
/// | request, command        | leaving; if urgent, also while restoring           | wait |
/// | deletion                | the same, or a request waits behind an `await`     | wait |
/// | durable                 | leaving, restoring or awaiting                     | wait |
/// | suspect                 | the same, or it has no permit                      | wait |
/// | response                | it continues work, and another response is awaited | wait |
/// |                         | or that work is a suspect without its permit       | wait |
/// | permit                  | as durable, unless it was requested                | wait |
/// | late_result             | restoring                                          | wait |
/// | suspend                 | restoring, streaming, or awaiting no transaction   | wait |
/// | direct, wakeup          | never                                              | wait |
/// | passivate               | never                                              | wait |
/// | resume                  | never                                              | run  |
/// | passivate_at_once, kill | never                                              | stop |
///
/// An activation is *leaving* after `quit()` or `passivation_mode::finish`. Every input stops an
/// activation that is abandoned or closed, or whose factory has quit. The actor itself may still
/// skip an admitted message, as it does during an `await`.
///
/// After a transaction has changed the state, requests, deletions, durable messages and reminders
/// also wait, for the next activation (`restart_state`). So does a suspension, unless open work
/// delays the passivation.
///
/// A turn is `admit`, `begin`, the input's own call under "inputs", the handler, `prepare`,
/// `finish` and `clean_up`.
///
/// Invariants:
/// * No handler runs while the entity is lent, and no loan starts during an ordinary `await`.
/// * At most one durable message is unconsumed, and a suspect runs only with its permit.
/// * A handler that runs again derives the same keys.
///
/// Threads: the calls under "the executor" are atomic. `begin`, `finish` and `close` need the lock
/// that `entity_turn` needs. All others belong to the actor's thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/entities/turn/activation_input.hpp"
#include "caf_gossip/entities/turn/deferred_wakeup.hpp"
#include "caf_gossip/entities/turn/durable_reply.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"
#include "caf_gossip/entities/turn/passivation_state.hpp"
#include "caf_gossip/entities/turn/restart_state.hpp"
#include "caf_gossip/entities/turn/work_table.hpp"

namespace caf_gossip::detail {

enum class machine_phase : std::uint8_t { starting, serving, lent, stopping, abandoned, closed };

enum class input_verdict : std::uint8_t {
  run,
  /// First take a turn without a handler. Otherwise the factory's changes, or the new order of a
  /// reloaded hash table, would count as a change by the input.
  commit_baseline_first,
  /// The input needs no turn. Offer the waiting inputs again.
  absorbed,
  /// The input stays in the mailbox.
  wait,
  /// The same, and call `entity_core::durable_awaits` or `durable_continues`.
  return_permit,
  request_permit,
  /// Terminate the actor without a last turn.
  stop,
};

class activation_machine {
public:
  enum class wakeup_step : std::uint8_t {
    done,
    /// The wakeup stays in the mailbox.
    skipped,
    /// Send a wakeup with `no_wake` after `deferred_wakeup::delay_max`.
    deferred,
  };
  /// Calls `begin_reminder` and the handler. Returns false if the actor has skipped the message.
  using reminder_handler = std::function<bool(const reminder_entry&, wake_time now)>;

  /// As for `entity_turn`.
  activation_machine(const entity_config& config, std::string record,
                     std::unique_ptr<item_map> items = nullptr);

  [[nodiscard]] machine_phase phase() const {
    return is_abandoned() ? machine_phase::abandoned : phase_;
  }
  /// Also after it was abandoned.
  [[nodiscard]] bool is_lent() const { return phase_ == machine_phase::lent; }
  /// For the draft and the outputs.
  [[nodiscard]] entity_turn& turn() { return turn_; }
  [[nodiscard]] const entity_turn& turn() const { return turn_; }
  [[nodiscard]] passivation_state& passivation() { return passivation_; }

  // -- the executor -------------------------------------------------------------------------------

  /// Returns whether the actor needs a signal.
  [[nodiscard]] bool request_passivation(passivation_mode mode, bool is_forgotten);
  void abandon() { set(abandoned, true); }
  [[nodiscard]] bool is_abandoned() const { return has(abandoned); }
  [[nodiscard]] bool is_forgotten() const { return has(forgotten); }
  void forget() { set(forgotten, true); }
  void set_draining(bool is_draining) { set(draining, is_draining); }

  // -- turns --------------------------------------------------------------------------------------

  [[nodiscard]] input_verdict admit(const activation_input& input, const actor_facts& facts);
  void begin(const activation_input& input, request_number last_request);
  /// The handler is over.
  template <class Save>
  void prepare(turn_end end, const actor_port& actor, const Save& save) {
    if (reactivation_.is_open())
      try_finish_reactivation(actor);
    turn_.prepare(end, [&] {
      needs_baseline_ = false;
      return save();
    });
    if (work_ && !work_->empty() && turn_.is_live())
      work_->prepare({last_request_, end == turn_end::thrown, has_barrier()}, actor);
  }
  /// For every turn, also for those that a shell has begun and prepared on `turn()`.
  [[nodiscard]] turn_result finish();
  /// After the core has got the result. Returns whether to call `entity_core::durable_awaits`.
  [[nodiscard]] bool clean_up(actor_port& actor);
  /// Names the first work of this activation that a crash would interrupt, once.
  [[nodiscard]] std::string take_warning() { return work_ ? work_->take_warning() : ""; }

  // -- inputs -------------------------------------------------------------------------------------

  /// `values` are those of the request, for reports.
  template <class Save>
  work_ref begin_keyed(std::shared_ptr<const keyed_call> call, std::string_view values,
                       const Save& save) {
    if (needs_baseline_)
      turn_.set_baseline(save());
    return work().begin_keyed(std::move(call), values);
  }
  /// The actor has skipped the keyed request, or has no handler for it.
  void cancel_keyed() { work_->cancel_keyed(); }
  /// Returns null if the turn consumes the message without a handler.
  work_ref begin_durable(durable_delivery delivery);
  /// The durable message of the present turn stays in its inbox.
  void retry_durable(const std::string& reason, std::optional<delay_reason> excuse = {});
  /// The result of a keyed or durable handler, in any turn. Its promise is open until then.
  void take_result(const work_ref& work, const handler_result& result);
  /// Does this response need `begin_continuation`?
  [[nodiscard]] bool continues_work(request_number request) const {
    return work_ && work_->of_request(request) != nullptr;
  }
  /// Returns false if the continuation must not run.
  [[nodiscard]] bool begin_continuation(request_number request, const response_facts& response,
                                        const actor_port& actor);
  /// See `nested_call::end`.
  void end_call(const call_ref& call);
  /// One turn fires one reminder. The core repeats the wakeup while the record stays due.
  [[nodiscard]] wakeup_step wake(wake_time woken_at, const std::vector<reminder_id>& postponed,
                                 wake_time handled_until, const actor_facts& facts,
                                 const actor_port& actor, const reminder_handler& fire);
  void begin_reminder(const reminder_entry& fired, wake_time now);
  /// No handler has taken the reminder, so it stays due.
  void keep_reminder(const reminder_entry& fired);
  /// Does a passivation wait for committed work?
  [[nodiscard]] bool has_marked_work() {
    return turn_.has_open_work() && turn_.work().at_risk() > 0 && grace_ != grace::over;
  }
  /// For an actor that waits for no response. The message that would fulfill a kept promise may be
  /// buffered until the passivation, so call `end_grace` in a turn after the returned time.
  [[nodiscard]] std::optional<duration> begin_grace();
  void end_grace() { grace_ = grace::over; }
  [[nodiscard]] passivation_state::step on_passivation(passivation_mode mode,
                                                       const actor_port& actor);

  // -- phases -------------------------------------------------------------------------------------

  /// After the turn of `suspend`: may the shell call `entity_turn::begin_loan`?
  [[nodiscard]] bool may_lend(bool has_quit) const;
  /// The core has confirmed the loan.
  void lend();
  /// Also if the core has not. Prepares the loan's turn, so `finish` follows.
  void end_loan(bool is_reloaded);
  /// Before the last turn. An unconsumed message stays in its inbox.
  void stop();
  [[nodiscard]] turn_result close(const error& reason, std::unique_ptr<entity_payload> marker);

  // -- restarts -----------------------------------------------------------------------------------

  /// The entity's own code calls a transaction.
  void note_transaction();
  /// Before `end_loan`: the transaction has changed the state.
  void note_change(const actor_port& actor, bool is_awaiting);
  [[nodiscard]] bool is_restarting() const { return restart_.is_passivating(); }
  /// After an input has had to wait: send a signal with `passivation_mode::at_once` after the
  /// returned time.
  [[nodiscard]] std::optional<duration> limit_restart(const actor_port& actor);
  /// After `close`: may the next activation start from this one's record and items?
  [[nodiscard]] bool allows_successor() const;

  // -- for handlers -------------------------------------------------------------------------------

  /// Will a turn commit what the entity's code does now?
  [[nodiscard]] bool allows_effects() const;
  /// What the present turn works on; otherwise nullptr.
  [[nodiscard]] const inbox_message* handled_message() const;
  [[nodiscard]] const keyed_call* handled_call() const;
  /// The retry of a durable message passes a full inbox, so that two inboxes cannot deadlock.
  [[nodiscard]] bool checks_backlog() const;
  /// Fails the turn with any error.
  expected<void> send(expected<outbox_message> message);
  /// Opens a reply token for the message of the running handler. `seed` is a random number.
  [[nodiscard]] expected<call_number> defer(wake_time now, std::uint64_t seed);
  /// The present turn waits for its own commit, so it has to consume its message.
  void note_barrier() { barrier_turn_ = turn_.number(); }
  [[nodiscard]] bool has_barrier() const { return barrier_turn_ == turn_.number(); }
  /// `entity` has the type's original name. Errors: invalid_state, without a key or a message.
  [[nodiscard]] expected<std::string> idempotency_key(const row_id& entity) const;
  /// The same for the entity's own code, which thereby makes its work repeatable.
  [[nodiscard]] expected<std::string> read_idempotency_key(const row_id& entity);
  /// The entity makes a keyed call, which must not leave before the turn is durable. `request` is 0
  /// without a continuation. Returns null if no commit can store the call.
  /// `is_delegated`: the requester of the present message gets the response.
  [[nodiscard]] call_ref hold_call(request_number request, stored_call call,
                                   bool is_delegated = false);
  /// The call leaves at once. Returns false if no commit can report a rollback of the turn.
  [[nodiscard]] bool note_blocking_call(std::shared_ptr<const blocking_call> call);
  /// Returns the key for the handler's next keyed call to `target`, if the handler may run again.
  /// Errors: invalid_state, if the next run could give the call another key.
  [[nodiscard]] expected<std::optional<std::string>> derive_key(const row_id& entity,
                                                                const std::string& target);

private:
  enum executor_request : unsigned {
    /// A signal with `passivation_mode::drain` is on its way, or waits for responses.
    draining = 1,
    leaves_messages_unread = 2,
    forgotten = 4,
    abandoned = 8,
    /// Of the actor itself: `restart_state` is not fresh. A plain request tests one word.
    stale = 16,
  };
  enum class grace : std::uint8_t { unused, running, over };
  enum class turn_permit : std::uint8_t { granted, returned, requested };

  [[nodiscard]] bool has(executor_request request) const { return (requests_ & request) != 0; }
  /// Returns the previous value.
  bool set(executor_request request, bool value);
  [[nodiscard]] work_table& work();
  [[nodiscard]] input_verdict admit_response(request_number request, const actor_facts& facts);
  void enter(machine_phase next);
  [[nodiscard]] input_verdict admit_message(const activation_input& input,
                                            const actor_facts& facts);
  [[nodiscard]] input_verdict admit_durable(const activation_input& input,
                                            const actor_facts& facts);
  [[nodiscard]] bool holds_back(bool is_durable_response = false);
  [[nodiscard]] input_verdict run_with_permit();
  [[nodiscard]] input_verdict run_from_baseline();
  [[nodiscard]] bool return_permit();
  void try_finish_reactivation(const actor_port& actor);

  const entity_config& config_;
  std::atomic<unsigned> requests_ = 0;
  machine_phase phase_ = machine_phase::starting;
  grace grace_ = grace::unused;
  turn_permit permit_ = turn_permit::granted;
  /// A request waits behind an awaited response, and a deletion must not overtake it.
  bool has_waiting_message_ = false;
  /// Since it was last serialized, the state was loaded or the factory has run.
  bool needs_baseline_ = true;
  /// The input of the present turn concerns a durable message.
  bool is_durable_input_ = false;
  bool has_taken_last_turn_ = false;
  passivation_state passivation_;
  restart_state restart_;
  deferred_wakeup reactivation_;
  turn_number barrier_turn_ = 0;
  /// The last request before the present turn.
  request_number last_request_ = 0;
  entity_turn turn_;
  /// Null until the first work.
  std::unique_ptr<work_table> work_;
};

} // namespace caf_gossip::detail
