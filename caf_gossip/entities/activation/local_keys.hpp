/// One page of the entity ids in a member's memory.
#pragma once

#include <string>
#include <vector>

#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip {

struct local_keys {
  /// Ordered by shard and key.
  std::vector<std::string> keys;
  /// The shards that the member has had at that moment.
  shard_set shards;
};

} // namespace caf_gossip
