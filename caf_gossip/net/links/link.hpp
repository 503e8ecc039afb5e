/// A stream that carries letters over a socket: which thread writes and reads, and when.
///
/// Whoever sends writes, too, as far as the socket takes it. The first letter after a while leaves
/// at once; those that follow wait for each other, so that one call of the system takes many.
#pragma once

#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/net/letter_stream.hpp"
#include "caf_gossip/net/links/letter_queue.hpp"
#include "caf_gossip/net/links/reading_threads.hpp"
#include "caf_gossip/net/links/records.hpp"

namespace caf_gossip::net {

class link final : public letter_stream, public std::enable_shared_from_this<link> {
public:
  /// Takes the socket. Without keys, records travel as they are. Only who `has_called` may write
  /// before it has read something, because the other side still reads frames until then.
  /// `trust` answers `is_trusted`, on any thread; empty = always.
  link(std::shared_ptr<boost::asio::io_context> io, int socket,
       const std::optional<link_keys>& keys, bool has_called,
       const std::shared_ptr<link_budget>& budget, reading_threads* threads = nullptr,
       std::function<bool()> trust = {});

  /// Begins to read.
  void start(std::shared_ptr<letter_reader> reader);

  expected<bool> send(wire::letter what, std::vector<char>& content) override;
  void flush() override;
  void later(std::function<void()> what) override;
  void close(const std::string& why) override;
  [[nodiscard]] bool is_trusted() const override { return !trust_ || trust_(); }

private:
  using guard = std::unique_lock<std::mutex>;

  void write(guard& lock);
  void wait_for_room();
  void read();
  void on_readable();
  void end(const std::string& why);

  const std::shared_ptr<boost::asio::io_context> io_;
  boost::asio::posix::stream_descriptor socket_;
  reading_threads* const threads_;
  const std::function<bool()> trust_;

  std::mutex mutex_;
  letter_queue queue_;
  bool is_quiet_;
  /// Some thread writes, or the socket has no room.
  bool is_writing_ = false;
  bool is_woken_ = false;
  std::optional<std::string> why_closed_;
  time_point last_write_{};

  // Of the thread that writes.
  record_writer out_;
  // Of the thread that reads.
  record_reader in_;
  std::shared_ptr<letter_reader> reader_;
};

} // namespace caf_gossip::net
