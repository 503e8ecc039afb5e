/// Strings and numbers as people and JSON encoders write them, and as stricter parsers need them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace caf_gossip::detail {

/// Takes an escape sequence of JSON or CAF from the front of `text`, and returns its character in
/// UTF-8. Takes nothing for an unknown sequence, an unpaired surrogate, or NUL.
[[nodiscard]] std::optional<std::string> take_escape(std::string_view& text);

/// Turns "010" into "10" and "08h" into "8h", for parsers that would read an octal number.
[[nodiscard]] std::string without_leading_zeros(std::string number);

/// Rewrites the source of a setting's value for CAF's parser, which knows few escape
/// sequences and reads 010 as 8.
[[nodiscard]] std::string literals_for_caf(std::string_view source);

} // namespace caf_gossip::detail
