#include "actors/cluster/admin/admin_access.hpp"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <string_view>

#include "actors/cluster/admin/route_support.hpp"
#include "caf_gossip/base/authority.hpp"

namespace caf_gossip {

using route_support::problem;

namespace {

/// Takes the same time wherever the texts differ.
bool is_same(const std::string& lhs, const std::string& rhs) {
  unsigned difference = lhs.size() == rhs.size() ? 0 : 1;
  for (std::size_t i = 0; i < lhs.size() && i < rhs.size(); ++i)
    difference |= static_cast<unsigned char>(lhs[i]) ^ static_cast<unsigned char>(rhs[i]);
  return difference == 0;
}

/// Without a port it means the one of HTTP.
bool names_loopback(const std::string& host) {
  auto where = parse_authority(host);
  if (!where)
    where = parse_authority(host + ":80");
  return where && is_loopback(where->host);
}

/// The name of a scheme has no case (RFC 9110, 11.1).
std::string bearer_of(const net::http_request& what) {
  constexpr std::string_view scheme = "bearer ";
  auto result = what.authorization;
  const auto is_bearer = std::equal(
      scheme.begin(), scheme.end(), result.begin(),
      result.begin() + static_cast<std::ptrdiff_t>(std::min(scheme.size(), result.size())),
      [](char lhs, char rhs) { return lhs == std::tolower(static_cast<unsigned char>(rhs)); });
  return is_bearer ? result.substr(scheme.size()) : std::string{};
}

bool is_cross_origin(const net::http_request& request) {
  const auto& site = request.fetch_site;
  const bool is_foreign = !site.empty() && site != "none" && site != "same-origin";
  // Behind a proxy that terminates TLS, the dashboard's own origin has the scheme https.
  const bool is_own_origin =
      request.origin == "http://" + request.host || request.origin == "https://" + request.host;
  return is_foreign || (!request.origin.empty() && !is_own_origin);
}

bool may_carry_secrets(const access_policy& policy, const net::http_peer& peer) {
  return peer.is_local || peer.is_encrypted || policy.is_insecure;
}

std::optional<net::http_response> refuse_client(const access_policy& policy,
                                                const net::http_request& request) {
  if (policy.token.empty()) {
    if (request.peer.is_trusted_user || policy.is_insecure)
      return std::nullopt;
    return problem(403, "without an admin token, the node serves only clients that the kernel "
                        "identifies as its own user or root; run as that user, or set "
                        "gossip.admin-token-file and send the token");
  }
  if (is_same(bearer_of(request), policy.token))
    return std::nullopt;
  auto result = problem(401, "send the header 'Authorization: Bearer TOKEN' with the token from "
                             "gossip.admin-token-file");
  result.fields = {{"WWW-Authenticate", "Bearer realm=\"gossip\""}};
  return result;
}

} // namespace

std::optional<net::http_response> refuse_access(const access_policy& policy,
                                                admin_resource resource,
                                                const net::http_request& request) {
  const bool is_public = resource == admin_resource::metrics && policy.has_public_metrics;
  // First, so that neither the dashboard nor a status 401 asks for the token in plain text.
  if (!is_public && !may_carry_secrets(policy, request.peer))
    return problem(403,
                   "this request requires TLS beyond loopback; set "
                   "gossip.admin-certificate-file and gossip.admin-certificate-key-file and "
                   "use https://, connect through a tunnel, or set gossip.admin-insecure=true");
  if (resource == admin_resource::page)
    return std::nullopt;
  if (is_cross_origin(request))
    return problem(403, "cross-origin requests are not allowed");
  // A web page could reach this node by a name that it has pointed here (DNS rebinding).
  if (policy.token.empty() && !names_loopback(request.host))
    return problem(
        403, "without an admin token, the Host header must be localhost or a loopback address");
  return is_public ? std::nullopt : refuse_client(policy, request);
}

bool exposes_token(const access_policy& policy, const net::http_request& request) {
  return !policy.token.empty() && !may_carry_secrets(policy, request.peer)
         && is_same(bearer_of(request), policy.token);
}

} // namespace caf_gossip
