#include "actors/remoting/delivery/inline_dispatcher.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <cstddef>
#include <map>
#include <mutex>
#include <typeinfo>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/resumable.hpp>

#include "actors/cluster/threads/actor_thread.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip {

namespace {

/// A `dynamic_cast` that fails compares the names of all base classes, so each thread remembers the
/// last such type.
const has_fallback_thread* with_fallback_thread(const caf::resumable& job) {
  thread_local const std::type_info* last_without = nullptr;
  if (&typeid(job) == last_without)
    return nullptr;
  const auto* const actor = dynamic_cast<const has_fallback_thread*>(&job);
  if (actor == nullptr)
    last_without = &typeid(job);
  return actor;
}

void schedule_off_reader(caf::actor_system& sys, caf::resumable* job) {
  const auto* const actor = with_fallback_thread(*job);
  if (auto* const thread = actor != nullptr ? actor->fallback_thread() : nullptr)
    compat::run_later(*thread->entrance(), job);
  else
    compat::schedule(sys, job);
}

} // namespace

/// The ready actors of one read, and the connections that they have left unflushed.
///
/// States: open -> closed. A closed batch holds nothing, and passes new jobs to the scheduler.
/// Threads: the reader thread. If a handler blocks it, the standby thread calls `give_away`.
/// Lock order: `mutex_`, then a job queue. Handlers and flushes run without the lock.
class inline_batch final : public net::letter_work {
public:
  inline_batch(caf::actor_system& sys, std::size_t workers, std::size_t max_throughput)
      : system_(sys), workers_(workers), max_throughput_(max_throughput) {}
  ~inline_batch() override { close(); }
  inline_batch(const inline_batch&) = delete;
  inline_batch& operator=(const inline_batch&) = delete;

  [[nodiscard]] caf::actor_system& system() const { return system_; }

  /// Before `run`, when no other thread knows the batch.
  void collect(caf::resumable* job) { jobs_.push_back(job); }

  void add(caf::resumable* job) {
    const std::lock_guard guard{mutex_};
    if (is_closed_)
      schedule_off_reader(system_, job);
    else
      jobs_.push_back(job);
  }

  [[nodiscard]] bool add_flush(const std::shared_ptr<net::letter_stream>& stream) {
    const std::lock_guard guard{mutex_};
    if (!is_closed_)
      unflushed_.push_back(stream);
    return !is_closed_;
  }

  void run() override;
  void give_away() override { close(); }

private:
  /// Returns the next job or nullptr, and how many are behind it.
  std::pair<caf::resumable*, std::size_t> take() {
    const std::lock_guard guard{mutex_};
    auto* const job = started_ < jobs_.size() ? jobs_[started_++] : nullptr;
    return {job, jobs_.size() - started_};
  }

  void close();

  caf::actor_system& system_;
  const std::size_t workers_;
  const std::size_t max_throughput_;
  std::mutex mutex_;
  std::vector<caf::resumable*> jobs_;
  std::size_t started_ = 0;
  std::vector<std::shared_ptr<net::letter_stream>> unflushed_;
  bool is_closed_ = false;
};

namespace {

/// A batch starts no actor after this time, because other connections wait for the thread.
constexpr std::chrono::microseconds batch_time_max{3000};
/// Actors that are ready together could run in parallel. They stay on this thread while those
/// before them have taken less than a base time and a share for each.
constexpr std::chrono::microseconds serial_time_base{500};
constexpr std::chrono::microseconds serial_time_per_actor{25};

thread_local inline_batch* running_batch = nullptr;

/// The execution unit of actors that run on a reader thread.
class inline_unit final : public compat::custom_unit {
public:
  explicit inline_unit(caf::actor_system* sys) : compat::custom_unit(sys) {}

  void exec_later(caf::resumable* job) override {
    if (running_batch != nullptr && &running_batch->system() == &system())
      running_batch->add(job);
    else
      schedule_off_reader(system(), job);
  }

  /// An actor keeps the unit of its last turn. CAF uses that unit on any thread, for a promise or
  /// in `on_exit`, even after the module has stopped. So units are stateless and never destroyed.
  static inline_unit& of(caf::actor_system& sys) {
    thread_local inline_unit* cached = nullptr;
    if (cached == nullptr || &cached->system() != &sys) {
      static std::mutex mutex;
      static auto* const units = new std::map<caf::actor_system*, inline_unit>;
      const std::lock_guard guard{mutex};
      cached = &units->try_emplace(&sys, &sys).first->second;
    }
    return *cached;
  }
};

} // namespace

void inline_batch::run() {
  assert(running_batch == nullptr);
  if (workers_ <= 1) // The application may rely on one handler at a time.
    return close();
  auto& unit = inline_unit::of(system_);
  const auto messages_max = std::min(messages_per_turn_max, max_throughput_);
  auto now = std::chrono::steady_clock::now();
  const auto end = now + batch_time_max;
  auto serial_end = end;
  std::size_t siblings = 0; // that became ready together with the last actor, and still wait
  running_batch = this;
  for (auto next = take(); next.first != nullptr; next = take()) {
    if (siblings-- == 0) {
      siblings = next.second;
      serial_end = now + serial_time_base;
    }
    if (now >= std::min(end, serial_end)) {
      schedule_off_reader(system_, next.first);
      continue;
    }
    serial_end += serial_time_per_actor;
    if (run_for_a_while(*next.first, unit, messages_max))
      add(next.first);
    now = std::chrono::steady_clock::now();
  }
  running_batch = nullptr;
  close();
}

void inline_batch::close() {
  std::unique_lock guard{mutex_};
  is_closed_ = true;
  while (started_ < jobs_.size())
    schedule_off_reader(system_, jobs_[started_++]);
  const auto unflushed = std::exchange(unflushed_, {});
  guard.unlock();
  for (const auto& stream : unflushed)
    stream->flush();
}

inline_dispatcher::inline_dispatcher(caf::actor_system* sys)
    : compat::custom_unit(sys),
      workers_(compat::worker_count(*sys)),
      max_throughput_(compat::max_throughput(*sys)) {}

inline_dispatcher::~inline_dispatcher() = default;

inline_batch& inline_dispatcher::batch() {
  if (!batch_)
    batch_ = std::make_unique<inline_batch>(system(), workers_, max_throughput_);
  return *batch_;
}

void inline_dispatcher::exec_later(caf::resumable* job) {
  batch().collect(job);
}

std::unique_ptr<net::letter_work> inline_dispatcher::take() {
  return std::move(batch_);
}

bool inline_dispatcher::is_inline(const detail::execution_unit* ctx) {
  return ctx != nullptr
         && (typeid(*ctx) == typeid(inline_dispatcher) || typeid(*ctx) == typeid(inline_unit));
}

bool inline_dispatcher::flush_after_batch(const std::shared_ptr<net::letter_stream>& stream,
                                          detail::execution_unit* ctx) {
  if (running_batch != nullptr)
    return running_batch->add_flush(stream);
  auto* const collecting = dynamic_cast<inline_dispatcher*>(ctx);
  return collecting != nullptr && collecting->batch().add_flush(stream);
}

} // namespace caf_gossip
