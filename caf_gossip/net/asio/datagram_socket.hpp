/// Frames in single datagrams.
#pragma once

#include <utility>

#include <boost/asio/ip/udp.hpp>

#include <array>
#include <cstdint>
#include <optional>
#include <span>

#include "caf_gossip/net/queues/outbox.hpp"

namespace caf_gossip::net {

/// Learns what happens on the socket, always on the I/O thread.
class datagram_listener {
public:
  virtual ~datagram_listener() = default;

  /// A datagram that fails its check is dropped, as if the network had lost it.
  virtual bool may_receive(const boost::asio::ip::udp::endpoint& local,
                           const boost::asio::ip::udp::endpoint& source) = 0;
  virtual bool may_send(const boost::asio::ip::udp::endpoint& local,
                        const boost::asio::ip::udp::endpoint& destination) = 0;
  virtual void on_datagram(std::span<const std::uint8_t> data,
                           const boost::asio::ip::udp::endpoint& from) = 0;
  virtual void on_datagram_written(const queued_frame& what) = 0;
  virtual void on_failed(const queued_frame& what, const error& why) = 0;
  /// The socket has passed on everything that had arrived.
  virtual void on_turn_done() = 0;
};

/// Its handlers refer to it, so it must outlive the run of its io_context.
class datagram_socket {
public:
  using udp = boost::asio::ip::udp;

  datagram_socket(boost::asio::io_context& io, datagram_listener& events)
      : socket_(io), events_(events) {}

  /// Binds to a port that must be free: two sockets on one UDP port would share its datagrams.
  [[nodiscard]] boost::system::error_code open(const udp::endpoint& where);

  void start() { read(); }

  /// Returns the address in the form that this socket needs, nothing when it is of another family.
  [[nodiscard]] std::optional<boost::asio::ip::address>
  reachable(const boost::asio::ip::address& where) const;

  /// Tells whether it reaches nobody but this host.
  [[nodiscard]] bool is_loopback() const { return is_loopback_; }

  /// Sends now, or as soon as the system takes more. The outbox bounds the waiting frames.
  void send(queued_frame what, const udp::endpoint& to);

  void close();

private:
  struct waiting {
    queued_frame what;
    udp::endpoint to;
  };

  void read();
  void receive();
  void write();

  udp::socket socket_;
  datagram_listener& events_;
  udp::endpoint local_;
  bool v6_ = false;
  bool takes_both_ = false;
  bool is_loopback_ = false;
  bool writing_ = false;
  plane_queue<waiting> queue_;
  std::array<std::uint8_t, 65536> buffer_;
};

} // namespace caf_gossip::net
