/// The form of the idempotency keys that outside services see. They must never change.
#pragma once

#include <string>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip::detail {

/// Returns 32 hexadecimal digits.
[[nodiscard]] inline std::string hashed_key(std::string source) {
  std::string digits;
  for (const char half : {'0', '1'}) {
    source.insert(source.begin(), half);
    const auto hash = hash_bytes(source.data(), source.size());
    for (unsigned shift = 0; shift < 64; shift += 4)
      digits.push_back("0123456789abcdef"[hash >> shift & 15U]);
  }
  return digits;
}

} // namespace caf_gossip::detail
