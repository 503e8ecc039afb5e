/// What entities need from their node. The module implements it.
#pragma once

#include <memory>

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>
#include <caf/atom.hpp>
#include <caf/runtime_settings_map.hpp>

#include "actors/events/event_stream_actor.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

class actor_directory;
class entity_types;
class topic_registry;

/// Thread-safe. It lives as long as the scheduler of its actor system.
class entity_services {
public:
  /// Returns nullptr before the module starts and after it has stopped.
  [[nodiscard]] static entity_services* of(caf::actor_system& sys) {
    const auto entry = sys.runtime_settings().get(runtime_key);
    const auto* pointer = caf::get_if<void*>(&entry);
    return pointer == nullptr ? nullptr : static_cast<entity_services*>(*pointer);
  }

  [[nodiscard]] virtual const expected<config>& status() const = 0;
  [[nodiscard]] virtual const std::shared_ptr<actor_directory>& directory() const = 0;
  [[nodiscard]] virtual const std::shared_ptr<topic_registry>& topics() const = 0;
  [[nodiscard]] virtual entity_types& entities() const = 0;
  [[nodiscard]] virtual const event_stream_actor_handle& event_stream() const = 0;
  /// Terminates an actor when the module stops.
  virtual void add(caf::actor actor) = 0;

protected:
  /// Under this key the module stores its `entity_services*` while it runs.
  static constexpr caf::atom_value runtime_key = caf::atom("gossip");

  ~entity_services() = default;
};

} // namespace caf_gossip
