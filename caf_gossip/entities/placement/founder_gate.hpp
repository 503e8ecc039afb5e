/// Keeps a node that has waited in a new cluster from claiming shards until it reaches the actors
/// of the survivors that have found it.
///
/// A member is visible before its actors are. A joining node gets both before it counts as joined,
/// but a founder is joined already, and would take the survivors for members without states.
#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <vector>

#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip::detail {

class founder_gate {
public:
  /// Members may have no actors. One reachable survivor shortens the wait, because it grants
  /// nothing to a claimant that does not know the others.
  static constexpr std::chrono::seconds limit_without_any{10};
  static constexpr std::chrono::seconds limit_without_all{2};

  /// Call it often until it returns true. `living` are the members whose actors are reachable.
  [[nodiscard]] bool may_claim(const membership_snapshot& membership, bool awaits_bootstrap,
                               const std::vector<placement_member>& living, time_point now);

private:
  /// The members of the new cluster before there was any vote; nothing unless this node waits.
  std::optional<std::set<node_id>> founders_;
  time_point waited_until_{};
};

} // namespace caf_gossip::detail
