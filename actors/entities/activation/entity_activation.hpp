/// One activation of an entity: reports its record to the region, and holds each response until the
/// turn that produced it has ended and its state is known.
///
/// Threads: the actor calls the `entity_home` functions, the region's executor the functions marked
/// so, and any thread may respond to a delegated request. `mutex_` comes before the region's lock.
///
/// Invariants:
/// * The core gets no input from this activation after `terminated`.
/// * A response reaches the core together with or after the state that it speaks of.
/// * The state, the reminders and the subscriptions that one turn changes are recorded together.
/// * If a turn fails, the entity keeps the record from before that turn, if that is known.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>

#include "actors/messages/activation_signals.hpp"
#include "actors/serialization/state_codec.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entity_info.hpp"

namespace caf_gossip {

class shard_region;

class entity_activation final : public entity_home,
                                public std::enable_shared_from_this<entity_activation> {
public:
  /// The payload of every response that the core holds.
  class held_response final : public entity_payload {
  public:
    /// Without an element it stands for the responses that come after the activation's end.
    held_response(std::shared_ptr<entity_activation> source, caf::mailbox_element_ptr element)
        : source_(std::move(source)), element_(std::move(element)) {}

    void complete(const std::optional<error>& failure, compat::execution_unit* ctx);
    /// The other barriers are the responses to deletions.
    [[nodiscard]] bool is_continuation() const { return element_ && element_->content().empty(); }
    /// The turn that produced it has failed.
    void abort(const std::string& reason, compat::execution_unit* ctx);

  private:
    const std::shared_ptr<entity_activation> source_;
    caf::mailbox_element_ptr element_;
  };

  struct unread_messages {
    std::vector<entity_message> messages;
    /// Set if a successor would do no better.
    std::optional<error> rejection;
  };

  entity_activation(std::shared_ptr<shard_region> region, std::string key, std::string record);

  // -- for the actor ------------------------------------------------------------------------------

  [[nodiscard]] byte_buffer identity() const override { return {key_.begin(), key_.end()}; }
  expected<void> restore(entity_body& body) override;
  caf::invoke_message_result consume(entity_body& body, caf::mailbox_element& element) override;
  void ended(entity_body& body, const caf::error& reason) override;
  [[nodiscard]] caf::strong_actor_ptr durability_barrier(caf::actor_system& sys) override;
  [[nodiscard]] caf::strong_actor_ptr type_handle() const override;
  expected<void> set_subscribed(const std::string& topic, bool is_subscribed) override;
  /// From any thread.
  void missed(const caf::mailbox_element& element) override;

  [[nodiscard]] const shard_region& region() const { return *region_; }
  [[nodiscard]] const record_header& header() const { return header_; }
  [[nodiscard]] bool is_in_factory() const { return !has_consumed_; }
  /// The change is recorded at the end of the turn.
  [[nodiscard]] record_header& edit_header();
  /// The core knows only the earliest reminder. While that stays due, it has to be told of the
  /// next.
  void announce_next_reminder(compat::execution_unit* ctx);
  /// The present turn is rolled back when its handler has returned.
  void fail_turn(error reason);

  // -- for the executor ---------------------------------------------------------------------------

  void deliver(const caf::strong_actor_ptr& actor, entity_message message,
               compat::execution_unit* ctx);
  void passivate(const caf::strong_actor_ptr& actor, const entity_action::passivate& action,
                 compat::execution_unit* ctx);
  /// These four terminate an activation that has no actor.
  void execute_without_actor(entity_message command, compat::execution_unit* ctx);
  /// Returns false, and does nothing, unless the entity has no subscription for this publication.
  bool close_if_unsubscribed(const entity_message& message, compat::execution_unit* ctx);
  void close_without_actor(compat::execution_unit* ctx);
  void failed_to_spawn(const std::string& exception, compat::execution_unit* ctx);
  [[nodiscard]] unread_messages take_unread();

  // -- for any thread -----------------------------------------------------------------------------

  /// The entity has responded to a request, or an actor that it has delegated to.
  void respond(caf::mailbox_element_ptr element, bool is_barrier, compat::execution_unit* ctx);
  /// Counts the requests that may still get a response.
  void count_open_requests(int change) { open_requests_ += change; }

private:
  // entity_activation.cpp: turns and responses
  [[nodiscard]] expected<void> load(entity_body& body, const entity_record& record);
  /// For a message that was sent to the actor, and for one that has come through the region.
  caf::invoke_message_result handle_direct(entity_body& body, caf::mailbox_element& element);
  caf::invoke_message_result handle_delivered(entity_body& body, caf::mailbox_element& element);
  /// Serializes the state if that is due, and passes it on with the responses of this turn.
  void finish_turn(entity_body& body);
  /// Has the present turn called `when_durable`?
  [[nodiscard]] bool has_pending_barrier();
  [[nodiscard]] expected<void> take_snapshot(entity_body& body);
  /// The same for a record that is known.
  void commit_turn(compat::execution_unit* ctx);
  [[nodiscard]] std::string encode(const typed_bytes& state);
  /// Errors: limit_reached, if the entity or its shard could no longer migrate.
  [[nodiscard]] expected<void> set_checked_snapshot(std::string bytes, compat::execution_unit* ctx);
  void set_snapshot(std::string bytes);
  /// Returns the snapshot unless the core has it, and assumes that the core gets it.
  [[nodiscard]] std::optional<std::string> take_unrecorded();
  void delete_record();
  void settle_late_responses(const std::optional<error>& failure, compat::execution_unit* ctx);

  // activation_reminders.cpp
  caf::invoke_message_result on_wakeup(entity_body& body, caf::mailbox_element& signal);

  // activation_commands.cpp
  /// Returns whether the command has deleted the entity.
  bool execute(caf::mailbox_element& command, bool is_active, compat::execution_unit* ctx);
  [[nodiscard]] entity_info describe(bool is_active) const;

  // activation_termination.cpp
  void on_passivation(entity_body& body, passivation_mode mode);
  /// Returns true if the state cannot be serialized and the activation stays instead.
  bool refuses_passivation(entity_body& body);
  [[nodiscard]] expected<typed_bytes> last_state(entity_body& body, const caf::message& response);
  [[nodiscard]] bool is_unsubscribed(const entity_message& message) const;
  void stop(entity_body& body, passivation_mode mode);
  [[nodiscard]] std::vector<entity_message> drain_mailbox(caf::scheduled_actor& self);
  void close(std::vector<entity_message> unread, const std::string& reason,
             compat::execution_unit* ctx);

  const std::shared_ptr<shard_region> region_;
  const std::string key_;
  std::atomic<int> open_requests_ = 0;
  /// A signal with `passivation_mode::drain` is on its way, or waits for responses.
  std::atomic<bool> is_draining_ = false;
  std::atomic<bool> leaves_messages_unread_ = false;
  std::atomic<bool> is_forgotten_ = false;
  /// It was deleted or has never run, so no message to it is missed, and `header_` is final.
  std::atomic<bool> has_quit_ = false;

  // -- only for the actor -------------------------------------------------------------------------

  /// The last record that was serialized.
  struct {
    std::string bytes;
    /// Of the last record that the core or the store had.
    state_type recorded_type;
    /// The core has it, or needs nothing.
    bool is_recorded = true;
    /// No handler has run since it was taken.
    bool is_current = true;
    /// The core or the store has some record of this entity.
    bool exists = false;
  } snapshot_;
  record_header header_;
  /// Why the present turn, or the start, has failed.
  std::unique_ptr<error> failure_;
  /// The predecessor's last message, until it is read. Urgent messages wait for that.
  const caf::mailbox_element* first_message_ = nullptr;
  bool has_header_changed_ = false;
  bool have_topics_changed_ = false;
  bool has_consumed_ = false;
  /// It has been able to take a message, so a successor may be too.
  bool has_read_ = false;
  /// Its last message has not come through the region, which therefore takes it for idle.
  bool has_own_activity_ = false;
  bool owes_passivation_ = false;
  bool has_warned_ = false;

  // -- under the lock -----------------------------------------------------------------------------

  std::mutex mutex_;
  /// The factory belongs to the first turn. A turn starts without the lock: a response that does
  /// not see that cannot depend on the turn.
  std::atomic<bool> is_in_turn_ = true;
  bool is_closed_ = false;
  /// Of the present turn; after the end, those that wait for `final_outcome_`.
  std::vector<entity_response> responses_;
  /// Whether the last state has become durable, once that is known.
  std::optional<expected<void>> final_outcome_;
  unread_messages unread_;
};

} // namespace caf_gossip
