/// The entities of one type are hashed into shards. A shard has one owner and migrates as a whole.
#pragma once

#include <bitset>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/entities/state_lineage.hpp"

namespace caf_gossip {

/// Equal on all members. With 100 hosts the fullest host has about 40 % more than the mean.
inline constexpr std::size_t shard_count = 4096;

using shard_id = std::uint16_t;
using shard_set = std::bitset<shard_count>;

/// Takes the set by value, so `visit` may change the original.
template <class F>
void for_each_shard(shard_set shards, const F& visit) {
#ifdef __GLIBCXX__ // Skips whole words. Most sets are sparse, and each control message visits
                   // several.
  for (auto shard = shards._Find_first(); shard < shard_count; shard = shards._Find_next(shard))
    visit(static_cast<shard_id>(shard));
#else
  for (std::size_t shard = 0; shard < shard_count; ++shard)
    if (shards[shard])
      visit(static_cast<shard_id>(shard));
#endif
}

[[nodiscard]] inline std::vector<shard_id> shards_in(const shard_set& shards) {
  std::vector<shard_id> result;
  for_each_shard(shards, [&](shard_id shard) { result.push_back(shard); });
  return result;
}

/// `key` is the entity id as bytes.
[[nodiscard]] inline shard_id shard_of(std::string_view key, std::size_t shards) {
  return static_cast<shard_id>(hash_bytes(key.data(), key.size()) % shards);
}

/// Orders the copies of a shard by age.
struct shard_version {
  /// Higher for each new owner. The low bits are a hash of the owner, so two owners never share an
  /// epoch. 0 = the shard has had no owner.
  std::uint64_t epoch = 0;
  /// The number of changes in this epoch.
  std::uint64_t changes = 0;

  friend auto operator<=>(const shard_version&, const shard_version&) = default;
};

struct entity_state {
  /// The shard's version after the last change of this state.
  shard_version version;
  /// Empty only with a store, for a deletion that the store does not have yet.
  std::string bytes;
  state_lineage lineage{};

  friend bool operator==(const entity_state&, const entity_state&) = default;
};

/// By entity id.
using entity_states = std::map<std::string, entity_state>;

/// What a member has in memory of one shard. With a store these are only the unsaved states.
struct shard_content {
  shard_id shard = 0;
  shard_version version;
  /// The version that the owner of this epoch started from.
  shard_version base;
  entity_states states;
  /// The last epoch whose owner started without the newest states; 0 = none. Without a store the
  /// first owner counts too, because an earlier cluster may have states.
  std::uint64_t gap_epoch = 0;
  /// The last few bases before `base`. The states include all changes up to each of them.
  std::vector<shard_version> history{};
  /// The last deletions (placement/tombstones.hpp).
  entity_states tombstones{};

  friend bool operator==(const shard_content&, const shard_content&) = default;
};

} // namespace caf_gossip
