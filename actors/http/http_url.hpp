/// `http` and `https` URLs (RFC 9110, 4.2).
#pragma once

#include <optional>
#include <string>

namespace caf_gossip::detail {

struct http_origin {
  /// "HOST:PORT" in lowercase.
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
[[nodiscard]] std::optional<http_url> parse_http_url(const std::string& text);

/// As in "https://example.org:443".
[[nodiscard]] std::string origin_text(const http_origin& origin);

} // namespace caf_gossip::detail
