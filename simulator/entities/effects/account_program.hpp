/// The application of `effects` and `backlog`: accounts, and a transaction over accounts.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "simulator/entities/effects/durable_hosts.hpp"
#include "simulator/entities/effects/ledger.hpp"

namespace caf_gossip::test {

/// The values of each message are the number of its operation.
class account_program final : public durable_program {
public:
  /// Both must outlive this object.
  account_program(simulator& world, ledger& history) : world_(world), ledger_(history) {}

  void handle(model_context& self, const model_message& message) override;
  [[nodiscard]] std::vector<row_id> participants_of(const std::string& values) const override;
  /// The first account pays the others directly or by message, or only reads them.
  [[nodiscard]] expected<detail::transaction_output>
  run_transaction(const std::string& values, participant_records records) override;

private:
  [[nodiscard]] message_fault fault_of(std::size_t id) const;
  void begin_durable(model_context& self, std::size_t id, const promise_ref& promise);
  void finish_durable(model_context& self, std::size_t id);
  void run_operation(model_context& self, std::size_t id);
  void change_items_or_reminder(model_context& self, account_step& step);

  simulator& world_;
  ledger& ledger_;
};

} // namespace caf_gossip::test
