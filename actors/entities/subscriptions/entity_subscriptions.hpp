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

#include "actors/entities/region/region_subscriptions.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip {

class shard_region;

class entity_subscriptions final : public region_subscriptions {
public:
  entity_subscriptions(caf::actor_system& sys, shard_region& region)
      : system_(sys), region_(region) {}

  void adopt(const std::string& key, std::vector<std::string> topics) override;
  void set(const std::string& key, std::vector<std::string> topics) override;
  void release(shard_id shard, bool is_lost) override;
  void delay_leave(std::shared_ptr<void> hold) override;
  void close() override;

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
