#include "caf_gossip/net/keys/sha256.hpp"

#include <sodium.h>

#include <array>
#include <vector>

namespace caf_gossip::net {

std::string sha256(std::string_view data) {
  const std::vector<unsigned char> input{data.begin(), data.end()};
  std::array<unsigned char, crypto_hash_sha256_BYTES> hash{};
  crypto_hash_sha256(hash.data(), input.data(), input.size());
  return {hash.begin(), hash.end()};
}

} // namespace caf_gossip::net
