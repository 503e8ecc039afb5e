/// The message of a reminder as bytes that any later process can read: the name of each value's
/// type, and the value.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include <caf/fwd.hpp>
#include <caf/message.hpp>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

/// Errors: invalid_argument, for an unregistered type, an actor handle or a nested message.
[[nodiscard]] expected<std::string> encode_reminder_message(caf::actor_system& sys,
                                                            const caf::message& message);

/// Leaves out the first `skipped` values.
/// Errors: invalid_argument, if this program lacks a type or has another structure for it.
[[nodiscard]] expected<caf::message>
decode_reminder_message(caf::actor_system& sys, std::string_view bytes, std::size_t skipped = 0);

} // namespace caf_gossip
