/// The message of a reminder as bytes that any later process can read: the name of each value's
/// type, and the value.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include <caf/fwd.hpp>
#include <caf/message.hpp>

#include "actors/entities/serialization/stored_value.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

/// Errors: invalid_argument, for an unregistered type, an actor handle or a nested message.
[[nodiscard]] expected<std::string> encode_reminder_message(caf::actor_system& sys,
                                                            const caf::message& message);

/// Errors: invalid_argument, if this program lacks a type or its version.
[[nodiscard]] expected<caf::message> decode_reminder_message(caf::actor_system& sys,
                                                             std::string_view bytes);

[[nodiscard]] expected<std::string> join_stored_values(std::vector<stored_value> values);

// These leave out the first `skipped` values, and fail with invalid_argument for corrupt bytes.

[[nodiscard]] expected<std::vector<stored_value>> split_stored_values(std::string_view bytes,
                                                                      std::size_t skipped = 0);

/// Also has the errors of `load_message_value`.
[[nodiscard]] expected<caf::message> load_stored_values(caf::actor_system& sys,
                                                        std::string_view bytes, std::size_t skipped,
                                                        value_place place = value_place::message);

/// Returns the label of each value. The types need not be registered.
[[nodiscard]] expected<std::vector<std::string>> reminder_type_names(std::string_view bytes,
                                                                     std::size_t skipped = 0);

/// Returns an array with an object for each value. That has `type` and `value`, or `type`,
/// `problem` and `hex` if this program cannot render the value.
[[nodiscard]] expected<std::string> reminder_to_json(caf::actor_system& sys, std::string_view bytes,
                                                     std::size_t skipped = 0);

} // namespace caf_gossip
