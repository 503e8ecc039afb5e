/// The consensus checks of a node: what their owners and the consensus actor share.
///
/// Owners add, remove and wait from any thread, without a message and without ever running code of
/// a check; the consensus actor takes over what was added and enters what it has found.
#pragma once

#include <any>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "actors/cluster/state/shared_gossiper.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/state/consensus/consensus.hpp"
#include "caf_gossip/views.hpp"

namespace caf_gossip {

/// Thread-safe. Outlives the actor and its system when handles do; it is empty then.
class consensus_registry {
public:
  /// Told of every change: the value agreed upon, or an empty one when agreement is lost.
  using callback = std::function<void(const std::any&)>;
  /// nullptr without agreement.
  using value_ptr = std::shared_ptr<const std::any>;

  explicit consensus_registry(std::shared_ptr<const shared_gossiper> state)
      : state_(std::move(state)) {}

  // -- for everybody ------------------------------------------------------------------------------

  /// Returns the id of the new check, which is unique in this process and never 0. Errors: those of
  /// `consensus_checks::add`; already_stopped when the actor system ends. Nothing has changed then.
  expected<std::uint64_t> add(consensus_check check, callback tell = {});

  /// Nothing is called for it any more, but does not wait for what is being called at this moment.
  /// An unknown id changes nothing.
  void remove(std::uint64_t id);

  [[nodiscard]] value_ptr value(std::uint64_t id) const;

  /// Waits for agreement. Returns nullptr after `limit`, and at once for an unknown or removed id
  /// and when the gossiper has stopped.
  [[nodiscard]] value_ptr wait(std::uint64_t id, milliseconds limit) const;

  [[nodiscard]] consensus_stats stats() const;

  // -- for the consensus actor --------------------------------------------------------------------

  /// Wakes the actor when there is something to take over. Call it before anybody else uses the
  /// registry.
  void on_change(std::shared_ptr<wake_up> whom) { wake_up_ = std::move(whom); }
  /// Are there checks, or is one to be removed?
  [[nodiscard]] bool has_any() const { return has_any_; }

  struct changes {
    std::map<std::uint64_t, consensus_check> added;
    /// None of them is in `added`.
    std::vector<std::uint64_t> removed;
  };

  /// Returns what has changed since the last time.
  changes take();

  /// The changes of one check that wait for its callback.
  static constexpr std::size_t notifications_max = 1024;

  struct notification {
    std::shared_ptr<const callback> tell;
    value_ptr value;
  };

  struct delivery {
    /// The caller delivers it, even if the check ends first, and then each `next_notification`.
    std::optional<notification> first{};
    /// The callback has begun to miss changes; it still gets the last one.
    bool has_overflowed = false;
  };

  /// Enters what a check comes to now. The change is queued if its callback is still running.
  [[nodiscard]] delivery set(std::uint64_t id, value_ptr now);

  [[nodiscard]] std::optional<notification> next_notification(std::uint64_t id);

  /// Lets those who wait see that the gossiper has stopped.
  void wake();

  /// Removes all checks; nothing is accepted and nobody is woken from now on.
  void close();

private:
  struct item {
    std::shared_ptr<const callback> tell;
    value_ptr value;
    std::deque<value_ptr> undelivered;
    bool is_delivering = false;
    bool has_overflowed = false;
  };

  expected<std::uint64_t> refuse(errc code, std::string text);

  std::shared_ptr<const shared_gossiper> state_;
  std::shared_ptr<wake_up> wake_up_;
  mutable std::mutex mutex_;
  mutable std::condition_variable changed_;
  std::map<std::uint64_t, item> items_;
  changes pending_;
  std::atomic<bool> has_any_ = false;
  std::uint64_t refused_ = 0;
  mutable std::uint64_t waiting_ = 0;
  bool is_closed_ = false;
};

} // namespace caf_gossip
