/// Replaces stuck connections, as each peer's `stuck_detector` decides. It also sends the pings
/// between clients and members, which have no `route_planner`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "actors/remoting/links/peer_connection.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip::detail {

/// It belongs to the directory actor and has no lock.
class connection_watchdog {
public:
  using peer_ptr = std::shared_ptr<peer_connection>;

  /// A peer with so many connections gets no further spare.
  static constexpr std::size_t connections_max = 4;
  /// Members cannot dial a client, so a client also pings on unused connections: every 5 s if
  /// members can send it messages or exit signals, and otherwise every 5 min.
  static constexpr unsigned keepalive_ticks = 10;
  static constexpr unsigned idle_keepalive_ticks = 600;

  struct setup {
    bool is_client = false;
    /// Returns nothing if the peer must not be dialed.
    std::function<std::optional<member_ref>(const peer_connection&)> member_of;
    /// Called before a stuck connection closes.
    std::function<void(const peer_connection&)> on_stuck;
  };

  connection_watchdog(std::shared_ptr<remoting> wire, setup cfg)
      : wire_(std::move(wire)), cfg_(std::move(cfg)) {}

  /// Call it every `route_planner::tick_interval`. Probes beyond `probes_max` wait for a later
  /// tick.
  void tick(const std::vector<peer_ptr>& peers, std::size_t probes_max);

private:
  void ping_member(peer_connection& member) const;
  void ping_client(peer_connection& client) const;
  /// Returns whether the member needs a probe.
  [[nodiscard]] bool check(const peer_ptr& peer) const;
  void probe(const peer_ptr& peer) const;

  std::shared_ptr<remoting> wire_;
  setup cfg_;
  std::uint64_t ticks_ = 0;
  /// Lets the peers take turns.
  std::size_t probe_cursor_ = 0;
};

} // namespace caf_gossip::detail
