/// Chooses the hosts that keep the replicas of a shard.
///
/// Only the owner of a shard chooses, and its claims tell the other members. So hosts that choose
/// differently can share an entity type.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace caf_gossip {

struct replica_candidate {
  /// The rendezvous hash of the host and the shard.
  std::uint64_t weight = 0;
  std::string_view zone;
  /// Identifies the host for the caller.
  std::size_t index = 0;
};

/// Returns the indexes of up to `count` candidates. Each is the heaviest one in the zones with the
/// fewest copies so far; the owner's copy counts for `owner_zone`.
[[nodiscard]] std::vector<std::size_t> choose_replicas(std::vector<replica_candidate> candidates,
                                                       std::string_view owner_zone,
                                                       std::size_t count);

} // namespace caf_gossip
