/// `long double` as text that means the same in every locale.
///
/// CAF writes and reads this type as text in the global C++ locale, and so do older nodes.
#pragma once

#include <cstdint>
#include <string>

namespace caf_gossip {

/// What is serialized, and what that means for the text of a `long double`.
enum class content_use : std::uint8_t {
  /// The shortest exact text of the C locale, but never "1.125".
  entity_state,
  /// A shared value or an entity id. In the C locale its bytes stay those of CAF.
  value,
  /// Never "1.125", so that text comes from an older node, and means what the locale says.
  message,
};

/// Outside the C locale the text has no decimal point, such as "15e-1", which CAF reads in any
/// locale.
[[nodiscard]] std::string long_double_text(long double number, content_use use);

/// Reads any text that is none of the C locale as CAF 0.17 does, in the global locale.
[[nodiscard]] long double parse_long_double(const std::string& text, content_use use);

} // namespace caf_gossip
