#include "caf_gossip/wire/compact_envelope.hpp"

#include <algorithm>
#include <cassert>
#include <cstring>
#include <optional>

#include <flatbuffers/base.h>

namespace caf_gossip::wire::detail {

namespace {

using byte_span = std::span<const std::uint8_t>;

// The first byte of an envelope.
constexpr unsigned kind_mask = 0x07;
constexpr unsigned has_long_id = 0x08;
constexpr unsigned has_category = 0x10;
constexpr unsigned has_prefix = 0x20;
constexpr unsigned has_rare_fields = 0x40;
constexpr unsigned reserved_flag = 0x80;
static_assert(letter_kind_count <= kind_mask + 1);

/// In an index: the slot gets a new value.
constexpr unsigned is_definition = 0x80;
/// The id of a one-way message has only its highest byte.
constexpr unsigned short_id_shift = 56;
constexpr unsigned length_bits_max = 21;
/// The decoder copies a content to put the prefix in front. For a longer one that does not pay.
constexpr std::size_t prefixed_bytes_max = 4096;

/// A serialized message begins with two zeros and the length of its type names. Any other result
/// would only cost bytes.
byte_span type_names_of(byte_span content) {
  if (content.size() < 4 || content.size() > prefixed_bytes_max || content[0] != 0
      || content[1] != 0)
    return {};
  const std::size_t size =
      content[2] < 0x80U ? 3U + content[2] : 4U + (content[2] & 0x7fU) + 0x80U * content[3];
  return content.first(std::min({size, content.size(), std::size_t{UINT8_MAX}}));
}

struct header_writer {
  std::uint8_t* next;

  void byte(std::uint64_t value) { *next++ = static_cast<std::uint8_t>(value); }

  void number(std::uint64_t value) {
    value = flatbuffers::EndianScalar(value);
    std::memcpy(next, &value, sizeof value);
    next += sizeof value;
  }

  /// Actor numbers and fingerprints are random, so they need no hash.
  void indexed(envelope_tables::numbers& table, std::uint64_t value) {
    const auto slot = value % table.size();
    if (table[slot] == value)
      return byte(slot);
    table[slot] = value;
    byte(slot | is_definition);
    number(value);
  }

  void length(std::size_t value) {
    for (; value >= 0x80U; value >>= 7U)
      byte(value | 0x80U);
    byte(value);
  }
};

/// Keeps the first failure. A read that fails returns 0 or nothing.
struct header_reader {
  byte_span rest;
  std::optional<decode_error> failure{};

  bool require(bool holds, decode_error otherwise = decode_error::invalid) {
    if (!holds && !failure)
      failure = otherwise;
    return holds;
  }

  byte_span take(std::size_t size) {
    if (!require(size <= rest.size(), decode_error::truncated))
      return {};
    const auto taken = rest.first(size);
    rest = rest.subspan(size);
    return taken;
  }

  std::uint8_t byte() {
    const auto taken = take(1);
    return taken.empty() ? std::uint8_t{0} : taken.front();
  }

  std::uint64_t number() {
    std::uint64_t value = 0;
    if (const auto taken = take(sizeof value); !taken.empty())
      std::memcpy(&value, taken.data(), sizeof value);
    return flatbuffers::EndianScalar(value);
  }

  std::size_t slot_of(unsigned index) {
    const auto slot = index & ~is_definition;
    return require(slot < envelope_tables::slots) ? slot : 0;
  }

  std::uint64_t indexed(envelope_tables::numbers& table) {
    const unsigned index = byte();
    auto& value = table[slot_of(index)];
    if ((index & is_definition) != 0)
      value = number();
    return value;
  }

