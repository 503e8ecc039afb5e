// How `shard_placement` claims shards, and announces that it owns them.
#include <algorithm>
#include <map>
#include <utility>

#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/placement/tombstones.hpp"

namespace caf_gossip {

namespace {

/// An incarnation is a start time in microseconds. In units of 16 ms it fits into half of the
/// rounds of an epoch for over 200 years.
constexpr std::uint64_t incarnations_per_round = std::uint64_t{1} << 14U;
constexpr std::uint64_t first_round_max = std::uint64_t{1} << 39U;

} // namespace

void shard_placement::prioritize(shard_id shard) {
  if (phases_.prioritized[shard] || (phases_.running[shard] && !phases_.unconfirmed[shard]))
    return;
  phases_.prioritized.set(shard);
  is_dirty_ = true;
}

bool shard_placement::is_dormant() const {
  return pace_.is_settling() && !has_demand_ && phases_.abandoned.none()
         && (phases_.prioritized & (phases_.wanted | phases_.owned)).none();
}

void shard_placement::wake_successors() {
  const auto is_held = [](const shard_entry& entry) {
    return entry.held_as != role::none || entry.refused_by != 0;
  };
  if (pace_.is_small() || std::ranges::none_of(shards_, is_held))
    return;
  for (auto& [id, other] : peers_)
    if (other.is_host && !std::exchange(other.is_woken, true))
      send(other, shard_claim{});
}

void shard_placement::claim_more() {
  const auto migrating =
      ((phases_.claimed & ~phases_.lost) | (phases_.owned & ~phases_.running & ~phases_.draining))
          .count();
  auto capacity = 2 * migrating > migrating_max ? 0 : migrating_max - migrating;
  const auto unclaimed = phases_.wanted & ~phases_.claimed & ~phases_.owned & ~phases_.draining;
  if (capacity == migrating_max && unclaimed.count() <= 2 * migrating_max)
    capacity *= 2;
  const auto urgent = phases_.prioritized | phases_.abandoned;
  for_each_shard(capacity > 0 ? unclaimed : unclaimed & urgent, [&](shard_id shard) {
    if (capacity > 0)
      --capacity;
    else if (!urgent[shard])
      return;
    phases_.claimed.set(shard);
    shards_[shard].granted_use = shard_use::unknown;
    if (phases_.deputized[shard] && config_.is_write_through())
      claim_as_deputy(shard);
    else
      renew_claim(shard);
  });
}

void shard_placement::withdraw_claim(shard_id shard) {
  phases_.claimed[shard] = phases_.lost[shard] = phases_.loss_accepted[shard] = false;
  cancel_round(shard);
  // The members that have granted the outdated copy of a lost shard may have left since.
  if (shards_[shard].held_as == role::none && shards_[shard].refused_by == 0)
    drop_content(shard);
}

void shard_placement::renew_claim(shard_id shard, const std::function<bool(const peer&)>& selects) {
  auto& entry = shards_[shard];
  entry.claim = entry.claim == claim_number_ ? ++claim_number_ : claim_number_;
  phases_.unsent.set(shard);
  for (auto& [id, other] : peers_)
    if (selects(other) || other.ungranted.contains(shard))
      await_grant(other, shard);
  is_dirty_ = true;
}

void shard_placement::renew_claim(shard_id shard) {
  phases_.as_deputy.reset(shard);
  renew_claim(shard, [](const peer&) { return true; });
}

void shard_placement::await_grant(peer& from, shard_id shard) {
  shards_[shard].missing_grants += from.ungranted.insert(shard) ? 1 : 0;
  phases_.awaiting.set(shard);
  from.unasked.insert(shard);
  from.unanswered.erase(shard);
}

void shard_placement::stop_awaiting(peer& from, shard_id shard) {
  if (!from.ungranted.erase(shard))
    return;
  from.unasked.erase(shard);
  from.unanswered.erase(shard);
  if (--shards_[shard].missing_grants == 0) {
    phases_.awaiting.reset(shard);
    is_dirty_ = true;
  }
}

void shard_placement::cancel_round(shard_id shard) {
  for (auto other = peers_.begin(); other != peers_.end() && phases_.awaiting[shard]; ++other)
    stop_awaiting(other->second, shard);
  phases_.as_deputy.reset(shard);
  is_dirty_ = true;
}

/// Otherwise the acknowledgment of each replica would cause a message to every member.
shard_set shard_placement::hold_announcements(time_point now) {
  shard_set held;
  if (now < batch_due_ && ((phases_.claimed & ~phases_.lost) | phases_.unreplicated).any())
    held = phases_.unconfirmed & ~phases_.unreplicated & phases_.unsent;
  // A grant may wait for a busy entity, which must not delay the requests of other shards.
  const bool has_request = (held & phases_.prioritized).any();
  if (has_request && phases_.unreplicated.none())
    held.reset();
  const auto delay = batch_delay_max + (has_request ? duration{} : pace_.batch_delay());
  batch_due_ = held.none() ? never : std::min(batch_due_, now + delay);
  return held;
}

/// A minority can complete new replicas. They hear of that last, because they would take the later
/// changes for acknowledged, and keep them as orphans.
bool shard_placement::withholds_from_replicas(shard_id shard) {
  if (!runs_one_side_ || !phases_.unconfirmed[shard] || !(is_running(shard) || is_draining(shard)))
    return false;
  const auto& entry = shards_[shard];
  const auto owes_grant = [&](const replica& copy) {
    const auto* holder = find_peer(copy.member);
    return holder != nullptr && holder->ungranted.contains(shard);
  };
  return std::cmp_greater(entry.missing_grants, std::ranges::count_if(entry.replicas, owes_grant));
}

/// A member that hears of an owner drops its copy, so the new replicas must be complete first.
void shard_placement::send_to_peers(time_point now) {
  const auto due = ~(phases_.unreplicated | hold_announcements(now));
  if (is_dormant())
    return;
  phases_.unsent &= ~due;
  std::map<node_id, shard_set> withheld;
  for_each_shard(phases_.unconfirmed & due, [&](shard_id shard) {
    if (withholds_from_replicas(shard))
      for (const auto& copy : shards_[shard].replicas)
        withheld[copy.member.id].set(shard);
  });
  for (auto& [id, other] : peers_) {
    send_snapshots(other);
    const auto later = withheld.find(id);
    send_claims(other, later == withheld.end() ? due : due & ~later->second);
  }
}

void shard_placement::send_claims(peer& to, const shard_set& shards) {
  expects_response_ |= !to.ungranted.empty();
  const auto unsent = to.unasked.extract(shards);
  if (unsent.empty())
    return;
  shard_claim claim;
  if (!to.needs_member_list && !pace_.is_small())
    claim.view_digest = view_.hashes.digest;
  else
    claim.members = view_.hashes.sorted;
  claim.shards.reserve(unsent.size());
  const bool tracks_use = to.is_witness || config_.is_write_through();
  for (const auto shard : unsent) {
    const auto& entry = shards_[shard];
    const bool is_unused = !phases_.used[shard];
    if (phases_.owned[shard])
      claim.shards.push_back({shard, entry.claim, entry.replicated_since, entry.won_by,
                              entry.content.base, replica_at(to, shard) != nullptr,
                              is_unused && tracks_use,
                              detail::shard_ancestry::announced_history(entry.content),
                              is_unused && !tracks_use, entry.deputy == to.hash});
    else
      claim.shards.push_back({shard, entry.claim, entry.content.version, 0, entry.content.base});
    if (phases_.lost[shard])
      claim.shards.back().lost = entry.newest;
  }
  send(to, std::move(claim));
}

void shard_placement::on(peer& from, shard_grant& grant) {
  const auto is_claimed = [this](shard_id shard) {
    return shard < shards_.size() && phases_.claimed[shard];
  };
  for (auto& incoming : grant.contents)
    if (is_claimed(incoming.shard))
      adopt_if_newer(std::move(incoming));
  for (auto& [shard, states] : grant.orphans)
    if (is_claimed(shard)) {
      const auto tombstones = grant.orphans.extract(detail::tombstone_shard(shard));
      add_orphans(shard, std::move(states),
                  tombstones ? std::move(tombstones.mapped()) : entity_states{});
    }
  for (const auto& granted : grant.shards) {
    const auto shard = granted.shard;
    if (shard >= shards_.size() || shards_[shard].claim != granted.claim)
      continue;
    auto& entry = shards_[shard];
    note_version(shard, granted.newest);
    if (granted.newest.epoch == entry.newest.epoch) {
      entry.granted_use = std::max(entry.granted_use, use_in(granted));
      if (granted.has_inherited)
        note_inherited(shard);
    }
    if (config_.is_write_through()) // The use of an epoch is fixed, so hearsay stays true.
      entry.announced_use = std::max(entry.announced_use, entry.granted_use);
    stop_awaiting(from, shard);
    if (!phases_.owned[shard])
      continue;
    from.may_own.erase(shard);
    // The withheld announcement to the replicas may be due now.
    is_dirty_ |= runs_one_side_ && phases_.unconfirmed[shard]
                 && entry.missing_grants <= entry.replicas.size();
    if (granted.newest.epoch > entry.content.version.epoch)
      revoke(shard);
    else if (granted.has_orphans)
      drain(shard); // The next claim fetches them.
  }
  has_progress_ = true;
  if (from.echo == 0 && from.ungranted.empty()) {
    from.echo_interval = {};
    from.echo_due = {};
  }
}

void shard_placement::note_version(shard_id shard, shard_version version) {
  auto& entry = shards_[shard];
  if (version.epoch > entry.newest.epoch) {
    entry.announced_use = entry.granted_use = shard_use::unknown;
    phases_.with_inherited.reset(shard);
    phases_.lost.reset(shard); // If this epoch is lost too, all members must hear of it.
    entry.refused_by = 0;
    lose_deputy_role(shard);
  }
  entry.newest = std::max(entry.newest, version);
}

/// The first epoch is the start time of its owner, so a cluster that is founded later has the later
/// gap. Each open grant may have made an owner that was cut off before it could announce itself.
std::uint64_t shard_placement::next_epoch(const shard_entry& entry) const {
  auto round = std::max(entry.content.version, entry.newest).epoch / epoch_step;
  if (round == 0 && !config_.has_store())
    round = std::min(view_.self->incarnation / incarnations_per_round, first_round_max);
  return (round + 1 + entry.open_grants) * epoch_step
         + detail::member_hash(*view_.self) % epoch_step;
}

void shard_placement::take_ownership(const shard_set& shards) {
  entity_action::report_loss loss;
  for_each_shard(shards, [&](shard_id shard) {
    auto& entry = shards_[shard];
    auto& own = entry.content;
    const shard_version first{next_epoch(entry), 0};
    const bool lacks_states = own.version < entry.newest;
    if (lacks_states || (own.version.epoch == 0 && !config_.has_store()))
      own.gap_epoch = first.epoch;
    if (lacks_used_states(shard) || phases_.loss_foreseen[shard])
      loss.shards.push_back(shard);
    adopt_orphans(shard);
    if (own.history.size() >= history_max)
      own.history.erase(own.history.begin());
    if (own.base.epoch > 0)
      own.history.push_back(own.base);
    own.base = std::exchange(own.version, first);
    entry.replicated_since = entry.newest = first;
    entry.replicated_changes = entry.open_grants = 0;
    entry.held_as = role::source;
    entry.won_by = entry.claim;
    // Without its tombstones, an outdated copy would revive the deleted entities.
    const bool has_content =
        !own.states.empty() || (config_.refuses_lost_shards() && !own.tombstones.empty());
    phases_.used[shard] =
        config_.is_write_through() ? std::ranges::any_of(
            own.states, [](const auto& item) { return item.second.lineage.is_acknowledged; })
                                   : has_content || phases_.prioritized[shard];
    has_demand_ |= phases_.used[shard];
    entry.announced_use = phases_.used[shard] ? shard_use::used : shard_use::unused;
    entry.deputy = entry.refused_by = 0;
    phases_.lost[shard] = phases_.loss_accepted[shard] = phases_.loss_foreseen[shard] = false;
    phases_.heard.set(shard);
    phases_.deputized.reset(shard);
    phases_.claimed[shard] = phases_.abandoned[shard] = false;
    phases_.owned[shard] = phases_.unconfirmed[shard] = phases_.deputy_due[shard] = true;
    if (phases_.as_deputy[shard] && !phases_.used[shard] && !phases_.with_inherited[shard])
      renew_as_deputy(shard);
    else
      renew_claim(shard);
    renew_replicas(shard);
  });
  if (!loss.shards.empty())
    actions_.emplace_back(std::move(loss));
  if (forked_.any())
    actions_.emplace_back(
        entity_action::report_loss{shards_in(std::exchange(forked_, {})), loss_cause::split_brain});
}

/// If this owner crashes from now on, the other members know whether states are missing.
void shard_placement::start_running(shard_id shard) {
  phases_.unconfirmed.reset(shard);
  phases_.prioritized.reset(shard);
  phases_.running[shard] = !phases_.draining[shard];
  if (phases_.running[shard])
    phases_.with_inherited.reset(shard);
  update_replication(shard);
  advanced_.push_back(shard);
  is_dirty_ = true;
}

} // namespace caf_gossip
