#include "caf_gossip/entities/shard_message.hpp"

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

namespace {

/// Every receiver derives the same tag.
state_lineage legacy_lineage(shard_version version, const std::string& bytes) {
  const auto tag = state_lineage::tag_from(
      mix(mix(version.epoch, version.changes), hash_bytes(bytes.data(), bytes.size())));
  return {.own = {tag, tag},
          .earlier = {{no_row, first_write_tag - 1}},
          .stored = unfenced_tag(bytes),
          .is_acknowledged = true};
}

void add_legacy_lineages(entity_states& states) {
  for (auto& [key, state] : states)
    state.lineage = legacy_lineage(state.version, state.bytes);
}

} // namespace

void add_legacy_lineages(shard_message& message) {
  if (auto* grant = std::get_if<shard_grant>(&message)) {
    for (auto& content : grant->contents)
      add_legacy_lineages(content.states);
    for (auto& [shard, states] : grant->orphans)
      add_legacy_lineages(states);
  } else if (auto* snapshots = std::get_if<shard_snapshots>(&message)) {
    for (auto& content : snapshots->shards)
      add_legacy_lineages(content.states);
  } else if (auto* change = std::get_if<shard_change>(&message); change && change->state) {
    change->lineage = legacy_lineage(change->version, *change->state);
  }
}

} // namespace caf_gossip
