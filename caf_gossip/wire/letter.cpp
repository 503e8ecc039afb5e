#include "caf_gossip/wire/letter.hpp"

#include <flatbuffers/flatbuffers.h>

#include "letter_generated.h"

namespace caf_gossip::wire {

namespace {

/// A builder that has grown beyond this gives its memory back.
constexpr std::size_t kept_letter_bytes = std::size_t{256} << 10U;

/// There are no other tables in a letter.
constexpr std::uint32_t letter_tables = 1;

constexpr std::size_t length_bytes = sizeof(flatbuffers::uoffset_t);

std::span<const std::uint8_t> view(const flatbuffers::Vector<std::uint8_t>* what) {
  return what == nullptr ? std::span<const std::uint8_t>{} : std::span{what->data(), what->size()};
}

} // namespace

std::span<const std::uint8_t> pack(const letter& what) {
  thread_local flatbuffers::FlatBufferBuilder out{1024};
  if (out.GetSize() > kept_letter_bytes)
    out.Reset();
  out.Clear();
  const auto add = [](std::span<const std::uint8_t> bytes) {
    return bytes.empty() ? 0 : out.CreateVector(bytes.data(), bytes.size());
  };
  const auto content = add(what.content);
  const auto node = add(what.sender_node);
  out.FinishSizePrefixed(schema::Createletter(
      out, static_cast<std::uint8_t>(what.kind), what.target, what.sender, node, what.message_id,
      content, what.is_whole() ? 0 : what.bytes, what.lane, what.reason, what.category));
  return {out.GetBufferPointer(), out.GetSize()};
}

tl::expected<letter, decode_error> take_letter(std::span<const std::uint8_t>& from) {
  if (from.size() < length_bytes)
    return tl::unexpected{decode_error::truncated};
  const std::size_t size =
      length_bytes + std::size_t{flatbuffers::ReadScalar<flatbuffers::uoffset_t>(from.data())};
  if (aligned_size(size) > from.size())
    return tl::unexpected{decode_error::truncated};
  flatbuffers::Verifier verifier{from.data(), size, 2, letter_tables};
  if (!schema::VerifySizePrefixedletterBuffer(verifier))
    return tl::unexpected{decode_error::malformed};
  const auto& read = *schema::GetSizePrefixedletter(from.data());
  from = from.subspan(aligned_size(size));
  letter result{static_cast<letter_kind>(read.kind()), read.target()};
  result.sender = read.sender();
  result.sender_node = view(read.sender_node());
  result.message_id = read.message_id();
  result.content = view(read.content());
  result.bytes = read.bytes();
  result.lane = read.lane();
  result.reason = read.reason();
  result.category = read.category();
  if (result.bytes == 0)
    result.bytes = result.content.size();
  const bool is_sound = read.kind() < letter_kind_count && result.bytes >= result.content.size()
                        && (result.is_whole() || (result.content.empty() && result.lane != 0));
  if (!is_sound)
    return tl::unexpected{decode_error::invalid};
  return result;
}

} // namespace caf_gossip::wire
