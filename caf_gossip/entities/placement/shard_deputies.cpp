// How a write-through shard passes to its next host without a message to every member.
//
// The owner appoints that host as its *deputy*. Every other claimant asks all members, and so the
// deputy too. The deputy therefore asks only the owner, the claimants that it has granted, and the
// members that may not know it. It also asks its witnesses, so that it cannot act while isolated.
//
// Invariant: a shard has at most one deputy. An owner appoints it only after all grants for its
// announcement, and for the dismissal of the previous deputy, have arrived.
#include "caf_gossip/entities/placement/shard_placement.hpp"

namespace caf_gossip {

void shard_placement::review_deputies() {
  phases_.deputy_due = phases_.owned;
  for_each_shard(phases_.as_deputy & phases_.owned, [this](shard_id shard) {
    const auto* target = owner(shard);
    if (!config_.is_write_through())
      renew_claim(shard);
    // After a partition the target may own the shard too, and neither may have heard of the other.
    else if (auto* next = target != nullptr ? find_peer(*target) : nullptr;
             next != nullptr && next->hash != shards_[shard].deputy)
      renew_claim(shard, [next](const peer& other) { return &other == next; });
  });
}

void shard_placement::appoint_deputies() {
  if (!config_.is_write_through() || peers_.size() <= config_.witnesses || pace_.is_settling()
      || (phases_.claimed | phases_.unconfirmed).any())
    return;
  const auto due = phases_.deputy_due & phases_.running & phases_.wanted;
  for_each_shard(due & ~(phases_.awaiting | phases_.used), [this](shard_id shard) {
    const auto* next = owners_.runner_up(shard);
    const auto wanted = next != nullptr ? detail::member_hash(*next) : 0;
    auto& deputy = shards_[shard].deputy;
    if (deputy != wanted) {
      const auto addressee = deputy != 0 ? deputy : wanted;
      deputy = deputy != 0 ? 0 : wanted;
      renew_claim(shard, [addressee](const peer& other) { return other.hash == addressee; });
    }
    phases_.deputy_due[shard] = deputy != wanted;
  });
}

void shard_placement::claim_as_deputy(shard_id shard) {
  for (auto& [id, other] : peers_)
    if (other.is_witness || !other.knows_self)
      other.may_own.insert(shard);
  phases_.as_deputy.set(shard);
  renew_as_deputy(shard);
}

void shard_placement::renew_as_deputy(shard_id shard) {
  renew_claim(shard, [shard](const peer& other) { return other.may_own.contains(shard); });
}

void shard_placement::lose_deputy_role(shard_id shard) {
  phases_.deputized.reset(shard);
  if (phases_.claimed[shard] && phases_.as_deputy[shard])
    withdraw_claim(shard);
}

} // namespace caf_gossip
