/// Orders the tags of one row, so that a host can tell a database that has gone back in time from
/// a later write by another owner.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

/// Returns the tag of a state that follows the state with the tag `previous`. It is a random step
/// of up to 2^40 further on a ring of 2^62 *ordered* tags, so that two owners choose different
/// tags. The tags of imports and of earlier releases are outside the ring.
///
/// A purge ends a row's order. So a row that is created after a purge starts with *young* tags,
/// which are compared only with the young tags of the same epoch.
[[nodiscard]] write_tag tag_after(write_tag previous, std::uint64_t random_bits);

/// What a host has seen of one row. Ordered tags are compared as serial numbers, which
/// is right for states that are less than about 4 million commits apart.
class tag_history {
public:
  /// The store has this tag now. Returns whether the row had a later state before.
  bool observe(write_tag tag);

private:
  write_tag latest_ = no_row;
  /// The last tag outside the ring. It precedes `latest_` if that is ordered.
  write_tag unordered_ = no_row;
};

/// A cache of the histories of the entities that one shard has passivated last.
class recent_histories {
public:
  /// 1.5 MiB for all shards of a type.
  static constexpr std::size_t size_max = 16;

  void add(std::string_view key, const tag_history& history);
  /// Returns an empty history for an unknown key.
  [[nodiscard]] tag_history take(std::string_view key);

private:
  /// By the hash of the key, oldest first.
  std::vector<std::pair<std::uint64_t, tag_history>> entries_;
};

} // namespace caf_gossip
