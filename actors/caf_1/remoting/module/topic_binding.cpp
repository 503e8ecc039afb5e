#include "actors/remoting/module/remoting_extension.hpp"

namespace caf_gossip {

std::shared_ptr<void> bind_topics(caf::actor_system_config&,
                                  const std::shared_ptr<topic_registry>&) {
  return nullptr;
}

} // namespace caf_gossip
