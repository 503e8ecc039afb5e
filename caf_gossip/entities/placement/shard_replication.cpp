// How `shard_placement` replicates its own shards, and keeps replicas for other owners.
#include <algorithm>
#include <cassert>
#include <utility>
#include <variant>

#include "caf_gossip/entities/control/state_delta.hpp"
#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/placement/tombstones.hpp"

namespace caf_gossip {

void shard_placement::apply_change(shard_change change) {
  auto& content = shards_[change.shard].content;
  content.version = change.version;
  if (change.state)
    content.states.insert_or_assign(
        std::move(change.key),
        entity_state{change.version, std::move(*change.state), std::move(change.lineage)});
  else if (config_.replicas > 0 && !config_.has_store())
    tombstones_dropped_ += detail::replace_by_tombstone(content, change.key);
  else
    content.states.erase(change.key);
}

// -- as the owner ---------------------------------------------------------------------------------

shard_placement::replica* shard_placement::replica_at(const peer& holder, shard_id shard) {
  auto& replicas = shards_[shard].replicas;
  const auto found = std::ranges::find(replicas, holder.member, &replica::member);
  return found == replicas.end() ? nullptr : &*found;
}

/// A partitioned owner could choose replicas that no other member reaches. So all have to confirm.
void shard_placement::renew_replicas(shard_id shard) {
  if (pace_.is_settling() && phases_.owned[shard]
      && shards_[shard].replicas.size() == config_.replicas)
    return;
  const auto wanted = phases_.owned[shard] && view_.self ? owners_.replicas(
                          shard, *view_.self, {view_.own_zone, view_.own_machine}, config_.replicas)
                                                         : std::vector<member_ref>{};
  auto& entry = shards_[shard];
  if (std::ranges::equal(wanted, entry.replicas, {}, {}, &replica::member))
    return;
  for (const auto& former : std::exchange(entry.replicas, {}))
    if (auto* other = find_peer(former.member))
      for (auto* shards : {&other->lagging, &other->needs_snapshot, &other->stalled})
        shards->erase(shard);
  if (!phases_.owned[shard])
    return;
  for (const auto& member : wanted) {
    entry.replicas.push_back({member, 0});
    auto& other = peers_.at(member.id);
    other.lagging.insert(shard);
    other.needs_snapshot.insert(shard);
  }
  ++entry.content.version.changes;
  entry.replicated_since = entry.content.version;
  phases_.unconfirmed.set(shard);
  renew_claim(shard);
  update_replication(shard);
  advanced_.push_back(shard);
}

void shard_placement::update_replication(shard_id shard) {
  auto& entry = shards_[shard];
  auto next = entry.content.version.changes + 1;
  for (const auto& copy : entry.replicas)
    next = std::min(next, copy.next);
  phases_.unreplicated[shard] = next == 0;
  if (next > 0 && phases_.owned[shard] && !phases_.unconfirmed[shard])
    entry.replicated_changes = next - 1;
}

void shard_placement::send_snapshots(peer& to) {
  expects_response_ |= !to.lagging.empty();
  if (to.needs_snapshot.empty())
    return;
  shard_snapshots batch;
  std::size_t bytes = 0;
  const auto flush = [&] {
    if (batch.shards.empty())
      return;
    to.snapshots_in_transit.push_back(batch.number = ++last_number_);
    bytes = 0;
    send(to, std::exchange(batch, {}));
  };
  const auto add = [&](shard_id shard, std::size_t window) {
    if (to.snapshots_in_transit.size() >= window)
      return;
    const auto size = byte_size(content(shard).states) + byte_size(content(shard).tombstones);
    if (size >= batch_bytes) // A large shard travels alone, because its message may be refused.
      flush();
    batch.shards.push_back(content(shard));
    to.needs_snapshot.erase(shard);
    to.stalled.erase(shard);
    bytes += size;
    if (bytes >= batch_bytes)
      flush();
  };
  auto needed = to.needs_snapshot;
  for (const auto shard : needed.extract(phases_.prioritized))
    add(shard, 2 * window_batches);
  for (const auto shard : needed)
    add(shard, window_batches);
  flush();
}

void shard_placement::set_state(shard_id shard, const std::string& key, std::string bytes,
                                state_lineage lineage) {
  replicate({shard, {}, key, std::move(bytes), std::move(lineage)});
}

void shard_placement::erase_state(shard_id shard, const std::string& key) {
  replicate({shard, {}, key, std::nullopt});
}

void shard_placement::probe_replicas(shard_id shard) {
  if (shards_[shard].replicas.empty())
    return;
  std::string absent_key;
  while (content(shard).states.contains(absent_key))
    absent_key += '\0';
  erase_state(shard, absent_key);
}

std::optional<shard_change> shard_placement::as_delta(const shard_change& change) {
  const auto* base = change.state ? find_state(change.shard, change.key) : nullptr;
  auto delta =
      base != nullptr ? detail::make_state_delta(base->bytes, *change.state) : std::nullopt;
  if (!delta)
    return std::nullopt;
  return shard_change{change.shard,     change.version, change.key,
                      std::move(delta), change.lineage, true};
}

void shard_placement::replicate(shard_change change) {
  const auto shard = change.shard;
  assert(is_running(shard) || is_draining(shard));
  auto& entry = shards_[shard];
  change.version = {entry.content.version.epoch, entry.content.version.changes + 1};
  const auto delta = entry.replicas.empty() ? std::nullopt : as_delta(change);
  for (const auto& copy : entry.replicas) {
    auto& to = peers_.at(copy.member.id);
    to.lagging.insert(shard);
    expects_response_ = true;
    if (!to.needs_snapshot.contains(shard))
      send(to, delta ? *delta : change);
  }
  apply_change(std::move(change));
  update_replication(shard);
}

void shard_placement::on(peer& from, const replica_ack& ack) {
  if (ack.number > 0) {
    is_dirty_ = true;
    std::erase_if(from.snapshots_in_transit,
                  [&](std::uint32_t sent) { return sent <= ack.number; });
  }
  for (const auto& [shard, version] : ack.shards) {
    auto* copy = shard < shards_.size() ? replica_at(from, shard) : nullptr;
    if (copy == nullptr)
      continue;
    const auto own = content(shard).version;
    if (version.epoch > own.epoch) {
      revoke(shard);
    } else if (version >= shards_[shard].replicated_since && version.changes >= copy->next) {
      is_dirty_ |= copy->next == 0; // The announcement may be due now.
      copy->next = version.changes + 1;
      if (version >= own)
        from.lagging.erase(shard);
      from.stalled.erase(shard);
      update_replication(shard);
      advanced_.push_back(shard);
    }
  }
}

bool shard_placement::is_replicated(shard_id shard, std::uint64_t changes) const {
  return phases_.owned[shard] && !phases_.unconfirmed[shard]
         && std::ranges::all_of(shards_[shard].replicas,
                                [&](const replica& copy) { return copy.next > changes; });
}

// -- as a replica ---------------------------------------------------------------------------------

/// An owner that reads a later epoch in the acknowledgment stops.
replicated_shard shard_placement::version_held(shard_id shard) const {
  return {shard, std::max(content(shard).version, shard_version{shards_[shard].newest.epoch, 0})};
}

void shard_placement::on(peer& from, shard_snapshots& snapshots) {
  replica_ack ack{snapshots.number, {}};
  for (auto& snapshot : snapshots.shards) {
    const auto shard = snapshot.shard;
    if (shard >= shards_.size())
      continue;
    // That claim may say that this member is no replica.
    std::erase_if(from.pending_claims, [&](const auto& claim) { return claim.shard == shard; });
    if (snapshot.version.epoch >= version_held(shard).version.epoch) {
      if (phases_.owned[shard])
        revoke(shard);
      if (phases_.draining[shard])
        continue;
      adopt_if_newer(std::move(snapshot));
      shards_[shard].held_as = role::replica;
      shards_[shard].refused_by = 0;
    }
    ack.shards.push_back(version_held(shard));
  }
  send(from, std::move(ack));
}

bool shard_placement::expand_delta(shard_change& change) {
  const auto* base = change.state ? find_state(change.shard, change.key) : nullptr;
  change.state =
      base != nullptr ? detail::apply_state_delta(base->bytes, *change.state) : std::nullopt;
  return change.state.has_value();
}

/// A change that cannot be applied counts as lost, so the owner sends a snapshot.
void shard_placement::on(peer& from, shard_change& change) {
  const auto shard = change.shard;
  if (shard >= shards_.size())
    return;
  const auto& copy = shards_[shard].content;
  if (!phases_.owned[shard] && !phases_.draining[shard]
      && change.version == shard_version{copy.version.epoch, copy.version.changes + 1}
      && (!change.is_delta || expand_delta(change)))
    apply_change(std::move(change));
  acknowledge_change(from, shard);
}

void shard_placement::acknowledge_change(const peer& owner, shard_id shard) {
  auto* last =
      actions_.empty() ? nullptr : std::get_if<entity_action::send_control>(&actions_.back());
  auto* ack = last != nullptr && last->to == owner.member && last->from == view_.self
                  ? std::get_if<replica_ack>(&last->message)
                  : nullptr;
  if (ack != nullptr && ack->number == 0 && ack->shards.size() < acknowledged_changes_max)
    ack->shards.push_back(version_held(shard));
  else
    send(owner, replica_ack{0, {version_held(shard)}});
}

} // namespace caf_gossip
