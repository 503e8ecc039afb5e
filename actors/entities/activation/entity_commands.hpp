/// Responds to the commands that describe, print and delete one entity.
#pragma once

#include <string>

#include <caf/mailbox_element.hpp>

#include "caf_gossip/entities.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"

namespace caf_gossip {

class shard_region;

[[nodiscard]] bool is_deletion_command(const caf::mailbox_element& command);

/// Takes the sender and the stages from the command. Returns nullptr unless it is a request.
/// `active` is nullptr for an entity without an actor.
[[nodiscard]] caf::mailbox_element_ptr
command_response(caf::mailbox_element& command, shard_region& region, const std::string& key,
                 const entity_turn& turn, entity_body* active);

} // namespace caf_gossip
