/// How remoting and entities become a part of an actor system.
#pragma once

#include <memory>

#include <caf/fwd.hpp>

namespace caf_gossip {

class topic_registry;

namespace compat {

class actors_binding {
public:
  actors_binding() = default;
  actors_binding(const actors_binding&) = delete;
  actors_binding& operator=(const actors_binding&) = delete;
  ~actors_binding();

  /// Registers the message types of these layers, and offers topics as groups.
  void bind(caf::actor_system_config& cfg, const std::shared_ptr<topic_registry>& topics);

private:
  /// Where `bind` has added a group module. The configuration may outlive this object.
  caf::actor_system_config* configuration_ = nullptr;
  const topic_registry* topics_ = nullptr;
};

} // namespace compat

} // namespace caf_gossip
