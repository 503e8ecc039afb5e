/// The SHA-256 hash function.
#pragma once

#include <string>
#include <string_view>

namespace caf_gossip::net {

/// Returns 32 bytes.
[[nodiscard]] std::string sha256(std::string_view data);

} // namespace caf_gossip::net
