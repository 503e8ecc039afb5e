/// What a node's directory knows about the other participants of an entity type.
#pragma once

#include <string>

#include "caf_gossip/entities/entity_core.hpp"

namespace caf_gossip {

class actor_directory;
class cluster;

/// Returns the members, and which of them have published a region for this type.
[[nodiscard]] entity_view current_entity_view(const cluster& node, actor_directory& directory,
                                              const std::string& type);

} // namespace caf_gossip
