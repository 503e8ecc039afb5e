/// Whether a host is one of many, so that the store gets the periodic queries of many hosts.
#pragma once

#include <cstddef>

#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

/// `shards` counts all shards of the type.
[[nodiscard]] inline bool is_small_share(const shard_set& running, std::size_t shards) {
  constexpr std::size_t many_hosts = 40;
  return running.count() * many_hosts <= shards;
}

} // namespace caf_gossip::detail
