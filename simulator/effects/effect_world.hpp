/// Hosts of two account types, each host with a transaction coordinator and callers that retry.
///
/// effect_world.cpp executes the actions of the cores; effect_callers.cpp has the workload.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/entities/calls/coordinator_choice.hpp"
#include "caf_gossip/entities/calls/retry_schedule.hpp"
#include "caf_gossip/entities/calls/transaction_coordinator.hpp"
#include "simulator/effects/account_actor.hpp"
#include "simulator/effects/group_store.hpp"
#include "simulator/effects/ledger.hpp"
#include "simulator/entity_hosts.hpp"
#include "simulator/scheduled_store.hpp"

namespace caf_gossip::test {

class effect_world final : public entity_hosts {
public:
  static constexpr std::array types{"checking", "savings"};

  /// `store_calls`: how many calls each host can make at once. By default it differs between hosts.
  effect_world(simulator& nodes, const entity_config& config, partition_policy policy,
               std::optional<std::size_t> store_calls = {});

  /// Starts a caller of the operation.
  void call(host from, std::size_t operation, bool needs_lookup = false);
  /// The sides of a partition each have one.
  [[nodiscard]] host coordinator_for(host caller,
                                     const detail::coordinator_choice& choice = {}) const;
  /// Asks a new account to send a healthy message, and returns the message. See `expect_delivery`.
  std::size_t send_probe(const row_id& sender, const row_id& receiver, duration bound,
                         std::string situation);
  /// Stores messages between the accounts of the workload.
  void preload_any(std::size_t messages);
  void resume_parked();
  /// A host on which the account is active.
  [[nodiscard]] std::optional<host> host_of(const row_id& account) const;
  /// A host runs messages again that were under way in a crash.
  [[nodiscard]] bool has_suspects() const;
  [[nodiscard]] const entity_config& config() const { return config_; }
  [[nodiscard]] std::size_t connections_min() const { return store_calls_.value_or(1); }
  [[nodiscard]] time_point last_retransmission() const { return wires_.last_retransmission(); }

  group_store store;
  ledger history;
  /// The activation of this account does not react.
  std::optional<row_id> stuck;
  /// The last host on which that activation had work.
  std::optional<host> stuck_host;
  /// The hosts that a message has killed.
  std::vector<host> crashed;

private:
  /// One type on one host.
  struct region {
    region(host at, entity_config settings, partition_policy policy, std::uint64_t seed,
           std::shared_ptr<detail::host_wakeups> wakeups)
        : number(at), config(std::move(settings)), core(config, policy, seed, std::move(wakeups)) {}

    host number;
    entity_config config;
    entity_core core;
    detail::store_client_id client = 0;
    std::map<std::string, account_actor> actors;
  };

  struct account_host : process {
    account_host(std::uint64_t seed, std::optional<std::size_t> store_calls)
        : calls({store_calls.value_or(seed % 2 == 0 ? 3U : 1U)}, seed),
          coordinator(ledger::shards, ~seed) {}

    std::map<std::string, region> regions;
    scheduled_store calls;
    detail::transaction_coordinator coordinator;
    detail::store_client_id coordinator_client = 0;
    /// It cannot reach the store until then.
    time_point outage_until{};
  };

  struct caller_state {
    host origin = 0;
    std::size_t operation = 0;
    detail::retry_schedule retries;
    detail::coordinator_choice coordinator{};
  };

  // effect_callers.cpp
  [[nodiscard]] row_id any_account();
  void send_any(host from) override;
  [[nodiscard]] bool is_awaited(host number) const override;
  void start_attempt(const std::shared_ptr<caller_state>& caller, bool needs_lookup);
  /// Returns false, and fails the attempt, if there is no connection.
  bool route_attempt(std::size_t attempt, host from, host to);
  void fail_attempt(std::size_t attempt, detail::attempt_failure kind, bool was_delivered);
  void disconnected(host first, host second);
  void reply(host from, const entity_payload& request, const expected<std::string>& response,
             bool was_delivered, bool is_final = false);

  // effect_world.cpp
  process& launch(host number, std::uint64_t seed) override;
  void on_exit(host number) override { hosts_.erase(number); }
  time_point run_actions(host number) override;
  [[nodiscard]] bool happens(unsigned one_in) {
    return store.has_faults && world_.random().below(one_in) == 0;
  }
  void transmit(host from, host to, connections::action arrive);
  void transmit(const region& from, host to, std::function<void(region&)> arrive);
  void transmit(const region& from, host to, const entity_message& message);
  /// Of a call to the store, or of its response.
  [[nodiscard]] duration store_latency();
  void call_store(account_host& self, const std::shared_ptr<scheduled_store::call>& running,
                  connections::action finish);
  void run_call(account_host& self, const std::shared_ptr<scheduled_store::call>& running);
  void run_coordinator(account_host& self);
  /// Returns the activation, which will look at its inputs.
  account_actor& schedule(region& self, const std::string& key);
  void work(region& self, const std::string& key);

  void execute(region& self, entity_action::send_control& action);
  void execute(region& self, entity_action::forward& action);
  void execute(region& self, entity_action::recall& action);
  void execute(region& self, entity_action::reject& action);
  void execute(region& self, entity_action::respond& action);
  void execute(region& self, entity_action::replay& action);
  void execute(region& self, entity_action::activate& action);
  void execute(region& self, entity_action::deliver& action);
  void execute(region& self, entity_action::deliver_durable& action);
  void execute(region& self, entity_action::wake& action);
  void execute(region& self, entity_action::suspend& action);
  void execute(region& self, entity_action::resume& action);
  void execute(region& self, entity_action::passivate& action);
  void execute(region& self, entity_action::reap& action);
  void execute(region& self, entity_action::notify& action);
  void execute(region& self, entity_action::hint& action);
  static void execute(region&, entity_action::start_call&) {}
  void execute(region& self, entity_action::offer& action);
  void execute(region& self, entity_action::poll& action);
  void execute(region& self, entity_action::write_finally& action);
  void execute(region&, entity_action::abandon&) { report("an activation is abandoned"); }
  void execute(region&, entity_action::unfence&) { report("no member needs unfenced rows"); }
  void execute(region&, entity_action::report_loss&) { report("a loss is reported"); }
  static void execute(region&, entity_action::warn&) {}
  static void execute(region&, entity_action::release_shard&) {}
  static void execute(region&, entity_action::report_side&) {}

  const entity_config config_;
  const partition_policy policy_;
  const std::optional<std::size_t> store_calls_;
  /// Of each type. Few accounts are contended, and many are passivated.
  const std::uint64_t accounts_;
  std::map<host, account_host> hosts_;
  std::deque<std::shared_ptr<caller_state>> attempts_;
  /// The attempts without a result, and the host that each was last sent to.
  std::map<std::size_t, host> in_flight_;
};

} // namespace caf_gossip::test
