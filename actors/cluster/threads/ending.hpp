/// Actors that have ended, and how this library ends those of the program.
#pragma once

#include <caf/abstract_actor.hpp>
#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/exit_reason.hpp>
#include <caf/system_messages.hpp>

#include "seam/actors.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

/// CAF keeps an actor that has ended for as long as somebody holds it.
[[nodiscard]] inline bool has_ended(const caf::abstract_actor& who) {
  return compat::is_terminated(who);
}

/// Lets an actor end after it has read what it has got so far. CAF's own `anon_send_exit` would
/// overtake that. A blocking actor gets the `caf::exit_msg` like any other message.
inline void dismiss(const caf::strong_actor_ptr& who) {
  compat::tell(
      who, caf::exit_msg{caf::actor_cast<caf::actor_addr>(who), caf::exit_reason::user_shutdown});
}

/// A link signals the end of its other actor, whereas a running actor of this system, or nobody,
/// sends an order.
[[nodiscard]] inline bool is_from_link(const caf::exit_msg& signal, const caf::node_id& here) {
  const auto source = caf::actor_cast<caf::strong_actor_ptr>(signal.source);
  return signal.source && (!source || source->node() != here || has_ended(*source->get()));
}

} // namespace caf_gossip
