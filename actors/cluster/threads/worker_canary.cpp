#include "actors/cluster/threads/worker_canary.hpp"

#include <utility>

#include <caf/actor_system.hpp>
#include <caf/make_counted.hpp>

#include "actors/cluster/threads/actor_thread.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip {

class worker_canary::job final : public compat::job {
public:
  explicit job(std::shared_ptr<signals> target) : signals_(std::move(target)) {}

  resume_result resume(detail::execution_unit*, std::size_t) override {
    signals_of_this_worker() = signals_;
    --signals_->waiting;
    note_progress();
    return awaiting_message;
  }

private:
  const std::shared_ptr<signals> signals_;
};

std::shared_ptr<worker_canary::signals>& worker_canary::signals_of_this_worker() {
  thread_local std::shared_ptr<signals> current;
  return current;
}

void worker_canary::note_progress() {
  // Reading first keeps the cache line shared among the workers.
  if (const auto& current = signals_of_this_worker();
      current && !current->has_progress.load(std::memory_order_relaxed))
    current->has_progress = true;
}

void worker_canary::start(const std::shared_ptr<actor_thread>& thread) {
  // As far as possible, each worker meets a canary before the first backlog.
  for (auto count = compat::worker_count(system_); count > 0; --count) {
    signals_->has_progress = true;
    tick();
  }
  arm(thread, system_.next_actor_id());
}

void worker_canary::arm(const std::weak_ptr<actor_thread>& thread, caf::actor_id alarm) {
  if (const auto running = thread.lock())
    running->set_alarm(alarm, std::chrono::steady_clock::now() + interval,
                       [weak = weak_from_this(), thread, alarm] {
                         if (const auto self = weak.lock()) {
                           self->tick();
                           self->arm(thread, alarm);
                         }
                       });
}

void worker_canary::tick() {
  if (signals_->has_progress) {
    idle_ticks_ = 0;
    signals_->has_progress = false;
  } else {
    ++idle_ticks_;
  }
  if (signals_->waiting >= waiting_max)
    return;
  ++signals_->waiting;
  compat::schedule(system_, caf::make_counted<job>(signals_).release());
}

bool worker_canary::are_workers_stuck() const {
  return !signals_->has_progress && idle_ticks_ >= idle_ticks_max;
}

} // namespace caf_gossip
