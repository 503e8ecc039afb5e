/// A blocking HTTP/1.1 client, with one connection for each request.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <tl/expected.hpp>

namespace caf_gossip::net {

/// Only `body` may contain line breaks.
struct http_call {
  std::string method;
  std::string target;
  std::string body{};
  /// The client adds Host, Connection and Content-Length.
  std::vector<std::pair<std::string, std::string>> fields{};
  std::uint64_t response_bytes_max = 1U << 20U;
  /// If set, it gets the body of a response with status 200 in parts, until it returns false. Each
  /// part restarts the timeout, and the body has no limit.
  std::function<bool(std::string_view)> on_part{};
};

struct http_reply {
  unsigned status = 0;
  std::string body;
  std::string retry_after;
};

struct http_failure {
  enum class cause { unreachable, permission_denied, timeout, disconnected, malformed };

  cause reason;
  std::string text;
};

class http_client {
public:
  /// `address` is "HOST:PORT" or "unix:PATH". `timeout` covers a request from its name lookup on.
  http_client(std::string address, std::chrono::milliseconds timeout);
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
