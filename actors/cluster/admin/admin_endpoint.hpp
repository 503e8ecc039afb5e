/// Lets operators see and steer this node by HTTP: the setting `admin-address`.
#pragma once

#include <memory>
#include <span>
#include <string>

#include <caf/actor.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/events/subscription_quota.hpp"
#include "actors/cluster/extension/extension.hpp"
#include "actors/cluster/membership/shared_view.hpp"
#include "actors/cluster/state/actor_counter.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "actors/cluster/threads/actor_thread.hpp"
#include "actors/cluster/threads/supervisor.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/net/http_server.hpp"
#include "caf_gossip/net/tls/https_certificate.hpp"

namespace caf_gossip {

class death_tracker;

/// Reads the first line of a file that others cannot read. Errors: invalid_config.
[[nodiscard]] expected<std::string> read_token(const std::string& file);

struct admin_endpoint {
  /// Answers for as long as it lives.
  std::unique_ptr<net::http_server> server;
  /// What was bound.
  std::string address;
  /// Keeps the events that it is sent.
  caf::actor keeper;
  /// All there are, besides the files of the page. They live as long as the server.
  std::span<const admin_route> routes;
};

/// The parts of the node that the facade does not show.
struct admin_sources {
  std::shared_ptr<shared_gossiper> state;
  std::shared_ptr<actor_counter> counter;
  std::shared_ptr<const subscription_quota> subscriptions;
  std::shared_ptr<const shared_view> view;
  std::shared_ptr<const supervisor> supervision;
  std::shared_ptr<death_tracker> deaths;
  /// They must outlive the server.
  const extension_list& extensions;
  /// The node has remote actors and entities.
  bool has_full_library = false;
};

/// Returns null if the endpoint has no TLS. Reads no file.
[[nodiscard]] std::shared_ptr<net::https_certificate> make_admin_certificate(const config& cfg);

/// `certificate` and `service_thread` may be null. Errors: invalid_config, network_error.
[[nodiscard]] expected<admin_endpoint>
open_admin_endpoint(caf::actor_system& sys, const config& cfg, const admin_sources& sources,
                    const std::shared_ptr<net::https_certificate>& certificate,
                    const std::shared_ptr<actor_thread>& service_thread);

} // namespace caf_gossip
