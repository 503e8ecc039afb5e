/// Flushes deferred messages within a millisecond, whatever their senders are doing.
///
/// A sender flushes when its thread has no more work, which may be never: its handler may block, or
/// all workers may be busy. So the timer has a thread of its own, which runs no application code.
/// That thread sleeps while nothing is deferred.
///
/// Threads: any thread may call `schedule`. Lock order: a connection, then this timer. Callbacks
/// run without the timer's lock.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace caf_gossip::net {

class flush_timer {
public:
  static constexpr std::chrono::microseconds period{900};

  flush_timer();
  ~flush_timer() { stop(); }
  flush_timer(const flush_timer&) = delete;
  flush_timer& operator=(const flush_timer&) = delete;

  /// Calls `flush` at the next tick. A connection has at most one callback scheduled.
  void schedule(std::function<void()> flush);
  /// Joins the thread. No callback runs afterwards.
  void stop();

private:
  void run();

  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<std::function<void()>> scheduled_;
  bool is_asleep_ = false;
  bool is_stopped_ = false;
  std::thread thread_;
};

} // namespace caf_gossip::net
