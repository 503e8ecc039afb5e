#include "actors/cluster/serialization/long_double_text.hpp"

#include <array>
#include <charconv>
#include <clocale>
#include <cmath>
#include <cstdlib>
#include <iomanip>
#include <limits>
#include <locale>
#include <sstream>
#include <utility>

namespace caf_gossip {

namespace {

/// With a point as the thousands separator it would be an integer.
bool has_three_decimals(const std::string& text) {
  return text.size() > 4 && text[text.size() - 4] == '.';
}

/// Returns the decimal point, and the thousands separator or 0.
std::pair<char, char> global_punctuation() {
  const std::locale global;
  const auto& punctuation = std::use_facet<std::numpunct<char>>(global);
  return {punctuation.decimal_point(),
          punctuation.grouping().empty() ? '\0' : punctuation.thousands_sep()};
}

/// These two do what CAF 0.17 does.
std::string text_of_caf(long double number) {
  std::ostringstream text;
  text << std::setprecision(std::numeric_limits<long double>::digits) << number;
  return text.str();
}

long double number_of_caf(const std::string& text) {
  long double number = 0;
  std::istringstream{text} >> number;
  return number;
}

} // namespace

std::string long_double_text(long double number, content_use use) {
  std::array<char, 64> buffer{};
  std::string text{buffer.data(), std::to_chars(buffer.begin(), buffer.end(), number).ptr};
  if (use == content_use::entity_state && !has_three_decimals(text))
    return text;
  if (global_punctuation() == std::pair{'.', '\0'}
      && (use == content_use::value || !has_three_decimals(text)))
    return text_of_caf(number);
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

long double parse_long_double(const std::string& text, content_use use) {
  static const auto c_locale = ::newlocale(LC_ALL_MASK, "C", nullptr);
  if (c_locale == nullptr || text.empty())
    return number_of_caf(text);
  char* end = nullptr;
  const auto number = ::strtold_l(text.c_str(), &end, c_locale);
  // CAF does not round and writes no trailing zeros, so three decimals are an odd number of
  // eighths.
  const bool is_grouped = has_three_decimals(text)
                          && (text.back() == '0' || std::fmod(number, 0.125L) != 0
                              || (use != content_use::value && global_punctuation().second == '.'));
  if (end != text.data() + text.size() || is_grouped)
    return number_of_caf(text);
  return number;
}

} // namespace caf_gossip
