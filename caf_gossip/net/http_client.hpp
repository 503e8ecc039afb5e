/// A blocking HTTP/1.1 client, with TLS and redirects.
#pragma once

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

#include "caf_gossip/net/http_url.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip::net {

using http_fields = std::vector<std::pair<std::string, std::string>>;

/// Only `body` may contain line breaks.
struct http_call {
  std::string method;
  std::string target;
  std::string body{};
  /// The client adds Host, Connection and Content-Length.
  http_fields fields{};
  std::uint64_t response_bytes_max = 1U << 20U;
  /// If set, it gets the body of a response with status 200 in parts, until it returns false. Each
  /// part restarts the timeout, and the body has no limit.
  std::function<bool(std::string_view)> on_part{};
};

struct http_reply {
  unsigned status = 0;
  std::string body;
  std::string retry_after;
  std::string date;
  std::string content_type;
  std::string location;
  /// The origin that has responded, if a redirect led there.
  std::optional<http_origin> redirected_to{};
};

struct http_failure {
  enum class cause {
    unreachable,
    permission_denied,
    timeout,
    disconnected,
    malformed,
    tls,
    redirect
  };

  cause reason;
  std::string text;
};

struct http_options {
  /// Read for each connection; see `begin_https`. Only the client's origin gets `own`.
  certificate_files certificates{};
  /// They replace Host and a call's fields of the same name, and never reach another origin.
  http_fields origin_fields{};
  /// For 301, 302, 307 and 308, which all repeat the method and the body. None may lead from https
  /// to http. With 0, a redirect is a reply.
  unsigned redirects_max = 0;
  /// Reuses the connection. If the server has closed it meanwhile, a request can arrive twice.
  bool keeps_alive = false;
};

/// Errors: invalid_config naming the file.
[[nodiscard]] expected<void> check_https_files(const certificate_files& files);

class http_client {
public:
  /// `timeout` covers a request from its name lookup on, including its redirects.
  http_client(http_origin origin, std::chrono::milliseconds timeout, http_options options = {});
  ~http_client();

  /// One thread at a time.
  [[nodiscard]] tl::expected<http_reply, http_failure> send(const http_call& call);
  /// Fails the running request and all later requests at once. Thread-safe.
  void cancel();

private:
  class session;

  const std::unique_ptr<session> session_;
};

} // namespace caf_gossip::net
