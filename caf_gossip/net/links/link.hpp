/// A connection that carries remote messages over a socket: which thread writes and reads.
///
/// The sender writes, as far as the socket takes the data; `write_policy` decides when.
///
/// Write states: muted -> idle <-> writing -> blocked -> idle. Only one thread is `writing`, and it
/// owns `out_`. While `blocked`, the reader thread waits for room in the socket.
/// Invariant: if an open, idle connection has queued messages, a flush is pending.
/// Threads: any thread may send, flush and close. The thread that runs the io_context reads.
/// Lock order: `mutex_`, then the flush timer. No I/O and no callback runs under `mutex_`.
#pragma once

#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/net/asio/stall_timeout.hpp"
#include "caf_gossip/net/letter_stream.hpp"
#include "caf_gossip/net/links/flush_timer.hpp"
#include "caf_gossip/net/links/letter_queue.hpp"
#include "caf_gossip/net/links/reading_threads.hpp"
#include "caf_gossip/net/links/records.hpp"
#include "caf_gossip/net/links/tls_channel.hpp"
#include "caf_gossip/net/links/write_policy.hpp"

namespace caf_gossip::net {

/// Each may be empty.
struct link_options {
  /// They run the io_context, and outlive its run.
  reading_threads* threads = nullptr;
  std::shared_ptr<flush_timer> timer{};
  /// Answers `is_trusted`, on any thread; empty = always.
  std::function<bool()> trust{};
  /// The established session of the socket.
  std::unique_ptr<tls_session> tls{};
  /// The peer reads compact envelopes.
  bool is_compact = false;
};

class link final : public letter_stream, public std::enable_shared_from_this<link> {
public:
  /// Takes the socket. Without keys, records travel as they are. Only who `has_called` may write
  /// before it has read something, because the other side still reads frames until then.
  link(std::shared_ptr<boost::asio::io_context> io, int socket,
       const std::optional<link_keys>& keys, bool has_called,
       const std::shared_ptr<link_budget>& budget, link_options options = {});

  /// Begins to read.
  void start(std::shared_ptr<letter_reader> reader);

  expected<bool> send(wire::letter what, std::vector<char>& content) override;
  void flush() override;
  void later(std::function<void()> task) override;
  void close(const std::string& reason) override;
  [[nodiscard]] bool is_trusted() const override { return !trust_ || trust_(); }
  [[nodiscard]] std::uint64_t backlog_progress() const override { return backlog_progress_; }

private:
  using guard = std::unique_lock<std::mutex>;

  enum class write_state : std::uint8_t { muted, idle, writing, blocked };

  void schedule_flush();
  void write(guard& lock);
  /// Returns true if the rest has to wait for room in the socket.
  bool write_records(guard& lock);
  void wait_for_room();
  void check_stall_later();
  void read();
  void on_readable();
  /// Returns the work that follows from the messages.
  expected<std::unique_ptr<letter_work>> read_messages();
  void end(const std::string& reason);

  const std::shared_ptr<boost::asio::io_context> io_;
  boost::asio::posix::stream_descriptor socket_;
  reading_threads* const threads_;
  const std::shared_ptr<flush_timer> timer_;
  const std::function<bool()> trust_;
  const std::unique_ptr<tls_channel> tls_;
  /// How often a full socket has had room again.
  std::atomic<std::uint64_t> backlog_progress_{0};

  std::mutex mutex_;
  letter_queue queue_;
  write_policy policy_;
  stall_timeout stall_;
  write_state state_;
  bool is_flush_scheduled_ = false;
  bool is_network_slow_ = false;
  std::optional<std::string> close_reason_;

  // Of the thread that writes.
  record_writer out_;
  // Of the thread that reads.
  record_reader in_;
  boost::asio::steady_timer stall_timer_;
  std::shared_ptr<letter_reader> reader_;
};

} // namespace caf_gossip::net
