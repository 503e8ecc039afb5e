/// Under `majority`, a node takes nothing over unless it has the shared state of most voters.
///
/// A member's state lists its actors. A node can lack it after a rejoin or a block, while the
/// member still counts for the node's majority. Claims, replicas and the choice of a singleton's
/// host would skip that member, and so could stay within a minority.
#pragma once

#include <chrono>
#include <map>
#include <set>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip::detail {

class state_quorum {
public:
  /// A state arrives in parts, so it counts as missing for this much longer unless it shows actors.
  /// If the member has never shown any, the delay is at most as long as the state was missing.
  static constexpr std::chrono::seconds actors_delay_max{10};

  /// Is the state of an active member missing, while the others may hold at most half of the seats?
  /// Call it often.
  [[nodiscard]] bool is_lacking(const membership_snapshot& membership,
                                const std::set<node_id>& with_actors,
                                const std::set<node_id>& missing_states, time_point now);

private:
  struct state_history {
    bool had_actors = false;
    time_point missing_since = never;
    time_point incomplete_until{};
  };

  /// Of the active members.
  std::map<node_id, state_history> histories_;
};

} // namespace caf_gossip::detail
