/// The activation of every simulated entity. Like `entity_activation`, it is a shell around an
/// `activation_machine`, which decides what runs, commits and is reported.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "simulator/entities/actor/model_context.hpp"

namespace caf_gossip::test {

struct model_message {
  enum class source : std::uint8_t { request, durable, response, returned, reminder };

  source kind = source::request;
  /// For the response to a durable request, its context.
  std::string values;
  promise_ref promise;
  expected<std::string> response{};
  /// Of a reminder.
  wake_time due = 0;
};

/// The code of a simulated application.
class model_program {
public:
  virtual void run_factory(model_context& /*self*/) {}
  virtual void handle(model_context& self, const model_message& message) = 0;

protected:
  ~model_program() = default;
};

class model_actor {
public:
  /// The environment and the program must outlive this object.
  model_actor(const actor_environment& environment, model_program& program,
              entity_action::activate& action);

  // These only fill the mailbox.
  void execute(entity_action::deliver& action);
  void execute(const entity_action::deliver_durable& action);
  void execute(const entity_action::wake& action);
  void execute(const entity_action::suspend& action);
  void execute(const entity_action::resume& action);
  void execute(const entity_action::passivate& action);
  /// An exit message.
  void kill();

  /// Returns nullptr if the actor needs no worker.
  [[nodiscard]] const model_input* next_input() const;
  void note_worker();
  /// Consumes at most one input.
  void work();
  /// The handler of the next request is stuck. That request fails, and the others migrate.
  void abandon();
  [[nodiscard]] std::vector<entity_message> take_unread() { return self_->mailbox.take_requests(); }
  /// After its end. Returns nothing unless it restarts after a transaction.
  [[nodiscard]] std::optional<entity_action::activate> successor();
  [[nodiscard]] const model_context& context() const { return *self_; }

private:
  enum class handling : std::uint8_t { ran, no_handler, skipped, stop };

  void start();
  /// Both return false if the input stays in the mailbox.
  [[nodiscard]] bool consume(const model_input& input);
  [[nodiscard]] bool take_turn(const model_input& input, const detail::actor_facts& facts);
  [[nodiscard]] handling dispatch(const model_input& input, const detail::actor_facts& facts);
  [[nodiscard]] handling on_request(const model_input& input, const detail::actor_facts& facts);
  [[nodiscard]] handling on_wakeup(const entity_action::wake& action,
                                   const detail::actor_facts& facts);
  [[nodiscard]] handling on_passivation(passivation_mode mode);
  void on_response(const model_input& input);
  void on_durable(const entity_action::deliver_durable& action);
  [[nodiscard]] turn_end end_of(handling outcome) const;
  [[nodiscard]] serialized_state serialize() const;
  void commit_baseline();
  /// A rollback drops the continuations after `last_request`.
  void finish_turn(detail::request_number last_request);
  void suspend();
  void resume(const std::optional<std::string>& record);
  void stop();
  /// Without a last turn.
  void terminate();
  void close();

  /// Responses and timers have weak references.
  const std::shared_ptr<model_context> self_;
  model_program& program_;
  entity_core& core_;
  detail::activation_machine& machine_;
  entity_turn& turn_;
  bool has_started_ = false;
  /// The core wants `wakeup_started`.
  bool awaits_worker_ = false;
  /// Of the first request that no turn has followed.
  time_point first_arrival_ = never;
};

} // namespace caf_gossip::test
