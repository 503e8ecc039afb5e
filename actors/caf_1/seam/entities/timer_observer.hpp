/// The `timer_observer` of entities.
#pragma once

#include <caf/fwd.hpp>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::compat {

/// If an entity sends itself a message, this replaces the action. If that timer continues a pending
/// timer, it also gets the pending timer's deadline.
bool observe_timer(time_point& due, caf::action& action);

[[nodiscard]] bool sees_timer_messages(caf::actor_control_block& self);

} // namespace caf_gossip::compat
