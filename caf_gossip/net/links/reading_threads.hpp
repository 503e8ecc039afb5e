/// Runs an io_context on one thread at a time, also while a handler takes long.
///
/// The thread that has read a message lets its receiver run at once, because to wake another thread
/// would take longer than most answers. But such an actor may compute, or wait for an answer that
/// this thread would have to read. So a second thread looks every few milliseconds while there is
/// traffic, and takes over then. It gives away what waits behind that actor, and all further work
/// until the first thread is back.
#pragma once

#include <utility>

#include <boost/asio/io_context.hpp>

#include <algorithm>
#include <array>
#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <thread>

#include "caf_gossip/net/letter_stream.hpp"

namespace caf_gossip::net {

/// Says when a thread looks for its next work for a moment before it sleeps. To wake up costs as
/// much as a whole request, but to look in vain takes the processor from others.
class wakefulness {
public:
  [[nodiscard]] bool shall_stay_awake() {
    return std::exchange(sleeps_, std::max(sleeps_ - 1, 0)) == 0;
  }
  void was_worth_it() { doubt_ = doubt_ * 7 / 8; }
  void was_in_vain() { sleeps_ = doubt_ = std::min(2 * doubt_ + 1, sleeps_max); }

private:
  static constexpr int sleeps_max = 255;
  int doubt_ = 0;
  /// Until it tries again.
  int sleeps_ = 0;
};

class reading_threads {
public:
  /// Without `runs_work` there is a single thread, and `do_long` gives everything away.
  explicit reading_threads(boost::asio::io_context& io, bool runs_work = true)
      : io_(io), runs_work_(runs_work) {}
  ~reading_threads() { join(); }
  reading_threads(const reading_threads&) = delete;
  reading_threads& operator=(const reading_threads&) = delete;

  void start(const thread_wrapper& wrap = {});
  /// Waits until the io_context has no more work.
  void join();

  /// Called in a handler: does what may take long.
  void do_long(letter_work& what);

private:
  void run(std::size_t me);
  void watch(std::size_t me, std::unique_lock<std::mutex>& lock);

  boost::asio::io_context& io_;
  const bool runs_work_;
  std::array<std::thread, 2> threads_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::atomic<std::size_t> leader_{0};
  bool is_over_ = false;
  /// The other thread does not look any more, because there was no traffic.
  std::atomic<bool> is_asleep_{false};
  std::atomic<std::uint64_t> tasks_{0};
  /// The number of the task that the leader has begun; 0 = none.
  std::atomic<std::uint64_t> current_{0};
  letter_work* work_ = nullptr;
  /// The other thread is still in a task, so nobody could take over.
  std::atomic<bool> is_alone_{false};
};

} // namespace caf_gossip::net
