/// Lets operators see and steer this node by HTTP: the setting `admin-address`.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>

#include <caf/actor.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/common/state/actor_counter.hpp"
#include "actors/cluster/common/state/shared_gossiper.hpp"
#include "actors/entities/types/entity_types.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/net/http_server.hpp"

namespace caf_gossip {

/// Reads the first line of a file that others cannot read. Errors: invalid_config.
[[nodiscard]] expected<std::string> read_token(const std::string& file);

class remoting;
struct admin_context;
struct admin_request;

/// What operators can ask for or do, by method and path.
struct admin_route {
  std::string_view method;
  std::string_view path;
  /// What follows the path; empty if nothing does.
  std::string_view name;
  net::http_response (*run)(admin_context&, const admin_request&);
  std::string_view summary;
  /// Does it only tell whether this process lives, or whether it should get work? Everybody may
  /// know that, but not why. It never waits, and may be answered while another request is.
  bool is_health_check = false;
};

/// All there are, besides the files of the page.
[[nodiscard]] std::span<const admin_route> admin_routes();

struct admin_endpoint {
  /// Answers for as long as it lives.
  std::unique_ptr<net::http_server> server;
  /// What was bound.
  std::string address;
  /// Keeps the events that it is sent.
  caf::actor keeper;
};

/// `wire` is null if this node has no remoting. Errors: invalid_config, network_error.
[[nodiscard]] expected<admin_endpoint>
open_admin_endpoint(caf::actor_system& sys, const config& cfg,
                    std::shared_ptr<shared_gossiper> state, std::shared_ptr<actor_counter> counter,
                    std::shared_ptr<const entity_types> entities, std::shared_ptr<remoting> wire);

} // namespace caf_gossip
