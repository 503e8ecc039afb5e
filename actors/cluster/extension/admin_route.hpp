/// What operators can ask for or do over HTTP. Docs: reference/routes.md.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "caf_gossip/net/http_server.hpp"

namespace caf_gossip {

struct admin_request {
  /// The part of the path after the route's prefix.
  std::string name;
  const net::http_request& request;
};

enum class route_kind : std::uint8_t {
  /// These routes run one at a time.
  serial,
  /// Waits for other hosts or a store. Runs concurrently with all other routes.
  slow_read,
  /// Has a thread of its own, so that no other route delays a scrape.
  metrics,
  /// Tells whether this process lives, or whether it should get work. Everybody may know that, but
  /// not why. Never waits, and runs concurrently with all other routes.
  health_check,
};

struct admin_route {
  std::string_view method;
  std::string_view path;
  /// What follows the path; empty if nothing does.
  std::string_view name;
  std::function<net::http_response(const admin_request&)> run;
  std::string_view summary;
  route_kind kind = route_kind::serial;
};

} // namespace caf_gossip
