#include "actors/entities/services/blocking_pool.hpp"

#include <utility>

#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip::detail {

expected<void> blocking_pool::submit(job added) {
  const std::lock_guard guard{mutex_};
  if (is_closed_)
    return fail(errc::already_stopped, "this node is terminating");
  if (running_ + queued_.size() >= workers_.size() && workers_.size() < threads_max_) {
    auto& started = workers_.emplace_back();
    if (const auto thrown = thrown_by([&] {
          started.thread =
              std::thread{[pool = shared_from_this(), &started] { pool->work(started); }};
        })) {
      workers_.pop_back();
      return fail(errc::limit_reached, "cannot start a thread: " + *thrown);
    }
  }
  queued_.push_back(std::move(added));
  changed_.notify_one();
  return {};
}

void blocking_pool::work(worker& self) {
  for (std::unique_lock guard{mutex_};; guard.lock()) {
    changed_.wait(guard, [this] { return is_closed_ || !queued_.empty(); });
    if (is_closed_)
      return;
    const auto taken = std::move(queued_.front());
    queued_.pop_front();
    self.is_running = true;
    ++running_;
    guard.unlock();
    taken.run();
    guard.lock();
    // After `close` it waits for ever, because the job's destructor may need the actor system.
    changed_.wait(guard, [this] { return !is_closed_; });
    self.is_running = false;
    --running_;
    guard.unlock();
    taken.finish();
  }
}

std::size_t blocking_pool::close() {
  std::unique_lock guard{mutex_};
  if (std::exchange(is_closed_, true))
    return 0;
  const auto dropped = std::exchange(queued_, {});
  guard.unlock(); // The workers and their flags no longer change.
  changed_.notify_all();
  for (auto& [thread, is_running] : workers_)
    is_running ? thread.detach() : thread.join();
  return running_;
}

} // namespace caf_gossip::detail
