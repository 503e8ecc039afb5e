/// A blocking HTTP/1.1 client on libcurl, for the span exporter and gossipctl. It uses no proxy.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <tl/expected.hpp>

#include "actors/http/http_url.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip::detail {

using http_fields = std::vector<std::pair<std::string, std::string>>;

struct http_call {
  std::string method;
  std::string target;
  std::string body{};
  /// The client adds Host, Accept and Content-Length. A line break in a field fails the call.
  http_fields fields{};
  std::uint64_t response_bytes_max = 1U << 20U;
  /// If set, it gets the body of a response with status 200 in parts, until it returns false. Each
  /// part restarts the timeout, and does not count towards `response_bytes_max` afterwards.
  std::function<bool(std::string_view)> on_part{};
};

struct http_reply {
  unsigned status = 0;
  std::string body;
  std::string retry_after;
  std::string date;
  std::string content_type;
  /// The absolute URL that a redirect names.
  std::string location;
  /// The origin that has responded, if a redirect led there.
  std::optional<http_origin> redirected_to{};
};

struct http_failure {
  enum class cause {
    /// No connection was established, including its TLS handshake, so nothing was sent.
    unreachable,
    permission_denied,
    /// A new connection has taken the request, but no response has come.
    timeout,
    disconnected,
    malformed,
    /// The client refuses to send: because of the server's certificate, a redirect or a field.
    refused
  };

  cause reason;
  std::string text;
};

struct http_options {
  /// Read for each connection; see `use_https_files`. Only the client's origin gets `own`.
  net::certificate_files certificates{};
  /// They replace Host and a call's fields of the same name, and never reach another origin.
  http_fields origin_fields{};
  /// For 301, 302, 307 and 308, which all repeat the method and the body. None may lead from https
  /// to http. With 0, a redirect is a reply.
  unsigned redirects_max = 0;
  /// If set, all connections go to this path.
  std::optional<std::string> unix_socket{};
};

/// Reuses its connection after a success. If the server has closed that connection meanwhile, a
/// request can arrive twice.
class http_client {
public:
  /// `timeout` covers a request from its name lookup on, including its redirects.
  http_client(http_origin origin, std::chrono::milliseconds timeout, http_options options = {});

  /// One thread at a time.
  [[nodiscard]] tl::expected<http_reply, http_failure> send(const http_call& call);
  /// Fails the running request and all later requests at once. Thread-safe.
  void cancel();

private:
  class transfer;

  const http_origin origin_;
  const std::chrono::milliseconds timeout_;
  const http_options options_;
  /// libcurl's multi handle, which owns the idle connection.
  const std::shared_ptr<void> multi_;
  bool may_reuse_connection_ = false;
  std::atomic<bool> is_cancelled_{false};
};

} // namespace caf_gossip::detail
