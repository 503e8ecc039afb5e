/// The entity types that this node hosts or sends to, and what their features share on the node.
/// The features lie below the implementation, `type_registry`, and reach each other through this.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/membership/readiness.hpp"

namespace caf_gossip {

class cluster;
class shard_region;
class transaction_table;

namespace detail {
class control_channel;
class feed_services;
class own_share;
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

  virtual ~entity_types() = default;

  /// Returns the proxy. Errors: those of `cluster::entities`.
  virtual expected<caf::strong_actor_ptr> add(caf::actor_system& sys, const std::string& name,
                                              entity_kind_type type,
                                              const entity_options& options) = 0;
  /// Returns nullptr if there is none.
  [[nodiscard]] virtual std::shared_ptr<shard_region> find(const std::string& name) const = 0;
  /// Returns the manager of a type that this node hosts; otherwise nullptr.
  [[nodiscard]] virtual caf::actor hosting_manager(const std::string& name) const = 0;
  [[nodiscard]] virtual std::vector<entry> all() const = 0;

  /// Both spawn their actor at the first call, and return nullptr once the node terminates.
  [[nodiscard]] virtual caf::actor retrier(caf::actor_system& sys) = 0;
  [[nodiscard]] virtual caf::actor inspector(caf::actor_system& sys) = 0;
  [[nodiscard]] virtual transaction_table& transactions() = 0;
  /// Set if this node has registered the transaction, and has the wrong store for a participant.
  [[nodiscard]] virtual std::optional<error> transaction_refusal(const std::string& name) = 0;
  [[nodiscard]] virtual detail::feed_services& feeds() = 0;
  [[nodiscard]] virtual const detail::feed_services& feeds() const = 0;
  [[nodiscard]] virtual detail::stats_collector& stats() const = 0;
  [[nodiscard]] virtual detail::own_share& share() = 0;
  [[nodiscard]] virtual detail::control_channel& control() = 0;

  /// A node is not ready while it cannot take over the entities of a type with a store.
  [[nodiscard]] virtual std::optional<not_ready_reason>
  why_not_ready(const cluster& node) const = 0;
  /// Waits until each hosted type has compared its store with that of the cluster. Errors:
  /// invalid_config for the wrong store; timeout.
  [[nodiscard]] virtual expected<void> await_admission(std::chrono::milliseconds limit) const = 0;
  /// Terminates the actors that keep the program's factories, stores and transactions. The regions
  /// fail the requests that are buffered for entities.
  virtual void close() = 0;
};

} // namespace caf_gossip
