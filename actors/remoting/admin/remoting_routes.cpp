#include "actors/remoting/admin/remoting_routes.hpp"

#include <algorithm>
#include <functional>

#include <nlohmann/json.hpp>

#include "actors/cluster/admin/route_support.hpp"
#include "actors/cluster/admin/state_listing.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/links/peer_connection.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

namespace {

using nlohmann::json;

std::string_view connection_kind(const peer_connection& peer) {
  if (peer.direct_stream())
    return "direct";
  if (peer.is_connected())
    return "relayed";
  return peer.is_connecting() ? "connecting" : "none";
}

/// Returns the counters of each peer that this node is connected to or has sent a message to,
/// sorted by node id.
json traffic_json(const remoting& wire) {
  json result = json::array();
  for (const auto& peer : wire.peers()) {
    auto id = peer->peer_id();
    const auto& counters = peer->counters();
    if (id.empty() || !(peer->is_in_use() || peer->has_sent() || counters.connections_lost > 0))
      continue;
    result.push_back({{"peer", std::move(id)},
                      {"client", wire.is_client(*peer)},
                      {"connection", connection_kind(*peer)},
                      {"messages_sent", counters.messages_sent.load()},
                      {"bytes_sent", counters.bytes_sent.load()},
                      {"messages_received", counters.messages_received.load()},
                      {"bytes_received", counters.bytes_received.load()},
                      {"messages_failed", counters.messages_failed.load()},
                      {"requests_failed", counters.requests_failed.load()},
                      {"messages_refused", counters.messages_refused.load()},
                      {"connections_lost", counters.connections_lost.load()}});
  }
  std::sort(result.begin(), result.end(),
            [](const json& lhs, const json& rhs) { return lhs["peer"] < rhs["peer"]; });
  return result;
}

/// Nodes that reach no actors of others know them, too.
net::http_response list_actors(const shared_gossiper& state, const admin_request& request) {
  const auto listing = read_listing(state, {actors_key}, request.request);
  if (!listing)
    return route_support::error_response(listing.error());
  json result = json::array();
  for (const auto& entry : listing->entries) {
    const auto actor = from_bytes<published_actor>(entry.value);
    if (actor && !actor->has_ended && actor->name != gate_name)
      result.push_back({{"name", actor->name},
                        {"member", entry.member_id},
                        {"actor", actor->id},
                        {"interface", actor->interface}});
  }
  std::stable_sort(result.begin(), result.end(),
                   [](const json& lhs, const json& rhs) { return lhs["name"] < rhs["name"]; });
  return listing_response(*listing, std::move(result));
}

} // namespace

std::vector<admin_route> remoting_routes(const shared_gossiper& state,
                                         std::shared_ptr<remoting> wire) {
  const auto traffic = [wire = std::move(wire)](const admin_request&) {
    return route_support::json_answer(wire ? traffic_json(*wire) : json::array());
  };
  return {
      {"GET", "/v1/traffic", "", traffic, "count actor messages and errors per peer"},
      {"GET", "/v1/actors", "", std::bind_front(list_actors, std::cref(state)),
       "list the published actors"},
  };
}

} // namespace caf_gossip
