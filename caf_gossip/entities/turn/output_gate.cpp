#include "caf_gossip/entities/turn/output_gate.hpp"

#include <cassert>
#include <utility>

namespace caf_gossip {

std::string output_gate::lane::first_trace(position last) const {
  for (auto output = outputs_.begin(); output != outputs_.end() && output->awaited <= last;
       ++output)
    if (auto trace = output->payload->commit_trace(); !trace.empty())
      return trace;
  return {};
}

output_gate::output_gate(const entity_config& config, entity_actions& actions)
    : config_(config),
      actions_(actions),
      shard_sizes_(config.tracks_changes() ? config.shards : 0) {}

output_gate::condition output_gate::admit(turn_output& output, bool is_fenced, bool is_revoked) {
  const bool needs_store = config_.is_write_through() || (output.is_barrier && config_.has_store());
  const bool needs_replicas =
      config_.waits_for_replicas() || (output.is_barrier && config_.replicas > 0);
  if (!output.failure && (is_fenced || (is_revoked && (config_.has_store() || needs_replicas))))
    output.failure =
        error{errc::invalid_state,
              "the request was processed by an activation that no longer owns the entity",
              failure_cause::conflict};
  if (!output.failure && (needs_store || needs_replicas))
    return needs_store ? condition::store : condition::replicas;
  actions_.emplace_back(
      entity_action::respond{std::move(output.payload), std::move(output.failure)});
  return condition::none;
}

void output_gate::hold(shard_id shard, lane& target, position awaited,
                       std::unique_ptr<entity_payload> payload, time_point now) {
  assert(target.empty() || target.outputs_.back().awaited <= awaited);
  if (spare_.empty())
    spare_.emplace_back();
  spare_.front() = {awaited, now + config_.wait, std::move(payload)};
  target.outputs_.splice(target.outputs_.end(), spare_, spare_.begin());
  ++shard_sizes_[shard];
  ++size_;
}

void output_gate::release(shard_id shard, lane& source, position confirmed,
                          const std::optional<error>& failure) {
  while (!source.empty() && source.first_position() <= confirmed)
    release_first(shard, source, failure);
}

void output_gate::expire(shard_id shard, lane& source, time_point limit, const error& failure) {
  while (!source.empty() && source.deadline() <= limit)
    release_first(shard, source, failure);
}

void output_gate::release_first(shard_id shard, lane& source, const std::optional<error>& failure) {
  assert(holds(shard));
  actions_.emplace_back(entity_action::respond{std::move(source.outputs_.front().payload), failure,
                                               source.outputs_.front().deadline - config_.wait});
  if (constexpr std::size_t spare_max = 256; spare_.size() < spare_max)
    spare_.splice(spare_.begin(), source.outputs_, source.outputs_.begin());
  else
    source.outputs_.pop_front();
  --shard_sizes_[shard];
  --size_;
}

} // namespace caf_gossip
