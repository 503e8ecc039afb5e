/// How remoting and entities become a part of an actor system. The header for 0.17 has the
/// comments.
#pragma once

#include <memory>

#include <caf/fwd.hpp>

namespace caf_gossip {

class topic_registry;

namespace compat {

class actors_binding {
public:
  static void bind(caf::actor_system_config& cfg, const std::shared_ptr<topic_registry>& topics);
};

} // namespace compat

} // namespace caf_gossip
