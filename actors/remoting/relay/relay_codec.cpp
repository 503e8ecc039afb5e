#include "actors/remoting/relay/relay_codec.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace caf_gossip {

namespace {

constexpr std::size_t relay_prefix_bytes = 4;
/// An envelope with all fields has less than 200 bytes.
constexpr std::size_t relay_header_bytes_max = 512;
/// A longer buffer is moved instead of copied, and freed after use.
constexpr std::size_t relay_short_bytes_max = std::size_t{64} << 10U;

/// Moves bytes from the front of `from` to `to`, until that has `size`. Returns whether it has.
bool fill_up(std::vector<std::uint8_t>& to, std::size_t size, std::span<const std::uint8_t>& from) {
  const auto part = from.first(std::min(from.size(), size - std::min(size, to.size())));
  to.insert(to.end(), part.begin(), part.end());
  from = from.subspan(part.size());
  return to.size() >= size;
}

} // namespace

relay_message::relay_message(const wire::letter& envelope, std::vector<char>& content)
    : envelope_(envelope),
      sender_node_(envelope.sender_node.begin(), envelope.sender_node.end()),
      content_(content.size() > relay_short_bytes_max ? std::exchange(content, {}) : content) {
  envelope_.content = {};
  envelope_.bytes = content_.size();
  auto announced = envelope_;
  announced.lane = 1; // The schema requires a lane if the content follows the envelope.
  const auto packed = wire::pack(announced);
  header_.assign(packed.begin(), packed.end());
  header_.resize(wire::aligned_size(header_.size()));
}

void relay_message::write_to(std::vector<char>& payload, std::size_t bytes_max) {
  assert(payload.size() <= bytes_max);
  const auto append = [&](std::span<const char> rest) {
    const auto part = rest.first(std::min(rest.size(), bytes_max - payload.size()));
    payload.insert(payload.end(), part.begin(), part.end());
    written_ += part.size();
  };
  if (written_ < header_.size())
    append(std::span{header_}.subspan(written_));
  if (written_ >= header_.size())
    append(std::span{content_}.subspan(written_ - header_.size()));
}

wire::letter relay_message::envelope() const {
  assert(!is_started());
  auto result = envelope_;
  result.sender_node = sender_node_;
  return result;
}

bool relay_decoder::read(std::span<const std::uint8_t> payload, const receiver& deliver) {
  while (!payload.empty()) {
    if (!has_envelope_ && !read_header(payload))
      return false;
    if (!has_envelope_)
      break;
    const auto part = payload.first(std::min<std::uint64_t>(payload.size(), missing_bytes_));
    payload = payload.subspan(part.size());
    missing_bytes_ -= part.size();
    if (envelope_.bytes <= message_bytes_max_)
      content_.insert(content_.end(), part.begin(), part.end());
    if (missing_bytes_ > 0)
      break;
    envelope_.content = content_;
    deliver(envelope_);
    has_envelope_ = false;
    header_.clear();
    content_.clear();
    if (content_.capacity() > relay_short_bytes_max)
      content_.shrink_to_fit();
  }
  return true;
}

bool relay_decoder::read_header(std::span<const std::uint8_t>& payload) {
  if (!fill_up(header_, relay_prefix_bytes, payload))
    return true;
  std::size_t length = 0;
  for (std::size_t i = 0; i < relay_prefix_bytes; ++i)
    length |= std::size_t{header_[i]} << (8 * i);
  if (length > relay_header_bytes_max)
    return false;
  if (!fill_up(header_, wire::aligned_size(relay_prefix_bytes + length), payload))
    return true;
  std::span<const std::uint8_t> packed{header_};
  const auto envelope = wire::take_letter(packed);
  if (!envelope || !envelope->content.empty())
    return false;
  envelope_ = *envelope;
  has_envelope_ = true;
  missing_bytes_ = envelope_.bytes;
  if (envelope_.bytes <= message_bytes_max_)
    content_.reserve(envelope_.bytes);
  return true;
}

} // namespace caf_gossip
