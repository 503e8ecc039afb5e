/// The shell around an `activation_machine`: classifies messages, calls the handlers, and passes
/// the results of turns to the region. Each of its other jobs has an `activation_part`.
///
/// Threads: the actor calls the `entity_home` functions, the region's executor the functions marked
/// so, and any thread may respond to a delegated request. `mutex_` comes before the region's lock.
///
/// Invariants:
/// * The core gets the results in the order in which `entity_turn` has made them.
/// * The core gets no input from this activation after `terminated`, and none from an actor that
///   was abandoned.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include <caf/mailbox_element.hpp>

#include "actors/entities/activation/activation_loans.hpp"
#include "actors/entities/activation/activation_mailbox.hpp"
#include "actors/entities/activation/activation_reminders.hpp"
#include "actors/entities/activation/activation_state.hpp"
#include "actors/entities/activation/activation_termination.hpp"
#include "actors/entities/activation/activation_trace.hpp"
#include "actors/entities/activation/actor_control.hpp"
#include "actors/entities/activation/stored_message_handler.hpp"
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
#include "seam/entities/message_signature.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

class entity_core;
class entity_envelope;
class response_interceptor;
class shard_region;

/// One call of a handler.
struct handler_call {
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

class entity_activation final : public hosted_activation,
                                public std::enable_shared_from_this<entity_activation> {
public:
  entity_activation(std::shared_ptr<shard_region> region, std::string key, std::string record,
                    std::unique_ptr<detail::item_map> items);

  /// Errors: invalid_state, if `self` is no entity.
  [[nodiscard]] static expected<entity_activation*> of(caf::scheduled_actor* self);
  /// Returns the activation whose factory or handler this thread runs; otherwise nullptr.
  [[nodiscard]] static entity_activation* running();

  [[nodiscard]] activation_mailbox& mailbox() { return mailbox_; }
  [[nodiscard]] activation_state& state() { return state_; }
  [[nodiscard]] activation_reminders& reminders() { return reminders_; }
  [[nodiscard]] activation_loans& loans() { return loans_; }
  [[nodiscard]] activation_termination& termination() { return termination_; }
  [[nodiscard]] activation_trace& trace() { return trace_; }

  // -- for the actor ------------------------------------------------------------------------------

  [[nodiscard]] byte_buffer identity() const override { return {key_.begin(), key_.end()}; }
  expected<void> restore(entity_body& body) override;
  void enter_factory(entity_body& body, const std::function<void()>& factory) override;
  caf::invoke_message_result consume(entity_body& body, caf::mailbox_element& element) override;
  void ended(entity_body& body, const caf::error& reason) override {
    termination_.ended(body, reason);
  }
  [[nodiscard]] caf::strong_actor_ptr durability_barrier(caf::actor_system& sys) override;
  [[nodiscard]] caf::strong_actor_ptr type_handle() const override;
  expected<void> set_subscribed(const std::string& topic, bool is_subscribed) override;
  /// From any thread.
  void missed(const caf::mailbox_element& element) override { termination_.missed(element); }

  [[nodiscard]] shard_region& region() const { return *region_; }
  [[nodiscard]] std::weak_ptr<shard_region> weak_region() const { return region_; }
  [[nodiscard]] region_reports& reports() const;
  [[nodiscard]] const std::string& key() const { return key_; }
  /// Names the entity in derived keys, also after its type was renamed.
  [[nodiscard]] row_id original_id() const;
  /// Both only for the calls that need no lock.
  [[nodiscard]] detail::activation_machine& machine() { return machine_; }
  [[nodiscard]] entity_turn& turn() { return machine_.turn(); }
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

  // -- for the executor ---------------------------------------------------------------------------

  void deliver(const caf::strong_actor_ptr& actor, entity_message&& message,
               detail::execution_unit* ctx) override {
    mailbox_.deliver(actor, std::move(message), ctx);
  }
  void passivate(const caf::strong_actor_ptr& actor, const entity_action::passivate& action,
                 detail::execution_unit* ctx) override {
    termination_.passivate(actor, action, ctx);
  }
  void wake(const caf::strong_actor_ptr& actor, entity_action::wake action,
            detail::execution_unit* ctx) override {
    reminders_.wake(actor, std::move(action), ctx);
  }
  [[nodiscard]] bool has_unread_requests() const override { return mailbox_.load().messages > 0; }
  void let_overtake(durable_signal& signal) override { stored_messages_.let_overtake(signal); }
  void await_worker(detail::execution_unit* ctx) override { reminders_.await_worker(ctx); }
  void abandon(bool is_leaving, detail::execution_unit* ctx) override {
    termination_.abandon(is_leaving, ctx);
  }
  void execute_without_actor(entity_message command, detail::execution_unit* ctx) override;
  bool close_if_unsubscribed(const entity_message& message, detail::execution_unit* ctx) override {
    return termination_.close_if_unsubscribed(message, ctx);
  }
  bool consume_without_actor(const inbox_message& message, detail::execution_unit* ctx) override {
    return stored_messages_.consume_without_actor(message, ctx);
  }
  void close_without_actor(detail::execution_unit* ctx) override {
    termination_.close_without_actor(ctx);
  }
  void failed_to_spawn(const std::string& exception, detail::execution_unit* ctx) override {
    termination_.failed_to_spawn(exception, ctx);
  }
  [[nodiscard]] unread_messages take_unread() override { return termination_.take_unread(); }
  [[nodiscard]] std::shared_ptr<hosted_activation> make_successor() override {
    return termination_.make_successor();
  }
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
  [[nodiscard]] caf::error to_response(const error& failure) const;
  void report_withheld_result(const std::string& reason) const;
  /// A response is an error.
  void count_failure(request_failure kind, const std::string& text) const;

  // -- for the parts ------------------------------------------------------------------------------

  [[nodiscard]] std::unique_lock<std::mutex> lock() { return std::unique_lock{mutex_}; }
  /// Does any thread run a turn?
  [[nodiscard]] bool is_in_turn() const { return handler_thread_ != std::thread::id{}; }
  [[nodiscard]] bool has_streams() const { return streaming_actor_ != nullptr; }
  [[nodiscard]] const compat::message_signature& signature() const { return signature_; }

  /// Runs the turn of an input, unless that has to wait.
  caf::invoke_message_result admit(entity_body& body, caf::mailbox_element& element);
  /// Starts a turn that has no input.
  void begin_turn();
  /// Names the message that the present signal or envelope stands for.
  void note_decoded(const caf::mailbox_element& message);
  /// Each of these three adds to the next: the first intercepts the response, and the second makes
  /// the message the `running_message`.
  void handle_message(entity_body& body, caf::mailbox_element& element, bool is_direct,
                      handler_call& call);
  void invoke(entity_body& body, caf::mailbox_element& element, handler_call& call);
  void call_handler(entity_body& body, caf::mailbox_element& element, handler_call& call);
  /// Makes this the `running` activation meanwhile, so that keyed calls wait for the commit.
  void run_own_code(const std::function<void()>& code);
  /// Commits or rolls back the prepared turn, and lets the actor continue or terminate.
  void finish_turn(entity_body& body, const handler_call& call);
  /// Passes the result of the prepared turn on, and returns the rest of it.
  turn_result commit(caf::strong_actor_ptr streaming_actor, detail::execution_unit* ctx,
                     response_interceptor* request = nullptr);
  /// Passes the last result on. A running turn fails with `reason`.
  void close_turn(const error& reason, detail::execution_unit* ctx);
  /// Passes an input to the core, unless the activation was abandoned.
  void drive(detail::execution_unit* ctx,
             const std::function<void(entity_core&, time_point)>& input);

private:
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

  [[nodiscard]] classified_input classify(caf::scheduled_actor& self,
                                          caf::mailbox_element& element) const;
  /// Calls `take_turn`, and accounts for the message and the time.
  caf::invoke_message_result take_measured_turn(entity_body& body, caf::mailbox_element& element,
                                                classified_input& input);
  caf::invoke_message_result take_turn(entity_body& body, caf::mailbox_element& element,
                                       const classified_input& input);
  /// Returns whether the activation continues.
  bool commit_baseline(entity_body& body);
  /// Returns false if the activation was abandoned.
  bool begin_turn(const classified_input& input, const handler_call& call);
  /// Returns false if the activation has stopped, which has finished the turn.
  bool dispatch(entity_body& body, caf::mailbox_element& element, const classified_input& input,
                handler_call& call);
  /// No handler matches the message of the present call. Returns whether that was reported.
  bool report_unhandled();
  /// Returns whether the command deletes the entity.
  bool execute(caf::mailbox_element& command, entity_body* active, detail::execution_unit* ctx);
  [[nodiscard]] turn_end end_of(caf::scheduled_actor& self, const handler_call& call) const;
  /// Unlocks.
  void submit(std::unique_lock<std::mutex>& guard, turn_result& result,
              detail::execution_unit* ctx);

  const std::shared_ptr<shard_region> region_;
  const std::string key_;
  /// Set before the factory runs.
  caf::weak_actor_ptr actor_;
  std::atomic<std::thread::id> handler_thread_{};
  std::atomic<int> open_requests_ = 0;
  entity_monitor::probe probe_{key_};

  // -- only for the actor -------------------------------------------------------------------------

  /// Of the present turn. The call is set only during `invoke`.
  compat::message_signature signature_;
  handler_call* invocation_ = nullptr;
  bool has_held_calls_ = false;
  /// The present turn runs an operator's deletion.
  bool has_deletion_command_ = false;
  compat::sender_table senders_;

  // -- under the lock -----------------------------------------------------------------------------

  std::mutex mutex_;
  /// Its header says which calls need the lock. It is abandoned only under the lock.
  detail::activation_machine machine_;
  /// Set while stream handlers can change the state between messages. A turn is then always
  /// running, and an output asks this actor to finish the turn. Only the actor writes it.
  caf::strong_actor_ptr streaming_actor_;

  // -- the parts ----------------------------------------------------------------------------------

  activation_mailbox mailbox_{*this, *region_, machine_};
  activation_state state_{*this, *region_, machine_};
  stored_message_handler stored_messages_{*this, *region_, machine_};
  activation_reminders reminders_{*this, *region_, machine_};
  activation_loans loans_{*this, *region_, machine_};
  activation_termination termination_{*this, *region_, machine_};
  activation_trace trace_{*this};
};

} // namespace caf_gossip
