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

/// What a host can fail together with.
struct failure_domains {
  std::string_view zone{};
  std::string_view machine{};
};

struct replica_candidate {
  /// The rendezvous hash of the host and the shard.
  std::uint64_t weight = 0;
  failure_domains domains;
  /// Identifies the host for the caller.
  std::size_t index = 0;
};

/// Returns the indexes of up to `count` candidates. Each is in a zone with the fewest copies so
/// far, including the owner's. Among those it is on a machine with the fewest, and then the
/// heaviest.
[[nodiscard]] std::vector<std::size_t> choose_replicas(std::vector<replica_candidate> candidates,
                                                       failure_domains owner, std::size_t count);

} // namespace caf_gossip
