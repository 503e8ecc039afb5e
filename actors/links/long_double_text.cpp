#include "actors/links/long_double_text.hpp"

#include <array>
#include <charconv>
#include <clocale>
#include <cmath>
#include <cstdlib>
#include <locale>

namespace caf_gossip {

std::string shortest_text(long double number) {
  std::array<char, 64> text{};
  return {text.data(), std::to_chars(text.begin(), text.end(), number).ptr};
}

std::optional<std::string> text_for_any_locale(long double number) {
  const std::locale global;
  const auto& punctuation = std::use_facet<std::numpunct<char>>(global);
  if (punctuation.decimal_point() == '.' && punctuation.grouping().empty())
    return std::nullopt;
  auto text = shortest_text(number);
  const auto point = text.find('.');
  if (point == std::string::npos)
    return text;
  const auto exponent_at = text.find('e');
  const auto fraction = text.substr(0, exponent_at).substr(point + 1);
  const int exponent =
      exponent_at == std::string::npos ? 0 : std::stoi(text.substr(exponent_at + 1));
  return text.substr(0, point) + fraction + "e"
         + std::to_string(exponent - static_cast<int>(fraction.size()));
}

std::optional<long double> parse_long_double(const std::string& text, bool is_exact) {
  static const auto c_locale = ::newlocale(LC_ALL_MASK, "C", nullptr);
  if (c_locale == nullptr || text.empty())
    return std::nullopt;
  char* end = nullptr;
  const auto number = ::strtold_l(text.c_str(), &end, c_locale);
  // Three decimal places are exact only for eighths.
  const bool is_grouped =
      is_exact && text.size() > 4 && text[text.size() - 4] == '.' && std::fmod(number, 0.125L) != 0;
  if (end != text.data() + text.size() || is_grouped)
    return std::nullopt;
  return number;
}

} // namespace caf_gossip
