/// `http` and `https` URLs (RFC 9110, 4.2).
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace caf_gossip::net {

struct http_origin {
  /// "HOST:PORT" in lowercase. `http_client` also takes "unix:PATH".
  std::string address{};
  bool is_https = false;

  friend bool operator==(const http_origin&, const http_origin&) = default;
};

struct http_url {
  http_origin origin{};
  /// The path, which starts with '/', and the query.
  std::string target{};
};

/// Refuses user information, fragments, blanks and control characters.
[[nodiscard]] std::optional<http_url> parse_http_url(std::string_view text);

/// Resolves the value of a Location field (RFC 3986, 5.2).
[[nodiscard]] std::optional<http_url> resolve_location(const http_url& base,
                                                       std::string_view location);

/// The value of the Host field, which omits the default port.
[[nodiscard]] std::string host_field(const http_origin& origin);

/// As in "https://example.org:443".
[[nodiscard]] std::string origin_text(const http_origin& origin);

} // namespace caf_gossip::net
