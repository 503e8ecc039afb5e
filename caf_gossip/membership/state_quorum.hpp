/// Under `majority`, a node takes nothing over unless it has the shared state of most voters.
///
/// A member's state lists its actors. A node can lack it after a rejoin or a block, while the
/// member still counts for the node's majority. Claims, replicas and the choice of a singleton's
/// host would skip that member, and so could stay within a minority.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip::detail {

/// Why a node knows no actors of some members.
struct state_gaps {
  /// Their state has not arrived, or only the part without their actors.
  std::set<node_id> missing{};
  /// They have withdrawn their actors in order to leave.
  std::set<node_id> departing{};
  /// Their heartbeat has arrived, but they have no vote that says whether they have actors.
  std::set<node_id> unannounced{};
};

class state_quorum {
public:
  /// A state arrives in parts. If it shows no actors, it counts as missing for as long again as it
  /// was missing, up to this limit.
  static constexpr std::chrono::seconds actors_delay_max{10};
  /// Beyond this many inactive members, the longest inactive one is forgotten.
  static constexpr std::size_t inactive_max = 4096;

  /// Is the state of an active member missing, while the others may hold at most half of the seats?
  /// An incarnation that was `with_actors` is missing without them, unless it departs. So are the
  /// member's later incarnations while they are `unannounced`. Call it often.
  [[nodiscard]] bool is_lacking(const membership_snapshot& membership,
                                const std::set<node_id>& with_actors, const state_gaps& gaps,
                                time_point now);

private:
  struct state_history {
    std::optional<std::uint64_t> incarnation_with_actors{};
    time_point missing_since = never;
    time_point incomplete_until{};
    time_point last_active{};
  };

  void forget_beyond(std::size_t count);

  /// Inactive members stay, because they may return from a partition.
  std::map<node_id, state_history> histories_;
  time_point last_call_{};
};

} // namespace caf_gossip::detail
