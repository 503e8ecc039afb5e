/// A small HTTP/1.1 server for the operators of a node. Everything in it has a bound.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::net {

class https_certificate;

/// What the server knows of a request's connection.
struct http_peer {
  bool is_encrypted = false;
  /// The connection has not left this network namespace.
  bool is_local = false;
  /// The client runs as the user of this process or as root, or may open the Unix socket.
  bool is_trusted_user = false;
};

struct http_request {
  /// GET also for HEAD, whose response is the same without its body.
  std::string method;
  /// Path and query as they came.
  std::string target;
  std::string host;
  std::string origin;
  /// What a browser says of the page that asks: "same-origin", "cross-site" or others.
  std::string fetch_site;
  std::string authorization;
  std::string last_event_id;
  std::string body;
  http_peer peer{};

  /// Returns the target without its query.
  [[nodiscard]] std::string_view path() const {
    return std::string_view{target}.substr(0, target.find('?'));
  }
};

struct http_response {
  unsigned status = 200;
  std::string type = "application/json";
  std::string body;
  /// For a response that goes on: returns at once what comes next, an empty text if there is
  /// nothing yet, and nothing at its end. Then `body` is not used.
  std::function<std::optional<std::string>()> next = {};
  /// Further header fields, such as "Allow".
  std::vector<std::pair<std::string, std::string>> fields = {};
};

struct http_limits {
  /// For a further one, the oldest that waits for its client is closed, or else the new one. Both
  /// are counted.
  std::size_t connections_max = 80;
  /// Responses that go on. Whoever wants a further one gets the status 503, so the other
  /// connections stay free for short requests. These are counted too.
  std::size_t streams_max = 64;
  std::uint32_t header_bytes_max = 8U << 10U;
  std::uint64_t body_bytes_max = 1U << 20U;
  /// For a whole request, and for the client to take each part of a response.
  std::chrono::seconds deadline{10};
};

/// One thread serves the connections. Another one calls `answer`, for one request after the other,
/// so that an answer may take its time.
class http_server {
public:
  using handler = std::function<http_response(const http_request&)>;
  using condition = std::function<bool(const http_request&)>;

  /// As many as a browser has connections.
  static constexpr std::size_t slow_threads = 6;

  /// Requests that are urgent do not wait for others: the first thread calls `answer` for them,
  /// perhaps while the other one does. Slow requests delay only each other: `slow_threads` further
  /// threads call `answer` for them, concurrently. Scrapes have one further thread, so they too
  /// delay only each other.
  explicit http_server(handler answer, const http_limits& limits = {}, condition is_urgent = {},
                       condition is_slow = {}, condition is_scrape = {});
  /// Sends the answer that is being made, as far as its socket takes it at once. Then closes all
  /// connections.
  ~http_server();

  http_server(const http_server&) = delete;
  http_server& operator=(const http_server&) = delete;

  /// Listens at "HOST:PORT" or "unix:PATH"; port 0 = the kernel chooses. Returns the bound address
  /// in the same form. Errors: network_error, invalid_config. With a `certificate`, which must have
  /// been read, the address serves both HTTPS and HTTP.
  expected<std::string> start(const std::string& where,
                              std::shared_ptr<const https_certificate> certificate = {});

  /// Connections that were closed, and responses that were refused, because there were too many.
  [[nodiscard]] std::uint64_t refused() const { return refused_; }

private:
  class implementation;

  const handler answer_;
  const http_limits limits_;
  const condition is_urgent_;
  const condition is_slow_;
  const condition is_scrape_;
  std::atomic<std::uint64_t> refused_{0};
  std::unique_ptr<implementation> implementation_;
};

} // namespace caf_gossip::net
