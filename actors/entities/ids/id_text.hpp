/// Entity ids as operators read and type them.
///
/// Strings and integers are written as they are. Every id can also be written as "hex:" and its
/// serialized bytes. `key_type` is the structure that `key_type_of` returns.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

inline constexpr std::string_view hex_id_prefix = "hex:";

/// Returns a printable text that `parse_entity_id` turns back into `key`, whatever its bytes are.
[[nodiscard]] std::string format_entity_id(std::string_view key_type, const std::string& key);

/// Returns the serialized id. Errors: invalid_argument.
[[nodiscard]] expected<std::string> parse_entity_id(std::string_view key_type,
                                                    std::string_view text);

[[nodiscard]] std::string key_to_hex(std::string_view key);
/// Returns nothing unless `digits` are pairs of hexadecimal digits.
[[nodiscard]] std::optional<std::string> key_from_hex(std::string_view digits);

} // namespace caf_gossip
