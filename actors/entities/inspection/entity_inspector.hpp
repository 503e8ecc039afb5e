/// The actor that carries out the messages of entity_inspection.hpp by requests to the hosts.
#pragma once

#include <memory>

#include <caf/fwd.hpp>

namespace caf_gossip {

class actor_directory;

/// It needs no region on this node, and responds to each request within the request's timeout.
[[nodiscard]] caf::actor spawn_entity_inspector(caf::actor_system& sys,
                                                std::weak_ptr<actor_directory> directory);

} // namespace caf_gossip
