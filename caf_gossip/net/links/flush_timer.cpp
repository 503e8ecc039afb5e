#include "caf_gossip/net/links/flush_timer.hpp"

#include <cassert>
#include <utility>

namespace caf_gossip::net {

flush_timer::flush_timer() : thread_([this] { run(); }) {}

void flush_timer::schedule(std::function<void()> flush) {
  const std::lock_guard guard{mutex_};
  if (is_stopped_)
    return;
  scheduled_.push_back(std::move(flush));
  if (std::exchange(is_asleep_, false))
    changed_.notify_one();
}

void flush_timer::stop() {
  assert(std::this_thread::get_id() != thread_.get_id());
  {
    const std::lock_guard guard{mutex_};
    is_stopped_ = true;
  }
  changed_.notify_one();
  if (thread_.joinable())
    thread_.join();
}

void flush_timer::run() {
  std::vector<std::function<void()>> due;
  std::unique_lock guard{mutex_};
  while (!changed_.wait_for(guard, period, [this] { return is_stopped_; })) {
    // Under load each tick finds work, so that no sender has to wake this thread.
    if (scheduled_.empty()) {
      is_asleep_ = true;
      changed_.wait(guard, [this] { return !is_asleep_ || is_stopped_; });
      continue;
    }
    due.swap(scheduled_);
    guard.unlock();
    for (const auto& flush : due)
      flush();
    due.clear();
    guard.lock();
  }
}

} // namespace caf_gossip::net
