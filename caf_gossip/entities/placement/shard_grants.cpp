// How `shard_placement` responds to the claims of other members.
#include <algorithm>
#include <utility>

#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/placement/tombstones.hpp"

namespace caf_gossip {

void shard_placement::on(peer& from, shard_claim& claim) {
  if (claim.shards.empty())
    return note_demand();
  auto& pending = from.pending_claims;
  if (pending.empty())
    pending.reserve(claim.shards.size());
  for (auto& entry : claim.shards) {
    if (entry.shard >= shards_.size())
      continue;
    if (entry.won_by > 0 && phases_.owned[entry.shard]
        && entry.version > content(entry.shard).version)
      revoke(entry.shard);
    if (entry.lost.epoch > 0)
      note_loss(from, entry);
    if (pending.empty() || pending.back().shard < entry.shard)
      pending.push_back(std::move(entry));
    else if (const auto at =
                 std::ranges::lower_bound(pending, entry.shard, {}, &claimed_shard::shard);
             at->shard == entry.shard)
      *at = std::move(entry);
    else
      pending.insert(at, std::move(entry));
  }
  from.known_members = {std::move(claim.members), claim.view_digest};
  send_grants(from);
}

/// A member that the claimant does not know may run the shards, so the claimant must know all.
void shard_placement::send_grants(peer& to) {
  if (to.pending_claims.empty() || !view_.may_run || !to.known_members.includes(view_.hashes))
    return;
  // If an owner crashes, its successor must know the replicas, which may have only just joined.
  const bool may_confirm = config_.replicas == 0 || to.known_members.equals(view_.hashes);
  const auto is_window_full = [&] { return to.granted_bytes >= window_batches * batch_bytes; };
  const bool was_window_full = is_window_full();
  shard_grant grant;
  std::size_t bytes = 0;
  const auto flush = [&] {
    if (!grant.shards.empty())
      send(to, std::exchange(grant, {}));
    to.granted_bytes += std::exchange(bytes, 0);
  };
  std::erase_if(to.pending_claims, [&](const claimed_shard& claim) {
    const auto shard = claim.shard;
    const bool is_from_owner = claim.won_by > 0;
    const auto newest = shards_[shard].newest;
    const auto use = shards_[shard].announced_use;
    if (is_from_owner ? !may_confirm || !confirm_owner(to, claim)
                      : !release_to(to, shard) || is_window_full())
      return false;
    // A large shard travels alone, because its message may be refused.
    if (!is_from_owner && byte_size(content(shard).states) >= batch_bytes)
      flush();
    grant.shards.push_back({shard, claim.claim, newest, orphans_.contains(shard),
                            use == shard_use::unused, use == shard_use::unknown,
                            !is_from_owner && phases_.with_inherited[shard]});
    if (config_.is_write_through() && (!is_from_owner || claim.is_deputy))
      to.may_own.insert(shard);
    else if (claim.version.epoch >= newest.epoch)
      to.may_own.erase(shard);
    if (!is_from_owner) {
      ++shards_[shard].open_grants;
      bytes += add_content(to, claim, grant);
    }
    if (bytes >= batch_bytes)
      flush();
    return true;
  });
  if (to.pending_claims.empty())
    to.pending_claims.shrink_to_fit();
  flush();
  if (is_window_full() && !was_window_full)
    send_echo(to);
}

bool shard_placement::release_to(const peer& claimant, shard_id shard) {
  if (phases_.unconfirmed[shard] && phases_.with_inherited[shard] && !phases_.running[shard])
    return false;
  if (const auto* wanted = owner(shard);
      phases_.owned[shard] && wanted != nullptr && *wanted == claimant.member)
    drain(shard);
  return !phases_.claimed[shard] && !phases_.owned[shard] && !phases_.draining[shard];
}

bool shard_placement::is_owned_by_peer(shard_id shard) const {
  const auto epoch = shards_[shard].newest.epoch;
  return epoch > 0 && std::ranges::any_of(peers_, [&](const auto& item) {
           return item.second.hash % epoch_step == epoch % epoch_step;
         });
}

std::size_t shard_placement::add_content(const peer& claimant, const claimed_shard& claim,
                                         shard_grant& grant) {
  std::size_t bytes = 0;
  if (const auto& own = content(claim.shard); own.version > claim.version)
    bytes += byte_size(grant.contents.emplace_back(own).states) + byte_size(own.tombstones);
  if (const auto orphaned = orphans_.find(claim.shard); orphaned != orphans_.end()) {
    orphaned->second.sent_to = claimant.member;
    orphaned->second.claim = claim.claim;
    bytes += byte_size(grant.orphans[claim.shard] = orphaned->second.states);
    if (const auto& tombstones = orphaned->second.tombstones; !tombstones.empty())
      bytes += byte_size(grant.orphans[detail::tombstone_shard(claim.shard)] = tombstones);
  }
  return bytes;
}

bool shard_placement::confirm_owner(const peer& sender, const claimed_shard& claim) {
  const auto shard = claim.shard;
  if (claim.version.epoch < shards_[shard].newest.epoch)
    return true; // The grant tells the sender of the later owner.
  if (claim.version.epoch > shards_[shard].newest.epoch)
    shards_[shard].open_grants = 0;
  note_version(shard, claim.version);
  shards_[shard].refused_by = 0;
  phases_.heard.set(shard);
  phases_.loss_foreseen.reset(shard);
  if (auto& use = shards_[shard].announced_use; use != shard_use::used)
    use = use_in(claim);
  if (!claim.is_deputy)
    lose_deputy_role(shard);
  if (phases_.owned[shard])
    revoke(shard);
  if (phases_.draining[shard])
    return false;
  if (const auto orphaned = orphans_.find(shard); orphaned != orphans_.end()
                                                  && orphaned->second.sent_to == sender.member
                                                  && orphaned->second.claim == claim.won_by)
    orphans_.erase(orphaned);
  if (const auto epoch = content(shard).version.epoch;
      !claim.is_replica && epoch > 0 && epoch <= claim.version.epoch) {
    supersede(shard, claim.version.epoch, detail::shard_ancestry{claim});
    drop_content(shard);
    withdraw_claim(shard); // A new claim tells the others that this member has nothing.
  }
  shards_[shard].replicated_since = claim.version;
  phases_.deputized[shard] = claim.is_deputy;
  return true;
}

} // namespace caf_gossip
