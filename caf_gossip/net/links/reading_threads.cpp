#include "caf_gossip/net/links/reading_threads.hpp"

#include <chrono>

namespace caf_gossip::net {

namespace {

/// With a shorter one, a reader that has only lost its CPU for a time slice would seem blocked.
constexpr std::chrono::milliseconds look_interval{3};
/// So many looks without any traffic are the last ones.
constexpr int quiet_looks_max = 20;

/// Runs the next handler. Returns false if there will be none.
bool run_next(boost::asio::io_context& io, wakefulness& habit) {
  constexpr std::chrono::microseconds awake_for{50};
  if (habit.shall_stay_awake()) {
    const auto end = std::chrono::steady_clock::now() + awake_for;
    if (io.poll_one() > 0)
      return true;
    while (std::chrono::steady_clock::now() < end)
      if (io.poll_one() > 0) {
        habit.was_worth_it();
        return true;
      }
    habit.was_in_vain();
  }
  return io.run_one() > 0;
}

} // namespace

void reading_threads::join() {
  for (auto& each : threads_)
    if (each.joinable())
      each.join();
}

void reading_threads::start(const thread_wrapper& wrap) {
  for (std::size_t i = 0; i < (runs_work_ ? threads_.size() : 1); ++i)
    if (!threads_[i].joinable())
      threads_[i] = std::thread{[this, i, wrap] {
        if (wrap)
          wrap([this, i] { run(i); });
        else
          run(i);
      }};
}

void reading_threads::do_long(letter_work& what) {
  if (is_alone_ || !runs_work_)
    return what.give_away();
  auto task = ++tasks_;
  work_ = &what;
  current_ = task;
  if (is_asleep_) {
    const std::lock_guard lock{mutex_};
    is_asleep_ = false;
    changed_.notify_all();
  }
  what.run();
  // If the other thread takes over, it leads when it lets go of the lock.
  if (!current_.compare_exchange_strong(task, 0)) {
    const std::lock_guard lock{mutex_};
    is_alone_ = false;
  }
}

void reading_threads::run(std::size_t me) {
  std::unique_lock lock{mutex_};
  while (!is_over_) {
    if (leader_ != me) {
      watch(me, lock);
      continue;
    }
    lock.unlock();
    wakefulness habit;
    while (leader_ == me && run_next(io_, habit)) {
    }
    lock.lock();
    if (leader_ == me && io_.stopped()) {
      is_over_ = true;
      changed_.notify_all();
    }
  }
}

void reading_threads::watch(std::size_t me, std::unique_lock<std::mutex>& lock) {
  std::uint64_t seen = tasks_;
  for (int quiet = 0; !is_over_ && leader_ != me;) {
    if (quiet >= quiet_looks_max) {
      is_asleep_ = true;
      // A task that has begun since the last look has found nobody to wake.
      changed_.wait(lock, [&] { return !is_asleep_ || is_over_ || current_ != 0; });
      is_asleep_ = false;
      quiet = 0;
    }
    std::uint64_t task = current_;
    changed_.wait_for(lock, look_interval, [&] { return is_over_; });
    if (task != 0 && current_.compare_exchange_strong(task, 0)) {
      work_->give_away();
      is_alone_ = true;
      leader_ = me;
    }
    quiet = tasks_ == seen && current_ == 0 ? quiet + 1 : 0;
    seen = tasks_;
  }
}

} // namespace caf_gossip::net
