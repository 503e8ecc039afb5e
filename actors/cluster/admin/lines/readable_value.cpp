#include "actors/cluster/admin/lines/readable_value.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <optional>

#include <boost/algorithm/hex.hpp>
#include <nlohmann/json.hpp>

#include "caf_gossip/base/text/decimal_text.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/state/store/map_codec.hpp"

namespace caf_gossip::lines {

using nlohmann::json;

namespace {

constexpr std::uint8_t first_printable = 0x20;

void append_hex(std::string& text, const std::uint8_t* first, const std::uint8_t* last) {
  const auto start = text.size();
  text.resize(start + 2 * static_cast<std::size_t>(last - first));
  boost::algorithm::hex_lower(first, last, &text[start]);
}

std::string hex(const byte_buffer& value) {
  std::string result = "0x";
  append_hex(result, value.data(), value.data() + value.size());
  return result;
}

/// CAF writes numbers with the greatest byte first.
std::optional<std::string> as_number(const byte_buffer& value) {
  constexpr auto exact_integers_max = std::int64_t{1} << 53U;
  std::uint64_t bits = 0;
  for (const auto byte : value)
    bits = bits << 8U | byte;
  switch (value.size()) {
    case 1:
      return std::to_string(static_cast<std::int8_t>(bits));
    case 2:
      return std::to_string(static_cast<std::int16_t>(bits));
    case 4:
      return std::to_string(static_cast<std::int32_t>(bits));
    case 8: {
      const auto number = static_cast<std::int64_t>(bits);
      const auto real = std::bit_cast<double>(bits);
      const bool is_real = (number > exact_integers_max || number < -exact_integers_max)
                           && std::isfinite(real) && std::abs(real) > 1e-9 && std::abs(real) < 1e18;
      return is_real ? decimal_text(real) : std::to_string(number);
    }
    default:
      return std::nullopt;
  }
}

/// Shows texts within the bytes, such as the strings of a struct.
std::string with_texts(const byte_buffer& value) {
  constexpr std::ptrdiff_t text_bytes_min = 3;
  const auto is_printable = [](auto c) { return c >= first_printable && c < 0x7f; };
  std::string result;
  const auto* const end = value.data() + value.size();
  for (const auto* at = value.data(); at != end;) {
    const auto* const text =
        std::search_n(at, end, text_bytes_min, true,
                      [&](auto byte, bool wanted) { return is_printable(byte) == wanted; });
    if (text != at)
      append_hex(result.append(result.empty() ? "0x" : " 0x"), at, text);
    at = std::find_if_not(text, end, is_printable);
    if (text != at)
      result.append(result.empty() ? "\"" : " \"").append(text, at).append("\"");
  }
  return result;
}

} // namespace

std::string to_text(const json& what) {
  return escape_unicode_controls(what.dump(-1, ' ', false, json::error_handler_t::replace));
}

bool is_text(const byte_buffer& value) {
  return std::all_of(value.begin(), value.end(), [](auto byte) { return byte >= first_printable; })
         && is_utf8({reinterpret_cast<const char*>(value.data()), value.size()});
}

json value_to_json(const byte_buffer& value, int depth) {
  if (const auto map = depth > 0 ? decode_map(value) : std::nullopt) {
    json result = json::object();
    for (const auto& [key, entry] : *map)
      result[key] = value_to_json(entry, depth - 1);
    return result;
  }
  return is_text(value) ? json(std::string{value.begin(), value.end()}) : json(hex(value));
}

std::string readable_bytes(const byte_buffer& value) {
  if (decode_map(value))
    return to_text(value_to_json(value));
  if (is_text(value))
    return {value.begin(), value.end()};
  // CAF writes a text behind its length.
  if (value.size() > 1 && value.front() == value.size() - 1
      && is_text({value.begin() + 1, value.end()}))
    return {value.begin() + 1, value.end()};
  const auto number = as_number(value);
  return number ? *number : with_texts(value);
}

} // namespace caf_gossip::lines
