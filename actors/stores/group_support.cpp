#include "caf_gossip/detail/group_support.hpp"

#include "caf_gossip/net/keys/sha256.hpp"

namespace caf_gossip::detail {

std::string key_hash(std::string_view key) {
  return net::sha256(key);
}

} // namespace caf_gossip::detail
