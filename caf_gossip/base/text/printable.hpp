/// Texts from outside: where a character ends, where a text may be cut, and how it fits into a line
/// of an error message.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace caf_gossip {

// -- UTF-8 ----------------------------------------------------------------------------------------

/// Takes the first character from `text`. Returns nullopt and takes nothing if the text is empty or
/// begins with bytes that are no character (RFC 3629).
std::optional<char32_t> take_character(std::string_view& text);

[[nodiscard]] bool is_utf8(std::string_view text);

/// Returns at most `bytes_max` bytes from the beginning, and no part of a character at their end.
[[nodiscard]] std::string_view beginning_of(std::string_view text, std::size_t bytes_max);

namespace detail {

/// Appends `code` in UTF-8. A value that is no character becomes invalid UTF-8.
void append_code_point(std::string& text, char32_t code);

/// Replaces NUL and each byte of invalid UTF-8 by the four characters `\xNN`.
[[nodiscard]] std::string escape_invalid_utf8(std::string_view bytes);

} // namespace detail

// -- for people -----------------------------------------------------------------------------------

/// So much of a text is repeated in an error message.
inline constexpr std::size_t repeated_bytes_max = 200;

/// Tells whether a byte is an ASCII control character.
[[nodiscard]] constexpr bool is_control(char c) {
  return static_cast<unsigned char>(c) < 0x20 || c == 0x7f;
}

/// C0, DEL and C1. Terminals obey C1 too: U+009B begins a command.
[[nodiscard]] constexpr bool is_control_character(char32_t letter) {
  return letter < 0x20 || (letter >= 0x7f && letter < 0xa0);
}

/// Writes C1 and bidirectional controls as JSON escapes, so a JSON text keeps its value.
[[nodiscard]] std::string escape_unicode_controls(std::string_view text);

/// Returns the text with '?' for each control character and bidirectional control.
[[nodiscard]] std::string without_controls(std::string_view text);

/// The same, cut behind at most `repeated_bytes_max` bytes.
[[nodiscard]] std::string printable(std::string_view text);
/// The same in single quotes.
[[nodiscard]] std::string in_quotes(std::string_view text);

namespace detail {

/// Returns the text as one argument of a command in a POSIX shell, quoted only if necessary. A
/// control character becomes '?'.
[[nodiscard]] std::string shell_word(std::string_view text);

} // namespace detail

} // namespace caf_gossip
