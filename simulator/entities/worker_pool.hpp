/// The workers of a simulated host. Jobs get a worker in the order of their arrival.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <utility>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip::test {

class worker_pool {
public:
  static constexpr std::size_t workers = 2;

  struct job {
    /// Runs when the job gets a worker, and returns how long the job keeps the worker.
    std::function<duration()> begin;
    std::function<void()> end{};
  };
  /// Calls a function after a delay, unless the pool is gone by then.
  using timer = std::function<void(duration, std::function<void()>)>;

  explicit worker_pool(timer later) : later_(std::move(later)) {}

  void submit(job next) {
    queue_.push_back(std::move(next));
    dispatch();
  }

  /// For the `end` of a job, which passes its worker on to `next`.
  void continue_with(job next) { queue_.push_front(std::move(next)); }

private:
  void dispatch() {
    while (busy_ < workers && !queue_.empty()) {
      auto next = std::move(queue_.front());
      queue_.pop_front();
      ++busy_;
      later_(next.begin(), [this, end = std::move(next.end)] {
        --busy_;
        if (end)
          end();
        dispatch();
      });
    }
  }

  timer later_;
  std::deque<job> queue_;
  std::size_t busy_ = 0;
};

} // namespace caf_gossip::test
