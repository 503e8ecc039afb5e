/// `long double` as text that means the same in every locale.
///
/// CAF writes and reads this type as text in the global C++ locale, and so do older nodes.
#pragma once

#include <optional>
#include <string>

namespace caf_gossip {

/// Returns the shortest exact text, in the C locale.
[[nodiscard]] std::string shortest_text(long double number);

/// Returns a text without a decimal point, such as "15e-1", which CAF reads in any locale. Returns
/// nothing if the global locale is such that CAF's own text is that of the C locale.
[[nodiscard]] std::optional<std::string> text_for_any_locale(long double number);

/// Reads a text of the C locale. `is_exact` says that its writer does not round to the shortest
/// text: "1.234" must then be 1234 with a thousands separator, and is refused.
[[nodiscard]] std::optional<long double> parse_long_double(const std::string& text, bool is_exact);

} // namespace caf_gossip
