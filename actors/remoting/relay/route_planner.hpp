/// Decides when the connection to one member needs a relay, and which members to ask.
///
/// Silence alone never closes a connection, because the peer may only be frozen. The planner fails
/// over when the peer answers on another route and the connection stays silent all the same.
///
/// It counts ticks instead of reading a clock, so a pause of this process is not taken for silence.
#pragma once

#include <chrono>
#include <cstddef>
#include <vector>

#include "caf_gossip/base/config/config.hpp"

namespace caf_gossip {

/// Clients never take part in relaying.
[[nodiscard]] bool allows_relaying(const config& cfg);

class route_planner {
public:
  static constexpr std::chrono::milliseconds tick_interval{500};
  /// One heartbeat a second.
  static constexpr unsigned heartbeat_ticks = 2;
  /// A connection is silent after 2.5 to 3 s, which is two missed heartbeats.
  static constexpr unsigned silence_ticks = 6;
  /// The silent connection gets another 1 to 1.5 s after the peer has answered on another route.
  static constexpr unsigned grace_ticks = 3;
  /// A direct connection gets 0.5 to 1 s to open before relays are asked.
  static constexpr unsigned connect_ticks = 2;
  /// The direct route is tried every 2.5 s, which is longer than an attempt takes by default.
  static constexpr unsigned redial_ticks = 5;
  /// An attempt is closed if the next step of its handshake does not come within 5 s.
  static constexpr unsigned attempt_ticks = 10;
  /// A leaving relay waits for at most this many rounds of the search for its replacement.
  static constexpr unsigned replacement_rounds = 4;
  /// How many members are asked in a round, and dialed in a round and in a search.
  static constexpr std::size_t asked_per_round = 8;
  static constexpr std::size_t dialed_per_round = 2;
  static constexpr std::size_t dialed_per_search = 8;
  /// A search that has lasted for so many rounds, about 12 s, dials further members.
  static constexpr unsigned rounds_per_search = 24;

  /// The connections to the member.
  struct status {
    bool is_connecting = false;
    bool has_direct = false;
    bool has_relayed = false;
    /// The only route goes through a relay that leaves.
    bool needs_replacement = false;
    /// Of the connection that has been silent for the longest time.
    unsigned silent_ticks = 0;
    /// The peer answers on another connection, or has accepted a relayed one.
    bool has_alternative = false;
  };

  struct actions {
    bool send_heartbeat = false;
    bool dial_direct = false;
    /// Close the connections, and continue on the accepted one if there is any.
    bool fail_over = false;
    /// Run a round of the search for a relay.
    bool search = false;
    /// Close all attempts.
    bool cancel_search = false;
  };

  /// One round of a search, as indexes into the two lists of candidates.
  struct round {
    std::vector<std::size_t> ask;
    std::vector<std::size_t> dial;
    /// A leaving relay should not wait any longer.
    bool is_exhausted = false;
  };

  /// `offset` is where the search starts in the lists, so that pairs spread over the relays.
  explicit route_planner(std::size_t offset) : ask_cursor_(offset), dial_cursor_(offset) {}

  /// Call it once every `tick_interval`.
  [[nodiscard]] actions tick(const status& now);
  /// Chooses among the candidates with and without a working direct connection to this node.
  [[nodiscard]] round next_round(std::size_t connected, std::size_t unconnected);

  /// May an accepted relayed connection be used at once, because nothing is closed for it?
  [[nodiscard]] static bool may_commit(const status& now) {
    return now.is_connecting || (now.needs_replacement && !is_silent(now.silent_ticks));
  }
  [[nodiscard]] static bool is_silent(unsigned ticks) { return ticks >= silence_ticks; }

private:
  unsigned ticks_ = 0;
  /// For how many ticks in a row each condition has held.
  unsigned connecting_ticks_ = 0;
  unsigned relayed_ticks_ = 0;
  unsigned bypassed_ticks_ = 0;
  /// Of the current search.
  unsigned rounds_ = 0;
  std::size_t dialed_ = 0;
  /// A new search continues where the last one stopped.
  std::size_t ask_cursor_;
  std::size_t dial_cursor_;
};

} // namespace caf_gossip
