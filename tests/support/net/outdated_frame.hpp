/// Frames as a node of 0.7.0 writes them.
#pragma once

#include <cstddef>
#include <cstdint>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/wire/codec.hpp"

namespace caf_gossip::test {

/// Returns `frame` in version 1.5 of the protocol; docs/internals/wire-format.md has the offsets.
inline wire::bytes outdated_frame(const wire::frame& frame) {
  constexpr std::size_t minor_at = 5;
  constexpr std::size_t checksum_at = 16;
  auto data = wire::encode(frame, 1U << 20U).value();
  data[minor_at] = 5;
  auto covered = data;
  covered.erase(covered.begin() + checksum_at, covered.begin() + wire::header_bytes);
  auto checksum = hash_bytes(covered.data(), covered.size());
  for (auto offset = checksum_at; offset < wire::header_bytes; ++offset, checksum >>= 8U)
    data[offset] = static_cast<std::uint8_t>(checksum);
  return data;
}

} // namespace caf_gossip::test
