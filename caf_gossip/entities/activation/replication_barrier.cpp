#include "caf_gossip/entities/activation/replication_barrier.hpp"

#include <utility>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

void replication_barrier::respond(shard_id shard, std::unique_ptr<entity_payload> payload,
                                  time_point now) {
  ++count_;
  shards_[shard].push_back(
      {now + config_.wait, placement_.content(shard).version.changes, std::move(payload)});
  release(shard, now);
}

time_point replication_barrier::release(shard_id shard, time_point limit) {
  for (; has_responses(shard); shards_[shard].pop_front(), --count_) {
    auto& [deadline, changes, payload] = shards_[shard].front();
    if (placement_.is_replicated(shard, changes)) {
      actions_.emplace_back(entity_action::respond{std::move(payload)});
    } else if (deadline <= limit) {
      actions_.emplace_back(entity_action::respond{
          std::move(payload),
          error{errc::timeout,
                "the request was processed, but the entity's replicas have not confirmed it"}});
    } else {
      placement_.prioritize(shard);
      return deadline;
    }
  }
  return never;
}

} // namespace caf_gossip
