/// An HTTP server on Boost.Beast, with one request per connection. It knows nothing of the shop.
#pragma once

#include <chrono>
#include <functional>
#include <iomanip>
#include <iostream>
#include <list>
#include <memory>
#include <sstream>
#include <string>
#include <utility>

#include <boost/asio/signal_set.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <nlohmann/json.hpp>

#include "event_stream.hpp"

namespace web {

namespace http = boost::beast::http;
using nlohmann::json;
using request = http::request<http::string_body>;
class connection;
/// It must respond once, or open a stream.
using handler = std::function<void(const request&, connection&)>;

/// Joins the lines of a repeated header with commas.
inline std::string header(const request& message, const char* name) {
  std::string value;
  for (auto [line, end] = message.equal_range(name); line != end; ++line)
    value += (value.empty() ? "" : ",") + std::string{line->value()};
  return value;
}

/// Returns the content of a quoted string, and any other value as it is.
inline std::string unquote(const std::string& value) {
  std::istringstream input{value};
  std::string content;
  return input >> std::quoted(content) && input.peek() == EOF ? content : value;
}

inline std::string to_line(const json& value) {
  return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

/// What the connections share.
struct listener {
  /// Together they stay below the usual limit of 1024 file descriptors.
  static constexpr std::size_t connections_max = 256, streams_max = 512;
  asio::ip::tcp::acceptor acceptor;
  handler handle;
  std::list<std::weak_ptr<event_stream>> streams{};
};

/// Serves one client after the other, until the acceptor is closed.
class connection {
public:
  connection(asio::io_context& io, listener& server)
      : work_(io.get_executor()), server_(server), client_(io) {}

  void accept() {
    client_.close();
    if (!server_.acceptor.is_open())
      return work_.reset();
    server_.acceptor.async_accept(client_.socket(),
                                  [this](auto failed) { failed ? accept() : read(); });
  }

  /// Any thread may respond.
  void respond(http::status status, const json& body) {
    respond(status, "application/json", to_line(body) + '\n');
  }

  void respond(http::status status, const char* content_type, std::string body) {
    response_ = {status, 11, std::move(body)};
    response_.set(http::field::content_type, content_type);
    response_.keep_alive(false);
    response_.prepare_payload();
    asio::post(work_.get_executor(), [this] {
      client_.expires_after(client_timeout);
      http::async_write(client_, response_, [this](auto, auto) { accept(); });
    });
  }

  /// Hands the client over to a stream, so open pages do not hold up requests. Only the handler may
  /// call it. Returns null if the server is stopping or has `streams_max`.
  std::shared_ptr<event_stream> open_stream() {
    server_.streams.remove_if([](const auto& stream) { return stream.expired(); });
    if (!server_.acceptor.is_open() || server_.streams.size() >= listener::streams_max)
      return nullptr;
    auto stream = std::make_shared<event_stream>(work_.get_executor(), client_.release_socket());
    server_.streams.push_back(stream);
    accept();
    return stream;
  }

private:
  void read() {
    buffer_.clear();
    request_ = {};
    client_.expires_after(client_timeout);
    http::async_read(client_, buffer_, request_, [this](auto failed, auto) {
      if (failed) // Beast limits the header to 8 KiB and the body to 1 MiB.
        return respond(http::status::bad_request, {{"error", failed.message()}});
      server_.handle(request_, *this);
    });
  }

  static constexpr std::chrono::seconds client_timeout{5};
  asio::executor_work_guard<asio::io_context::executor_type> work_;
  listener& server_;
  boost::beast::tcp_stream client_;
  boost::beast::flat_buffer buffer_;
  request request_;
  http::response<http::string_body> response_;
};

/// Serves until SIGTERM or SIGINT. Then it closes the streams, and completes the requests in
/// flight.
inline void serve(const asio::ip::tcp::endpoint& address, const handler& handle) {
  asio::io_context io;
  listener server{{io, address}, handle};
  asio::signal_set signals{io, SIGTERM, SIGINT};
  signals.async_wait([&](auto, int) {
    server.acceptor.close();
    for (const auto& entry : server.streams)
      if (const auto stream = entry.lock())
        stream->close();
  });
  std::list<connection> connections;
  while (connections.size() < listener::connections_max) // Further clients wait in the backlog.
    connections.emplace_back(io, server).accept();
  std::cout << "serving http://" << server.acceptor.local_endpoint() << std::endl;
  io.run();
}

} // namespace web
