#include "caf_gossip/base/text/literals.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

namespace {

std::string_view take_front(std::string_view& text, std::size_t size) {
  const auto front = text.substr(0, size);
  text.remove_prefix(front.size());
  return front;
}

/// Returns 0 if `text` does not start with the escape of a UTF-16 code unit.
std::uint32_t take_code_unit(std::string_view& text) {
  const auto escape = take_front(text, 6);
  if (escape.size() < 6 || !escape.starts_with("\\u"))
    return 0;
  std::uint32_t unit = 0;
  const auto* end = std::to_address(escape.end());
  return std::from_chars(end - 4, end, unit, 16).ptr == end ? unit : 0;
}

/// RFC 8259, section 7.
std::optional<std::string> take_unicode_escape(std::string_view& text) {
  auto rest = text;
  auto code = take_code_unit(rest);
  if (code >= 0xD800 && code < 0xDC00)
    if (const auto low = take_code_unit(rest); low >= 0xDC00 && low < 0xE000)
      code = 0x10000 + ((code & 0x3FFU) << 10U) + (low & 0x3FFU);
  std::string character;
  append_code_point(character, code);
  if (code == 0 || !is_utf8(character))
    return std::nullopt;
  text = rest;
  return character;
}

/// `source` starts with the opening quote.
std::string take_string_for_caf(std::string_view& source) {
  const auto quote = take_front(source, 1);
  std::string result{quote};
  while (!source.empty() && !source.starts_with(quote)) {
    const auto character = take_escape(source);
    if (!character)
      result += take_front(source, 1);
    else if (*character == "\n")
      result += "\\n";
    else
      result.append(*character == quote || *character == "\\" ? "\\" : "").append(*character);
  }
  result += take_front(source, 1);
  return result;
}

/// Takes an unquoted word, or one punctuation character.
std::string take_word_for_caf(std::string_view& source) {
  const auto size = std::max<std::size_t>(source.find_first_of("\"'[]{},= "), 1);
  const auto word = take_front(source, size);
  const bool is_key = source.starts_with('=');
  return is_key ? std::string{word} : without_leading_zeros(std::string{word});
}

} // namespace

std::optional<std::string> take_escape(std::string_view& text) {
  constexpr std::string_view letters = "bfnrtv\\\"'/";
  constexpr std::string_view characters = "\b\f\n\r\t\v\\\"'/";
  if (text.size() < 2 || text.front() != '\\')
    return std::nullopt;
  const auto index = letters.find(text[1]);
  if (index == std::string_view::npos)
    return take_unicode_escape(text);
  text.remove_prefix(2);
  return std::string(1, characters[index]);
}

std::string without_leading_zeros(std::string number) {
  const auto first = number.find_first_not_of(" +-");
  while (first < number.size() && number[first] == '0' && number[first + 1] >= '0'
         && number[first + 1] <= '9')
    number.erase(first, 1);
  return number;
}

std::string literals_for_caf(std::string_view source) {
  std::string result;
  while (!source.empty()) {
    if (source.front() == '"' || source.front() == '\'')
      result += take_string_for_caf(source);
    else if (source.front() == '<') // a URI
      result += take_front(source, source.find('>'));
    else
      result += take_word_for_caf(source);
  }
  return result;
}

} // namespace caf_gossip::detail
