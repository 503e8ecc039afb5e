/// A sorted set of few shards. Unlike a `shard_set`, it costs nothing while it is empty.
#pragma once

#include <algorithm>
#include <vector>

#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::detail {

class shard_list {
public:
  /// Both return whether the set has changed.
  bool insert(shard_id shard) {
    const bool is_last = shards_.empty() || shards_.back() < shard;
    const auto position = is_last ? shards_.end() : std::ranges::lower_bound(shards_, shard);
    if (!is_last && *position == shard)
      return false;
    shards_.insert(position, shard);
    return true;
  }
  bool erase(shard_id shard) {
    const auto position = std::ranges::lower_bound(shards_, shard);
    if (position == shards_.end() || *position != shard)
      return false;
    shards_.erase(position);
    return true;
  }

  /// Removes and returns the shards that are in `selected`.
  shard_list extract(const shard_set& selected) {
    shard_list result;
    std::erase_if(shards_, [&](shard_id shard) { return selected[shard] && result.insert(shard); });
    return result;
  }

  [[nodiscard]] bool contains(shard_id shard) const {
    return std::ranges::binary_search(shards_, shard);
  }
  [[nodiscard]] bool empty() const { return shards_.empty(); }
  [[nodiscard]] auto size() const { return shards_.size(); }
  [[nodiscard]] auto begin() const { return shards_.begin(); }
  [[nodiscard]] auto end() const { return shards_.end(); }

private:
  std::vector<shard_id> shards_;
};

} // namespace caf_gossip::detail
