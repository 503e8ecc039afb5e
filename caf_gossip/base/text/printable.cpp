#include "caf_gossip/base/text/printable.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>

#include <boost/algorithm/hex.hpp>
#include <boost/locale/utf.hpp>

namespace caf_gossip {

namespace {

using utf8 = boost::locale::utf::utf_traits<char>;

/// The embeddings, overrides and isolates of Unicode Standard Annex 9, which reorder later text.
bool is_bidi_control(char32_t letter) {
  return (letter >= 0x202a && letter <= 0x202e) || (letter >= 0x2066 && letter <= 0x2069);
}

template <class Replacement>
std::string replace_controls(std::string_view text, const Replacement& replacement_for) {
  std::string result;
  while (!text.empty()) {
    const auto rest = text;
    const auto letter = take_character(text);
    if (!letter)
      text.remove_prefix(1);
    if (letter && (is_control_character(*letter) || is_bidi_control(*letter)))
      result += replacement_for(*letter);
    else
      result += rest.substr(0, rest.size() - text.size());
  }
  return result;
}

} // namespace

std::optional<char32_t> take_character(std::string_view& text) {
  const auto* end = text.begin();
  const auto code = utf8::decode(end, text.end());
  if (code == boost::locale::utf::illegal || code == boost::locale::utf::incomplete)
    return std::nullopt;
  text = {end, text.end()};
  return code;
}

bool is_utf8(std::string_view text) {
  while (take_character(text)) {
  }
  return text.empty();
}

std::string_view beginning_of(std::string_view text, std::size_t bytes_max) {
  if (text.size() <= bytes_max)
    return text;
  constexpr std::size_t inner_bytes_max = 3; // A longer run is no UTF-8, and can be cut anywhere.
  for (std::size_t back = 0; back <= std::min(inner_bytes_max, bytes_max); ++back)
    if (utf8::is_lead(text[bytes_max - back]))
      return text.substr(0, bytes_max - back);
  return text.substr(0, bytes_max);
}

void detail::append_code_point(std::string& text, char32_t code) {
  utf8::encode(std::min<char32_t>(code, 0x1FFFFF), std::back_inserter(text));
}

std::string detail::escape_invalid_utf8(std::string_view bytes) {
  std::string text;
  std::size_t copied = 0;
  for (auto rest = bytes; !rest.empty();) {
    const unsigned byte = static_cast<unsigned char>(rest.front());
    if (byte >= 0x80 && take_character(rest))
      continue;
    if (byte >= 0x80 || byte == 0) {
      const auto offset = bytes.size() - rest.size();
      text.append(bytes, copied, offset - copied).append("\\x");
      boost::algorithm::hex_lower(rest.substr(0, 1), std::back_inserter(text));
      copied = offset + 1;
    }
    rest.remove_prefix(1);
  }
  text.append(bytes, copied);
  return text;
}

std::string without_controls(std::string_view text) {
  return replace_controls(text, [](char32_t) { return '?'; });
}

std::string escape_unicode_controls(std::string_view text) {
  return replace_controls(text, [](char32_t letter) {
    if (letter < 0x80)
      return std::string(1, static_cast<char>(letter));
    std::string escape = "\\u";
    boost::algorithm::hex_lower(std::array{static_cast<std::uint16_t>(letter)},
                                std::back_inserter(escape));
    return escape;
  });
}

std::string printable(std::string_view text) {
  auto result = without_controls(beginning_of(text, repeated_bytes_max));
  return text.size() > repeated_bytes_max ? result + "..." : result;
}

std::string in_quotes(std::string_view text) {
  return "'" + printable(text) + "'";
}

std::string detail::shell_word(std::string_view text) {
  constexpr std::string_view plain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.,:/@%+";
  if (!text.empty() && text.find_first_not_of(plain) == std::string_view::npos)
    return std::string{text};
  std::string word = "'";
  for (const char letter : without_controls(text))
    word.append(letter == '\'' ? "'\\''" : std::string(1, letter));
  return word + "'";
}

} // namespace caf_gossip
