/// Sends the changes of tables to their subscribers, as fast as each subscriber reads them.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor_control_block.hpp>

#include "actors/cluster/events/unread_tracker.hpp"
#include "actors/cluster/tables/shared_table.hpp"
#include "caf_gossip/start_with.hpp"

namespace caf_gossip {

/// Thread-safe; its lock comes before the lock of a table. A mailbox holds at most
/// `unread_batches_max` batches of a table, and the replica coalesces further changes.
class table_subscribers {
public:
  static constexpr std::size_t unread_batches_max = 8;

  /// Errors: invalid_argument, limit_reached, already_stopped.
  [[nodiscard]] expected<void> add(const std::shared_ptr<shared_table>& table,
                                   const caf::strong_actor_ptr& subscriber, start_with first);
  void remove(const shared_table& table, const caf::strong_actor_ptr& subscriber);

  /// Sends the batches that are due, and forgets terminated subscribers. Returns whether the
  /// mailbox of a subscriber is full, so that the caller has to poll.
  [[nodiscard]] bool deliver(const shared_table& table);

  /// Sends an exit signal to each subscriber, and to each later one.
  void dismiss_all();

private:
  struct subscription {
    std::shared_ptr<shared_table> table;
    caf::strong_actor_ptr subscriber;
    data::subscription_id id = 0;
    unread_tracker unread{};
  };

  static void cancel(const subscription& ended);
  static void forget_terminated(std::vector<subscription>& subscriptions);
  /// Returns whether the mailbox is full.
  static bool send_batches(subscription& to);

  std::mutex mutex_;
  /// By the name of the table.
  std::map<std::string, std::vector<subscription>> subscriptions_;
  bool is_dismissed_ = false;
};

} // namespace caf_gossip
