/// What entities need from their node. `entities_extension` implements it.
#pragma once

#include <memory>

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>

#include "actors/cluster/common/events/event_stream_actor.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

class actor_directory;
class actor_thread;
class entity_types;
class shared_gossiper;
class topic_registry;

namespace detail {
class tracer;
} // namespace detail

/// Thread-safe. It lives as long as the scheduler of its actor system.
class entity_services {
public:
  /// Returns nullptr before the module starts, after it has stopped, and after `load_cluster`
  /// alone.
  [[nodiscard]] static entity_services* of(caf::actor_system& sys);

  [[nodiscard]] virtual const expected<config>& status() const = 0;
  [[nodiscard]] virtual const std::shared_ptr<actor_directory>& directory() const = 0;
  [[nodiscard]] virtual const std::shared_ptr<topic_registry>& topics() const = 0;
  [[nodiscard]] virtual const std::shared_ptr<shared_gossiper>& state() const = 0;
  [[nodiscard]] virtual entity_types& entities() const = 0;
  [[nodiscard]] virtual const event_stream_actor_handle& event_stream() const = 0;
  /// For the actors that must run while all workers are busy. Null on CAF's test scheduler.
  [[nodiscard]] virtual const std::shared_ptr<actor_thread>& service_thread() const = 0;
  /// Never null.
  [[nodiscard]] virtual const std::shared_ptr<detail::tracer>& tracer() const = 0;
  /// Terminates an actor when the module stops.
  virtual void add(caf::actor actor) = 0;

protected:
  ~entity_services() = default;
};

} // namespace caf_gossip