  std::size_t length() {
    std::size_t value = 0;
    for (unsigned shift = 0; require(shift < length_bits_max); shift += 7) {
      const unsigned digit = byte();
      value |= std::size_t{digit & 0x7fU} << shift;
      if (digit < 0x80U)
        return value;
    }
    return 0;
  }
};

} // namespace

bool compact_encoder::index_prefix(byte_span prefix) {
  const auto matches = [&](const bytes& known) {
    return known.size() == prefix.size()
           && std::memcmp(known.data(), prefix.data(), prefix.size()) == 0;
  };
  auto& table = tables_.prefixes;
  if (matches(table[prefix_slot_]))
    return false;
  prefix_slot_ = static_cast<std::size_t>(std::ranges::find_if(table, matches) - table.begin());
  if (prefix_slot_ < table.size())
    return false;
  prefix_slot_ = prefixes_added_++ % table.size();
  table[prefix_slot_].assign(prefix.begin(), prefix.end());
  return true;
}

void compact_encoder::append(const letter& envelope, bytes& output) {
  auto content = envelope.content;
  assert(content.size() >> length_bits_max == 0 && envelope.sender_node.size() <= UINT8_MAX);
  const auto prefix = type_names_of(content);
  const bool is_long_id = envelope.message_id << (64 - short_id_shift) != 0;
  const bool is_rare = envelope.reason != 0 || !envelope.sender_node.empty();
  std::array<std::uint8_t, header_bytes_max> header{};
  header_writer writer{header.data()};
  writer.byte(static_cast<unsigned>(envelope.kind) | (is_long_id ? has_long_id : 0)
              | (envelope.category != 0 ? has_category : 0) | (prefix.empty() ? 0 : has_prefix)
              | (is_rare ? has_rare_fields : 0));
  writer.indexed(tables_.targets, envelope.target);
  writer.indexed(tables_.senders, envelope.sender);
  if (is_long_id)
    writer.number(envelope.message_id);
  else
    writer.byte(envelope.message_id >> short_id_shift);
  if (envelope.category != 0)
    writer.indexed(tables_.categories, envelope.category);
  if (is_rare) {
    writer.byte(envelope.reason);
    writer.byte(envelope.sender_node.size());
  }
  if (!prefix.empty() && index_prefix(prefix)) {
    writer.byte(prefix_slot_ | is_definition);
    writer.byte(prefix.size());
  } else if (!prefix.empty()) {
    writer.byte(prefix_slot_);
    content = content.subspan(prefix.size());
  }
  writer.length(content.size());
  output.insert(output.end(), header.data(), writer.next);
  if (is_rare)
    output.insert(output.end(), envelope.sender_node.begin(), envelope.sender_node.end());
  output.insert(output.end(), content.data(), content.data() + content.size());
}

// With all its calls inlined, the reader stays in registers.
[[gnu::flatten]] tl::expected<letter, decode_error> compact_decoder::take(byte_span& input) {
  header_reader reader{input};
  const unsigned flags = reader.byte();
  const auto has = [flags](unsigned flag) { return (flags & flag) != 0; };
  if (has(reserved_flag) || (flags & kind_mask) >= letter_kind_count)
    return tl::unexpected{decode_error::invalid};
  letter envelope{static_cast<letter_kind>(flags & kind_mask), reader.indexed(tables_.targets)};
  envelope.sender = reader.indexed(tables_.senders);
  envelope.message_id =
      has(has_long_id) ? reader.number() : std::uint64_t{reader.byte()} << short_id_shift;
  if (has(has_category))
    envelope.category = reader.indexed(tables_.categories);
  if (has(has_rare_fields))
    envelope.reason = reader.byte();
  const std::size_t node_size = has(has_rare_fields) ? reader.byte() : 0U;
  const unsigned prefix_index = has(has_prefix) ? reader.byte() : 0U;
  const bool defines_prefix = (prefix_index & is_definition) != 0;
  const std::size_t prefix_size = defines_prefix ? reader.byte() : 0U;
  auto& prefix = tables_.prefixes[reader.slot_of(prefix_index)];
  const auto content_size = reader.length();
  envelope.sender_node = reader.take(node_size);
  envelope.content = reader.take(content_size);
  if (defines_prefix)
    reader.require(prefix_size <= content_size);
  else if (has(has_prefix))
    reader.require(!prefix.empty() && prefix.size() + content_size <= prefixed_bytes_max);
  if (reader.failure)
    return tl::unexpected{*reader.failure};
  if (defines_prefix) {
    prefix.assign(envelope.content.data(), envelope.content.data() + prefix_size);
  } else if (has(has_prefix)) {
    content_.resize(prefix.size() + content_size);
    std::copy_n(envelope.content.data(), content_size,
                std::copy_n(prefix.data(), prefix.size(), content_.data()));
    envelope.content = content_;
  }
  envelope.bytes = envelope.content.size();
  input = reader.rest;
  return envelope;
}

} // namespace caf_gossip::wire::detail
