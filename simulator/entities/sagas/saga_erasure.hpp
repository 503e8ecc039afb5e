/// The deletions and purges of the scenario `sagas`, and their checks.
///
/// A *guest* asks a *porter*, and soon deletes itself. The porter keeps a reply token for a while.
/// So the guest's id moves from an inbox to a record and back, while purges search for it.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "caf_gossip/entities/erasure/erasure_search.hpp"
#include "simulator/entities/effects/durable_hosts.hpp"

namespace caf_gossip::test {

class saga_erasure final : public durable_program, private detail::erasure_source {
public:
  /// All must outlive this object. `sagas` runs all other entities of `type`.
  saga_erasure(simulator& world, durable_hosts& hosts, durable_program& sagas, std::string type);

  [[nodiscard]] static bool is_guest(const std::string& key) { return key.starts_with("guest "); }
  /// Returns the first call to a new guest.
  [[nodiscard]] model_call next_guest();
  /// Runs the simulator between its pages.
  void purge();
  /// Requires that the store has no faults, and that no work is left.
  void check_completion();

  void run_factory(model_context& self) override { sagas_.run_factory(self); }
  void handle(model_context& self, const model_message& message) override;
  [[nodiscard]] std::vector<row_id> participants_of(const std::string& values) const override {
    return sagas_.participants_of(values);
  }
  [[nodiscard]] expected<detail::transaction_output>
  run_transaction(const std::string& values, participant_records records) override {
    return sagas_.run_transaction(values, records);
  }

private:
  /// Describes a row that has the guest's id. It searches bytes, and decodes nothing.
  [[nodiscard]] std::string find_id(const row_id& guest) const;
  void set_reminder(model_context& self, const std::string& message, wake_time delay_max);

  expected<void> scan(detail::searched_table table, const page_handler& on_page) override;
  expected<std::vector<detail::row_status>> look_up(std::span<const std::string> keys) override;
  expected<detail::token_map> tokens_of(const row_id& entity,
                                        const detail::open_calls& calls) override;
  [[nodiscard]] std::string hash(const std::string& key) const override { return key; }

  simulator& world_;
  durable_hosts& hosts_;
  durable_program& sagas_;
  const std::string type_;
  std::vector<row_id> guests_;
  /// Of the last purge.
  std::uint64_t epoch_ = 0;
};

} // namespace caf_gossip::test
