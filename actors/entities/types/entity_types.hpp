/// The entity types that this node hosts or sends to, with their regions.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "actors/entities/calls/call_services.hpp"
#include "actors/entities/feed/feed_services.hpp"
#include "actors/entities/hosts/control_channel.hpp"
#include "actors/entities/shares/own_share.hpp"
#include "actors/entities/types/known_databases.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/entities/host_wakeups.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/membership/readiness.hpp"

namespace caf_gossip {

class cluster;
class shard_region;
class conditional_store;
class store_adapter;
class store_executor;

namespace detail {
class stats_collector;
} // namespace detail

/// Thread-safe.
class entity_types {
public:
  struct entry {
    std::shared_ptr<shard_region> region;
    /// Takes messages for entities.
    caf::strong_actor_ptr proxy;
    /// A `region_manager`.
    caf::actor manager;
    /// The interface of the factory; without one, the union of those of all handles.
    actor_interface promised{};
    /// Set as soon as the replacement of a sending region begins.
    bool is_hosted = false;
  };

  entity_types();

  /// Returns the proxy. Errors: those of `cluster::entities`.
  expected<caf::strong_actor_ptr> add(caf::actor_system& sys, const std::string& name,
                                      entity_kind_type type, const entity_options& options);
  /// Returns nullptr if there is none.
  [[nodiscard]] std::shared_ptr<shard_region> find(const std::string& name) const;
  /// Returns nullptr unless `add` has returned the handle.
  [[nodiscard]] static std::shared_ptr<shard_region> region_of(const caf::strong_actor_ptr& handle);
  [[nodiscard]] call_services& calls() { return calls_; }
  [[nodiscard]] detail::feed_services& feeds() { return feeds_; }
  [[nodiscard]] const detail::feed_services& feeds() const { return feeds_; }
  /// The region must be retained.
  [[nodiscard]] std::shared_ptr<store_executor> transaction_executor(shard_region& region);
  [[nodiscard]] detail::stats_collector& stats() const { return *stats_; }
  [[nodiscard]] detail::own_share& share() { return share_; }
  [[nodiscard]] detail::control_channel& control() { return control_; }
  /// Returns the manager of a type that this node hosts; otherwise nullptr.
  [[nodiscard]] caf::actor hosting_manager(const std::string& name) const;
  /// Spawns the inspector at the first call. Returns nullptr after `clear`.
  [[nodiscard]] caf::actor inspector(caf::actor_system& sys);
  [[nodiscard]] std::vector<entry> all() const;
  /// A node is not ready while it cannot take over the entities of a type with a store.
  [[nodiscard]] std::optional<not_ready_reason> why_not_ready(const cluster& node) const;
  /// Waits until each hosted type has compared its store with that of the cluster. Errors:
  /// invalid_config for the wrong store; timeout.
  [[nodiscard]] expected<void> await_admission(std::chrono::milliseconds limit) const;
  /// The time for handing shards over has ended. Errors: invalid_state, with the number of states
  /// of each type that were neither handed over nor saved.
  [[nodiscard]] expected<void> finish_leave(detail::execution_unit* ctx) const;
  /// Terminates the actors that keep the program's factories, stores and transactions. The regions
  /// fail the requests that are buffered for entities.
  void close();
  /// Releases all types when the module stops.
  void clear();

private:
  /// Unlocks, and lets `hosted` take the place of `sender`.
  void replace(std::unique_lock<std::mutex>& guard, const entry& sender, const entry& hosted,
               std::shared_ptr<store_executor> executor);
  /// Starts an executor unless the store has one to share.
  [[nodiscard]] std::shared_ptr<store_executor>
  executor_for(caf::actor_system& sys, const store_adapter& store, bool is_for_transactions);

  const std::shared_ptr<detail::host_wakeups> host_wakeups_ =
      std::make_shared<detail::host_wakeups>();
  detail::known_databases databases_;
  call_services calls_;
  detail::feed_services feeds_;
  const std::shared_ptr<detail::stats_collector> stats_;
  detail::own_share share_;
  detail::control_channel control_;
  mutable std::mutex mutex_;
  std::map<std::string, entry> types_;
  std::map<const conditional_store*, std::weak_ptr<store_executor>> shared_executors_;
  std::vector<caf::actor> store_workers_;
  caf::actor inspector_;
  bool is_cleared_ = false;
};

} // namespace caf_gossip
