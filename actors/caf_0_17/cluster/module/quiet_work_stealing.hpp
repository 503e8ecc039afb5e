/// CAF's work-stealing policy, with idle workers that sleep instead of polling.
///
/// CAF 0.17's idle workers first nap for 50 µs at a time, during which a new job does not wake
/// them, and then wake every 10 ms for ever. Its settings remove these wake-ups only by delaying
/// all stealing. Here one idle worker, the *watcher*, polls for the others, and only while a worker
/// is busy.
///
/// Invariant: if one worker is busy and another is idle, an idle worker is the watcher, or has been
/// woken to become it. No thread holds two locks.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <mutex>

#include <caf/policy/work_stealing.hpp>
#include <caf/resumable.hpp>

namespace caf_gossip {

class quiet_work_stealing : public caf::policy::work_stealing {
public:
  /// With its defaults, CAF's workers together try each queue about half as often.
  static constexpr std::chrono::microseconds watch_interval{250};

  struct coordinator_data : work_stealing::coordinator_data {
    using work_stealing::coordinator_data::coordinator_data;

    std::atomic<std::size_t> idle_workers = 0;
    std::atomic<bool> has_watcher = false;
  };

  template <class Worker>
  caf::resumable* dequeue(Worker* self) {
    if (auto* job = spin(self))
      return job;
    auto& shared = d(self->parent());
    ++shared.idle_workers;
    caf::resumable* job = nullptr;
    while (job == nullptr) {
      if (needs_watcher(self) && !shared.has_watcher.exchange(true)) {
        job = watch(self);
        shared.has_watcher = false;
      } else {
        job = sleep(self);
      }
    }
    if (--shared.idle_workers > 0 && !shared.has_watcher)
      wake_one(self);
    return job;
  }

private:
  template <class Worker>
  static bool is_any_busy(Worker* self) {
    return d(self->parent()).idle_workers < self->parent()->num_workers();
  }

  template <class Worker>
  static bool needs_watcher(Worker* self) {
    return is_any_busy(self) && !d(self->parent()).has_watcher;
  }

  /// CAF's aggressive polling, which takes a few microseconds.
  template <class Worker>
  caf::resumable* spin(Worker* self) {
    const auto& strategy = d(self).strategies.front();
    for (std::size_t attempt = 0; attempt < strategy.attempts; ++attempt) {
      if (auto* job = d(self).queue.take_head())
        return job;
      if (auto* job = attempt % strategy.steal_interval == 0 ? try_steal(self) : nullptr)
        return job;
    }
    return nullptr;
  }

  /// Returns null when all workers are idle.
  template <class Worker>
  static caf::resumable* watch(Worker* self) {
    const auto workers = self->parent()->num_workers();
    while (is_any_busy(self)) {
      for (std::size_t offset = 1; offset < workers; ++offset) {
        auto* victim = self->parent()->worker_by_id((self->id() + offset) % workers);
        if (auto* job = d(victim).queue.take_tail())
          return job;
      }
      if (auto* job = wait(self, [self](auto& signal, auto& lock) {
            signal.wait_for(lock, watch_interval, [self] { return !d(self).queue.empty(); });
          }))
        return job;
    }
    return nullptr;
  }

  template <class Worker>
  static caf::resumable* sleep(Worker* self) {
    return wait(self, [self](auto& signal, auto& lock) {
      signal.wait(lock, [self] { return !d(self).queue.empty() || needs_watcher(self); });
    });
  }

  /// `external_enqueue` notifies a worker that is `sleeping`.
  template <class Worker>
  static caf::resumable* wait(Worker* self, const auto& block) {
    auto& state = d(self).waitdata;
    {
      std::unique_lock lock{state.lock};
      state.sleeping = true;
      block(state.cv, lock);
      state.sleeping = false;
    }
    return d(self).queue.take_head();
  }

  /// An idle worker that is not yet asleep will see that a watcher is needed.
  template <class Worker>
  static void wake_one(Worker* self) {
    for (std::size_t id = 0; id < self->parent()->num_workers(); ++id) {
      auto& state = d(self->parent()->worker_by_id(id)).waitdata;
      std::unique_lock lock{state.lock};
      if (state.sleeping) {
        lock.unlock();
        return state.cv.notify_one();
      }
    }
  }
};

} // namespace caf_gossip
