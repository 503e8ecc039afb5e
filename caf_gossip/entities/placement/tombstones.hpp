/// What a replicated shard without a store remembers of its deleted entities.
///
/// A tombstone is the last state of an entity without its bytes, with the version of the deletion.
/// Its key is the entity id followed by `state_lineage::origin`, so an entity that is created again
/// is not affected. Tombstones matter only when two copies of a shard merge.
#pragma once

#include <cstddef>
#include <string>

#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/shard_message.hpp"

namespace caf_gossip::detail {

/// For each shard, so about 130 000 for a type.
inline constexpr std::size_t shard_tombstones_max = 32;
/// Of their keys. A full shard leaves 1 MiB of its message free.
inline constexpr std::size_t shard_tombstone_bytes_max = std::size_t{64} << 10U;

/// Replaces the state of `key`, if there is one, by a tombstone with the version of `content`.
/// Returns the number of tombstones that this displaces.
std::size_t replace_by_tombstone(shard_content& content, const std::string& key);

/// Removes the oldest tombstones beyond the limits, and returns their number.
std::size_t trim_tombstones(entity_states& tombstones);

/// Removes the deleted states and their ancestors. A state that another owner has changed since
/// stays, and its tombstone goes. Returns whether that may have dropped an acknowledged change.
[[nodiscard]] bool apply_tombstones(entity_states& tombstones, entity_states& states);

/// Tombstones travel as the states of this shard, which does not exist.
[[nodiscard]] constexpr shard_id tombstone_shard(shard_id shard) {
  return static_cast<shard_id>(shard + shard_count);
}

/// Moves the tombstones of each content into a content for its `tombstone_shard`, and back.
void pack_tombstones(shard_message& message);
void unpack_tombstones(shard_message& message);

} // namespace caf_gossip::detail
