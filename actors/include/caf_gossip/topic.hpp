/// Publish/subscribe across the cluster. Docs: guide/actors.md.
#pragma once

#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include <caf/message.hpp>

#include "caf_gossip/any_actor.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/detail/pointer_view.hpp"

namespace caf_gossip {

class topic_channel;

/// The result of `cluster.topic(name)`. Copyable and thread-safe; no call waits. It must not
/// outlive the actor system. Subscriptions do not depend on it.
class topic_handle {
public:
  [[nodiscard]] const std::string& name() const;

  /// Sends an anonymous message to all subscribers. Delivery is at most once, and in order for each
  /// publisher. Subscribers on other nodes need the message's types registered.
  template <class... Values>
  void publish(Values&&... values) const {
    static_assert(sizeof...(Values) > 0, "a published message needs at least one value");
    publish_message(caf::make_message(std::forward<Values>(values)...));
  }

  /// Subscribes an actor of any kind, given as a handle or as `self`, until it terminates.
  /// Repeated calls have no effect. A typed actor's interface is not checked.
  ///
  /// If `self` is an entity, the subscription is saved with its state, and outlasts the activation.
  /// Only the entity itself can make that call.
  ///
  /// Errors: invalid_argument, already_stopped, authority_conflict; limit_reached, as when this
  /// node has no state key left for a new topic; invalid_state if the entity cannot keep
  /// subscriptions. The actor is not subscribed then.
  template <class Actor>
  [[nodiscard]] expected<void> subscribe(const Actor& subscriber) const {
    return set_subscribed(subscriber, std::is_pointer_v<Actor> || detail::pointer_view<Actor>,
                          true);
  }

  /// Messages that are already under way to the subscriber still arrive. Errors: invalid_argument.
  template <class Actor>
  expected<void> unsubscribe(const Actor& subscriber) const {
    return set_subscribed(subscriber, std::is_pointer_v<Actor> || detail::pointer_view<Actor>,
                          false);
  }

  friend bool operator==(const topic_handle&, const topic_handle&) = default;

private:
  friend class cluster;

  explicit topic_handle(std::shared_ptr<topic_channel> channel) : channel_(std::move(channel)) {}

  void publish_message(const caf::message& content) const;
  [[nodiscard]] expected<void> set_subscribed(const any_actor& subscriber, bool is_self,
                                              bool is_subscribed) const;

  std::shared_ptr<topic_channel> channel_;
};

} // namespace caf_gossip
