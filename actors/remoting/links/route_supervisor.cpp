#include "actors/remoting/links/route_supervisor.hpp"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <set>
#include <utility>

#include <caf/actor_system.hpp>

#include "actors/remoting/links/relay_router.hpp"
#include "actors/remoting/relay/ping_budget.hpp"

namespace caf_gossip {

namespace {

bool is_relay_leaving(const relayed_stream& stream) {
  const auto relay = stream.cfg().relay.lock();
  return !relay || relay->is_draining();
}

bool needs_supervision(const std::shared_ptr<peer_connection>& link) {
  return (link->is_connected() || link->is_connecting())
         && (link->relay_identity() || link->understands_pings());
}

} // namespace

time_point route_supervisor::poll(time_point now) {
  auto streams = collect_streams();
  for (const auto& [link, list] : streams)
    advance(link, list);
  if (now < next_tick_ && next_tick_ != never)
    return next_tick_;
  const auto links = wire_->peers();
  if (now >= next_tick_) {
    std::erase_if(peers_, [this](const auto& item) {
      return wire_->find_peer(item.first->node()) != item.first;
    });
    const auto budget = search_budget_.tick(links.size(), now - next_tick_);
    if (wire_->relays().is_enabled())
      tick_all(links, streams, budget);
    watchdog_.tick(links, budget);
  }
  // A node without connections needs no timer.
  const bool is_busy =
      std::ranges::any_of(links, needs_supervision) || !wire_->relays().streams().empty()
      || std::ranges::any_of(peers_, [](const auto& item) { return item.second.dial_pause > 0; });
  next_tick_ = is_busy ? now + route_planner::tick_interval : never;
  return next_tick_;
}

std::map<route_supervisor::link_ptr, route_supervisor::stream_list>
route_supervisor::collect_streams() {
  std::map<link_ptr, stream_list> result;
  for (const auto& stream : wire_->relays().streams()) {
    const auto link = stream->cfg().peer.lock();
    const bool is_current = link && wire_->find_peer(link->node()) == link;
    if (!is_current)
      stream->close("the member is gone");
    if (stream->current_state() < relayed_stream::state::retired) {
      result[link].push_back(stream);
      continue;
    }
    wire_->relays().reap(stream);
    if (is_current && stream->refusal() == errc::already_stopped && link->is_connecting())
      on_leaving_(link);
  }
  return result;
}

route_supervisor::routes route_supervisor::routes_of(const peer_connection& link,
                                                     const stream_list& streams) {
  routes result;
  auto& status = result.status;
  const auto observe = [&status](unsigned silent_ticks) {
    status.silent_ticks = std::max(status.silent_ticks, silent_ticks);
    return silent_ticks <= route_planner::heartbeat_ticks + 1;
  };
  result.preferred = link.direct_stream();
  status.has_direct = result.preferred != nullptr;
  bool is_heard = status.has_direct && observe(link.silent_ticks());
  for (const auto& stream : streams) {
    const auto state = stream->current_state();
    if (state == relayed_stream::state::active) {
      result.active.push_back(stream);
      is_heard = observe(stream->silent_ticks()) || is_heard;
      if (!result.preferred && !is_relay_leaving(*stream))
        result.preferred = stream;
    } else if (stream->cfg().is_origin && state < relayed_stream::state::active) {
      result.attempts.push_back(stream);
      if (!result.accepted && state == relayed_stream::state::standby)
        result.accepted = stream;
    }
  }
  status.is_connecting = link.is_connecting();
  status.has_relayed = !result.active.empty();
  status.needs_replacement = status.has_relayed && !result.preferred && !link.is_draining();
  status.has_alternative =
      result.accepted || (is_heard && route_planner::is_silent(status.silent_ticks));
  return result;
}

void route_supervisor::advance(const link_ptr& link, const stream_list& streams) {
  const auto current = routes_of(*link, streams);
  for (const auto& stream : current.active) {
    peer_of(link).last_circuit = stream->cfg().circuit;
    peer_of(link).last_relay = stream->cfg().relay;
    if (current.status.has_direct || (current.preferred && is_relay_leaving(*stream)))
      stream->hand_over(current.preferred);
    else if (link->is_draining()) // One of the two ends leaves, so no other relay is sought.
      stream->release_relay();
  }
  if (current.accepted && route_planner::may_commit(current.status))
    commit(link, current, relay_frame_type::commit);
}

void route_supervisor::tick_all(const std::vector<link_ptr>& links,
                                std::map<link_ptr, stream_list>& streams, std::size_t budget) {
  std::vector<detail::ping_candidate<link_ptr>> candidates;
  for (const auto& link : links)
    if (!streams.contains(link) && link->needs_first_ping() && link->relay_identity())
      candidates.push_back({link, link->is_stalled(), peer_of(link).deferred_ticks});
  std::set<link_ptr> deferred;
  for (const auto& candidate : detail::pings_to_defer(std::move(candidates))) {
    deferred.insert(candidate.peer);
    candidate.peer->defer_ping();
    ++peer_of(candidate.peer).deferred_ticks;
  }
  const bool is_host = is_host_();
  std::vector<link_ptr> searching;
  for (const auto& link : links)
    if (link->relay_identity() && !deferred.contains(link) && tick(link, streams[link], is_host))
      searching.push_back(link);
  std::ranges::stable_sort(searching, std::greater{}, [this](const link_ptr& link) {
    return peer_of(link).deferred_searches;
  });
  for (const auto& link : searching) {
    const auto current = routes_of(*link, streams[link]);
    const auto last_relay = link->is_connecting() ? ask_last_relay(link, current) : nullptr;
    if (budget > 0) {
      --budget;
      peer_of(link).deferred_searches = 0;
      search(link, current, last_relay);
    } else {
      ++peer_of(link).deferred_searches;
      ++wire_->counters().relay_searches_deferred;
    }
  }
}

bool route_supervisor::tick(const link_ptr& link, const stream_list& streams, bool is_host) {
  auto& state = peer_of(link);
  state.dial_pause -= state.dial_pause > 0 ? 1 : 0;
  link->tick(is_host);
  for (const auto& stream : streams) {
    stream->tick();
    if (const auto relay = stream->cfg().relay.lock())
      relay->on_use();
    if (stream->current_state() < relayed_stream::state::active
        && stream->silent_ticks() >= route_planner::attempt_ticks)
      stream->close("the handshake has timed out");
  }
  auto current = routes_of(*link, streams);
  current.status.is_connecting = current.status.is_connecting && !dials_.is_waiting(link);
  const auto actions = state.planner.tick(current.status);
  if (std::exchange(state.deferred_ticks, 0) > 0 || actions.send_heartbeat)
    link->send_heartbeats();
  if (actions.dial_direct)
    dial(link);
  if (actions.cancel_search)
    for (const auto& attempt : current.attempts)
      attempt->close("no relay is needed");
  if (!actions.fail_over)
    return actions.search;
  link->on_connection_lost();
  if (current.accepted)
    commit(link, current,
           current.status.has_direct ? relay_frame_type::fail_over : relay_frame_type::commit);
  return false;
}

route_supervisor::link_ptr route_supervisor::ask_last_relay(const link_ptr& link,
                                                            const routes& current) {
  auto relay = peer_of(link).last_relay.lock();
  if (!relay || relay->is_draining() || wire_->find_peer(relay->node()) != relay)
    return nullptr;
  if (relay->direct_stream())
    ask(relay, link, current);
  else
    dial(relay);
  return relay;
}

void route_supervisor::ask(const link_ptr& relay, const link_ptr& link, const routes& current) {
  const auto is_pending = [&](const auto& attempt) { return attempt->cfg().relay.lock() == relay; };
  if (std::ranges::none_of(current.attempts, is_pending))
    wire_->relays().open(relay, link);
}

void route_supervisor::search(const link_ptr& link, const routes& current,
                              const link_ptr& already_asked) {
  std::vector<link_ptr> connected;
  std::vector<link_ptr> unconnected;
  for (const auto& candidate : wire_->peers()) {
    if (candidate == link || candidate->is_draining() || !candidate->relay_identity())
      continue;
    if (!candidate->direct_stream())
      unconnected.push_back(candidate);
    else if (!route_planner::is_silent(candidate->silent_ticks()))
      connected.push_back(candidate);
  }
  const auto round = peer_of(link).planner.next_round(connected.size(), unconnected.size());
  for (const auto index : round.ask)
    if (connected[index] != already_asked)
      ask(connected[index], link, current);
  for (const auto index : round.dial)
    dial(unconnected[index]);
  if (round.is_exhausted)
    for (const auto& stream : current.active)
      stream->release_relay();
}

void route_supervisor::commit(const link_ptr& link, const routes& current, relay_frame_type type) {
  const relay_frame frame{type, current.accepted->cfg().circuit,
                          link->is_connected() ? 0 : peer_of(link).last_circuit};
  wire_->relays().attach(current.accepted, &frame);
  for (const auto& attempt : current.attempts)
    if (attempt != current.accepted)
      attempt->close("another relay was faster");
}

/// A link that is connecting makes its own attempts.
void route_supervisor::dial(const link_ptr& link) {
  auto& state = peer_of(link);
  if (state.dial_pause > 0 || link->direct_stream() || link->is_connecting() || link->is_draining())
    return;
  state.dial_pause = route_planner::redial_ticks;
  call_(link);
}

route_supervisor::peer& route_supervisor::peer_of(const link_ptr& link) {
  if (const auto found = peers_.find(link); found != peers_.end())
    return found->second;
  // Both ends of a pair get the same offset.
  const std::hash<caf::node_id> hash;
  const std::size_t offset = (hash(link->node()) ^ hash(wire_->system().node())) % 65521;
  return peers_.emplace(link, peer{route_planner{offset}}).first->second;
}

} // namespace caf_gossip
