/// The threads of a service's function. They are not CAF's, so a function that hangs cannot keep
/// its actor system from terminating.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <thread>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::detail {

/// Thread-safe. Its user submits at most `threads_max` unfinished jobs, and must call `close`.
/// Invariant: after `close`, no thread begins, finishes or destroys a job.
class blocking_pool : public std::enable_shared_from_this<blocking_pool> {
public:
  /// Neither may throw.
  struct job {
    /// May block for ever, and must not need the actor system.
    std::function<void()> run;
    std::function<void()> finish;
  };

  explicit blocking_pool(std::size_t threads_max) : threads_max_(threads_max) {}

  /// Errors: already_stopped, and limit_reached if no thread can start.
  [[nodiscard]] expected<void> submit(job added);
  /// Returns how many jobs still run. They keep their threads until the process exits.
  std::size_t close();

private:
  struct worker {
    std::thread thread;
    bool is_running = false;
  };

  void work(worker& self);

  const std::size_t threads_max_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<job> queued_;
  std::list<worker> workers_;
  std::size_t running_ = 0;
  bool is_closed_ = false;
};

} // namespace caf_gossip::detail
