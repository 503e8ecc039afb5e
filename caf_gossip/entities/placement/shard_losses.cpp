// How `shard_placement` keeps a used shard from starting without its states.
//
// The claimant of a *lost* shard keeps its claim and takes no ownership. So no epoch replaces the
// missing one, and the next claimant finds the same loss. The claim tells every member, also those
// that join later. Their grants bring the states back as soon as one of them has a copy.
#include <algorithm>
#include <cassert>
#include <string>
#include <utility>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/placement/shard_placement.hpp"

namespace caf_gossip {

bool shard_placement::lacks_used_states(shard_id shard) const {
  const auto& entry = shards_[shard];
  return entry.content.version < entry.newest
         && std::max(entry.announced_use, entry.granted_use) != shard_use::unused;
}

shard_set shard_placement::refuse_lost_shards(shard_set granted) {
  if (!config_.refuses_lost_shards())
    return granted;
  std::size_t unreported = 0;
  for_each_shard(granted & ~(phases_.loss_accepted | phases_.loss_foreseen), [&](shard_id shard) {
    if (!lacks_used_states(shard))
      return;
    granted.reset(shard);
    if (phases_.lost[shard])
      return;
    auto& entry = shards_[shard];
    unreported += entry.refused_by == 0 ? 1 : 0;
    entry.refused_by = detail::member_hash(*view_.self);
    entry.announced_use = shard_use::used;
    phases_.lost.set(shard);
    phases_.abandoned.reset(shard);
    renew_claim(shard);
    advanced_.push_back(shard);
  });
  if (unreported > 0)
    actions_.emplace_back(entity_action::report_refusal{unreported, loss_remedy()});
  return granted;
}

void shard_placement::note_loss(const peer& claimant, const claimed_shard& claim) {
  const auto shard = claim.shard;
  auto& entry = shards_[shard];
  // A later owner has started, or this member's grant is about to end the loss.
  if (claim.lost.epoch < entry.newest.epoch || entry.content.version >= claim.lost)
    return;
  if (phases_.owned[shard])
    revoke(shard);
  note_version(shard, claim.lost);
  entry.announced_use = shard_use::used;
  entry.refused_by = claimant.hash;
  phases_.heard.set(shard);
}

std::size_t shard_placement::accept_loss() {
  assert((phases_.lost & phases_.loss_accepted).none());
  const auto accepted = std::exchange(phases_.lost, {});
  phases_.loss_accepted |= accepted;
  is_dirty_ = true;
  return accepted.count();
}

std::string shard_placement::loss_remedy() const {
  return "wait until a host with a copy returns, or give up the states with `gossipctl entities "
         "accept-loss "
         + detail::shell_word(config_.type) + "`";
}

bool shard_placement::is_refused_by_peer(shard_id shard) const {
  const auto claimant = shards_[shard].refused_by;
  return claimant != 0 && std::ranges::any_of(peers_, [claimant](const auto& item) {
           return item.second.hash == claimant;
         });
}

bool shard_placement::is_needed_for(shard_id shard) const {
  const auto& entry = shards_[shard];
  if (is_refused_by_peer(shard))
    return false;
  return entry.held_as != role::none || orphans_.contains(shard)
         || (entry.refused_by != 0 && !is_owned_by_peer(shard));
}

} // namespace caf_gossip
