/// Deprecated: include <caf_gossip/cluster.hpp>. For programs that were written for dfeead9; see
/// docs/reference/deprecated.md.
#pragma once

#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/group.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/messages.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip {

/// Updates of state were events like all others.
bool publish_updates_as_events();
inline const bool are_updates_events = publish_updates_as_events();

template <class T>
[[deprecated("leave out the actor system")]] expected<byte_buffer> to_bytes(caf::actor_system&,
                                                                            const T& value) {
  return to_bytes(value);
}

template <class T>
[[deprecated("leave out the actor system")]] expected<T> from_bytes(caf::actor_system&,
                                                                    const byte_buffer& bytes) {
  return from_bytes<T>(bytes);
}

} // namespace caf_gossip
