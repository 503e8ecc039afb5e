#include "actors/cluster/admin/lines/readable_value.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include <boost/algorithm/hex.hpp>
#include <boost/algorithm/string/join.hpp>
#include <nlohmann/json.hpp>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/state/store/map_codec.hpp"

namespace caf_gossip::lines {

using nlohmann::json;

namespace {

constexpr std::uint8_t first_printable = 0x20;

std::string_view chars_of(const byte_buffer& value) {
  return {reinterpret_cast<const char*>(value.data()), value.size()};
}

std::string hex_digits(std::string_view bytes) {
  return "0x" + boost::algorithm::hex_lower(std::string{bytes});
}

/// UTF-8 whose only ASCII control characters are tabs and line breaks.
bool is_multiline_text(std::string_view bytes) {
  const auto is_binary = [](char c) {
    return is_control(c) && c != '\t' && c != '\n' && c != '\r';
  };
  return std::ranges::none_of(bytes, is_binary) && is_utf8(bytes);
}

/// Takes a serialized `std::string`, whose text follows its length as a varint.
std::optional<std::string_view> take_string(std::string_view& bytes) {
  constexpr std::size_t length_bytes_max = 4;
  std::size_t length = 0;
  for (std::size_t index = 0; index < std::min(bytes.size(), length_bytes_max); ++index) {
    const auto byte = static_cast<std::uint8_t>(bytes[index]);
    length |= std::size_t{byte & 0x7fU} << (7 * index);
    if (byte >= 0x80)
      continue;
    const auto text = bytes.substr(index + 1, length);
    const bool is_shortest = index == 0 || byte != 0;
    if (!is_shortest || text.size() != length || !is_multiline_text(text))
      break;
    bytes.remove_prefix(index + 1 + length);
    return text;
  }
  return std::nullopt;
}

/// Returns the fields, if this text can also be a struct of several strings.
std::vector<std::string_view> struct_reading(std::string_view bytes) {
  if (!is_multiline_text(bytes))
    return {};
  std::vector<std::string_view> strings;
  while (const auto text = take_string(bytes))
    strings.push_back(*text);
  return bytes.empty() && strings.size() > 1 ? strings : std::vector<std::string_view>{};
}

/// The texts that `set` and `set_state` would have stored as these bytes.
std::vector<std::string_view> text_readings(std::string_view bytes) {
  std::vector<std::string_view> texts;
  auto rest = bytes;
  if (const auto text = take_string(rest); text && rest.empty())
    texts.push_back(*text);
  if (is_multiline_text(bytes))
    texts.push_back(bytes);
  return texts;
}

/// Omits zero, which the integer shows, and what small integers are as floating-point numbers.
template <class Float>
void add_float_reading(std::vector<std::string>& readings, const char* type, Float number) {
  std::array<char, 32> digits{};
  auto* const end = std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr;
  if (std::isnormal(number))
    readings.push_back(std::string{"as "} + type + ' ' + std::string{digits.data(), end});
}

/// The numbers that `set` would have stored as these bytes. CAF writes them big-endian.
std::vector<std::string> number_readings(std::string_view bytes) {
  if (!std::has_single_bit(bytes.size()) || bytes.size() > sizeof(std::uint64_t))
    return {};
  std::uint64_t bits = 0;
  for (const char byte : bytes)
    bits = bits << 8U | static_cast<std::uint8_t>(byte);
  const auto width = 8 * bytes.size();
  const auto integer = "int" + std::to_string(width) + ' ';
  const auto number = static_cast<std::int64_t>(bits << (64 - width)) >> (64 - width);
  std::vector<std::string> readings{"as " + integer + std::to_string(number)};
  if (number < 0)
    readings.push_back("as u" + integer + std::to_string(bits));
  if (bytes.size() == 1 && bits <= 1)
    readings.emplace_back(bits == 1 ? "as bool true" : "as bool false");
  else if (bytes.size() == sizeof(float))
    add_float_reading(readings, "float", std::bit_cast<float>(static_cast<std::uint32_t>(bits)));
  else if (bytes.size() == sizeof(double))
    add_float_reading(readings, "double", std::bit_cast<double>(bits));
  return readings;
}

/// Takes the characters before the first control character or invalid byte.
std::string_view take_printable(std::string_view& bytes) {
  const auto start = bytes;
  for (auto rest = bytes; !is_control_character(take_character(rest).value_or(0));)
    bytes = rest;
  return start.substr(0, start.size() - bytes.size());
}

/// Shows each byte, and the printable runs in quotes, so that a search finds a struct's strings.
std::string bytes_with_texts(std::string_view bytes) {
  constexpr std::size_t text_bytes_min = 3;
  std::vector<std::string> parts;
  std::string binary;
  const auto end_binary = [&] {
    if (!binary.empty())
      parts.push_back(hex_digits(binary));
    binary.clear();
  };
  while (!bytes.empty()) {
    if (const auto text = take_printable(bytes); text.size() >= text_bytes_min) {
      end_binary();
      parts.push_back(to_text(text));
    } else if (!text.empty()) {
      binary += text;
    } else {
      binary += bytes.front();
      bytes.remove_prefix(1);
    }
  }
  end_binary();
  return boost::algorithm::join(parts, " ");
}

/// Would a reader miss a part of this text, or take it for another notation?
bool needs_quotes(std::string_view text) {
  return text.empty() || text.starts_with("0x") || text.starts_with('"') || text.starts_with(' ')
         || text.ends_with(' ') || without_controls(text) != text;
}

} // namespace

std::string to_text(const json& what) {
  return escape_unicode_controls(what.dump(-1, ' ', false, json::error_handler_t::replace));
}

bool is_text(const byte_buffer& value) {
  return std::all_of(value.begin(), value.end(), [](auto byte) { return byte >= first_printable; })
         && is_utf8(chars_of(value));
}

json value_to_json(const byte_buffer& value, int depth) {
  if (const auto map = depth > 0 ? decode_map(value) : std::nullopt) {
    json result = json::object();
    for (const auto& [key, entry] : *map)
      result[key] = value_to_json(entry, depth - 1);
    return result;
  }
  return is_text(value) ? json(std::string{value.begin(), value.end()})
                        : json(hex_digits(chars_of(value)));
}

std::string readable_bytes(const byte_buffer& value, std::size_t shown_max) {
  const auto bytes = chars_of(value);
  const auto shorten = [&](std::string_view whole, const auto& print) {
    return whole.size() <= shown_max ? print(whole)
                                     : print(beginning_of(whole, shown_max)) + " ... ("
                                           + std::to_string(whole.size()) + " bytes in all)";
  };
  const auto quote = [](std::string_view text) { return to_text(text); };
  const auto texts = text_readings(bytes);
  const auto fields = struct_reading(bytes);
  const auto numbers = number_readings(bytes);
  if (texts.empty() && numbers.empty())
    return shorten(bytes, bytes_with_texts);
  if (texts.size() == 1 && numbers.empty() && fields.empty()) {
    const auto text = texts.front();
    return text.size() > shown_max || needs_quotes(text) ? shorten(text, quote) : std::string{text};
  }
  std::vector<std::string> readings;
  if (!fields.empty())
    readings.push_back("as strings " + shorten(to_text(fields), [](std::string_view list) {
                         return std::string{list};
                       }));
  for (const auto text : texts)
    readings.push_back((text.size() < bytes.size() ? "as string " : "as text ")
                       + shorten(text, quote));
  readings.insert(readings.end(), numbers.begin(), numbers.end());
  constexpr auto hex_bytes_max = sizeof(std::uint64_t);
  return hex_digits(bytes.substr(0, hex_bytes_max)) + (bytes.size() > hex_bytes_max ? "..." : "")
         + " (" + boost::algorithm::join(readings, ", ") + ")";
}

} // namespace caf_gossip::lines
