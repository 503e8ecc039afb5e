/// A JSON server on Boost.Beast, with one request per connection. It knows nothing of the shop.
#pragma once

#include <chrono>
#include <functional>
#include <iostream>
#include <list>
#include <utility>

#include <boost/asio/signal_set.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <nlohmann/json.hpp>

namespace web {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using nlohmann::json;
using request = http::request<http::string_body>;
/// Call it once, from any thread.
using responder = std::function<void(http::status, const json&)>;
using handler = std::function<void(const request&, const responder&)>;

/// Serves one client after the other, until the acceptor is closed.
class connection {
public:
  connection(asio::io_context& io, asio::ip::tcp::acceptor& acceptor, handler handle)
      : work_(io.get_executor()), acceptor_(acceptor), handle_(std::move(handle)), stream_(io) {}

  void accept() {
    stream_.close();
    if (!acceptor_.is_open())
      return work_.reset();
    acceptor_.async_accept(stream_.socket(), [this](auto failed) { failed ? accept() : read(); });
  }

private:
  void read() {
    buffer_.clear();
    request_ = {};
    stream_.expires_after(client_timeout);
    http::async_read(stream_, buffer_, request_, [this](auto failed, auto) {
      if (failed) // Beast limits the header to 8 KiB and the body to 1 MiB.
        return write(http::status::bad_request, {{"error", failed.message()}});
      handle_(request_, [this](http::status status, const json& body) {
        asio::post(work_.get_executor(), [this, status, body] { write(status, body); });
      });
    });
  }

  void write(http::status status, const json& body) {
    response_ = {status, 11, body.dump(-1, ' ', false, json::error_handler_t::replace) + '\n'};
    response_.set(http::field::content_type, "application/json");
    response_.keep_alive(false);
    response_.prepare_payload();
    stream_.expires_after(client_timeout);
    http::async_write(stream_, response_, [this](auto, auto) { accept(); });
  }

  static constexpr std::chrono::seconds client_timeout{5};
  asio::executor_work_guard<asio::io_context::executor_type> work_;
  asio::ip::tcp::acceptor& acceptor_;
  handler handle_;
  boost::beast::tcp_stream stream_;
  boost::beast::flat_buffer buffer_;
  request request_;
  http::response<http::string_body> response_;
};

/// Serves until SIGTERM or SIGINT, and then completes the requests in flight.
inline void serve(const asio::ip::tcp::endpoint& address, const handler& handle) {
  asio::io_context io;
  asio::ip::tcp::acceptor acceptor{io, address};
  asio::signal_set signals{io, SIGTERM, SIGINT};
  signals.async_wait([&](auto, int) { acceptor.close(); });
  std::list<connection> connections;
  while (connections.size() < 256) // Further clients wait in the kernel's backlog.
    connections.emplace_back(io, acceptor, handle).accept();
  std::cout << "serving http://" << acceptor.local_endpoint() << std::endl;
  io.run();
}

} // namespace web
