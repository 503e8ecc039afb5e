#include "actors/remoting/admin/traffic_json.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include <nlohmann/json.hpp>

#include "actors/remoting/links/peer_connection.hpp"
#include "actors/remoting/links/remoting.hpp"

namespace caf_gossip {

using nlohmann::json;

namespace {

std::string_view connection_kind(const peer_connection& peer) {
  if (peer.direct_stream())
    return "direct";
  if (peer.is_connected())
    return "relayed";
  return peer.is_connecting() ? "connecting" : "none";
}

} // namespace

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

} // namespace caf_gossip
