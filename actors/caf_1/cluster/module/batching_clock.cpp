#include "actors/caf_1/cluster/module/batching_clock.hpp"

#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include <caf/action.hpp>
#include <caf/actor_clock.hpp>
#include <caf/actor_system.hpp>
#include <caf/detail/actor_system_access.hpp>
#include <caf/disposable.hpp>
#include <caf/thread_owner.hpp>

#include "actors/cluster/time/action_schedule.hpp"
#include "actors/cluster/time/timer_loop.hpp"
#include "seam/clock.hpp"

namespace caf_gossip {

namespace {

/// Thread-safe.
class batching_clock final : public caf::actor_clock {
public:
  explicit batching_clock(caf::actor_system& sys) : system_(sys) {}
  ~batching_clock() override {
    loop_.stop();
    if (thread_.joinable())
      thread_.join();
  }
  batching_clock(const batching_clock&) = delete;
  batching_clock& operator=(const batching_clock&) = delete;

  void start() {
    std::call_once(started_, [this] {
      thread_ = system_.launch_thread("caf.clock", caf::thread_owner::system, [this] { run(); });
    });
  }

  using caf::actor_clock::schedule;
  caf::disposable schedule(time_point due, caf::action action) override {
    start();
    loop_.push({due, action}, due);
    return std::move(action).as_disposable();
  }

private:
  using timer = std::pair<time_point, caf::action>;

  void run() {
    action_schedule<caf::action> actions;
    loop_.run([&](std::vector<timer>& added, time_point current) {
      for (auto& [due, action] : added)
        actions.add(due, std::move(action));
      return actions.advance(current);
    });
  }

  caf::actor_system& system_;
  timer_loop<timer> loop_;
  std::once_flag started_;
  std::thread thread_;
};

} // namespace

void install_batching_clock(caf::actor_system& sys) {
  caf::detail::actor_system_access{sys}.clock(std::make_unique<batching_clock>(sys));
}

void start_batching_clock(caf::actor_system& sys) {
  if (compat::has_batching_clock(sys))
    static_cast<batching_clock&>(sys.clock()).start();
}

bool compat::has_batching_clock(caf::actor_system& sys) {
  return dynamic_cast<batching_clock*>(&sys.clock()) != nullptr;
}

} // namespace caf_gossip
