/// Text files as people save them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

/// Characters that stand around words without a meaning.
inline constexpr std::string_view blanks = " \t\r\f\v";

/// Returns the text without what stands at either end for nothing.
[[nodiscard]] std::string_view trimmed(std::string_view text);

/// Returns the text of a file without a byte-order mark, and with '\n' behind each line, whatever
/// the editor writes. Errors: invalid_config for UTF-16 and other bytes that are no text; the text
/// goes on where a sentence has named the file.
[[nodiscard]] expected<std::string> text_of_file(std::string bytes);

struct text_line {
  /// From 1 on, as editors show it.
  std::size_t number = 0;
  std::string text;
};

/// Returns the lines of a plain text that say something, trimmed: neither empty ones nor comments,
/// which begin with '#' or ';'.
[[nodiscard]] std::vector<text_line> lines_of(std::string_view text);

/// Returns the first of these lines. A file with one line that looks like a comment has that one,
/// because it may be a secret word that begins so.
[[nodiscard]] std::string first_line(std::string_view text);

/// Returns the line without a comment behind its value, which has neither '#' nor ';'.
[[nodiscard]] std::string_view without_comment(std::string_view line);

} // namespace caf_gossip
