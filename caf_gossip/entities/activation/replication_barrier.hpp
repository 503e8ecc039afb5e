/// Holds responses until the replicas of their shard have all earlier changes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip {

/// The responses of a shard leave in the order in which they came.
class replication_barrier {
public:
  /// All references must outlive this object.
  replication_barrier(const entity_config& config, shard_placement& placement,
                      entity_actions& actions)
      : config_(config),
        placement_(placement),
        actions_(actions),
        shards_(config.replicas > 0 ? config.shards : 0) {}

  void respond(shard_id shard, std::unique_ptr<entity_payload> payload, time_point now);
  /// Releases the responses that are replicated, and fails those whose deadline is not after
  /// `limit`. Returns the next deadline.
  time_point release(shard_id shard, time_point limit);

  [[nodiscard]] std::size_t buffered_responses() const { return count_; }
  [[nodiscard]] bool has_responses(shard_id shard) const {
    return !shards_.empty() && !shards_[shard].empty();
  }

private:
  struct buffered_response {
    time_point deadline{};
    /// The replicas must have this many changes of the shard.
    std::uint64_t changes = 0;
    std::unique_ptr<entity_payload> payload;
  };

  const entity_config& config_;
  shard_placement& placement_;
  entity_actions& actions_;
  std::vector<std::list<buffered_response>> shards_;
  std::size_t count_ = 0;
};

} // namespace caf_gossip
