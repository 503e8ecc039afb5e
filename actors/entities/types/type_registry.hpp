/// Registers the entity types of a node, and owns their regions and what these share.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "actors/entities/feed/feed_services.hpp"
#include "actors/entities/hosts/control_channel.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/entities/region/region_features.hpp"
#include "actors/entities/shares/own_share.hpp"
#include "actors/entities/transactions/transaction_table.hpp"
#include "actors/entities/types/known_databases.hpp"
#include "caf_gossip/entities/host_wakeups.hpp"

namespace caf_gossip {

class conditional_store;
class store_adapter;
class store_executor;

class type_registry final : public entity_types, private region_features {
public:
  type_registry();

  expected<caf::strong_actor_ptr> add(caf::actor_system& sys, const std::string& name,
                                      entity_kind_type type,
                                      const entity_options& options) override;
  [[nodiscard]] std::shared_ptr<shard_region> find(const std::string& name) const override;
  [[nodiscard]] caf::actor hosting_manager(const std::string& name) const override;
  [[nodiscard]] std::vector<entry> all() const override;
  [[nodiscard]] caf::actor retrier(caf::actor_system& sys) override;
  [[nodiscard]] caf::actor inspector(caf::actor_system& sys) override;
  [[nodiscard]] transaction_table& transactions() override { return transactions_; }
  [[nodiscard]] std::optional<error> transaction_refusal(const std::string& name) override {
    return transactions_.refusal_of(name);
  }
  [[nodiscard]] detail::feed_services& feeds() override { return feeds_; }
  [[nodiscard]] const detail::feed_services& feeds() const override { return feeds_; }
  [[nodiscard]] detail::stats_collector& stats() const override { return *stats_; }
  [[nodiscard]] detail::own_share& share() override { return share_; }
  [[nodiscard]] detail::control_channel& control() override { return control_; }
  [[nodiscard]] std::optional<not_ready_reason> why_not_ready(const cluster& node) const override;
  [[nodiscard]] expected<void> await_admission(std::chrono::milliseconds limit) const override;
  void close() override;
  /// Releases all types when the module stops.
  void clear();

private:
  [[nodiscard]] std::unique_ptr<region_subscriptions>
  make_subscriptions(caf::actor_system& sys, shard_region& region) override;
  [[nodiscard]] std::shared_ptr<hosted_activation>
  activate(std::shared_ptr<shard_region> region, entity_action::activate& action) override;
  void start_call(shard_region& region, entity_action::start_call&& action) override;
  void loans_granted(const std::string& type, const std::vector<detail::loan_ref>& loans) override;
  void events_committed(const std::string& database) override { feeds_.note_commit(database); }

  /// Unlocks, and lets `hosted` take the place of `sender`.
  void replace(std::unique_lock<std::mutex>& guard, const entry& sender, const entry& hosted,
               std::shared_ptr<store_executor> executor);
  /// Starts an executor unless the store has one to share.
  [[nodiscard]] std::shared_ptr<store_executor>
  executor_for(caf::actor_system& sys, const store_adapter& store, bool is_for_transactions);

  const std::shared_ptr<detail::host_wakeups> host_wakeups_ =
      std::make_shared<detail::host_wakeups>();
  detail::known_databases databases_;
  transaction_table transactions_;
  detail::feed_services feeds_;
  const std::shared_ptr<detail::stats_collector> stats_;
  detail::own_share share_;
  detail::control_channel control_;
  mutable std::mutex mutex_;
  std::map<std::string, entry> types_;
  std::map<const conditional_store*, std::weak_ptr<store_executor>> shared_executors_;
  std::vector<caf::actor> store_workers_;
  caf::actor retrier_;
  caf::actor inspector_;
  bool is_closed_ = false;
  bool is_cleared_ = false;
};

} // namespace caf_gossip
