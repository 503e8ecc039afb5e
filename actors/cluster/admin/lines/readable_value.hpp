/// Published values as JSON, and for people.
#pragma once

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

/// Returns a text or map as it is, and of other bytes what they most likely are: "7", "0.5", or
/// `0x0007 "name" 0x01` for a struct. Nothing in them tells the type with which a program has
/// written them (typed_state.hpp).
[[nodiscard]] std::string readable_bytes(const byte_buffer& value);

} // namespace caf_gossip::lines
