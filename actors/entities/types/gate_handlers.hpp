/// The handlers of a node's `caf.gate` for control messages and inspections of entities.
#pragma once

#include <caf/fwd.hpp>
#include <caf/message_handler.hpp>

namespace caf_gossip {

[[nodiscard]] caf::message_handler entity_handlers(caf::event_based_actor* gate);

} // namespace caf_gossip
