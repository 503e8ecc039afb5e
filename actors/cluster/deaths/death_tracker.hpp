/// This node's list of deaths, kept in step with its events and with the shared state.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "actors/cluster/membership/shared_view.hpp"
#include "actors/cluster/messages/messages.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "caf_gossip/membership/death_list.hpp"
#include "caf_gossip/membership/death_publisher.hpp"

namespace caf_gossip {

/// Every node has one, also without an admin endpoint, because any node may be the last that knows
/// of a death. Thread-safe. It never holds its lock while it takes that of the state or the view.
class death_tracker {
public:
  death_tracker(const config& cfg, std::shared_ptr<shared_gossiper> state,
                std::shared_ptr<const shared_view> view);

  /// Sets whom to wake when `synchronize` has work.
  void on_change(std::shared_ptr<wake_up> actor);
  /// The listener runs under the lock, once for each dismissed death.
  void on_dismissal(std::function<void(const node_id&)> listener);

  /// Takes each event of the node, in order.
  void learn(const cluster_event& event);
  /// Merges the deaths that an earlier process has saved.
  void restore(const std::vector<death_record>& saved);
  /// Call it after `publish_down_notice`, which covers a death that this node has yet to see.
  void dismiss(const member_ref& member);
  /// Merges the published deaths and notices, and updates this node's entries. Returns after which
  /// time to call it again. One thread at a time.
  std::optional<std::chrono::milliseconds> synchronize();

  /// Returns the open deaths, without those whose id or address is in use. The members may be ahead
  /// of the events.
  [[nodiscard]] std::vector<death_record> open(const membership_snapshot& now) const;
  /// Open and ended deaths.
  [[nodiscard]] std::vector<death_record> all() const;
  /// As in `death_list`.
  [[nodiscard]] std::uint64_t replacements() const;
  [[nodiscard]] std::vector<death_record> replaced_after(std::uint64_t count) const;

private:
  /// Changes the list under the lock, and requests a `synchronize` unless it stays empty.
  void change(const std::function<void()>& apply, bool always_synchronizes = false);
  /// Requires the lock.
  void report_dismissals();
  [[nodiscard]] unix_time now() const { return state_->clock().at(state_->now()); }

  const node_id self_;
  const std::shared_ptr<shared_gossiper> state_;
  const std::shared_ptr<const shared_view> view_;
  mutable std::mutex mutex_;
  death_list list_;
  death_publisher publisher_;
  std::shared_ptr<wake_up> actor_;
  std::function<void(const node_id&)> on_dismissal_;
};

} // namespace caf_gossip
