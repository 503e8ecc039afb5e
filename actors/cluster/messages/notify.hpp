/// Lets other threads tell an actor something, without keeping it alive.
#pragma once

#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>

#include "seam/sending.hpp"

namespace caf_gossip {

/// Returns a function that sends a `Message` with its arguments, if the actor is still there.
template <class Handle, class Message>
[[nodiscard]] auto notify(caf::actor_control_block* whom) {
  return [weak = caf::weak_actor_ptr{whom}](auto&&... content) {
    if (const auto self = weak.lock())
      compat::tell(caf::actor_cast<Handle>(self),
                   Message{std::forward<decltype(content)>(content)...});
  };
}

} // namespace caf_gossip
