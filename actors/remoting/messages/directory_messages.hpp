/// The internal messages of the directory actor, the gate and the managers of singletons.
#pragma once

#include <cstdint>
#include <string>

#include <caf/actor_control_block.hpp>
#include <caf/message.hpp>

#include "actors/cluster/messages/messages.hpp"

namespace caf_gossip {

/// The directory actor's own timer.
struct directory_tick {};

/// To the gate of a node that uses actors of the sender's node, which leaves. Answered when no
/// request to these actors is open any more. None will follow.
struct farewell {};

/// To the manager of a singleton, whose node leaves. Answered when the singleton has ended.
struct hand_over {};

/// Spawns an actor of a type that the other node has registered in its configuration. With a name
/// it is published there. Errors: CAF's own when the type is unknown or does not take these
/// arguments.
struct spawn_at_gate {
  std::string type;
  caf::message arguments;
  std::string name;
};

struct spawned_at_gate {
  /// As in `published_actor`.
  std::uint64_t id = 0;
  actor_interface interface;
  /// Is not serialized. A local requester cannot look up an actor that has already terminated.
  caf::strong_actor_ptr local{};
};

/// The handle of users, and what the actors of this library send.
using directory_actor_handle = actor_directory_handle::extend<
    compat::signature<directory_call>, compat::signature<directory_tick>,
    compat::signature<prepare_leave>, compat::signature<farewell>, compat::signature<gossip_update>,
    compat::signature<member_status_changed>, compat::signature<state_received>,
    compat::signature<startup>, compat::signature<shutdown>>;

CAF_GOSSIP_FIELDS(directory_tick)
CAF_GOSSIP_FIELDS(farewell)
CAF_GOSSIP_FIELDS(hand_over)
CAF_GOSSIP_FIELDS(spawn_at_gate, type, arguments, name)

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, spawned_at_gate& x) {
  return inspect_fields(f, "spawned_at_gate", "id, interface", x.id, x.interface);
}

} // namespace caf_gossip
