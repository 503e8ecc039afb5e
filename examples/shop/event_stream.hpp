/// A response of server-sent events, on Boost.Asio. It knows nothing of the shop.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>

namespace web {

namespace asio = boost::asio;

/// A stream never omits an event. It closes instead, and the client resumes by `Last-Event-ID`.
/// Any thread may call `send` and `finish`. All else runs on the server's thread.
class event_stream : public std::enable_shared_from_this<event_stream> {
public:
  event_stream(const asio::io_context::executor_type& io, asio::ip::tcp::socket socket)
      : work_(io), socket_(std::move(socket)), heartbeat_(io) {}

  /// `on_close` must make the sender drop the stream, because the server waits for that.
  void start(std::function<void()> on_close) {
    socket_.async_read_some(
        asio::buffer(&ignored_, 1), // The client sends nothing but its close.
        [self = shared_from_this(), on_close = std::move(on_close)](auto, auto) {
          self->close();
          on_close();
        });
    keep_alive();
  }

  /// No argument may contain a line break.
  void send(const std::string& type, const std::string& id, const std::string& data) {
    auto text = "event: " + type + "\nid: " + id + "\ndata: " + data + "\n\n";
    asio::post(work_.get_executor(), [self = shared_from_this(), text] { self->write(text); });
  }

  /// Closes the stream after the events that were sent.
  void finish() {
    asio::post(work_.get_executor(), [self = shared_from_this()] {
      self->is_finishing_ = true;
      self->flush();
    });
  }

  void close() {
    socket_.close();
    heartbeat_.cancel();
  }

private:
  /// Keeps proxies from closing an idle stream, usually after 30 to 60 s, and detects a client
  /// that has vanished.
  void keep_alive() {
    write(":\n\n");
    heartbeat_.expires_after(std::chrono::seconds{15});
    heartbeat_.async_wait([self = shared_from_this()](auto) {
      if (self->socket_.is_open())
        self->keep_alive();
    });
  }

  void write(const std::string& text) {
    is_finishing_ = is_finishing_ || queued_.size() > queued_bytes_max;
    if (!is_finishing_)
      queued_ += text;
    flush();
  }

  void flush() {
    if (!writing_.empty())
      return;
    writing_.swap(queued_);
    if (!writing_.empty())
      asio::async_write(socket_, asio::buffer(writing_),
                        [self = shared_from_this()](auto failed, auto) {
                          self->writing_.clear();
                          failed ? self->close() : self->flush();
                        });
    else if (is_finishing_)
      close();
  }

  static constexpr std::size_t queued_bytes_max = 256'000;
  asio::executor_work_guard<asio::io_context::executor_type> work_;
  asio::ip::tcp::socket socket_;
  asio::steady_timer heartbeat_;
  std::string writing_;
  /// A proxy holds events back if it compresses the response, or buffers it, as nginx does.
  std::string queued_ = "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n"
                        "Cache-Control: no-store, no-transform\r\nX-Accel-Buffering: no\r\n"
                        "Connection: close\r\n\r\nretry: 500\n\n";
  char ignored_ = 0;
  bool is_finishing_ = false;
};

} // namespace web
