/// The trace id at the end of a log line.
#pragma once

#include <cstddef>
#include <string_view>

namespace caf_gossip::detail {

inline constexpr std::string_view trace_id_label = " trace_id=";

/// Returns the id behind `trace_id_label`, or an empty string if the line ends otherwise.
[[nodiscard]] inline std::string_view trace_id_in(std::string_view line) {
  constexpr std::size_t digits = 32;
  const auto begin = line.find_last_not_of("0123456789abcdef") + 1;
  const bool is_id =
      line.size() - begin == digits && line.substr(0, begin).ends_with(trace_id_label);
  return is_id ? line.substr(begin) : std::string_view{};
}

} // namespace caf_gossip::detail
