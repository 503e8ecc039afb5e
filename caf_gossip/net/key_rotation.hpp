/// When the key of a connection is replaced.
#pragma once

#include <cstdint>

namespace caf_gossip::net {

/// One AES-GCM key may protect about 360 GB (RFC 8446, 5.5). Both ends of an actor connection
/// rotate after this count without a message, so it is part of the wire format.
inline constexpr std::uint64_t default_bytes_per_key = std::uint64_t{4} << 30U;

} // namespace caf_gossip::net
