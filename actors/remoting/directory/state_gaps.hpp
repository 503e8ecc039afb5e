/// Finds out why this node knows no actors of some members. The result is for `state_quorum`.
#pragma once

#include <set>

#include "actors/cluster/serialization/node_identity.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/membership/members/vote.hpp"
#include "caf_gossip/membership/snapshot.hpp"
#include "caf_gossip/membership/state_quorum.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/state_access.hpp"

namespace caf_gossip::detail {

/// An implied heartbeat does not show that the member's state has arrived.
[[nodiscard]] inline bool has_heartbeat(const state_access& node, const node_id& member) {
  const auto heartbeat = node.get_state(member, heartbeat_key);
  return heartbeat && heartbeat->sequence_number > 0;
}

[[nodiscard]] inline state_gaps find_state_gaps(const state_access& node, const remoting& wire,
                                                const membership_snapshot& membership,
                                                const std::set<node_id>& with_gate) {
  state_gaps gaps;
  for (const auto& member : membership.members) {
    const auto& id = member.rec.id;
    if (with_gate.contains(id))
      continue;
    const auto link = wire.find_peer(caf_node_of(id));
    const auto has_actors = announced_actors(member.rec);
    if (link && link->is_draining())
      gaps.departing.insert(id);
    else if (has_actors ? *has_actors : !has_heartbeat(node, id))
      gaps.missing.insert(id);
    else if (!has_actors)
      gaps.unannounced.insert(id);
  }
  for (const auto& blocked : node.blocks())
    if (blocked.reason == block_reason::gracefully_left)
      gaps.departing.insert(blocked.id);
  return gaps;
}

} // namespace caf_gossip::detail
