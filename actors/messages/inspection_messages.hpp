/// What an `entity_inspector` requests from the `caf.gate` of a host, and the responses.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entity_inspection.hpp"
#include "caf_gossip/fields.hpp"

namespace caf_gossip {

/// Where a listing continues. It reads the hosts' memory by (shard, key), and then the store.
struct listing_position {
  bool is_in_store = false;
  /// Only in memory.
  shard_id shard = 0;
  /// Nothing = from the first key of the shard or store.
  std::optional<std::string> after{};

  friend bool operator==(const listing_position&, const listing_position&) = default;
};

struct key_batch_request {
  std::string type;
  /// As in `list_entities`.
  std::string key_type;
  listing_position position;
  std::uint32_t limit = 0;
};

struct key_batch {
  /// The limits of one batch. With the ids' texts it stays below 512 KiB, unless one key is longer.
  static constexpr std::uint32_t keys_max = 1000;
  static constexpr std::size_t key_bytes_max = std::size_t{64} << 10U;

  /// A batch from memory leaves out the ids that the store has.
  std::vector<listed_entity> entities;
  /// The last key that the host has read, if more may follow.
  std::optional<std::string> last{};
  /// Only from memory: the shards that the host had when it read the keys.
  std::vector<shard_id> shards{};
  bool has_store = false;
};

CAF_GOSSIP_FIELDS(listing_position, is_in_store, shard, after)
CAF_GOSSIP_FIELDS(key_batch_request, type, key_type, position, limit)
CAF_GOSSIP_FIELDS(key_batch, entities, last, shards, has_store)

} // namespace caf_gossip
