/// Parses the configuration files of both CAF versions: `[group]` sections,
/// `group { name = value, ... }` blocks, and JSON.
///
/// CAF's own parser silently drops a whole group if its last value is truncated, and reads 010 as
/// 8. This parser reports every syntax error with its line.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

/// A value as it stands in a file.
struct file_value {
  enum class kind : std::uint8_t {
    word,  ///< without quotes: numbers, times, true
    text,  ///< in double or single quotes
    texts, ///< a list of those
    other  ///< what only CAF has: maps, other lists, addresses
  };

  kind is = kind::word;
  /// The word, or what stands between the quotes.
  std::string text;
  std::vector<std::string> items;
  /// What was read, in one line and without comments.
  std::string source;
};

struct file_setting {
  /// With its group: "gossip.port". Settings above the first group, or below [global], have none.
  std::string name;
  file_value value;
  std::size_t line = 0;
  /// The line of the value that this one overrides, or 0.
  std::size_t previous_line = 0;
};

struct file_settings {
  std::vector<file_setting> all;
  /// invalid_config that begins with the line where reading ended.
  std::optional<error> failure;
};

/// Parses normalized text (`text_of_file`). If `is_group` accepts the full name before a `{`, each
/// entry of the block becomes a setting of its own. Other blocks are map values. A setting may be
/// repeated.
[[nodiscard]] file_settings
read_settings(std::string_view text, const std::function<bool(const std::string&)>& is_group = {});

namespace detail {

/// Returns "NAME is already set in line N".
[[nodiscard]] std::string repetition_text(const file_setting& entry);

} // namespace detail

/// Returns a clause such as "; found a no-break space (U+00A0)..." if `text` contains a character
/// that looks like a space, a quote or nothing. Returns "" otherwise.
[[nodiscard]] std::string lookalike_hint(std::string_view text);

} // namespace caf_gossip
