/// `long double` as text that means the same in every locale.
///
/// CAF writes and reads this type as text in the global C++ locale, and so do older nodes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace caf_gossip {

enum class long_double_use : std::uint8_t {
  /// The shortest exact text of the C locale, but never "1.125".
  entity_state,
  /// A shared value or an entity id. In the C locale its bytes stay those of CAF.
  value,
  /// Never "1.125", so that text comes from an older node, and means what the locale says.
  message,
};

/// Outside the C locale the text has no decimal point, such as "15e-1", which CAF reads in any
/// locale. Returns nothing if CAF's own text is to be used.
[[nodiscard]] std::optional<std::string> long_double_text(long double number, long_double_use use);

/// Returns nothing unless it is a text of the C locale.
[[nodiscard]] std::optional<long double> parse_long_double(const std::string& text,
                                                           long_double_use use);

} // namespace caf_gossip
