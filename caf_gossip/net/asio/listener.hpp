/// Accepts the connections at one address, of TCP or of others.
#pragma once

#include <utility>

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include <chrono>
#include <functional>
#include <optional>

#include "caf_gossip/net/asio/cloexec.hpp"
#include "caf_gossip/net/asio/sockets.hpp"

namespace caf_gossip::net {

/// Its handlers refer to it, so it must outlive the run of its io_context.
template <class Protocol>
class listener {
public:
  using failure_code = boost::system::error_code;
  using socket = typename Protocol::socket;
  using endpoint = typename Protocol::endpoint;

  explicit listener(boost::asio::io_context& io) : acceptor_(io), pause_(io) {}

  /// Binds and listens. A port that was in use a moment ago can be bound at once. The unspecified
  /// address of IPv6 stands for those of IPv4, too.
  [[nodiscard]] failure_code open(const endpoint& where) {
    namespace asio = boost::asio;
    protocol_ = where.protocol();
    auto failure = open_cloexec(acceptor_, where.protocol());
    if (!failure)
      acceptor_.non_blocking(true, failure);
    if (!failure)
      acceptor_.set_option(asio::socket_base::reuse_address{true}, failure);
    if (!failure && where.protocol().family() == asio::ip::tcp::v6().family())
      acceptor_.set_option(asio::ip::v6_only{false}, failure);
    if (!failure)
      acceptor_.bind(where, failure);
    if (!failure)
      acceptor_.listen(asio::socket_base::max_listen_connections, failure);
    if (failure)
      close();
    return failure;
  }

  /// What was bound.
  [[nodiscard]] endpoint bound() const {
    failure_code ignored;
    return acceptor_.local_endpoint(ignored);
  }

  /// Calls `accepted` for every connection. When the system has no descriptor for one that waits,
  /// calls `exhausted` and tries again after a pause.
  void start(std::function<void(socket)> accepted, std::function<void()> exhausted) {
    accepted_ = std::move(accepted);
    exhausted_ = std::move(exhausted);
    accept();
  }

  void close() {
    failure_code ignored;
    acceptor_.close(ignored);
    pause_.cancel();
  }

private:
  /// Long enough not to spin while descriptors are lacking, short enough not to be noticed.
  static constexpr std::chrono::milliseconds pause{50};

  void accept() {
    namespace asio = boost::asio;
    socket connected{acceptor_.get_executor()};
    const auto failure = accept_cloexec(acceptor_.native_handle(), connected, protocol_.value());
    if (failure == asio::error::would_block || failure == asio::error::interrupted
        || failure == asio::error::connection_aborted) {
      acceptor_.async_wait(asio::socket_base::wait_read, [this](const failure_code&) {
        if (acceptor_.is_open())
          accept();
      });
      return;
    }
    // Other handlers get their turn between two connections.
    asio::post(acceptor_.get_executor(), [this, failure, next = std::move(connected)]() mutable {
      if (!acceptor_.is_open())
        return;
      if (failure)
        return on_failure(failure);
      accepted_(std::move(next));
      accept();
    });
  }

  void on_failure(const failure_code& failure) {
    // Linux looks for a descriptor before it looks for a connection.
    if ((failure == boost::asio::error::no_descriptors
         || failure == boost::system::errc::too_many_files_open_in_system)
        && does_anybody_wait(acceptor_.native_handle()))
      exhausted_();
    pause_.expires_after(pause);
    pause_.async_wait([this](const failure_code& cancelled) {
      if (!cancelled && acceptor_.is_open())
        accept();
    });
  }

  boost::asio::basic_socket_acceptor<Protocol> acceptor_;
  std::optional<Protocol> protocol_;
  boost::asio::steady_timer pause_;
  std::function<void(socket)> accepted_;
  std::function<void()> exhausted_;
};

} // namespace caf_gossip::net
