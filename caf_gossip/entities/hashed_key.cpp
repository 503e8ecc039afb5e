#include "caf_gossip/entities/hashed_key.hpp"

#include <array>

#include <boost/algorithm/hex.hpp>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip::detail {

std::string hashed_key(const std::string& source) {
  const auto hash = [](const std::string& text) { return hash_bytes(text.data(), text.size()); };
  // The least significant digit comes first.
  std::string digits(32, '0');
  boost::algorithm::hex_lower(std::array{hash("10" + source), hash("0" + source)}, digits.rbegin());
  return digits;
}

} // namespace caf_gossip::detail
