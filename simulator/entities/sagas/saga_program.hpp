/// The application of `sagas`. Any turn may throw or abort after its changes and calls.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "simulator/entities/effects/durable_hosts.hpp"
#include "simulator/entities/sagas/deadline_check.hpp"
#include "simulator/entities/sagas/model_provider.hpp"
#include "simulator/entities/sagas/saga_history.hpp"

namespace caf_gossip::test {

class saga_program final : public durable_program {
public:
  static constexpr const char* entity_type = "agency";
  static constexpr const char* service_type = "service:card";
  static constexpr const char* transaction_name = "reserve";

  /// All must outlive this object.
  saga_program(simulator& world, durable_hosts& hosts, saga_history& history,
               model_provider& provider)
      : world_(world), hosts_(hosts), history_(history), provider_(provider) {}

  [[nodiscard]] deadline_check& deadlines() { return deadlines_; }

  void run_factory(model_context& self) override;
  void handle(model_context& self, const model_message& message) override;
  [[nodiscard]] std::vector<row_id> participants_of(const std::string& values) const override;
  [[nodiscard]] expected<detail::transaction_output>
  run_transaction(const std::string& values, participant_records records) override;

private:
  /// Returns whether the turn fails.
  bool maybe_fail(model_context& self);
  /// For the handlers that respond at once.
  [[nodiscard]] expected<std::string> respond(model_context& self, const saga_job& job,
                                              const model_message& message);
  void start_order(model_context& self, saga_job& job, const promise_ref& promise);
  /// `index` is a position in `order_steps`.
  void call_step(model_context& self, saga_job& job, std::size_t index, const promise_ref& promise);
  void continue_order(model_context& self, saga_job& job, std::size_t index,
                      const promise_ref& promise, const model_response& response);

  simulator& world_;
  durable_hosts& hosts_;
  saga_history& history_;
  model_provider& provider_;
  deadline_check deadlines_{history_, hosts_.store};
};

} // namespace caf_gossip::test
