/// The `key=value` lists of W3C Trace Context Level 2 (`tracestate`) and of W3C Baggage.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caf_gossip::detail {

/// The limits of the two specifications.
inline constexpr std::size_t tracestate_entries_max = 32;
inline constexpr std::size_t tracestate_bytes_max = 512;
inline constexpr std::size_t baggage_entries_max = 180;
inline constexpr std::size_t baggage_bytes_max = 8192;

/// All three are without surrounding blanks.
struct list_entry {
  std::string_view text;
  std::string_view key;
  /// What follows the first '='.
  std::optional<std::string_view> value;
};

/// Skips empty entries.
[[nodiscard]] std::vector<list_entry> split_entries(std::string_view list);

/// RFC 9110, 5.6.2.
[[nodiscard]] bool is_http_token(std::string_view text);

struct valid_list {
  std::string text{};
  bool has_dropped = false;
};

/// One invalid entry drops the whole list. Of a repeated key, the first entry stays, which is the
/// newest. Beyond the size limit, entries over 128 bytes are dropped first, and then the last ones.
[[nodiscard]] valid_list parse_tracestate(std::string_view header);
/// Drops each entry that is invalid or exceeds a limit. The result has no blanks.
[[nodiscard]] valid_list parse_baggage(std::string_view header);
/// Percent-decodes `value`, and replaces each invalid UTF-8 sequence by U+FFFD.
[[nodiscard]] std::string decode_baggage_value(std::string_view value);

} // namespace caf_gossip::detail
