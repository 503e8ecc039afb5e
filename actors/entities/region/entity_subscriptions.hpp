/// The subscriptions of the entities of one type that this host owns, whether activated or not.
///
/// The host has one relay for each topic, and sends what arrives there to the subscribed entities,
/// which activates them. A `subscription_feed` for each topic decides; this is its shell.
///
/// Threads: any thread may call. The calls only enqueue work for one actor, which is spawned for
/// the first subscription, so they take effect in order and never call the region. `mutex_` comes
/// after the region's lock.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip {

class shard_region;

/// The interface of the relays of an entity type on all hosts.
[[nodiscard]] inline std::string entity_relay_role(const std::string& type) {
  return "entities/" + type;
}

class entity_subscriptions {
public:
  entity_subscriptions(caf::actor_system& sys, shard_region& region)
      : system_(sys), region_(region) {}

  /// An activation starts from a record with these topics.
  void adopt(const std::string& key, std::vector<std::string> topics);
  /// The topics of an entity have changed.
  void set(const std::string& key, std::vector<std::string> topics);
  /// This host no longer owns the shard, and has no activation in it. After a graceful handoff it
  /// keeps what the entities miss for the next owner.
  void release(shard_id shard, bool is_lost);
  /// Keeps `hold` until the next owners have fetched those messages, or have stopped to ask.
  void delay_leave(std::shared_ptr<void> hold);
  /// Later calls are ignored.
  void close();

private:
  class worker;

  /// Without `may_spawn` the job is dropped if no entity has ever subscribed.
  void post(bool may_spawn, std::function<void(worker&)> job);

  caf::actor_system& system_;
  shard_region& region_;
  std::mutex mutex_;
  caf::actor worker_;
  bool is_closed_ = false;
};

} // namespace caf_gossip
