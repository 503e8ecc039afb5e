/// What a node counts and reports about its remote messages.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

namespace caf_gossip {

/// The sums over all peers, including those that are gone.
struct link_counters {
  std::atomic<std::uint64_t> opened{0};
  std::atomic<std::uint64_t> lost{0};
  std::atomic<std::uint64_t> messages_failed{0};
  std::atomic<std::uint64_t> requests_failed{0};
  /// Received messages that could not be delivered.
  std::atomic<std::uint64_t> messages_refused{0};
  std::atomic<std::uint64_t> clients_refused{0};
  std::atomic<std::uint64_t> messages_sent{0};
  std::atomic<std::uint64_t> messages_received{0};
  /// The responses among `messages_sent`.
  std::atomic<std::uint64_t> responses_sent{0};
  std::atomic<std::uint64_t> dials_deferred{0};
  std::atomic<std::uint64_t> relay_searches_deferred{0};
  /// See `tracing_metrics`.
  std::atomic<std::uint64_t> contexts_dropped{0};
};

/// The share of one peer, for as long as that peer is a member or a connected client. Messages are
/// those between actors, without signals. Bytes are their serialized content.
struct peer_counters {
  std::atomic<std::uint64_t> messages_sent{0};
  std::atomic<std::uint64_t> bytes_sent{0};
  std::atomic<std::uint64_t> messages_received{0};
  std::atomic<std::uint64_t> bytes_received{0};
  std::atomic<std::uint64_t> messages_failed{0};
  std::atomic<std::uint64_t> requests_failed{0};
  std::atomic<std::uint64_t> messages_refused{0};
  std::atomic<std::uint64_t> connections_lost{0};
};

/// Adds up lost one-way messages until they are reported. Thread-safe; its mutex is a leaf.
class lost_messages {
public:
  /// Before the first message. After a call of `wake`, the reporter has to call `take` until that
  /// returns nothing.
  void on_first(std::function<void()> wake) { wake_ = std::move(wake); }

  void add(std::string reason, std::uint64_t count = 1) {
    std::unique_lock guard{mutex_};
    unreported_ += count;
    last_reason_ = std::move(reason);
    const bool is_first = !std::exchange(is_watched_, true);
    guard.unlock();
    if (is_first)
      wake_();
  }

  /// Says how many were lost since the last call, and why the last one was.
  [[nodiscard]] std::optional<std::string> take() {
    const std::lock_guard guard{mutex_};
    const auto count = std::exchange(unreported_, 0);
    is_watched_ = count > 0;
    if (count == 0)
      return std::nullopt;
    return (count == 1 ? "a message was" : std::to_string(count) + " messages were")
           + " lost: " + last_reason_;
  }

private:
  std::function<void()> wake_ = [] {};
  std::mutex mutex_;
  std::uint64_t unreported_ = 0;
  std::string last_reason_;
  bool is_watched_ = false;
};

} // namespace caf_gossip
