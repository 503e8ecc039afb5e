/// Decides who may use the admin endpoint. Docs: operate/administration.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "caf_gossip/net/http_server.hpp"

namespace caf_gossip {

struct access_policy {
  /// Empty = the endpoint is on a loopback address or a Unix socket, and needs no token.
  std::string token;
  /// The settings `admin-insecure` and `admin-public-metrics`.
  bool is_insecure = false;
  bool has_public_metrics = true;
};

enum class admin_resource : std::uint8_t {
  /// The files of the dashboard, which are no secret, but ask for the token.
  page,
  metrics,
  api,
};

/// Returns the response that refuses `request`, or nothing if the request is allowed.
[[nodiscard]] std::optional<net::http_response> refuse_access(const access_policy& policy,
                                                              admin_resource resource,
                                                              const net::http_request& request);

/// Has the right token crossed a network unencrypted, although the policy forbids that?
[[nodiscard]] bool exposes_token(const access_policy& policy, const net::http_request& request);

} // namespace caf_gossip
