/// Published values as JSON, and for people.
#pragma once

#include <cstddef>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "caf_gossip/state/event.hpp"

namespace caf_gossip::lines {

/// Returns one line of text, whatever bytes are in it.
[[nodiscard]] std::string to_text(const nlohmann::json& what);

/// Tells whether the bytes are UTF-8 without control characters.
[[nodiscard]] bool is_text(const byte_buffer& value);

/// A text as it is, a map as an object, other bytes as hexadecimal digits behind "0x". So are maps
/// that stand in more than `depth` others.
[[nodiscard]] nlohmann::json value_to_json(const byte_buffer& value, int depth = 4);

/// So many bytes of each value are shown in a list of entries or in an event.
inline constexpr std::size_t listed_value_bytes_max = 4096;

/// Shows a shared value to people. Nothing records the type with which it was written, so the
/// result depends on what the bytes can be:
///
/// - only a text, bare or as a serialized `std::string`: that text, as a JSON string if necessary;
/// - a number, two different texts, or a struct of strings: the bytes and each reading, as in
///   `0x6f6b (as text "ok", as int16 28523)`;
/// - neither: the bytes, as in `0x0000000704 "blue"` for a struct.
///
/// A value is cut after `shown_max` bytes, and its size follows.
[[nodiscard]] std::string readable_bytes(const byte_buffer& value,
                                         std::size_t shown_max = listed_value_bytes_max);

} // namespace caf_gossip::lines
