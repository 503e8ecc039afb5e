/// Finds the parts of a value that CAF cannot serialize without an actor system.
#pragma once

#include <functional>

#include <caf/error.hpp>
#include <caf/fwd.hpp>

namespace caf_gossip {

using value_writer = std::function<caf::error(caf::serializer&)>;

/// Whether `write` writes an actor handle.
[[nodiscard]] bool holds_handle(const value_writer& write);

/// Whether `write` writes a `caf::message` or an error's context, which CAF would omit.
[[nodiscard]] bool holds_message(caf::actor_system& sys, const value_writer& write);

} // namespace caf_gossip
