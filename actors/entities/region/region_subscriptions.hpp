/// What a region reports to the topic subscriptions of its entities, which are a feature above it.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip {

/// The interface of the relays of an entity type on all hosts.
[[nodiscard]] inline std::string entity_relay_role(const std::string& type) {
  return "entities/" + type;
}

/// Thread-safe. The calls take effect later, in order, so the caller may hold the region's lock.
class region_subscriptions {
public:
  virtual ~region_subscriptions() = default;

  /// An activation starts from a record with these topics.
  virtual void adopt(const std::string& key, std::vector<std::string> topics) = 0;
  /// The topics of an entity have changed.
  virtual void set(const std::string& key, std::vector<std::string> topics) = 0;
  /// This host no longer owns the shard, and has no activation in it. After a graceful handoff it
  /// keeps what the entities miss for the next owner.
  virtual void release(shard_id shard, bool is_lost) = 0;
  /// Keeps `hold` until the next owners have fetched those messages, or have stopped to ask.
  virtual void delay_leave(std::shared_ptr<void> hold) = 0;
  /// Later calls are ignored.
  virtual void close() = 0;
};

} // namespace caf_gossip
