/// Hosts of two account types, and their workload.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "simulator/entities/effects/account_program.hpp"
#include "simulator/entities/effects/durable_hosts.hpp"
#include "simulator/entities/effects/ledger.hpp"

namespace caf_gossip::test {

class effect_world final : public durable_hosts {
public:
  static constexpr std::array types{"checking", "savings"};

  effect_world(simulator& nodes, const entity_config& config, partition_policy policy,
               std::optional<std::size_t> store_calls = {});

  /// Starts a caller of the operation.
  void call(host from, std::size_t operation, bool needs_lookup = false);
  /// Asks a new account to send a healthy message, and returns the message. See `expect_delivery`.
  std::size_t send_probe(const row_id& sender, const row_id& receiver, duration bound,
                         std::string situation);
  /// Stores messages between the accounts of the workload.
  void preload_any(std::size_t messages);

  ledger history;

private:
  void before_crash(host number) override;
  [[nodiscard]] row_id any_account();
  void send_any(host from) override;
  durable_program& program() override { return program_; }

  account_program program_;
  /// Of each type. Few accounts are contended, and many are passivated.
  const std::uint64_t accounts_;
  /// By message.
  std::map<std::size_t, int> crashes_while_marked_;
};

} // namespace caf_gossip::test
