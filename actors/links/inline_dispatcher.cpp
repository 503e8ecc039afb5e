#include "actors/links/inline_dispatcher.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <map>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/resumable.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include "actors/actor_thread.hpp"

namespace caf_gossip {

namespace {

/// Actors that have got messages. They run in the reading thread for a moment, and then in those of
/// CAF. Most answers take less time than to wake another thread.
class woken_actors final : public net::letter_work {
public:
  explicit woken_actors(caf::actor_system& sys) : system_(sys) {}
  ~woken_actors() override { give_away(); }

  void add(caf::resumable* job) {
    const std::lock_guard guard{mutex_};
    if (is_given_away_)
      system_.scheduler().enqueue(job);
    else
      jobs_.push_back(job);
  }

  void run() override;

  void give_away() override {
    const std::lock_guard guard{mutex_};
    is_given_away_ = true;
    while (begun_ < jobs_.size())
      system_.scheduler().enqueue(jobs_[begun_++]);
  }

private:
  /// Returns the next one, and how many wait behind it.
  std::pair<caf::resumable*, std::size_t> take() {
    const std::lock_guard guard{mutex_};
    auto* const job = begun_ < jobs_.size() ? jobs_[begun_++] : nullptr;
    return {job, jobs_.size() - begun_};
  }

  caf::actor_system& system_;
  std::mutex mutex_;
  std::vector<caf::resumable*> jobs_;
  std::size_t begun_ = 0;
  bool is_given_away_ = false;
};

/// What actors run with in a reading thread. An actor remembers it after its turn, and CAF uses it
/// for a promise that is delivered later, in whichever thread.
class reader_unit final : public caf::execution_unit {
public:
  using caf::execution_unit::execution_unit;

  void exec_later(caf::resumable* job) override {
    if (std::this_thread::get_id() == thread_ && next_ != nullptr)
      next_->add(job);
    else
      system().scheduler().enqueue(job);
  }

  /// `next` gets those that the actor wakes, and the actor if it has more to do.
  static void run(caf::actor_system& sys, caf::resumable* job, woken_actors& next) {
    thread_local std::map<caf::actor_system*, reader_unit> units; // Tests have several systems.
    auto& own = units.try_emplace(&sys, &sys).first->second;
    own.next_ = &next;
    if (run_for_a_while(*job, own))
      next.add(job);
    own.next_ = nullptr;
  }

private:
  const std::thread::id thread_ = std::this_thread::get_id();
  woken_actors* next_ = nullptr;
};

void woken_actors::run() {
  constexpr std::chrono::microseconds moment{500};
  constexpr std::chrono::microseconds behind_others{100}; // They could run side by side.
  if (system_.scheduler().num_workers() <= 1)             // Then actors run one by one.
    return give_away();
  const auto end = std::chrono::steady_clock::now() + moment;
  auto last_start = end;
  std::size_t peers = 0; // that were woken together with the last one, and still wait
  for (auto next = take(); next.first != nullptr; next = take()) {
    const auto now = std::chrono::steady_clock::now();
    if (peers-- == 0) {
      peers = next.second;
      last_start = std::min(end, now + behind_others);
    }
    if (now < last_start)
      reader_unit::run(system_, next.first, *this);
    else
      system_.scheduler().enqueue(next.first);
  }
}

} // namespace

void inline_dispatcher::exec_later(caf::resumable* job) {
  if (!ready_)
    ready_ = std::make_unique<woken_actors>(system());
  static_cast<woken_actors&>(*ready_).add(job);
}

std::unique_ptr<net::letter_work> inline_dispatcher::take() {
  return std::move(ready_);
}

} // namespace caf_gossip
