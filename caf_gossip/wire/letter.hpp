/// What the actors of two nodes send each other, as bytes and back. schemas/letter.fbs describes
/// it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "caf_gossip/wire/codec.hpp"

namespace caf_gossip::wire {

enum class letter_kind : std::uint8_t {
  message = 0,
  /// Tell me when `target` ends.
  watch = 1,
  /// `target` has ended.
  ended = 2,
  /// `target` ends with `sender`, or no longer.
  link = 3,
  unlink = 4,
};

inline constexpr std::size_t letter_kind_count = 5;

/// Numbers stand for actors that their node has given away. 0 = nobody.
struct letter {
  letter() = default;
  explicit letter(letter_kind what, std::uint64_t whom = 0) : kind(what), target(whom) {}

  letter_kind kind = letter_kind::message;
  std::uint64_t target = 0;
  std::uint64_t sender = 0;
  /// The node of the sender; empty = the one that writes.
  std::span<const std::uint8_t> sender_node;
  std::uint64_t message_id = 0;
  std::span<const std::uint8_t> content;
  /// How many bytes the content has. When they are not here, they follow on this lane.
  std::uint64_t bytes = 0;
  std::uint32_t lane = 0;
  /// Why an actor has ended, as in `caf::error`.
  std::uint8_t reason = 0;
  std::uint64_t category = 0;

  // These three are for the stream that writes it, and do not travel.
  /// It overtakes no letter.
  bool is_last = false;
  /// It is short, and somebody would wait for ever without it. A full stream has room for such.
  bool is_notice = false;
  /// Any actor may have sent it, so it keeps its order with all letters to its target.
  bool is_anonymous = false;

  [[nodiscard]] bool is_whole() const { return bytes == content.size(); }
};

/// Returns a letter with its length in front. It lives until the next call in the same thread.
[[nodiscard]] std::span<const std::uint8_t> pack(const letter& what);

/// What a letter of this size takes: FlatBuffers reads its numbers in place, so each letter begins
/// at a multiple of 8 bytes.
[[nodiscard]] constexpr std::size_t aligned_size(std::size_t size) {
  return (size + 7) / 8 * 8;
}

/// Takes the first letter off `from`, which is aligned, with the bytes that fill up to the next
/// one. The letter refers to these bytes. Errors: truncated, malformed, invalid.
[[nodiscard]] tl::expected<letter, decode_error> take_letter(std::span<const std::uint8_t>& from);

} // namespace caf_gossip::wire
