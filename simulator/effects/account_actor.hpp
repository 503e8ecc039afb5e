/// The application of the simulation: an account's activation, and a transaction over accounts.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <variant>

#include "caf_gossip/entities/calls/transaction_batch.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"
#include "caf_gossip/entities/turn/passivation_state.hpp"
#include "simulator/effects/ledger.hpp"

namespace caf_gossip::test {

/// A request, or with an execution its response.
struct account_payload final : entity_payload {
  account_payload(std::size_t attempt_id, std::size_t operation_id, std::size_t execution_id = 0)
      : attempt(attempt_id), operation(operation_id), execution(execution_id) {}
  [[nodiscard]] static const account_payload& of(const entity_payload& payload) {
    return static_cast<const account_payload&>(payload);
  }

  std::size_t attempt;
  std::size_t operation;
  std::size_t execution;
};

/// The first account pays the others directly or by message, or only reads them.
class account_transaction final : public detail::transaction_call {
public:
  account_transaction(ledger& history, account_payload payload);
  expected<detail::transaction_output>
  run(std::span<const std::optional<entity_record>> records) override;

  const account_payload request;

private:
  ledger& ledger_;
};

class account_actor {
public:
  /// All references must outlive this object.
  account_actor(simulator& world, ledger& history, entity_core& core, const entity_config& config,
                entity_action::activate& action);

  /// Handles one signal or message. Returns false if it has none that it can handle.
  bool work(wake_time wall);
  /// As another actor would, so also during a loan.
  void fulfill_promise(const std::optional<error>& failure = {});
  [[nodiscard]] std::size_t promises() const { return promises_.size(); }
  /// If the last turn has made a request: the time after which to call `receive_response`.
  [[nodiscard]] std::optional<duration> take_request() { return std::exchange(request_, {}); }
  /// Does nothing before the response is due, so a predecessor's timer is harmless.
  void receive_response();
  void stop();

  /// Continues the handler of a durable message.
  struct service_response {
    entity_action::deliver_durable delivery;
    time_point due{};
  };

  std::deque<std::variant<entity_message, entity_action::deliver_durable, entity_action::wake,
                          entity_action::suspend, service_response>>
      mailbox;
  std::optional<passivation_mode> signal;
  std::optional<entity_action::resume> resumption;
  /// The core wants `wakeup_started`.
  bool awaits_worker = false;
  bool is_scheduled = false;
  bool has_crashed_host = false;

private:
  void handle(const entity_message& message);
  void handle(const entity_action::deliver_durable& action);
  void handle(const entity_action::wake& action);
  void handle(const entity_action::suspend& action);
  void handle(const service_response& response);
  /// One turn of a durable message. `asks`: it only makes a request.
  void run_durable(const entity_action::deliver_durable& action, bool asks);
  void resume();
  [[nodiscard]] turn_end run_handler(std::size_t id, bool ignores_backlog);
  void change_items_or_reminder(account_step& step);
  void end_turn(turn_end end);
  void prepare_turn(turn_end end);
  void finish_turn();
  void close();
  void submit(turn_result result);

  simulator& world_;
  ledger& ledger_;
  entity_core& core_;
  const row_id id_;
  std::size_t state_;
  entity_turn turn_;
  passivation_state passivation_;
  std::deque<std::pair<turn_output, turn_number>> promises_;
  std::optional<duration> request_;
  std::optional<service_response> awaited_;
  wake_time wall_ = 0;
  bool is_suspended_ = false;
};

} // namespace caf_gossip::test
