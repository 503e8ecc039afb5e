/// One target of frames: its addresses, and the stream to it. Everything that this node connects to
/// is one, also for a single frame.
#pragma once

#include <utility>

#include <boost/asio/ip/tcp.hpp>

#include <chrono>
#include <memory>
#include <string>

#include "caf_gossip/base/back_off.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/net/asio/connector.hpp"
#include "caf_gossip/net/asio/host_names.hpp"
#include "caf_gossip/net/asio/stream_connection.hpp"
#include "caf_gossip/net/queues/outbox.hpp"

namespace caf_gossip::net {

/// What peers need from the engine, always on the I/O thread.
class peer_host {
public:
  virtual ~peer_host() = default;

  [[nodiscard]] virtual boost::asio::io_context& io() = 0;
  [[nodiscard]] virtual const transport_config& cfg() const = 0;
  [[nodiscard]] virtual host_names& names() = 0;
  [[nodiscard]] virtual random_source& random() = 0;

  /// Errors: send_failed if this node may not talk to the process that has accepted.
  virtual expected<void> check_server(const boost::asio::ip::tcp::socket& connected) = 0;
  /// Makes a connected socket a connection.
  virtual std::shared_ptr<stream_connection> adopt(boost::asio::ip::tcp::socket connected,
                                                   const authority& target) = 0;
  /// Sends a frame in a datagram. Returns false, and leaves the frame alone, when the address is
  /// of another family than the bound one.
  virtual bool send_datagram(queued_frame& what, const boost::asio::ip::address& to) = 0;
  virtual void on_failed(const queued_frame& what, const error& why) = 0;
  /// The outcomes reported since the last call may be published.
  virtual void on_turn_done() = 0;
};

/// How long to wait before the next attempt to connect. The first pause is `least`. Each further
/// one is twice as long, up to `most`. A random part of up to a quarter is added to every pause, so
/// that attempts which failed together are not repeated together.
class connect_pause {
public:
  connect_pause(std::chrono::milliseconds least, std::chrono::milliseconds most)
      : bounds_{least, most} {}

  void failed(time_point now, random_source& random) {
    pause_ = std::chrono::floor<std::chrono::milliseconds>(bounds_.after(pause_));
    const auto spread = static_cast<std::uint64_t>(pause_.count() / 4 + 1);
    until_ = now + pause_ + std::chrono::milliseconds{random.below(spread)};
  }

  void succeeded() {
    pause_ = std::chrono::milliseconds{0};
    until_ = time_point::min();
  }

  /// Tells whether an attempt at `now` would be too early.
  [[nodiscard]] bool pauses(time_point now) const { return now < until_; }

private:
  back_off bounds_;
  std::chrono::milliseconds pause_{0};
  time_point until_ = time_point::min();
};

class peer : public std::enable_shared_from_this<peer> {
public:
  /// `patience` is the time for a connection, from when the addresses are known.
  peer(authority target, peer_host& host, std::chrono::milliseconds patience);

  /// Sends by datagram or stream. Queues the frame until the target is resolved and connected, or
  /// fails it during a back-off.
  void send(queued_frame what, time_point now);

  /// Keeps the stream open while nothing is sent, from now on or no longer.
  void keep_stream(bool on);

  /// Closes the stream, gives up an attempt and fails what waits for it.
  void close(const std::string& reason);

  /// When the last frame was sent.
  [[nodiscard]] time_point used() const { return used_; }

  /// Tells whether the stream has ended, or could not be opened, and no other is being opened.
  [[nodiscard]] bool is_over() const { return !is_trying_ && !connected(); }

  /// Tells whether nothing would be lost by forgetting the peer.
  [[nodiscard]] bool idle(time_point now) const;

private:
  [[nodiscard]] bool connected() const { return stream_ && !stream_->closed(); }
  [[nodiscard]] bool fits_datagram(const queued_frame& what) const;
  bool send_now(queued_frame& what);
  void wait(queued_frame what);
  void forget_ended_stream(time_point now);
  void begin();
  void on_found(expected<addresses> found);
  void connect();
  void on_connected(expected<connector::tcp::socket> connected);
  void fail_all(const error& why);

  const authority target_;
  peer_host& host_;
  const std::chrono::milliseconds patience_;
  /// Its addresses are being looked up, or called.
  bool is_trying_ = false;
  /// One address when it is numeric or was connected to, else all that the look-up found.
  addresses addresses_;
  /// The last attempt to connect failed.
  bool refused_ = false;
  time_point believed_until_ = time_point::min();
  plane_queue<queued_frame> waiting_;
  std::shared_ptr<stream_connection> stream_;
  std::shared_ptr<connector> connector_;
  /// Tells the handlers of the current attempt from those of earlier ones.
  std::uint64_t attempt_ = 0;
  connect_pause back_off_;
  bool keeps_stream_ = false;
  error last_failure_;
  time_point used_;
};

} // namespace caf_gossip::net
