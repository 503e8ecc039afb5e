/// The core of a node, with its gossiper behind one lock. The gossiper actor takes it, and
/// everybody who reads and writes state directly, from any thread and from the handlers of actors.
///
/// Nobody waits for an actor: the lock is held for one call of the core at a time. The gossiper
/// actor carries out what comes out of the core; a wake-up tells it to. That actor shares its
/// thread with the membership, so a long read takes the lock once for each page: see
/// state_copy.hpp.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/gossiper.hpp"
#include "caf_gossip/views.hpp"

namespace caf_gossip {

class node_core;
struct node_outcome;

/// For timed locks. The thread sanitizer of LLVM 14 does not see a lock that waits by the steady
/// clock.
#ifdef CAF_GOSSIP_THREAD_SANITIZER
using lock_clock = std::chrono::system_clock;
#else
using lock_clock = std::chrono::steady_clock;
#endif

/// Wakes an actor that then looks by itself what there is to do. Thread-safe. However often it is
/// requested, it sends one message until the actor has begun to look.
class wake_up {
public:
  /// `send` only sends a message, and `is_needed` says whether the actor has anything to look at.
  /// Any thread may call them.
  explicit wake_up(std::function<void()> send, std::function<bool()> is_needed = {})
      : send_(std::move(send)), is_needed_(std::move(is_needed)) {}

  [[nodiscard]] bool is_needed() const { return !is_needed_ || is_needed_(); }

  void request() {
    if (is_needed() && !is_requested_.exchange(true))
      send_();
  }

  /// The actor calls this before it looks, so that it misses nothing.
  void reset() { is_requested_ = false; }

private:
  std::function<void()> send_;
  std::function<bool()> is_needed_;
  std::atomic<bool> is_requested_{false};
};

class shared_gossiper {
public:
  using time_source = std::function<time_point()>;

  /// `cfg` must be valid; `now` is called from any thread. For `signatures` see node_core.hpp.
  shared_gossiper(const config& cfg, std::uint64_t seed, time_source now,
                  const std::shared_ptr<node_signatures>& signatures = nullptr);
  ~shared_gossiper();

  // -- wiring, before anybody else uses it --------------------------------------------------------

  /// Wakes the actor that carries out the outcomes, and that lets time pass when a deadline has
  /// come closer.
  void on_outcome(std::shared_ptr<wake_up> whom) { on_outcome_ = std::move(whom); }
  /// Adds an actor to wake when the revision has changed, or whether the state is whole.
  void on_change(std::shared_ptr<wake_up> whom) { on_change_.push_back(std::move(whom)); }
  /// Sets the actor to wake after each call, and by `notify_progress`. Calls may run already.
  void on_progress(std::shared_ptr<wake_up> waiter);

  // -- calls of the core --------------------------------------------------------------------------

  /// Returns what `call(core, now)` returns. It runs under the lock, so it does nothing else.
  template <class Call>
  auto with(Call&& call) {
    lock guard{mutex_};
    return run(guard, std::forward<Call>(call));
  }

  /// The same for a call that returns an `expected`. Errors: timeout, when the lock was not to be
  /// had within `limit`; nothing was called then.
  template <class Call>
  auto try_with(Call&& call, milliseconds limit)
      -> std::invoke_result_t<Call, gossiper&, time_point> {
    lock guard{mutex_, lock_clock::now() + limit};
    if (!guard)
      return fail(errc::timeout,
                  "the state store was busy for " + std::to_string(limit.count()) + "ms");
    return run(guard, std::forward<Call>(call));
  }

  /// Returns what `call(core)` returns, which changes nothing.
  template <class Call>
  auto read(Call&& call) const {
    const std::lock_guard guard{mutex_};
    return std::forward<Call>(call)(std::as_const(state_));
  }

  [[nodiscard]] gossiper_status status() const;
  /// Does this node have the state of all members of the moment in which it came, and does its
  /// directory of actors know them?
  [[nodiscard]] bool is_whole() const { return is_whole_; }

  /// What readiness needs besides. They take no lock, so health checks never wait.
  [[nodiscard]] bool is_stopping() const { return is_stopping_; }
  [[nodiscard]] bool has_refusals() const { return has_refusals_; }
  [[nodiscard]] std::uint64_t entries() const { return entries_; }
  [[nodiscard]] std::uint64_t entries_expected() const { return entries_expected_; }

