#include "actors/entities/ids/id_text.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <limits>
#include <system_error>
#include <utility>

#include <boost/algorithm/hex.hpp>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

namespace {

/// The name of a transaction may follow. No entity has such a text, because it is invalid hex.
constexpr std::string_view queue_id_prefix = "hex:calls:";

template <class Key>
expected<std::string> serialize_id(const Key& id) {
  return to_bytes(id).map([](const byte_buffer& bytes) {
    return std::string{bytes.begin(), bytes.end()};
  });
}

std::optional<std::string> format_string_id(const byte_buffer& key) {
  auto id = from_bytes<std::string>(key);
  if (!id || !is_utf8(*id) || without_controls(*id) != *id || id->starts_with(' ')
      || id->ends_with(' '))
    return std::nullopt;
  return std::move(*id);
}

expected<std::string> parse_string_id(std::string_view text) {
  // An unset shell variable must not name an entity.
  if (text.empty())
    return fail(errc::invalid_argument, "the id is empty; write the empty string as hex:00");
  return serialize_id(std::string{text});
}

template <class Integer>
std::optional<std::string> format_integer_id(const byte_buffer& key) {
  const auto id = from_bytes<Integer>(key);
  return id ? std::optional{std::to_string(*id)} : std::nullopt;
}

template <class Integer>
expected<std::string> parse_integer_id(std::string_view text) {
  using limits = std::numeric_limits<Integer>;
  Integer id = 0;
  const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), id);
  if (failure != std::errc{} || end != text.data() + text.size())
    return fail(errc::invalid_argument,
                "invalid id " + in_quotes(text) + "; expected an integer from "
                    + std::to_string(limits::min()) + " to " + std::to_string(limits::max()));
  return serialize_id(id);
}

struct id_notation {
  std::string_view key_type;
  std::optional<std::string> (*format)(const byte_buffer&);
  expected<std::string> (*parse)(std::string_view);
};

template <class Integer>
constexpr id_notation integer_notation(std::string_view key_type) {
  return {key_type, format_integer_id<Integer>, parse_integer_id<Integer>};
}

constexpr id_notation id_notations[] = {
    {"string", format_string_id, parse_string_id}, integer_notation<std::int8_t>("int8"),
    integer_notation<std::int16_t>("int16"),       integer_notation<std::int32_t>("int32"),
    integer_notation<std::int64_t>("int64"),       integer_notation<std::uint8_t>("uint8"),
    integer_notation<std::uint16_t>("uint16"),     integer_notation<std::uint32_t>("uint32"),
    integer_notation<std::uint64_t>("uint64")};

const id_notation* notation_for(std::string_view key_type) {
  const auto* found = std::ranges::find(id_notations, key_type, &id_notation::key_type);
  return found == std::end(id_notations) ? nullptr : found;
}

} // namespace

std::string format_entity_id(std::string_view key_type, const std::string& key) {
  if (detail::is_call_queue(key))
    return std::string{queue_id_prefix}.append(detail::transaction_of_queue(key));
  if (const auto* notation = notation_for(key_type))
    if (auto text = notation->format({key.begin(), key.end()});
        text && parse_entity_id(key_type, *text) == key)
      return std::move(*text);
  return std::string{hex_id_prefix} + key_to_hex(key);
}

expected<std::string> parse_entity_id(std::string_view key_type, std::string_view text) {
  if (text.starts_with(queue_id_prefix))
    return detail::call_queue_key(text.substr(queue_id_prefix.size()));
  const auto* notation = notation_for(key_type);
  if (text.starts_with(hex_id_prefix)) {
    if (auto key = key_from_hex(text.substr(hex_id_prefix.size())))
      return std::move(*key);
  } else if (notation != nullptr) {
    return notation->parse(text);
  }
  return fail(errc::invalid_argument,
              "invalid id " + in_quotes(text) + " for the key type " + printable(key_type)
                  + "; expected hex: and pairs of hexadecimal digits, as `gossipctl entities list` "
                    "prints them");
}

std::string key_to_hex(std::string_view key) {
  return boost::algorithm::hex_lower(std::string{key});
}

std::optional<std::string> key_from_hex(std::string_view digits) {
  try {
    return boost::algorithm::unhex(std::string{digits});
  } catch (const boost::algorithm::hex_decode_error&) {
    return std::nullopt;
  }
}

} // namespace caf_gossip
