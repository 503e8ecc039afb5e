/// Finds the members whose actors are unknown, because this node lacks their shared state.
#pragma once

#include <set>

#include "caf_gossip/membership/snapshot.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/state_access.hpp"

namespace caf_gossip::detail {

/// Returns the input of `state_quorum`. Every state has a heartbeat.
[[nodiscard]] inline std::set<node_id> missing_states(const state_access& node,
                                                      const membership_snapshot& membership) {
  std::set<node_id> result;
  for (const auto& member : membership.members)
    if (!node.get_state(member.rec.id, heartbeat_key))
      result.insert(member.rec.id);
  for (const auto& blocked : node.blocks())
    if (blocked.reason == block_reason::gracefully_left)
      result.erase(blocked.id);
  return result;
}

} // namespace caf_gossip::detail
