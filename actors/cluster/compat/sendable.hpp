/// Any reference to an actor as the receiver of a message.
#pragma once

#include <type_traits>

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/infer_handle.hpp>

namespace caf_gossip::compat {

/// Returns a handle that CAF can send to. A typed actor keeps its checks.
template <class Handle>
[[nodiscard]] decltype(auto) sendable(const Handle& receiver) {
  if constexpr (std::is_same_v<Handle, caf::strong_actor_ptr>)
    return caf::actor_cast<caf::actor>(receiver);
  else if constexpr (std::is_pointer_v<Handle>)
    return caf::actor_cast<caf::infer_handle_from_class_t<std::remove_pointer_t<Handle>>>(receiver);
  else
    return (receiver);
}

} // namespace caf_gossip::compat
