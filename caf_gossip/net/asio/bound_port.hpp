/// The sockets of a transport: TCP and UDP on one port, at every address that it listens on.
#pragma once

#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/tcp.hpp>

#include <cstdint>
#include <deque>
#include <functional>
#include <vector>

#include "caf_gossip/net/asio/datagram_socket.hpp"
#include "caf_gossip/net/asio/listener.hpp"
#include "caf_gossip/net/asio/sockets.hpp"

namespace caf_gossip::net {

/// Its handlers refer to it, so it must outlive the run of its io_context.
class bound_port {
public:
  using tcp = boost::asio::ip::tcp;

  bound_port(boost::asio::io_context& io, datagram_listener& events) : io_(io), events_(events) {}

  /// Binds to the port of `where` at all these addresses (`open_everywhere`), and returns the port.
  [[nodiscard]] expected<std::uint16_t> open(const authority& where, const addresses& all);

  /// The addresses that `open` has bound.
  [[nodiscard]] std::vector<tcp::endpoint> bound() const;

  /// Begins to accept connections (`listener::start`) and to read datagrams.
  void start(const std::function<void(tcp::socket)>& accepted,
             const std::function<void()>& exhausted);

  /// Sends a frame in a datagram. Returns false, and leaves the frame alone, when no address of
  /// this port is of the same family as `to`.
  [[nodiscard]] bool send_datagram(queued_frame& what, const boost::asio::ip::address& to);

  void close();

private:
  boost::system::error_code open_at(const boost::asio::ip::address& where, std::uint16_t& port);

  boost::asio::io_context& io_;
  datagram_listener& events_;
  std::deque<listener<tcp>> listeners_;
  std::deque<datagram_socket> datagrams_;
};

} // namespace caf_gossip::net
