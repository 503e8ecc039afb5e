/// What a node's directory knows about the other participants of an entity type.
#pragma once

#include <string>

#include <caf/fwd.hpp>

#include "actors/directory/name_index.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_core.hpp"

namespace caf_gossip {

class actor_directory;
class cluster;

/// Returns the members, and which of them have published a region for this type.
[[nodiscard]] entity_view current_entity_view(const cluster& node, actor_directory& directory,
                                              const std::string& type);

/// Sends a control message to a member's `caf.gate`, in the format that its revision understands.
void send_control(const listed_actor& gate, const std::string& type,
                  entity_action::send_control action, compat::execution_unit* ctx);

} // namespace caf_gossip