  /// For the gossiper actor alone: calls `call(node, now)` and takes the outcome of its plane.
  node_outcome step(const std::function<void(node_core&, time_point)>& call);

  // -- for the actors of the node -----------------------------------------------------------------

  /// When the core wants time to pass.
  [[nodiscard]] time_point next_deadline() const { return next_deadline_; }

  /// Without the lock, so for `planes::membership` only, on the thread of the gossiper actor.
  [[nodiscard]] node_core& node() { return *node_; }
  /// Lets the gossiper actor tick.
  void wake() {
    if (on_outcome_)
      on_outcome_->request();
  }
  /// For the membership, without the lock: another process has this node's id. Writes fail from now
  /// on, although the core learns of the conflict only in the next step.
  void exclude_writes() { has_pending_exclusion_ = true; }

  // -- for the directory of actors ----------------------------------------------------------------

  /// The directory has everything that this run of the node had received when it was whole.
  void followed(std::uint64_t incarnation);
  /// This node has no directory, so `is_whole` does not wait for `followed`.
  void run_without_follower();

  // -- waiting ------------------------------------------------------------------------------------

  /// Waits until `done`, which is called outside the lock and again after every change that it
  /// could see. Returns whether it was fulfilled within `limit`. Not for the handlers of actors.
  bool wait_until(const std::function<bool()>& done, milliseconds limit) const;
  /// A condition of an `await_` request may have changed outside the core.
  void notify_progress() const {
    if (on_progress_)
      on_progress_->request();
  }
  [[nodiscard]] bool has_waiting_requests() const {
    return on_progress_ && on_progress_->is_needed();
  }

  // -- what it knows ------------------------------------------------------------------------------

  /// The block list for people, sorted by id.
  [[nodiscard]] std::vector<blocked_view> blocks() const;
  [[nodiscard]] time_point now() const { return now_(); }
  [[nodiscard]] const unix_clock& clock() const { return clock_; }

  /// Values of members that were not of the type they were read as.
  [[nodiscard]] std::uint64_t undecodable() const { return undecodable_; }
  void count_undecodable() { ++undecodable_; }

private:
  using lock = std::unique_lock<std::timed_mutex>;

  template <class Call>
  auto run(lock& guard, Call&& call) {
    apply_pending_exclusion();
    if constexpr (std::is_void_v<std::invoke_result_t<Call, gossiper&, time_point>>) {
      std::forward<Call>(call)(state_, now_());
      leave(guard, false);
    } else {
      auto result = std::forward<Call>(call)(state_, now_());
      leave(guard, false);
      return result;
    }
  }

  void apply_pending_exclusion();
  /// Ends a call: unlocks, then wakes the actors that the call concerns. After a step the gossiper
  /// actor looks by itself.
  void leave(lock& guard, bool is_step);

  time_source now_;
  unix_clock clock_;
  mutable std::timed_mutex mutex_;
  mutable std::condition_variable_any called_;
  const std::unique_ptr<node_core> node_;
  /// Part of `node_`.
  gossiper& state_;
  /// Calls so far. What peers have acknowledged changes without a new revision.
  std::uint64_t calls_ = 0;
  /// The revision of the store after the last call, and whether it was whole.
  std::pair<std::uint64_t, bool> stand_;
  /// The run of this node whose state the directory of actors follows.
  /// Empty without a follower.
  std::optional<std::uint64_t> followed_ = 0;
  mutable std::atomic<std::uint64_t> waiting_{0};
  std::atomic<bool> is_whole_{false};
  std::atomic<bool> is_stopping_{false};
  std::atomic<bool> has_refusals_{false};
  std::atomic<bool> has_pending_exclusion_{false};
  std::atomic<std::uint64_t> entries_{0};
  std::atomic<std::uint64_t> entries_expected_{0};
  std::atomic<time_point> next_deadline_{never};
  std::shared_ptr<wake_up> on_outcome_;
  std::vector<std::shared_ptr<wake_up>> on_change_;
  std::shared_ptr<wake_up> on_progress_;
  std::atomic<std::uint64_t> undecodable_{0};
};

} // namespace caf_gossip
