/// One activation of an entity: reports its state to the region, and holds each response until the
/// turn that produced it has ended and its state is known.
///
/// Threads: the actor calls the `entity_home` functions, the region's executor `deliver` and
/// `take_unread`, and any thread may respond to a delegated request. `mutex_` comes before the
/// region's lock.
///
/// Invariants:
/// * The core gets no input from this activation after `terminated`.
/// * A response reaches the core together with or after the state that it speaks of.
/// * If a turn fails, the entity keeps the state from before that turn, if that is known.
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

#include "caf_gossip/entities.hpp"
#include "caf_gossip/entities/entity_message.hpp"

namespace caf_gossip {

class shard_region;

class entity_activation final : public entity_home,
                                public std::enable_shared_from_this<entity_activation> {
public:
  /// Without a store or replicas, a state is serialized after each message only up to this size.
  /// A larger state is serialized when it is passivated.
  static constexpr std::size_t checked_bytes_max = 1024;

  /// The payload of every response that the core holds.
  class held_response final : public entity_payload {
  public:
    /// Without an element it stands for the responses that come after the activation's end.
    held_response(std::shared_ptr<entity_activation> source, caf::mailbox_element_ptr element)
        : source_(std::move(source)), element_(std::move(element)) {}

    void complete(const std::optional<error>& failure, caf::execution_unit* ctx);
    /// The turn that produced it has failed.
    void abort(const std::string& reason, caf::execution_unit* ctx);

  private:
    const std::shared_ptr<entity_activation> source_;
    caf::mailbox_element_ptr element_;
  };

  struct unread_messages {
    std::vector<entity_message> messages;
    /// Set if a successor would do no better.
    std::optional<error> rejection;
  };

  entity_activation(std::shared_ptr<shard_region> region, std::string key, std::string state);

  [[nodiscard]] byte_buffer identity() const override { return {key_.begin(), key_.end()}; }
  expected<void> restore(entity_body& body) override;
  caf::invoke_message_result consume(entity_body& body, caf::mailbox_element& element) override;
  void ended(entity_body& body, const caf::error& reason) override;
  [[nodiscard]] caf::strong_actor_ptr durability_barrier(caf::actor_system& sys) override;

  void deliver(const caf::strong_actor_ptr& actor, entity_message message,
               caf::execution_unit* ctx);
  void failed_to_spawn(const std::string& exception, caf::execution_unit* ctx);
  [[nodiscard]] unread_messages take_unread();

  /// The entity has responded to a request, or an actor that it has delegated to.
  void respond(caf::mailbox_element_ptr element, bool is_barrier, caf::execution_unit* ctx);
  /// Counts the requests that may still get a response.
  void count_open_requests(int change) { open_requests_ += change; }

private:
  caf::invoke_message_result handle(entity_body& body, caf::mailbox_element& element);
  /// Serializes the state if that is due, and passes it on with the responses of this turn.
  void finish_turn(caf::scheduled_actor& self);
  /// The same for a state that is known.
  void commit_turn(caf::execution_unit* ctx);
  void set_snapshot(std::string bytes);
  void passivate(caf::scheduled_actor& self, caf::mailbox_element& order);
  /// Returns true if the state cannot be serialized and the activation stays instead.
  bool refuses_passivation(caf::scheduled_actor& self);
  void close(std::vector<entity_message> unread, const std::string& reason,
             caf::execution_unit* ctx);
  void settle_late_responses(const std::optional<error>& failure, caf::execution_unit* ctx);

  const std::shared_ptr<shard_region> region_;
  const std::string key_;
  std::atomic<int> open_requests_ = 0;

  // -- only for the actor -------------------------------------------------------------------------

  /// The last state that was serialized.
  struct {
    std::string bytes;
    /// The core has it, or needs nothing.
    bool is_recorded = true;
    /// No handler has run since it was taken.
    bool is_current = true;
    /// The core or the store has some state of this entity.
    bool exists = false;
  } snapshot_;
  /// The predecessor's last message, until it is read. Urgent messages wait for that.
  const caf::mailbox_element* first_message_ = nullptr;
  bool has_read_ = false;
  bool is_passivating_ = false;
  bool has_warned_ = false;

  // -- under the lock -----------------------------------------------------------------------------

  std::mutex mutex_;
  /// The factory belongs to the first turn.
  bool is_in_turn_ = true;
  bool is_closed_ = false;
  /// Of the present turn; after the end, those that wait for `final_outcome_`.
  std::vector<entity_response> responses_;
  /// Whether the last state has become durable, once that is known.
  std::optional<expected<void>> final_outcome_;
  unread_messages unread_;
};

} // namespace caf_gossip
