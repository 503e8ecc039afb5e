#include "caf_gossip/entities/placement/state_merge.hpp"

#include <utility>

namespace caf_gossip {

namespace {

/// Within an epoch there is one history, also for states that came without a lineage.
bool includes_changes_of(const entity_state& state, const entity_state& other) {
  return state.lineage.descends_from(other.lineage.tag())
         || (state.version.epoch == other.version.epoch && state.version >= other.version);
}

bool wins_fork(const entity_state& state, const entity_state& other) {
  if (state.lineage.gap_epoch != other.lineage.gap_epoch)
    return state.lineage.gap_epoch < other.lineage.gap_epoch;
  return state.version > other.version;
}

} // namespace

bool merge_states(entity_states& target, entity_states source) {
  bool has_dropped = false;
  target.merge(source); // leaves the keys that both have
  for (auto& [key, incoming] : source) {
    auto& kept = target.at(key);
    if (includes_changes_of(kept, incoming))
      continue;
    const bool is_fork = !includes_changes_of(incoming, kept);
    if (!is_fork || wins_fork(incoming, kept))
      std::swap(kept, incoming);
    has_dropped |= is_fork && incoming.lineage.is_acknowledged && incoming.bytes != kept.bytes;
  }
  return has_dropped;
}

} // namespace caf_gossip
