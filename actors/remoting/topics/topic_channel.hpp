/// One topic on one node: publishes messages, and keeps the relays for its subscribers.
#pragma once

#include <cstddef>
#include <memory>
#include <mutex>
#include <string>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include "actors/remoting/topics/topic_subscribers.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

class actor_directory;
class topic_registry;

/// Thread-safe. Each subscription keeps the channel alive.
///
/// Lock order: `sequence_mutex_`, then `relay_mutex_`, then the locks of the directory and of the
/// connections.
///
/// Invariant: sequenced relays get the messages of this node in the order of their numbers.
class topic_channel : public std::enable_shared_from_this<topic_channel> {
public:
  topic_channel(std::shared_ptr<topic_registry> registry, std::string name);

  [[nodiscard]] const std::string& name() const { return name_; }

  void publish(const caf::strong_actor_ptr& sender, const caf::message& content,
               detail::execution_unit* ctx);

  /// Subscribes an actor until it terminates. Returns false if it has subscribed before. Errors:
  /// limit_reached, authority_conflict, already_stopped; the actor gets no messages then.
  expected<bool> subscribe(const caf::strong_actor_ptr& actor);
  /// The same for a caller that cannot return an error. Reports it instead.
  bool subscribe_or_report(const caf::strong_actor_ptr& actor);
  /// Forwards the topic to an actor of a client until that actor terminates. Errors: limit_reached,
  /// authority_conflict.
  expected<void> subscribe_client(const caf::strong_actor_ptr& inbox);
  void unsubscribe(const caf::actor_control_block* actor);

  /// The actors of this node.
  [[nodiscard]] const topic_subscribers& subscribers() const { return *actors_.subscribers; }
  /// Drops all subscribers and relays.
  void clear();

private:
  class subscription;

  struct audience {
    /// Shared with the relay.
    const std::shared_ptr<topic_subscribers> subscribers = std::make_shared<topic_subscribers>();
    /// Guarded by `relay_mutex_`. Null without subscribers.
    caf::strong_actor_ptr relay;
  };

  /// These begin and end the delivery from other nodes to `actors_`. They need `relay_mutex_`.
  expected<void> connect(actor_directory& directory);
  void disconnect();
  void remove_actor(const caf::actor_control_block* actor);
  void remove_client(const caf::actor_control_block* inbox);

  const std::shared_ptr<topic_registry> registry_;
  const std::string name_;
  const std::string relay_name_;
  std::mutex relay_mutex_;
  /// `topic_registry::add_client_topic` has counted this topic.
  bool is_client_topic_ = false;
  audience actors_;
  audience clients_;
  std::mutex sequence_mutex_;
};

} // namespace caf_gossip
