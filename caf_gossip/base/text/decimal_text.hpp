/// Formats floating-point numbers independently of the program's locale.
///
/// `printf`, `std::to_string` and streams would write a decimal comma or group digits.
#pragma once

#include <array>
#include <charconv>
#include <string>

namespace caf_gossip {

/// Returns what `printf("%.*g", digits, value)` prints in the C locale, for up to 17 digits.
[[nodiscard]] inline std::string decimal_text(double value, int digits = 6) {
  std::array<char, 32> text{};
  auto* const end = text.data() + text.size();
  return {text.data(),
          std::to_chars(text.data(), end, value, std::chars_format::general, digits).ptr};
}

} // namespace caf_gossip
