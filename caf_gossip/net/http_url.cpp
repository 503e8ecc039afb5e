#include "caf_gossip/net/http_url.hpp"

#include <algorithm>
#include <filesystem>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::net {

namespace {

std::string default_port_suffix(bool is_https) {
  return is_https ? ":443" : ":80";
}

} // namespace

std::optional<http_url> parse_http_url(std::string_view text) {
  const auto scheme_end = text.find("://");
  if (scheme_end == text.npos || text.find_first_of("# ") != text.npos
      || std::ranges::any_of(text, is_control))
    return std::nullopt;
  std::string origin{text.substr(0, text.find_first_of("/?", scheme_end + 3))};
  for (char& c : origin)
    if (c >= 'A' && c <= 'Z')
      c = static_cast<char>(c - 'A' + 'a');
  const bool is_https = origin.starts_with("https://");
  const auto host = origin.substr(scheme_end + 3);
  const bool has_port = host.find(':') != std::string::npos && !host.ends_with(']');
  const auto server = parse_authority(has_port ? host : host + default_port_suffix(is_https));
  const bool has_http_scheme = is_https || origin.starts_with("http://");
  if (!has_http_scheme || !server || !is_reachable(*server))
    return std::nullopt;
  if (server->host == "unix") // `http_client` would take the port for the path of a socket.
    return std::nullopt;
  const std::string target{text.substr(origin.size())};
  return http_url{{caf_gossip::to_string(*server), is_https},
                  target.starts_with('/') ? target : "/" + target};
}

std::optional<http_url> resolve_location(const http_url& base, std::string_view location) {
  const std::string reference{location.substr(0, location.find('#'))};
  if (reference.starts_with("//"))
    return parse_http_url((base.origin.is_https ? "https:" : "http:") + reference);
  if (reference.find(':') < reference.find_first_of("/?"))
    return parse_http_url(reference);
  if (reference.empty())
    return std::nullopt;
  auto path = reference.substr(0, reference.find('?'));
  const auto query = reference.substr(path.size());
  const std::filesystem::path base_path = base.target.substr(0, base.target.find('?'));
  path = path.empty() ? base_path : (base_path.parent_path() / path).lexically_normal();
  return parse_http_url(origin_text(base.origin) + path + query);
}

std::string host_field(const http_origin& origin) {
  const auto& address = origin.address;
  return address.ends_with(default_port_suffix(origin.is_https))
             ? address.substr(0, address.rfind(':'))
             : address;
}

std::string origin_text(const http_origin& origin) {
  return (origin.is_https ? "https://" : "http://") + origin.address;
}

} // namespace caf_gossip::net
