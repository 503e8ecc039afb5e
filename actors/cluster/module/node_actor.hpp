/// Offers the calls of the facade to actors, where no other actor of the node does.
#pragma once

#include <cstddef>
#include <memory>

#include <caf/fwd.hpp>

#include "actors/cluster/events/event_stream_actor.hpp"
#include "actors/cluster/membership/membership_coordinator_actor.hpp"
#include "caf_gossip/actor_handles.hpp"

namespace caf_gossip {

/// The `await_` requests without a response.
inline constexpr std::size_t node_waiters_max = 4096;

/// The actor holds the subscribers of `watch_agreement` until it terminates, and then dismisses
/// them. `alarms` keeps the deadline of its waiting requests; it is null in virtual time.
[[nodiscard]] node_actor_handle spawn_node_actor(caf::actor_system& sys,
                                                 const membership_actor_handle& membership,
                                                 const event_stream_actor_handle& events,
                                                 std::shared_ptr<actor_thread> alarms);

} // namespace caf_gossip
