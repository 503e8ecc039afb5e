/// One TCP connection that carries frames, from or to another node.
#pragma once

#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "caf_gossip/base/rate_limit.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/net/asio/stall_timeout.hpp"
#include "caf_gossip/net/queues/framing.hpp"
#include "caf_gossip/net/queues/outbox.hpp"
#include "caf_gossip/net/tls/tls_session.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip::net {

class stream_connection;

/// Learns what happens on a connection, always on the I/O thread.
class stream_listener {
public:
  virtual ~stream_listener() = default;

  /// Bytes have arrived. Returns false if they are not to be read; the connection is closed then.
  virtual bool on_bytes(stream_connection& from, std::size_t bytes) = 0;
  /// One whole frame. May close the connection.
  virtual void on_frame(stream_connection& from, std::span<const std::uint8_t> data) = 0;
  /// No further frame can be found in the bytes. The listener has to close the connection. After
  /// `truncated` the connection closes itself.
  virtual void on_broken(stream_connection& from, wire::decode_error why) = 0;
  /// TLS has failed: the other side has no certificate that counts.
  virtual void on_untrusted(stream_connection& from) = 0;
  /// The connection holds so many bytes of a frame that is not complete; not the same as before.
  virtual void on_held(stream_connection& by, std::size_t bytes) = 0;
  /// The connection has passed on everything that had arrived.
  virtual void on_turn_done() = 0;
  virtual void on_written(stream_connection& to, const queued_frame& what) = 0;
  /// Called once. `unsent` are the frames that were not written completely.
  virtual void on_closed(stream_connection& which, const std::string& reason, bool timed_out,
                         std::deque<queued_frame> unsent) = 0;
  /// A buffer for one read; the connections share it.
  virtual std::span<std::uint8_t> scratch() = 0;
};

class stream_connection : public std::enable_shared_from_this<stream_connection> {
public:
  using socket = boost::asio::ip::tcp::socket;

  /// `target` is the authority that the connection was opened to, nothing when it was accepted.
  /// Without `tls` the bytes travel as they are.
  stream_connection(std::uint64_t number, socket connected, std::unique_ptr<tls_session> tls,
                    std::optional<authority> target, const transport_config& cfg,
                    stream_listener& events);

  void start();

  /// Queues a frame. The I/O thread writes all queued frames with one call. Frames of the
  /// membership overtake those of the key/value plane that were not begun.
  void send(queued_frame what);

  /// Queues bytes of the transport itself. Their outcome is not reported.
  void send(wire::bytes data) { send(queued_frame{{}, std::move(data)}); }

  /// Closes at once. The second call does nothing.
  void close(const std::string& reason, bool timed_out = false);

  /// Closes when everything queued was written, and the peer had a moment to read it.
  void close_gently(std::string reason);

  /// Gives the socket to somebody else when everything queued was written. Nothing was read that
  /// came behind the last frame, so the other side must be silent until then.
  void release(std::function<void(std::shared_ptr<released_socket>)> to);

  /// The connection has brought a valid frame.
  void prove() { proven_ = true; }
  [[nodiscard]] bool is_proven() const { return proven_; }

  /// The peer belongs to a user who may not use this port; see `port_guard`.
  void deny() { denied_ = true; }
  [[nodiscard]] bool is_denied() const { return denied_; }

  /// Keeps the connection open while nothing is sent, from now on or no longer.
  void keep(bool on);
  [[nodiscard]] bool is_kept() const { return kept_; }
  /// When the last byte came or went.
  [[nodiscard]] time_point last_traffic() const { return last_traffic_; }

  [[nodiscard]] std::uint64_t number() const { return number_; }
  /// Where the other side is.
  [[nodiscard]] const boost::asio::ip::address& source() const { return source_; }
  [[nodiscard]] const std::optional<authority>& target() const { return target_; }
  [[nodiscard]] bool accepted() const { return !target_; }
  [[nodiscard]] bool closed() const { return closed_; }
  /// Why it was closed.
  [[nodiscard]] const std::string& end_reason() const { return closing_reason_; }
  /// Tells whether frames can travel, or could before the end: with TLS, whether both sides have
  /// accepted each other as far as this one knows.
  [[nodiscard]] bool was_accepted() const { return !tls_ || (tls_->is_open() && !tls_failed_); }
  /// Tells whether a frame was written before.
  [[nodiscard]] bool has_carried() const { return has_carried_; }
  /// Tells whether a part of the next frame was written.
  [[nodiscard]] bool has_begun() const { return written_ > 0; }
  [[nodiscard]] rate_limit& rejects() { return rejects_; }
  /// May the other side speak for this host? With TLS its certificate has to name it.
  [[nodiscard]] bool speaks_for(const std::string& host) { return !tls_ || tls_->certifies(host); }
  /// Why not?
  [[nodiscard]] std::string mismatch(const std::string& host) const { return tls_->mismatch(host); }

private:
  void read();
  void on_readable(const boost::system::error_code& failure);
  std::size_t read_some(std::span<std::uint8_t> into, boost::system::error_code& failure);
  std::size_t write_some(const std::vector<boost::asio::const_buffer>& from,
                         boost::system::error_code& failure);
  void on_bytes(std::span<const std::uint8_t> data);
  void on_end(const boost::system::error_code& failure);
  void begin_writing();
  void write();
  void on_written(std::size_t bytes);
  void wait_to_write();
  void end_writing();
  void hand_over();
  [[nodiscard]] bool is_closing() const { return closing_since_ != never; }
  [[nodiscard]] time_point deadline() const;
  void watch();
  void on_watch();
  void check_stall_later();

  const std::uint64_t number_;
  socket socket_;
  const boost::asio::ip::address source_;
  std::unique_ptr<tls_session> tls_;
  const std::optional<authority> target_;
  const transport_config& cfg_;
  stream_listener& events_;
  frame_reader reader_;
  rate_limit rejects_;
  plane_queue<queued_frame> queue_;
  /// Bytes of the first queued frame that were written already.
  std::size_t written_ = 0;
  bool writing_ = false;
  bool proven_ = false;
  bool denied_ = false;
  bool kept_ = false;
  bool has_carried_ = false;
  bool tls_failed_ = false;
  bool closed_ = false;
  std::string closing_reason_;
  /// Who gets the socket.
  std::function<void(std::shared_ptr<released_socket>)> successor_;
  /// What `on_held` was told last.
  std::size_t held_ = 0;
  boost::asio::steady_timer timer_;
  /// After an outage the kernel would back off for as long as the outage has lasted. It gives up
  /// earlier, and the next frame opens a new connection.
  stall_timeout stall_;
  boost::asio::steady_timer stall_timer_;
  time_point armed_ = never;
  time_point opened_;
  time_point last_traffic_;
  time_point partial_since_ = never;
  time_point last_progress_;
  /// Set by a request, and reset by any received byte.
  time_point stuck_at_ = never;
  time_point closing_since_ = never;
};

} // namespace caf_gossip::net
