/// Hosts of entity types and services on one transactional store, each with a transaction
/// coordinator. A derived class adds the program, the workload and the checks.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/entities/transactions/coordinator_choice.hpp"
#include "caf_gossip/entities/transactions/transaction_coordinator.hpp"
#include "simulator/entities/actor/model_actor.hpp"
#include "simulator/entities/effects/group_store.hpp"
#include "simulator/entities/effects/model_callers.hpp"
#include "simulator/entities/entity_hosts.hpp"
#include "simulator/entities/scheduled_store.hpp"

namespace caf_gossip::test {

class durable_program : public model_program {
public:
  using participant_records = std::span<const std::optional<entity_record>>;

  [[nodiscard]] virtual std::vector<row_id> participants_of(const std::string& values) const = 0;
  [[nodiscard]] virtual expected<detail::transaction_output>
  run_transaction(const std::string& values, participant_records records) = 0;

protected:
  ~durable_program() = default;
};

class durable_hosts : public entity_hosts {
public:
  void start_call(host from, model_call call);
  /// The host cannot reach the store for this time.
  void cut_off_store(host number, duration span) {
    hosts_.at(number).outage_until = world_.now() + span;
  }
  /// The sides of a partition each have one.
  [[nodiscard]] host coordinator_for(host caller,
                                     const detail::coordinator_choice& choice = {}) const;
  void resume_parked();
  /// A host on which the entity is active.
  [[nodiscard]] std::optional<host> host_of(const row_id& entity) const;
  /// A host runs messages again that were under way in a crash.
  [[nodiscard]] bool has_suspects() const;
  /// The entity is active on the host, or it is inactive while the host has a suspect of its type.
  /// An activation can end while the mark for its next turn is being written.
  [[nodiscard]] bool may_run_suspect(host number, const row_id& entity) const;
  [[nodiscard]] const entity_config& config() const { return config_; }
  [[nodiscard]] std::size_t connections_min() const { return store_calls_.value_or(1); }
  [[nodiscard]] time_point last_retransmission() const { return wires_.last_retransmission(); }

  group_store store;
  model_callers callers;
  /// Requests that have got their response from a receipt.
  std::uint64_t replays = 0;
  /// The participants whose factory a coordinator has reported as not run.
  std::set<row_id> uninitialized;
  /// The activation of this entity does not react.
  std::optional<row_id> stuck;
  /// The last host on which that activation had work.
  std::optional<host> stuck_host;
  /// The hosts that a message has killed.
  std::vector<host> crashed;

protected:
  /// `config.service` applies to the types with the prefix of a service. `store_calls`: how many
  /// calls each host can make at once. By default it differs between hosts.
  durable_hosts(simulator& nodes, std::vector<std::string> types, const entity_config& config,
                partition_policy policy, std::optional<std::size_t> store_calls);
  ~durable_hosts() = default;

  virtual durable_program& program() = 0;
  /// The queue of a service, of a transaction or of stored calls starts an attempt.
  virtual void attempt_call(const actor_environment&, const entity_action::start_call&) {
    report("a call is queued, although the program makes none");
  }
  [[nodiscard]] bool happens(unsigned one_in) {
    return store.has_faults && world_.random().below(one_in) == 0;
  }

private:
  static constexpr std::chrono::milliseconds starvation_max{100};

  struct scheduled_actor : model_actor {
    using model_actor::model_actor;
    bool is_scheduled = false;
    /// When the latest delayed worker of this actor runs.
    time_point starved_until = time_point::min();
  };

  /// One type on one host.
  struct region {
    region(host at, entity_config settings, partition_policy policy, std::uint64_t seed,
           std::shared_ptr<detail::host_wakeups> wakeups)
        : number(at), config(std::move(settings)), core(config, policy, seed, std::move(wakeups)) {}

    host number;
    entity_config config;
    entity_core core;
    detail::store_client_id client = 0;
    std::optional<actor_environment> environment;
    std::map<std::string, scheduled_actor> actors;
  };

  struct durable_host : process {
    durable_host(std::uint64_t seed, std::optional<std::size_t> store_calls)
        : calls({store_calls.value_or(seed % 2 == 0 ? 3U : 1U)}, seed),
          coordinator(inbox_model::shards, ~seed) {}

    std::map<std::string, region> regions;
    scheduled_store calls;
    detail::transaction_coordinator coordinator;
    detail::store_client_id coordinator_client = 0;
    /// It cannot reach the store until then.
    time_point outage_until{};
  };

  process& launch(host number, std::uint64_t seed) override;
  void on_exit(host number) override { hosts_.erase(number); }
  time_point run_actions(host number) override;
  [[nodiscard]] bool is_awaited(host number) const override { return callers.awaits(number); }
  void send_attempt(std::size_t attempt, model_callers::caller& call);
  void transmit(const region& from, host to, std::function<void(region&)> arrive);
  void transmit(const region& from, host to, const entity_message& message);
  /// Of a call to the store, or of its response.
  [[nodiscard]] duration store_latency();
  void call_store(durable_host& self, const std::shared_ptr<scheduled_store::call>& running,
                  connections::action finish);
  void run_call(durable_host& self, const std::shared_ptr<scheduled_store::call>& running);
  void run_coordinator(durable_host& self);
  /// Returns the activation, which will look at its inputs.
  model_actor& schedule(region& self, const std::string& key);
  void work(region& self, const std::string& key);

  /// The other actions are signals for an activation.
  void execute(region& self, auto& action) { schedule(self, action.key).execute(action); }
  void execute(region& self, entity_action::send_control& action);
  void execute(region& self, entity_action::forward& action);
  void execute(region& self, entity_action::recall& action);
  void execute(region& self, entity_action::reject& action);
  static void execute(region& self, entity_action::respond& action);
  void execute(region& self, entity_action::replay& action);
  void execute(region& self, entity_action::activate& action);
  void execute(region& self, entity_action::deliver& action);
  void execute(region& self, entity_action::reap& action);
  void execute(region& self, entity_action::notify& action);
  void execute(region& self, entity_action::hint& action);
  void execute(region& self, entity_action::start_call& action) {
    attempt_call(*self.environment, action);
  }
  void execute(region& self, entity_action::offer& action);
  void execute(region& self, entity_action::poll& action);
  void execute(region& self, entity_action::write_finally& action);
  void execute(region& self, entity_action::abandon& action);
  void execute(region&, entity_action::report_loss&) { report("a loss is reported"); }
  static void execute(region&, entity_action::warn&) {}
  static void execute(region&, entity_action::release_shard&) {}
  static void execute(region&, entity_action::report_side&) {}
  static void execute(region&, entity_action::report_refusal&) {}

  const std::vector<std::string> types_;
  const entity_config config_;
  const partition_policy policy_;
  const std::optional<std::size_t> store_calls_;
  std::map<host, durable_host> hosts_;
};

} // namespace caf_gossip::test
