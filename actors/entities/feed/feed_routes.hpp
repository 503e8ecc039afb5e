/// The HTTP routes for the event feed. Docs: reference/routes.md.
#pragma once

#include <caf/fwd.hpp>

#include "actors/cluster/admin/route_support.hpp"

namespace caf_gossip::feed_routes {

net::http_response show(caf::actor_system& sys, const admin_request& request);
net::http_response list_events(caf::actor_system& sys, const admin_request& request);
net::http_response move_follower(caf::actor_system& sys, const admin_request& request);
net::http_response drop_follower(caf::actor_system& sys, const admin_request& request);

} // namespace caf_gossip::feed_routes
