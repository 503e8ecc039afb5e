/// Finds the parts of a value that CAF cannot serialize without an actor system.
#pragma once

#include <functional>

#include <caf/error.hpp>
#include <caf/fwd.hpp>

namespace caf_gossip {

using value_writer = std::function<caf::error(caf::serializer&)>;

inline constexpr auto holds_message_text =
    " cannot be serialized, because it holds a caf::message, or a caf::error with a context; ";

/// Whether `write` writes an actor handle. With CAF 1.x a message counts too.
[[nodiscard]] bool holds_handle(const value_writer& write);

/// Whether `write` writes a `caf::message` or an error's context, which CAF 0.17 would omit. With
/// CAF 1.x it is false, and writing fails with `state_not_serializable` instead.
[[nodiscard]] bool holds_message(caf::actor_system& sys, const value_writer& write);

} // namespace caf_gossip
