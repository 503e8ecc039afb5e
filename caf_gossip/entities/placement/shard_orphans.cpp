// What `shard_placement` keeps of an older copy of a shard, and how that is merged.
#include <utility>

#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/placement/state_merge.hpp"
#include "caf_gossip/entities/placement/tombstones.hpp"

namespace caf_gossip {

/// A state that the successor has started from must not become an orphan: if the entity was deleted
/// since, a merge would bring it back.
void shard_placement::supersede(shard_id shard, std::uint64_t epoch,
                                const detail::shard_ancestry& successor) {
  auto& entry = shards_[shard];
  auto& own = entry.content;
  if (epoch <= own.version.epoch
      || (entry.held_as != role::source && entry.held_as != role::replica))
    return;
  const bool was_owner = std::exchange(entry.held_as, role::replica) == role::source;
  // In a single chain of owners, only a gap loses an acknowledged change.
  const bool is_chain = runs_one_side_ && !config_.has_store()
                        && (config_.replicas == 0 || config_.wait_for_replicas);
  const auto is_passed_on = [&](shard_version version) {
    return is_chain && successor.is_unbroken_since(own, version.epoch);
  };
  const auto included = successor.last_of(own.version.epoch);
  // A successor that started from a replica of the same generation has every acknowledged change.
  const bool has_acknowledged = is_passed_on(own.version)
                                || (included && config_.waits_for_replicas()
                                    && (was_owner ? included->changes >= entry.replicated_changes
                                                  : *included >= entry.replicated_since));
  const auto is_included = [&](const auto& item) {
    const auto version = item.second.version;
    return has_acknowledged || (included && version <= *included) || successor.includes(version)
           || is_passed_on(version);
  };
  std::erase_if(own.states, is_included);
  std::erase_if(own.tombstones, is_included);
  if (!own.states.empty() || !own.tombstones.empty())
    add_orphans(shard, std::exchange(own.states, {}), std::exchange(own.tombstones, {}));
}

void shard_placement::adopt_if_newer(shard_content&& incoming) {
  const auto shard = incoming.shard;
  if (incoming.version <= content(shard).version)
    return;
  supersede(shard, incoming.version.epoch, detail::shard_ancestry{incoming});
  shards_[shard].content = std::move(incoming);
}

void shard_placement::add_orphans(shard_id shard, entity_states states, entity_states tombstones) {
  auto& known = orphans_[shard];
  merge_orphans(shard, {std::move(states), std::move(tombstones), {}}, known.states,
                known.tombstones);
  known.claim = 0;
  is_dirty_ = true;
}

void shard_placement::adopt_orphans(shard_id shard) {
  auto& own = shards_[shard].content;
  if (auto orphaned = orphans_.extract(shard))
    merge_orphans(shard, std::move(orphaned.mapped()), own.states, own.tombstones);
}

void shard_placement::merge_orphans(shard_id shard, orphans source, entity_states& states,
                                    entity_states& tombstones) {
  bool has_dropped = detail::apply_tombstones(tombstones, source.states);
  has_dropped |= detail::apply_tombstones(source.tombstones, states);
  has_dropped |= merge_states(states, std::move(source.states));
  (void)merge_states(tombstones, std::move(source.tombstones));
  tombstones_dropped_ += detail::trim_tombstones(tombstones);
  if (has_dropped)
    forked_.set(shard);
}

} // namespace caf_gossip
