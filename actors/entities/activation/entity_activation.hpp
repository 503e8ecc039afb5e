/// The shell around an `activation_machine`: classifies messages, calls the handlers, serializes
/// the state, and passes the results of turns to the region.
///
/// Threads: the actor calls the `entity_home` functions, the region's executor the functions marked
/// so, and any thread may respond to a delegated request. `mutex_` comes before the region's lock.
///
/// Invariants:
/// * The core gets the results in the order in which `entity_turn` has made them.
/// * The core gets no input from this activation after `terminated`, and none from an actor that
///   was abandoned.
/// * A message of the region runs here or goes back to the core, never both.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>

#include "actors/entities/activation/activation_trace.hpp"
#include "actors/entities/activation/actor_control.hpp"
#include "actors/entities/activation/mailbox_meter.hpp"
#include "actors/entities/messages/activation_signals.hpp"
#include "actors/entities/monitoring/entity_monitor.hpp"
#include "actors/entities/region/hosted_activation.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/durable_messages.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/turn/activation_machine.hpp"
#include "caf_gossip/entities/turn/unread_list.hpp"
#include "seam/entities/message_signature.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

class entity_core;
class entity_envelope;
class response_interceptor;
class shard_region;

class entity_activation final : public hosted_activation,
                                public std::enable_shared_from_this<entity_activation> {
public:
  entity_activation(std::shared_ptr<shard_region> region, std::string key, std::string record,
                    std::unique_ptr<detail::item_map> items);

  /// Errors: invalid_state, if `self` is no entity.
  [[nodiscard]] static expected<entity_activation*> of(caf::scheduled_actor* self);
  /// Returns the activation whose factory or handler this thread runs; otherwise nullptr.
  [[nodiscard]] static entity_activation* running();

  // -- for the actor ------------------------------------------------------------------------------

  [[nodiscard]] byte_buffer identity() const override { return {key_.begin(), key_.end()}; }
  expected<void> restore(entity_body& body) override;
  void enter_factory(entity_body& body, const std::function<void()>& factory) override;
  caf::invoke_message_result consume(entity_body& body, caf::mailbox_element& element) override;
  void ended(entity_body& body, const caf::error& reason) override;
  [[nodiscard]] caf::strong_actor_ptr durability_barrier(caf::actor_system& sys) override;
  [[nodiscard]] caf::strong_actor_ptr type_handle() const override;
  expected<void> set_subscribed(const std::string& topic, bool is_subscribed) override;
  /// From any thread.
  void missed(const caf::mailbox_element& element) override;

  [[nodiscard]] shard_region& region() const { return *region_; }
  [[nodiscard]] std::weak_ptr<shard_region> weak_region() const { return region_; }
  [[nodiscard]] region_reports& reports() const;
  [[nodiscard]] const std::string& key() const { return key_; }
  /// Names the entity in derived keys, also after its type was renamed.
  [[nodiscard]] row_id original_id() const;
  /// Both only for the calls that need no lock.
  [[nodiscard]] detail::activation_machine& machine() { return machine_; }
  [[nodiscard]] entity_turn& turn() { return machine_.turn(); }
  [[nodiscard]] activation_trace& trace() { return trace_; }
  [[nodiscard]] bool is_in_factory() const {
    return machine_.turn().number() == 1 && !is_in_handler();
  }
  void request_passivation() { machine_.passivation().request(); }
  void note_read_only() {
    if (invocation_ != nullptr && !streaming_actor_)
      turn().note_read_only();
  }
  /// Errors: invalid_state, where no turn would commit an effect.
  [[nodiscard]] expected<void> check_effects_allowed() const;
  expected<void> send_durable(const detail::durable_send& message);
  /// Of the running handler; otherwise nullptr.
  [[nodiscard]] const caf::mailbox_element* running_message() const {
    return invocation_ != nullptr ? invocation_->message : nullptr;
  }
  [[nodiscard]] response_interceptor* running_interceptor() const;
  /// See `activation_machine::hold_call`. `request` is the element that has reached the handle.
  [[nodiscard]] detail::call_ref hold_call(const caf::mailbox_element& request,
                                           detail::stored_call call);
  /// This request of the actor has reached the handle of a transaction. From any thread.
  void note_transaction(entity_body& body, caf::message_id request);
  /// The core knows only the earliest reminder. While that stays due, it has to be told of the
  /// next.
  void announce_next_reminder(detail::execution_unit* ctx);

  // -- for the executor ---------------------------------------------------------------------------

  void deliver(const caf::strong_actor_ptr& actor, entity_message&& message,
               detail::execution_unit* ctx) override;
  void passivate(const caf::strong_actor_ptr& actor, const entity_action::passivate& action,
                 detail::execution_unit* ctx) override;
  void wake(const caf::strong_actor_ptr& actor, entity_action::wake action,
            detail::execution_unit* ctx) override;
  [[nodiscard]] bool has_unread_requests() const override { return mailbox_.load().messages > 0; }
  void let_overtake(durable_signal& signal) override;
  void await_worker(detail::execution_unit* ctx) override;
  void abandon(bool is_leaving, detail::execution_unit* ctx) override;
  void execute_without_actor(entity_message command, detail::execution_unit* ctx) override;
  bool close_if_unsubscribed(const entity_message& message, detail::execution_unit* ctx) override;
  bool consume_without_actor(const inbox_message& message, detail::execution_unit* ctx) override;
  void close_without_actor(detail::execution_unit* ctx) override;
  void failed_to_spawn(const std::string& exception, detail::execution_unit* ctx) override;
  [[nodiscard]] unread_messages take_unread() override;
  [[nodiscard]] std::shared_ptr<hosted_activation> make_successor() override;
  void set_trace_cause(const trace_context& parent, time_point arrival) override {
    trace_.set_cause(parent, arrival);
  }

  // -- for the response path, on any thread -------------------------------------------------------

  /// See `entity_turn`.
  void add_output(turn_output output, turn_number origin, detail::execution_unit* ctx,
                  const response_interceptor* source = nullptr);
  void settle(const std::optional<error>& failure, detail::execution_unit* ctx);
  /// Calls `update` in the present turn, or from another thread in a later turn, if there is one.
  void post(std::function<void(detail::activation_machine&)> update);
  /// Posts the result of a keyed or durable handler.
  void post_result(const detail::work_ref& work, detail::handler_result result);
  /// Counts the requests that may still get a response.
  void count_open_requests(int change) { open_requests_ += change; }
  /// Is the calling thread in a handler of this activation?
  [[nodiscard]] bool is_in_handler() const { return handler_thread_ == std::this_thread::get_id(); }
  /// Does the calling thread run code of this activation? A stream handler may be any thread's.
  [[nodiscard]] bool is_in_own_code();
  /// Is it terminating the actor? What cancelled flows and streams then change is not saved.
  [[nodiscard]] bool is_terminating() const {
    return terminating_thread_ == std::this_thread::get_id();
  }
  [[nodiscard]] caf::error to_response(const error& failure) const;
  void report_withheld_result(const std::string& reason) const;
  /// A response is an error.
  void count_failure(request_failure kind, const std::string& text) const;

private:
  /// One call of a handler.
  struct invocation {
    actor_control::checkpoint before;
    caf::invoke_message_result result = caf::invoke_message_result::consumed;
    /// The stage that the message has got, and whether that is a `response_interceptor`.
    caf::strong_actor_ptr stage{};
    bool is_intercepted = false;
    /// What the actor's exception handler has made of an exception.
    caf::error thrown{};
    /// The message, if a handler is called for it.
    caf::mailbox_element* message = nullptr;
    /// It has not come through the region.
    bool is_direct = false;
    /// Another entity has delegated it.
    bool had_stages = false;
    /// The message is consumed all the same.
    bool has_no_handler_run = false;
    bool is_unhandled = false;
    std::shared_ptr<const detail::keyed_call> keyed{};
    detail::work_ref work{};
    /// The turn fails only because this host has not called `follow`, which is no fault yet.
    std::shared_ptr<const inbox_message> unfollowed_event{};
  };

  struct classified_input : detail::activation_input {
    /// Set if the message has come through the region.
    entity_envelope* envelope = nullptr;
    detail::actor_facts facts{};
    /// Since the envelope has arrived on this host.
    duration waited{};
    bool needs_baseline = false;
    /// A copy of this durable message has overtaken it.
    bool has_run = false;
  };

  // entity_activation.cpp: turns
  [[nodiscard]] expected<void> load(entity_body& body, const entity_record& record);
  [[nodiscard]] classified_input classify(caf::scheduled_actor& self,
                                          caf::mailbox_element& element) const;
  caf::invoke_message_result admit(entity_body& body, caf::mailbox_element& element);
  /// Passivates an activation that has put that off for a response.
  void resume_passivation(entity_body& body, bool has_skipped);
  /// Starts a turn that has no input.
  void begin_turn();
  /// Returns false if the activation was abandoned.
  bool begin_turn(const classified_input& input, const invocation& call);
  /// Returns whether the activation continues.
  bool commit_baseline(entity_body& body);
  caf::invoke_message_result take_turn(entity_body& body, caf::mailbox_element& element,
                                       const classified_input& input);
  /// Returns false if the activation has stopped, which has finished the turn.
  bool dispatch(entity_body& body, caf::mailbox_element& element, const classified_input& input,
                invocation& call);
  void handle_message(entity_body& body, caf::mailbox_element& element, bool is_direct,
                      invocation& call);
  /// Makes this the `running` activation meanwhile, so that keyed calls wait for the commit.
  void run_own_code(const std::function<void()>& code);
  void call_handler(entity_body& body, caf::mailbox_element& element, invocation& call);
  [[nodiscard]] turn_end end_of(caf::scheduled_actor& self, const invocation& call) const;
  [[nodiscard]] serialized_state serialize(entity_body& body);
  [[nodiscard]] buffered_state serialize(entity_body& body, std::vector<char>& buffer);
  /// Commits or rolls back the prepared turn, and lets the actor continue or terminate.
  void finish_turn(entity_body& body, const invocation& call);
  /// Passes the result of the prepared turn on, and returns the rest of it.
  turn_result commit(caf::strong_actor_ptr streaming_actor, detail::execution_unit* ctx,
                     response_interceptor* request = nullptr);
  /// Unlocks.
  void submit(std::unique_lock<std::mutex>& guard, turn_result& result,
              detail::execution_unit* ctx);

  /// Passes an input to the core, unless the activation was abandoned.
  void drive(detail::execution_unit* ctx,
             const std::function<void(entity_core&, time_point)>& input);

  // activation_mailbox.cpp
  /// Calls `take_turn`, and accounts for the message and the time.
  caf::invoke_message_result take_measured_turn(entity_body& body, caf::mailbox_element& element,
                                                classified_input& input);
  /// After a consumed message: runs the signals of `let_overtake`.
  void run_overtaking(entity_body& body, caf::mailbox_element& consumed);
  /// The message stays in the mailbox.
  void note_skipped(entity_envelope& message);
  /// Fails a request that nobody waits for. Returns false for any other message.
  bool shed_if_expired(entity_envelope& envelope, duration waited);
  /// No handler matches the message of the present call. Returns whether that was reported.
  bool report_unhandled();
  /// Returns whether the command deletes the entity.
  bool execute(caf::mailbox_element& command, entity_body* active, detail::execution_unit* ctx);

  // activation_reminders.cpp
  /// The actor has a worker, so its wakeup no longer delays other actors.
  void note_worker(detail::execution_unit* ctx);
  void on_wakeup(entity_body& body, caf::mailbox_element& signal, const detail::actor_facts& facts,
                 invocation& call);
  void fire(entity_body& body, const reminder_entry& fired, wake_time now, invocation& call);

  // activation_effects.cpp
  /// Names the message that the present signal or envelope stands for.
  void note_decoded(const caf::mailbox_element& message);
  void handle_keyed(entity_body& body, entity_envelope& envelope, invocation& call);
  void handle_durable(entity_body& body, caf::mailbox_element& signal, invocation& call);

  // activation_events.cpp
  /// Returns false if the event needs no handler here; the turn then skips or delays the event.
  bool admit_event(const detail::durable_delivery& delivery, invocation& call);
  void retry_if_followed(const inbox_message& event, detail::execution_unit* ctx);
  /// No handler matches. Returns false unless the message is an event that may be skipped.
  bool skip_unhandled_event(const invocation& call);
  /// For a prepared turn in which the entity deletes itself.
  void report_follower_quit();

  // activation_loans.cpp
  void suspend(entity_body& body);
  void resume(entity_body& body, const std::optional<std::string>& record);
  void terminate_lent(entity_body& body);

  // activation_termination.cpp
  [[nodiscard]] static error abandonment_error();
  /// Returns whether the activation has to stop now.
  [[nodiscard]] bool on_passivation(entity_body& body, passivation_mode mode);
  /// Returns true if the state cannot be serialized and the activation stays instead.
  bool refuses_passivation(entity_body& body);
  void terminate(caf::scheduled_actor& self, caf::error reason);
  void stop(entity_body& body, bool is_idle);
  [[nodiscard]] bool is_unsubscribed(const entity_message& message) const;
  [[nodiscard]] std::vector<entity_message> drain_mailbox(caf::scheduled_actor& self);
  void close(caf::scheduled_actor* self, const std::string& reason, detail::execution_unit* ctx);

  const std::shared_ptr<shard_region> region_;
  const std::string key_;
  /// Set before the factory runs.
  caf::weak_actor_ptr actor_;
  std::atomic<std::thread::id> handler_thread_{};
  std::atomic<std::thread::id> terminating_thread_{};
  std::atomic<int> open_requests_ = 0;
  /// The entity was deleted or has never run, so no message to it is missed.
  std::atomic<bool> is_absent_ = false;
  std::atomic<bool> awaits_worker_ = false;
  std::atomic<bool> has_overtaking_ = false;
  mailbox_meter mailbox_;
  entity_monitor::probe probe_{key_};

  // -- only for the actor -------------------------------------------------------------------------

  /// Of the present turn. The invocation is set only while `handle_message` calls a handler.
  compat::message_signature signature_;
  invocation* invocation_ = nullptr;
  bool has_warned_ = false;
  bool has_held_calls_ = false;
  /// The present turn runs an operator's deletion.
  bool has_deletion_command_ = false;
  /// The calls of transactions that the actor may be awaiting.
  std::vector<caf::message_id> transactions_;
  activation_trace trace_{*this};
  compat::sender_table senders_;
  /// The predecessor's last message, until it is read. Urgent messages wait for that.
  const caf::mailbox_element* first_message_ = nullptr;

  // -- under the lock -----------------------------------------------------------------------------

  std::mutex mutex_;
  /// Its header says which calls need the lock. It is abandoned only under the lock.
  detail::activation_machine machine_;
  /// Set while stream handlers can change the state between messages. A turn is then always
  /// running, and an output asks this actor to finish the turn. Only the actor writes it.
  caf::strong_actor_ptr streaming_actor_;
  /// The messages of the region in the actor's mailbox, and those that go back to the core.
  detail::unread_list enqueued_;
  unread_messages unread_;
  /// From `let_overtake`; valid while `has_overtaking_` is set.
  caf::message overtaking_;
};

} // namespace caf_gossip
