/// Configuration files of CAF: groups in brackets, and a setting in each line.
///
/// CAF's own parser drops a whole group, without a word, when the last value is not finished, and
/// reads 010 as 8. This one takes the file as it was meant, or says what is wrong in which line.
#pragma once

#include <cstddef>
#include <cstdint>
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
    text,  ///< in double quotes
    texts, ///< a list of those
    other  ///< what only CAF has: atoms, maps, other lists, addresses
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
};

struct file_settings {
  std::vector<file_setting> all;
  /// invalid_config that begins with the line where reading ended. A setting must not stand twice.
  std::optional<error> failure;
};

/// Reads a plain text (`text_of_file`).
[[nodiscard]] file_settings read_settings(std::string_view text);

} // namespace caf_gossip
