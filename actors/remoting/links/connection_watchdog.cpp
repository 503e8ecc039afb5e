#include "actors/remoting/links/connection_watchdog.hpp"

#include <algorithm>

#include "actors/remoting/flow/stuck_detector.hpp"
#include "actors/remoting/relay/relay_frame.hpp"
#include "actors/remoting/relay/route_planner.hpp"

namespace caf_gossip::detail {

void connection_watchdog::tick(const std::vector<peer_ptr>& peers, std::size_t probes_max) {
  ++ticks_;
  std::vector<peer_ptr> suspects;
  for (const auto& peer : peers) {
    if (!peer->is_connected())
      continue;
    if (cfg_.is_client)
      ping_member(*peer);
    if (wire_->is_client(*peer))
      ping_client(*peer);
    else if (check(peer))
      suspects.push_back(peer);
  }
  for (std::size_t i = 0; i < std::min(probes_max, suspects.size()); ++i)
    probe(suspects[probe_cursor_++ % suspects.size()]);
}

void connection_watchdog::ping_member(peer_connection& member) const {
  if (!member.understands_pings() || ticks_ % route_planner::heartbeat_ticks != 0)
    return;
  constexpr std::size_t always_exposed = 1; // the node service
  if (ticks_ % idle_keepalive_ticks == 0
      || (ticks_ % keepalive_ticks == 0
          && (wire_->exposed().size() > always_exposed || member.is_monitored())))
    member.on_use();
  member.send_heartbeats();
}

/// A member cannot probe a client. It reports the client's silence instead, in case that only the
/// direction from the client is stuck.
void connection_watchdog::ping_client(peer_connection& client) const {
  if (!client.understands_pings())
    return;
  client.count_silence();
  if (ticks_ % route_planner::heartbeat_ticks != 0)
    return;
  const auto silence = client.silent_ticks();
  if (const auto stream = client.first_stream(); stream && silence >= stuck_detector::suspect_ticks)
    send_frame(*stream, {relay_frame_type::heartbeat, 0, silence});
  client.send_heartbeats();
}

bool connection_watchdog::check(const peer_ptr& peer) const {
  const bool may_dial = !cfg_.is_client && peer->streams().size() < connections_max;
  const auto action = peer->with_stuck_detector([=](auto& stuck) { return stuck.tick(may_dial); });
  if (action == stuck_detector::action::close) {
    cfg_.on_stuck(*peer);
    peer->on_connection_lost();
  } else if (action == stuck_detector::action::dial) {
    if (const auto member = cfg_.member_of(*peer))
      wire_->call(*member, peer, [](const error&) {});
  }
  return action == stuck_detector::action::probe;
}

void connection_watchdog::probe(const peer_ptr& peer) const {
  const auto member = cfg_.member_of(*peer);
  if (!member)
    return;
  peer->with_stuck_detector([](auto& stuck) { stuck.on_probe_started(); });
  wire_->probe(*member, [peer](const expected<void>& result) {
    peer->with_stuck_detector([&](auto& stuck) { stuck.on_probe_result(result.has_value()); });
  });
}

} // namespace caf_gossip::detail
