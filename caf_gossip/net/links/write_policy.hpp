/// Decides whether a connection writes a queued message at once or defers it.
///
/// A write costs as much as ten small messages, so the default is to defer: the sender flushes when
/// its thread has no more work (actors/remoting/delivery/flush_soon.hpp). There are three
/// exceptions:
///
/// * The first message after a quiet period is probably alone.
/// * If this node had to wait for the last batch of messages, the peer is probably waiting now. The
///   first half of the responses leaves early, so that both nodes work at the same time. For a
///   single request, that is its response.
/// * Much data is queued.
///
/// An idle worker flushes at once, even while the sender's turn goes on. So a long run of one-way
/// messages is *bulk*: the sender writes full batches itself, and leaves the rest to the timer.
///
/// It reads no clock and does no I/O.
/// Threads: `on_received` and `on_processed` belong to the reader thread. The other calls need the
/// lock of the connection.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <utility>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::net {

class write_policy {
public:
  enum class action : std::uint8_t {
    write,
    /// The sender must arrange for a flush.
    defer,
    /// The timer must flush.
    defer_to_timer,
    /// A flush is pending already.
    none,
  };

  /// Writing each message that follows such a pause takes at most a tenth of a CPU.
  static constexpr std::chrono::microseconds quiet_period{100};
  /// A shorter pause between two reads is the overhead of the event loop.
  static constexpr std::chrono::microseconds reader_idle_min{20};
  /// An actor that sends more than this in one turn does not keep it all in memory.
  static constexpr std::size_t deferred_bytes_max = std::size_t{256} << 10U;
  /// So many messages without a pause are bulk. They take longer than the timer adds.
  static constexpr std::size_t bulk_run_min = 2048;
  /// Each received message shortens the run by this, so requests and responses are never bulk.
  static constexpr std::size_t bulk_ratio_min = 32;
  /// Two shorter writes in a row end the bulk, because its sender has slowed down or waits.
  static constexpr std::size_t bulk_write_messages = 256;

  /// Does the next `on_queued` look at its `now`?
  [[nodiscard]] bool needs_time() const { return !is_flush_pending_; }

  [[nodiscard]] action on_queued(std::size_t queued_bytes, time_point now) {
    ++queued_messages_;
    if (!is_flush_pending_ && now - last_write_ > quiet_period)
      run_ = 0;
    if (is_bulk()) {
      if (queued_messages_ >= bulk_write_messages || queued_bytes > deferred_bytes_max)
        return action::write;
      return std::exchange(is_flush_pending_, true) ? action::none : action::defer_to_timer;
    }
    const auto early = early_write_at_.load(std::memory_order_relaxed);
    const bool is_due = early == nothing_received
                            ? !is_flush_pending_ && now - last_write_ > quiet_period
                            : queued_messages_ >= early;
    if (is_due || queued_bytes > deferred_bytes_max)
      return action::write;
    return std::exchange(is_flush_pending_, true) ? action::none : action::defer;
  }

  /// All queued messages will be written without a further flush.
  void on_write_started(time_point now) {
    if (queued_messages_ > 0) {
      extend_run(std::exchange(queued_messages_, 0));
      early_write_at_.store(nothing_received, std::memory_order_relaxed);
      last_write_ = now;
    }
    is_flush_pending_ = false;
  }
  void on_write_finished(time_point now) { last_write_ = now; }

  /// May a thread that is writing leave the rest of the queue to the pending flush?
  [[nodiscard]] bool may_leave_queued(std::size_t queued_bytes) const {
    return is_flush_pending_ && queued_bytes <= deferred_bytes_max;
  }

  /// A read that began at `started` has delivered so many messages.
  void on_received(std::size_t messages, time_point started) {
    received_.fetch_add(messages, std::memory_order_relaxed);
    if (messages > 0)
      early_write_at_.store(started - processed_at_.load(std::memory_order_relaxed)
                                    > reader_idle_min
                                ? (messages + 1) / 2
                                : no_early_write,
                            std::memory_order_relaxed);
  }
  /// The reader thread is done with those messages.
  void on_processed(time_point now) { processed_at_.store(now, std::memory_order_relaxed); }

private:
  static constexpr std::size_t nothing_received = 0;
  static constexpr std::size_t no_early_write = std::numeric_limits<std::size_t>::max();

  [[nodiscard]] bool is_bulk() const { return run_ >= bulk_run_min; }

  void extend_run(std::size_t written) {
    const bool is_short = is_bulk() && written < bulk_write_messages;
    run_ = std::exchange(was_short_, is_short) && is_short ? 0 : run_ + written;
    run_ -= std::min(run_, bulk_ratio_min * received_.exchange(0, std::memory_order_relaxed));
    run_ = std::min(run_, bulk_run_min + bulk_write_messages);
  }

  /// Changes only while no flush is pending, or when a write starts.
  std::size_t run_ = 0;
  bool was_short_ = false;
  /// Both since the last write.
  std::atomic<std::size_t> received_{0};
  std::size_t queued_messages_ = 0;
  bool is_flush_pending_ = false;
  time_point last_write_{};
  /// A value of `queued_messages_`, or one of the two constants.
  std::atomic<std::size_t> early_write_at_{nothing_received};
  /// Atomic, because a reader thread that a handler has blocked reports late.
  std::atomic<time_point> processed_at_{time_point{}};
};

} // namespace caf_gossip::net
