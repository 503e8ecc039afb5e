/// Detects that all workers of CAF's scheduler are stuck in handlers.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <memory>

#include <caf/fwd.hpp>

namespace caf_gossip {

class actor_thread;

/// Each tick schedules a *canary*, a job that does nothing. A canary can wait long in a backlog, so
/// an entity's turn that ends on a worker counts as progress too. Ticks are counted instead of
/// time, so a pause of the whole process does not count. Thread-safe.
class worker_canary : public std::enable_shared_from_this<worker_canary> {
public:
  /// Each canary makes an idle worker poll for a while.
  static constexpr std::chrono::seconds interval{2};
  /// The workers are stuck after this many ticks without progress.
  static constexpr std::size_t idle_ticks_max = 5;
  /// No further canary is scheduled while this many wait.
  static constexpr std::size_t waiting_max = 1024;

  explicit worker_canary(caf::actor_system& sys) : system_(sys) {}

  /// Calls `tick` on that thread after each `interval`, for as long as both live.
  void start(const std::shared_ptr<actor_thread>& thread);
  void tick();
  [[nodiscard]] bool are_workers_stuck() const;

  /// A handler has returned on this thread. It counts if a canary has ever run on this thread.
  static void note_progress();

private:
  class job;

  /// Workers and jobs may outlive the `worker_canary`.
  struct signals {
    std::atomic<bool> has_progress = true;
    std::atomic<std::size_t> waiting = 0;
  };

  static std::shared_ptr<signals>& signals_of_this_worker();
  void arm(const std::weak_ptr<actor_thread>& thread, caf::actor_id alarm);

  caf::actor_system& system_;
  const std::shared_ptr<signals> signals_ = std::make_shared<signals>();
  std::atomic<std::size_t> idle_ticks_ = 0;
};

} // namespace caf_gossip
