#include "actors/remoting/admin/remoting_routes.hpp"

#include <algorithm>
#include <functional>

#include <nlohmann/json.hpp>

#include "actors/cluster/admin/route_support.hpp"
#include "actors/remoting/admin/traffic_json.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

namespace {

/// Nodes that reach no actors of others know them, too.
net::http_response list_actors(const shared_gossiper& state, const admin_request&) {
  using nlohmann::json;
  json result = json::array();
  for (const auto& entry :
       state.copy([](const gossiper& core) { return core.read_updates(actors_key, false); })) {
    const auto actor = from_bytes<published_actor>(entry.value);
    if (actor && !actor->has_ended && actor->name != gate_name)
      result.push_back({{"name", actor->name},
                        {"member", entry.member_id},
                        {"actor", actor->id},
                        {"interface", actor->interface}});
  }
  std::stable_sort(result.begin(), result.end(),
                   [](const json& lhs, const json& rhs) { return lhs["name"] < rhs["name"]; });
  return route_support::json_answer(result);
}

} // namespace

std::vector<admin_route> remoting_routes(const shared_gossiper& state,
                                         std::shared_ptr<remoting> wire) {
  const auto traffic = [wire = std::move(wire)](const admin_request&) {
    return route_support::json_answer(wire ? traffic_json(*wire) : nlohmann::json::array());
  };
  return {
      {"GET", "/v1/traffic", "", traffic, "count actor messages and errors per peer"},
      {"GET", "/v1/actors", "", std::bind_front(list_actors, std::cref(state)),
       "list the published actors"},
  };
}

} // namespace caf_gossip
