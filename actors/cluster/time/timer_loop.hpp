/// Passes timer events to the thread of a clock in batches. CAF's clocks wake their thread for each
/// event (docs/internals/decisions/0060-timers-in-batches.md).
#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

/// Thread-safe. `mutex_` is a leaf: no event is handled or destroyed under it.
///
/// Invariant: `wake_at_` is not later than the deadline of any pending event.
template <class Event>
class timer_loop {
public:
  /// So many events wake the thread before their deadlines.
  static constexpr std::size_t batch_size = 2048;
  /// Beyond this, `push` waits for the thread. CAF's clocks do that at 64.
  static constexpr std::size_t pending_max = 64 * batch_size;

  /// The event is handled at `deadline` or earlier, or dropped after `stop`.
  void push(Event event, time_point deadline) {
    std::unique_lock guard{mutex_};
    has_capacity_.wait(guard, [this] {
      return pending_.size() < pending_max || is_stopped_ || runner_ == std::this_thread::get_id();
    });
    if (is_stopped_)
      return;
    pending_.push_back(std::move(event));
    if (pending_.size() == batch_size)
      deadline = time_point::min();
    if (deadline >= wake_at_)
      return;
    wake_at_ = deadline;
    guard.unlock();
    has_work_.notify_one();
  }

  /// Until `stop`, calls `advance(events, now)`, which returns when it has to be called again.
  template <class Advance>
  void run(const Advance& advance) {
    std::vector<Event> events;
    std::unique_lock guard{mutex_};
    runner_ = std::this_thread::get_id();
    while (!is_stopped_) {
      const auto current = std::chrono::steady_clock::now();
      if (current < wake_at_) {
        has_work_.wait_until(guard, time_point{wake_at_});
        continue;
      }
      events.swap(pending_);
      wake_at_ = never;
      guard.unlock();
      has_capacity_.notify_all();
      const time_point next = advance(events, current);
      events.clear();
      guard.lock();
      wake_at_ = std::min(wake_at_, next);
    }
    events.swap(pending_);
  }

  void stop() {
    const std::lock_guard guard{mutex_};
    is_stopped_ = true;
    has_work_.notify_one();
    has_capacity_.notify_all();
  }

private:
  std::mutex mutex_;
  std::condition_variable has_work_;
  std::condition_variable has_capacity_;
  std::vector<Event> pending_;
  time_point wake_at_ = never;
  std::thread::id runner_;
  bool is_stopped_ = false;
};

} // namespace caf_gossip
