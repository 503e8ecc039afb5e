/// Responses and durable messages as bytes that any later process can read.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include <caf/fwd.hpp>
#include <caf/message.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/message_kind.hpp"

namespace caf_gossip {

inline constexpr std::size_t stored_message_bytes_max = std::size_t{4} << 20U;

/// An error keeps its code, and its context or else the text of that.
/// Errors: those of `encode_reminder_message`, and limit_reached.
[[nodiscard]] expected<std::string> encode_response(caf::actor_system& sys,
                                                    const caf::message& response);
/// For a durable request or a reply token: an error or `refused` becomes a refusal.
[[nodiscard]] expected<std::string> encode_outcome(caf::actor_system& sys,
                                                   const caf::message& result);
/// Returns the encoded response, or else encodes its error.
[[nodiscard]] std::string response_or_error(caf::actor_system& sys, expected<std::string> response);
/// Returns an error message if the bytes cannot be read.
[[nodiscard]] caf::message decode_response(caf::actor_system& sys, std::string_view bytes);

/// `content` starts with the receiver's id. Errors: as `encode_response`.
[[nodiscard]] expected<std::string> encode_durable(caf::actor_system& sys,
                                                   const caf::message& content);
/// Returns what the handler gets. Errors: wrong_interface if another release may be able to read
/// the message, and invalid_argument if it is corrupt.
[[nodiscard]] expected<caf::message> decode_durable(caf::actor_system& sys,
                                                    std::string_view payload);
/// Both are as for reminders, and leave out the receiver's id.
[[nodiscard]] expected<std::vector<std::string>> durable_type_names(std::string_view payload);
[[nodiscard]] expected<std::string> durable_to_json(caf::actor_system& sys,
                                                    std::string_view payload);
/// See `listed_message::kind`.
[[nodiscard]] std::string durable_kind(std::string_view payload);

} // namespace caf_gossip
