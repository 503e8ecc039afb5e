/// The subscribers that get the shared state in batches, and the flow control of their mailboxes.
///
/// Only the event stream's actor calls this class.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include <caf/actor_addr.hpp>
#include <caf/actor_control_block.hpp>

#include "actors/cluster/events/batch_feed.hpp"
#include "actors/cluster/events/unread_tracker.hpp"
#include "actors/cluster/state/shared_gossiper.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

class batch_subscriptions {
public:
  /// Of one subscription, in its subscriber's mailbox.
  static constexpr std::size_t unread_batches_max = 8;

  /// An identical subscription changes nothing. The caller holds a slot of `subscription_quota`.
  void add(const caf::strong_actor_ptr& subscriber, const std::string& key, bool is_prefix);
  /// Removes all subscriptions of an actor.
  void remove(const caf::actor_addr& subscriber);
  void remove(const caf::actor_addr& subscriber, const std::string& key, bool is_prefix);

  [[nodiscard]] bool contains(const caf::actor_addr& subscriber) const;
  [[nodiscard]] std::size_t size() const { return all_.size(); }

  /// Takes the changes of the store, and sends the batches for which the subscribers have capacity.
  /// Returns whether further batches wait.
  [[nodiscard]] bool send_batches(shared_gossiper& state);

private:
  struct subscription {
    caf::strong_actor_ptr subscriber;
    batch_feed feed;
    unread_tracker unread{};
  };

  [[nodiscard]] static bool send_batches(const shared_gossiper& state, subscription& receiver);

  std::vector<subscription> all_;
};

} // namespace caf_gossip
