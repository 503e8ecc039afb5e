/// Envelopes that send each address and list of types once for a connection, and an index
/// afterwards (docs/internals/wire-format.md).
///
/// Invariant: the decoder has the encoder's tables if it reads all envelopes in the order in which
/// they were encoded. Threads: one at a time for each object.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "caf_gossip/wire/codec.hpp"
#include "caf_gossip/wire/letter.hpp"

namespace caf_gossip::wire::detail {

/// In `link_hello::features`: the node reads compact envelopes.
inline constexpr std::uint8_t compact_feature = 8;

/// A new value replaces an old one, so the tables are never full.
struct envelope_tables {
  static constexpr std::size_t slots = 64;
  using numbers = std::array<std::uint64_t, slots>;

  numbers targets{};
  numbers senders{};
  numbers categories{};
  /// The beginnings of contents, with at most 255 bytes each.
  std::array<bytes, slots> prefixes{};
};

class compact_encoder {
public:
  /// The most that `append` adds, whatever the tables hold.
  [[nodiscard]] static std::size_t size_max(const letter& envelope) {
    return header_bytes_max + envelope.sender_node.size() + envelope.content.size();
  }

  /// The content is whole and shorter than 2 MiB. `sender_node` has at most 255 bytes.
  void append(const letter& envelope, bytes& output);

private:
  static constexpr std::size_t header_bytes_max = 43;

  /// Sets `prefix_slot_`. Returns whether the prefix is new.
  bool index_prefix(std::span<const std::uint8_t> prefix);

  envelope_tables tables_;
  std::size_t prefix_slot_ = 0;
  std::size_t prefixes_added_ = 0;
};

class compact_decoder {
public:
  /// Takes the first envelope off `input`. The result refers to those bytes and to this decoder,
  /// until the next call. Errors: truncated, invalid; the tables are useless afterwards.
  [[nodiscard]] tl::expected<letter, decode_error> take(std::span<const std::uint8_t>& input);

private:
  envelope_tables tables_;
  bytes content_;
};

} // namespace caf_gossip::wire::detail
