#include "caf_gossip/base/text/printable.hpp"

#include <algorithm>
#include <bit>

namespace caf_gossip {

namespace {

/// Does a byte go on with a character that has begun before it?
bool is_inner(char c) {
  return (static_cast<unsigned char>(c) & 0xc0U) == 0x80U;
}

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
  if (text.empty())
    return std::nullopt;
  const auto first = static_cast<unsigned char>(text.front());
  // The leading ones are the length; a single byte has none.
  const auto ones = static_cast<std::size_t>(std::countl_one(first));
  const auto length = ones == 0 ? 1 : ones;
  if (ones == 1 || length > 4 || length > text.size())
    return std::nullopt;
  char32_t result = first & (0xffU >> (ones == 0 ? 0 : ones + 1));
  for (std::size_t i = 1; i < length; ++i) {
    if (!is_inner(text[i]))
      return std::nullopt;
    result = result << 6U | (static_cast<unsigned char>(text[i]) & 0x3fU);
  }
  // A character has one form only, the shortest, and halves of UTF-16 pairs are none.
  constexpr char32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
  if (result < least[length] || result > 0x10ffff || (result >= 0xd800 && result < 0xe000))
    return std::nullopt;
  text.remove_prefix(length);
  return result;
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
    if (!is_inner(text[bytes_max - back]))
      return text.substr(0, bytes_max - back);
  return text.substr(0, bytes_max);
}

void detail::append_code_point(std::string& text, char32_t code) {
  code = std::min<char32_t>(code, 0x1FFFFF);
  unsigned trailing = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  constexpr char32_t markers[] = {0, 0xC0, 0xE0, 0xF0};
  text += static_cast<char>(markers[trailing] | (code >> (6 * trailing)));
  while (trailing-- > 0)
    text += static_cast<char>(0x80U | ((code >> (6 * trailing)) & 0x3FU));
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
      for (const unsigned shift : {4U, 0U})
        text += "0123456789abcdef"[(byte >> shift) & 15U];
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
    for (const unsigned shift : {12U, 8U, 4U, 0U})
      escape += "0123456789abcdef"[(letter >> shift) & 15U];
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

} // namespace caf_gossip
