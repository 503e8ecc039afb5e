/// The HTTP routes for stored durable messages. Docs: reference/routes.md.
#pragma once

#include <string>

#include <nlohmann/json_fwd.hpp>

#include "actors/cluster/admin/route_support.hpp"
#include "caf_gossip/cluster.hpp"

namespace caf_gossip::message_routes {

net::http_response backlogs(cluster& node, const admin_request& request);
net::http_response list(cluster& node, const admin_request& request);
net::http_response count_types(cluster& node, const admin_request& request);
net::http_response retry(cluster& node, const admin_request& request);
net::http_response discard(cluster& node, const admin_request& request);
net::http_response remove_entity(cluster& node, const admin_request& request);

/// The hosts parse the id.
[[nodiscard]] entity_selector selected_entity(const admin_request& request);

/// The backlog of `type`, or of each type if it is empty. It includes the types without a host.
[[nodiscard]] nlohmann::json backlogs_json(const cluster& node, const std::string& type);

} // namespace caf_gossip::message_routes
