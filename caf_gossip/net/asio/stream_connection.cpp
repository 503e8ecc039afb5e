#include "caf_gossip/net/asio/stream_connection.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/ssl/error.hpp>

#include <sys/socket.h>

#include <algorithm>
#include <vector>

#include "caf_gossip/net/asio/sockets.hpp"

namespace caf_gossip::net {

namespace {

namespace asio = boost::asio;

using failure_code = boost::system::error_code;

/// Reads in a row before other connections get their turn.
constexpr int reads_per_turn = 4;

/// What one gathering write takes; more would be cut by the operating system.
constexpr std::size_t gather_max = 64;

/// Time for a peer to read the last frames before a gentle close.
constexpr std::chrono::seconds linger{1};

/// A proxy may acknowledge bytes that it never forwards. A connection counts as stuck if nothing
/// arrives for so long after a request: 10 s by default.
duration stuck_timeout(const transport_config& cfg) {
  return 2 * std::max(cfg.frame_timeout, cfg.request_timeout);
}

asio::ip::address source_of(const stream_connection::socket& connected) {
  failure_code ignored;
  return connected.remote_endpoint(ignored).address();
}

} // namespace

stream_connection::stream_connection(std::uint64_t number, socket connected,
                                     std::unique_ptr<tls_session> tls,
                                     std::optional<authority> target, const transport_config& cfg,
                                     stream_listener& events)
    : number_(number),
      socket_(std::move(connected)),
      source_(source_of(socket_)),
      tls_(std::move(tls)),
      target_(std::move(target)),
      cfg_(cfg),
      events_(events),
      reader_(cfg.frame_bytes_max, !cfg.keyring_file.empty()),
      rejects_(cfg.rejects_per_second_max, std::chrono::seconds{1}),
      timer_(socket_.get_executor()),
      stall_(socket_.native_handle(), cfg.connect_timeout),
      stall_timer_(socket_.get_executor()),
      opened_(now()),
      last_traffic_(opened_),
      last_progress_(opened_) {}

void stream_connection::start() {
  failure_code ignored;
  socket_.non_blocking(true, ignored);
  socket_.set_option(asio::ip::tcp::no_delay{true}, ignored);
  check_stall_later();
  end_when_host_is_lost(socket_.native_handle());
  read();
  watch();
}

void stream_connection::send(queued_frame what) {
  const auto from = what.from;
  queue_.push(std::move(what), from);
  if (std::exchange(writing_, true))
    return;
  last_progress_ = now();
  asio::post(socket_.get_executor(), [self = shared_from_this()] { self->begin_writing(); });
}

void stream_connection::keep(bool on) {
  kept_ = on;
  watch();
}

void stream_connection::close(const std::string& reason, bool timed_out) {
  if (std::exchange(closed_, true))
    return;
  closing_reason_ = reason;
  failure_code ignored;
  socket_.close(ignored);
  timer_.cancel();
  stall_timer_.cancel();
  events_.on_closed(*this, reason, timed_out, queue_.take());
}

void stream_connection::close_gently(std::string reason) {
  if (closed_ || is_closing())
    return;
  closing_reason_ = std::move(reason);
  closing_since_ = now();
  if (!writing_)
    end_writing();
  watch();
}

void stream_connection::release(std::function<void(std::shared_ptr<released_socket>)> to) {
  successor_ = std::move(to);
  if (!writing_)
    hand_over();
}

void stream_connection::hand_over() {
  if (std::exchange(closed_, true))
    return;
  closing_reason_ = "handed over to actor remoting";
  timer_.cancel();
  stall_timer_.cancel();
  failure_code ignored;
  const int descriptor = socket_.release(ignored);
  const auto successor = std::exchange(successor_, nullptr);
  successor(std::make_shared<released_socket>(descriptor, std::move(tls_)));
  events_.on_closed(*this, closing_reason_, false, {});
}

// -- reading ------------------------------------------------------------------------------------

void stream_connection::read() {
  socket_.async_wait(socket::wait_read, [self = shared_from_this()](const failure_code& failure) {
    self->on_readable(failure);
  });
}

void stream_connection::on_readable(const failure_code& failure) {
  if (closed_)
    return;
  if (failure) {
    close(failure.message());
    events_.on_turn_done();
    return;
  }
  const auto buffer = events_.scratch();
  for (int i = 0; i < reads_per_turn && !closed_; ++i) {
    failure_code stopped;
    const auto size = read_some(buffer, stopped);
    if (stopped) {
      on_end(stopped);
      break;
    }
    on_bytes(buffer.first(size));
    if (size < buffer.size() && !tls_) // TLS returns one record at a time
      break;
  }
  if (!closed_ && tls_ && tls_->waits_for_peer())
    write();
  events_.on_turn_done();
  if (!closed_)
    read();
}

std::size_t stream_connection::read_some(std::span<std::uint8_t> into, failure_code& failure) {
  return tls_ ? tls_->read(into, failure)
              : socket_.read_some(asio::buffer(into.data(), into.size()), failure);
}

void stream_connection::on_end(const failure_code& failure) {
  if (failure == asio::error::would_block || failure == asio::error::interrupted)
    return;
  if (failure.category() == asio::error::get_ssl_category() && !std::exchange(tls_failed_, true))
    events_.on_untrusted(*this);
  if (reader_.holds_partial() && !is_closing())
    events_.on_broken(*this, wire::decode_error::truncated);
  if (failure == asio::error::eof)
    close("connection closed by the peer");
  else
    close(tls_ ? tls_->explain(failure) : failure.message());
}

void stream_connection::on_bytes(std::span<const std::uint8_t> data) {
  if (is_closing() || !events_.on_bytes(*this, data.size()))
    return;
  last_traffic_ = now();
  stuck_at_ = never;
  reader_.append(data);
  bool completed = false;
  for (;;) {
    const auto next = reader_.next();
    if (!next) {
      events_.on_broken(*this, next.error());
      return;
    }
    if (!*next)
      break;
    completed = true;
    events_.on_frame(*this, **next);
    if (closed_ || is_closing())
      return;
  }
  if (!reader_.holds_partial())
    partial_since_ = never;
  else if (completed || partial_since_ == never)
    partial_since_ = last_traffic_;
  const auto held = reader_.holds_partial() ? reader_.capacity() : 0;
  if (std::exchange(held_, held) != held)
    events_.on_held(*this, held);
  watch();
}

// -- writing ------------------------------------------------------------------------------------

// The peer may have closed an idle connection without this side having read so. A frame that is
// written then gets lost without an error. Therefore this reads first.
void stream_connection::begin_writing() {
  if (closed_)
    return;
  std::uint8_t next = 0;
  failure_code failure;
  socket_.receive(asio::buffer(&next, 1), socket::message_peek, failure);
  if (failure && failure != asio::error::would_block && failure != asio::error::interrupted) {
    on_end(failure);
    events_.on_turn_done();
    return;
  }
  write();
}

// The connection hands over no frame before the system takes it, so that the membership can
// overtake all frames that were not begun.
void stream_connection::write() {
  std::vector<asio::const_buffer> buffers;
  buffers.reserve(gather_max);
  for (const auto& item : queue_) {
    if (buffers.size() == gather_max)
      break;
    buffers.emplace_back(item.data.data(), item.data.size());
  }
  buffers.front() += written_;
  if (stall_.arm())
    check_stall_later();
  watch();
  failure_code failure;
  const auto bytes = write_some(buffers, failure);
  if (failure == asio::error::would_block || failure == asio::error::interrupted) {
    wait_to_write();
  } else if (failure) {
    on_end(failure);
    events_.on_turn_done();
  } else {
    on_written(bytes);
  }
}

std::size_t stream_connection::write_some(const std::vector<asio::const_buffer>& from,
                                          failure_code& failure) {
  if (!tls_)
    return socket_.write_some(from, failure);
  std::size_t written = 0;
  for (const auto& part : from) {
    const auto size =
        tls_->write({static_cast<const std::uint8_t*>(part.data()), part.size()}, failure);
    written += size;
    if (failure || size < part.size())
      break;
  }
  if (written > 0)
    failure.clear();
  return written;
}

void stream_connection::wait_to_write() {
  // TLS may have encrypted the first frame already, so that no other can take its place.
  if (tls_)
    queue_.pin();
  if (tls_ && tls_->waits_for_peer())
    return; // its next bytes let the handshake go on
  socket_.async_wait(socket::wait_write, [self = shared_from_this()](const failure_code&) {
    if (!self->closed_)
      self->write();
  });
}

void stream_connection::on_written(std::size_t bytes) {
  last_traffic_ = last_progress_ = now();
  written_ += bytes;
  while (!queue_.empty() && written_ >= queue_.front().data.size()) {
    written_ -= queue_.front().data.size();
    has_carried_ = true;
    if (queue_.front().expects_reply && stuck_at_ == never) {
      stuck_at_ = last_traffic_ + stuck_timeout(cfg_);
      watch();
    }
    events_.on_written(*this, queue_.front());
    queue_.pop();
  }
  if (!queue_.empty()) {
    if (written_ > 0)
      queue_.pin();
    wait_to_write();
    return;
  }
  writing_ = false;
  if (successor_) {
    hand_over();
    events_.on_turn_done(); // The successor must not wait for other traffic.
  } else if (is_closing()) {
    end_writing();
  }
}

void stream_connection::end_writing() {
  failure_code ignored;
  socket_.shutdown(socket::shutdown_send, ignored);
}

// -- deadlines ----------------------------------------------------------------------------------

time_point stream_connection::deadline() const {
  // Only the side that opened closes an idle connection.
  auto result = accepted() || kept_ ? never : last_traffic_ + cfg_.idle_timeout;
  if (accepted() && !proven_)
    result = opened_ + cfg_.frame_timeout;
  if (partial_since_ != never)
    result = std::min(result, partial_since_ + cfg_.frame_timeout);
  if (writing_)
    result = std::min(result, last_progress_ + cfg_.frame_timeout);
  if (is_closing())
    result = std::min(result, closing_since_ + linger);
  return std::min(result, stuck_at_);
}

// The timer is only set back when the deadline has come nearer; when it has moved away, which is
// what traffic does, the timer finds out when it fires.
void stream_connection::watch() {
  if (closed_)
    return;
  const auto when = deadline();
  if (when >= armed_)
    return;
  armed_ = when;
  timer_.expires_at(when);
  timer_.async_wait([self = shared_from_this()](const failure_code& failure) {
    if (!failure)
      self->on_watch();
  });
}

void stream_connection::check_stall_later() {
  stall_timer_.expires_after(stall_timeout::check_interval);
  stall_timer_.async_wait([self = shared_from_this()](const failure_code& cancelled) {
    if (!cancelled && !self->closed_ && !self->stall_.try_disarm())
      self->check_stall_later();
  });
}

void stream_connection::on_watch() {
  if (closed_)
    return;
  armed_ = never;
  if (now() < deadline()) {
    watch();
    return;
  }
  const bool silent = now() < last_traffic_ + cfg_.idle_timeout && !is_closing();
  if (silent && partial_since_ != never)
    events_.on_broken(*this, wire::decode_error::truncated);
  if (is_closing())
    close(closing_reason_);
  else if (now() >= stuck_at_)
    close("the connection is stuck: no request gets a response", true);
  else
    close(silent ? "no progress within the frame timeout" : "idle", silent);
  events_.on_turn_done();
}

} // namespace caf_gossip::net
