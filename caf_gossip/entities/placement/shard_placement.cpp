#include "caf_gossip/entities/placement/shard_placement.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <variant>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/entities/placement/tombstones.hpp"

namespace caf_gossip {

namespace {

/// About the time that a membership update needs to reach all members.
constexpr std::chrono::milliseconds echo_after{25};
constexpr std::chrono::milliseconds echo_interval_max{400};

/// An incarnation is a start time in microseconds. In units of 16 ms it fits into half of the
/// rounds of an epoch for over 200 years.
constexpr std::uint64_t incarnations_per_round = std::uint64_t{1} << 14U;
constexpr std::uint64_t first_round_max = std::uint64_t{1} << 39U;

} // namespace

shard_placement::shard_placement(const entity_config& config, entity_actions& actions,
                                 bool runs_one_side)
    : config_(config),
      actions_(actions),
      runs_one_side_(runs_one_side),
      owners_(config.shards),
      shards_(config.shards) {
  assert(config.shards <= shard_count);
  assert(!config.is_write_through()
         || (config.replicas == 0 && config.store == store_kind::conditional));
  for (std::size_t shard = 0; shard < shards_.size(); ++shard)
    shards_[shard].content.shard = static_cast<shard_id>(shard);
}

std::uint64_t shard_placement::member_hash(const member_ref& member) {
  return mix(hash_bytes(member.id.data(), member.id.size()), member.incarnation);
}

std::vector<std::uint64_t>
shard_placement::sorted_hashes(const std::vector<placement_member>& members) {
  std::vector<std::uint64_t> hashes;
  hashes.reserve(members.size());
  for (const auto& entry : members)
    hashes.push_back(member_hash(entry.member));
  std::ranges::sort(hashes);
  return hashes;
}

std::size_t shard_placement::byte_size(const entity_states& states) {
  std::size_t bytes = 0;
  for (const auto& [key, state] : states)
    bytes += key.size() + sizeof state.version + sizeof state.lineage + state.bytes.size();
  return bytes;
}

bool shard_placement::holds_invariants() const {
  const auto need_ownership =
      phases_.running | phases_.unreplicated | phases_.unconfirmed | phases_.announcing;
  return (phases_.claimed & phases_.owned).none() && (phases_.running & phases_.draining).none()
         && (need_ownership & ~phases_.owned).none();
}

// -- the membership view --------------------------------------------------------------------------

void shard_placement::set_members(const std::vector<placement_member>& members,
                                  const std::optional<member_ref>& self, bool may_run) {
  const bool was_dead = view_.self && view_.self != self;
  view_ = {self, self && may_run, sorted_hashes(members)};
  auto previous_peers = std::exchange(peers_, {});
  for (const auto& entry : members) {
    const auto& member = entry.member;
    if (member == self) {
      view_.own_zone = entry.zone;
      continue;
    }
    if (auto known = previous_peers.extract(member.id); known && known.mapped().member == member)
      peers_.insert(std::move(known));
    auto& other = peers_[member.id];
    other.member = member;
    other.is_legacy = entry.is_legacy;
    other.asked = other.granted;
  }
  phases_.abandoned |= owners_.set_members(members);
  phases_.wanted = self && may_run ? owners_.owned_by(*self) : shard_set{};
  phases_.abandoned &= phases_.wanted;
  if (!peers_.empty() && !std::exchange(has_had_peers_, true) && !config_.has_store())
    forget_unused_shards();
  if (was_dead || !view_.may_run)
    for_each_shard(phases_.owned, [this](shard_id shard) { revoke(shard); });
  // Nothing would keep these states from replacing what a successor has saved.
  if (was_dead && config_.store == store_kind::unconditional)
    for (const auto& entry : shards_)
      drop_content(entry.content.shard);
  if (!has_hosts())
    for_each_shard(phases_.owned, [this](shard_id shard) { drain(shard); });
  // An owner that is gone may have replicated more to members that have already granted.
  for_each_shard(phases_.claimed, [this](shard_id shard) { withdraw_claim(shard); });
  for_each_shard(phases_.owned, [this](shard_id shard) { renew_replicas(shard); });
  for_each_shard(phases_.draining, [this](shard_id shard) { advanced_.push_back(shard); });
  for (auto& [from, message] : std::exchange(early_, {}))
    receive(from, std::move(message));
  is_dirty_ = true;
}

/// A seed that has restarted alone has later epochs than the cluster that finds it. Announcing them
/// would stop every activation there.
void shard_placement::forget_unused_shards() {
  for_each_shard(phases_.owned & ~phases_.used, [this](shard_id shard) {
    revoke(shard);
    drop_content(shard);
    shards_[shard].newest = {};
    phases_.abandoned[shard] = phases_.wanted[shard];
  });
}

const member_ref* shard_placement::owner(shard_id shard) const {
  return owners_.owner(shard);
}

const member_ref* shard_placement::heir(shard_id shard) const {
  const auto* next = is_revoked(shard) ? nullptr : owner(shard);
  const auto other = next == nullptr ? peers_.end() : peers_.find(next->id);
  return other != peers_.end() && other->second.is_legacy ? nullptr : next;
}

const member_ref* shard_placement::awaited_member(shard_id shard) const {
  if (phases_.claimed[shard])
    for (const auto& [id, other] : peers_)
      if (!other.granted[shard])
        return &other.member;
  return nullptr;
}

shard_placement::peer* shard_placement::find_peer(const member_ref& member) {
  const auto found = peers_.find(member.id);
  return found != peers_.end() && found->second.member == member ? &found->second : nullptr;
}

void shard_placement::send(const peer& to, shard_message message) {
  assert(view_.self);
  if (!to.is_legacy)
    detail::pack_tombstones(message);
  actions_.emplace_back(entity_action::send_control{*view_.self, to.member, std::move(message)});
}

// -- own claims -----------------------------------------------------------------------------------

std::vector<shard_id> shard_placement::proceed(time_point now) {
  while (std::exchange(has_claim_input_, false) || is_dirty_) {
    const bool was_dirty = std::exchange(is_dirty_, false);
    const auto last_claim = last_number_;
    for (auto& [id, other] : peers_)
      send_grants(other);
    claim_more();
    take_ownership(granted_by_all(phases_.claimed));
    for_each_shard(granted_by_all(phases_.unconfirmed),
                   [this](shard_id shard) { start_running(shard); });
    for_each_shard(granted_by_all(phases_.announcing),
                   [this](shard_id shard) { finish_announcement(shard); });
    if (was_dirty || last_number_ != last_claim)
      send_to_peers(now);
    assert(holds_invariants());
  }
  while (!announcements_.empty() && !phases_.announcing[announcements_.front().second])
    announcements_.pop_front();
  if (std::exchange(expects_response_, false))
    next_echo_ = std::min(next_echo_, now + echo_after);
  return std::exchange(advanced_, {});
}

void shard_placement::prioritize(shard_id shard) {
  if (phases_.prioritized[shard] || (phases_.running[shard] && !phases_.unconfirmed[shard]))
    return;
  phases_.prioritized.set(shard);
  is_dirty_ = true;
}

void shard_placement::claim_more() {
  const auto migrating =
      (phases_.claimed | (phases_.owned & ~phases_.running & ~phases_.draining)).count();
  auto capacity = 2 * migrating > migrating_max ? 0 : migrating_max - migrating;
  const auto unclaimed = phases_.wanted & ~phases_.claimed & ~phases_.owned & ~phases_.draining;
  const auto urgent = phases_.prioritized | phases_.abandoned;
  for_each_shard(capacity > 0 ? unclaimed : unclaimed & urgent, [&](shard_id shard) {
    if (capacity > 0)
      --capacity;
    else if (!urgent[shard])
      return;
    phases_.claimed.set(shard);
    renew_claim(shard);
  });
}

void shard_placement::withdraw_claim(shard_id shard) {
  phases_.claimed.reset(shard);
  if (shards_[shard].held_as == role::none)
    drop_content(shard);
}

void shard_placement::renew_claim(shard_id shard) {
  shards_[shard].claim = ++last_number_;
  phases_.unsent.set(shard);
  for (auto& [id, other] : peers_) {
    other.asked.reset(shard);
    other.granted.reset(shard);
    other.unanswered.reset(shard);
  }
}

/// A member that hears of an owner drops its copy, so the new replicas must be complete first.
shard_set shard_placement::awaiting_grants() const {
  return phases_.claimed | (phases_.owned & ~phases_.unreplicated);
}

shard_set shard_placement::ungranted_by(const peer& other) const {
  return awaiting_grants() & ~(other.granted | phases_.unsent);
}

/// Otherwise the acknowledgment of each replica would cause a message to every member.
shard_set shard_placement::hold_announcements(time_point now) {
  shard_set held;
  if (now < batch_due_ && (phases_.claimed | phases_.unreplicated).any())
    held = phases_.unconfirmed & ~phases_.unreplicated & phases_.unsent;
  // A grant may wait for a busy entity, which must not delay the requests of other shards.
  if (phases_.unreplicated.none() && (held & phases_.prioritized).any())
    held.reset();
  batch_due_ = held.none() ? never : std::min(batch_due_, now + batch_delay_max);
  return held;
}

void shard_placement::send_to_peers(time_point now) {
  const auto due = awaiting_grants() & ~hold_announcements(now);
  phases_.unsent &= ~due;
  for (auto& [id, other] : peers_) {
    send_snapshots(other);
    send_claims(other, due);
  }
}

void shard_placement::send_claims(peer& to, const shard_set& shards) {
  const auto unsent = shards & ~(to.granted | to.asked);
  if (unsent.none())
    return;
  shard_claim claim{{}, view_.hashes};
  for_each_shard(unsent, [&](shard_id shard) {
    const auto& entry = shards_[shard];
    const bool is_owned = phases_.owned[shard];
    claim.shards.push_back({shard, entry.claim,
                            is_owned ? entry.replicated_since : entry.content.version,
                            is_owned ? entry.won_by : 0, entry.content.base,
                            replica_at(to, shard) != nullptr, is_owned && !phases_.used[shard],
                            is_owned ? detail::shard_ancestry::announced_history(entry.content)
                                     : std::vector<shard_version>{}});
  });
  to.asked |= unsent;
  expects_response_ = true;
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
  for (const auto& [shard, claim, newest, has_orphans, is_unused] : grant.shards) {
    if (shard >= shards_.size() || shards_[shard].claim != claim)
      continue;
    note_version(shard, newest, is_unused);
    from.granted.set(shard);
    if (phases_.owned[shard] && newest.epoch > content(shard).version.epoch)
      revoke(shard);
    else if (phases_.owned[shard] && has_orphans)
      drain(shard); // The next claim fetches them.
  }
  has_claim_input_ = true;
}

void shard_placement::note_version(shard_id shard, shard_version version, bool is_unused) {
  auto& entry = shards_[shard];
  if (version.epoch > entry.newest.epoch)
    entry.is_newest_unused = is_unused;
  else if (version.epoch == entry.newest.epoch)
    entry.is_newest_unused &= is_unused;
  entry.newest = std::max(entry.newest, version);
}

shard_set shard_placement::granted_by_all(shard_set shards) const {
  for (auto other = peers_.begin(); other != peers_.end() && shards.any(); ++other)
    shards &= other->second.granted;
  return shards;
}

/// The first epoch is the start time of its owner, so a cluster that is founded later has the later
/// gap. Each open grant may have made an owner that was cut off before it could announce itself.
std::uint64_t shard_placement::next_epoch(const shard_entry& entry) const {
  auto round = std::max(entry.content.version, entry.newest).epoch / epoch_step;
  if (round == 0 && !config_.has_store())
    round = std::min(view_.self->incarnation / incarnations_per_round, first_round_max);
  return (round + 1 + entry.open_grants) * epoch_step + member_hash(*view_.self) % epoch_step;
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
    if (lacks_states && !entry.is_newest_unused)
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
    phases_.used[shard] =
        config_.is_write_through() ? std::ranges::any_of(
            own.states, [](const auto& item) { return item.second.lineage.is_acknowledged; })
                                   : !own.states.empty() || phases_.prioritized[shard];
    entry.is_newest_unused = !phases_.used[shard];
    phases_.claimed[shard] = phases_.abandoned[shard] = phases_.unfenced[shard] = false;
    phases_.owned[shard] = phases_.unconfirmed[shard] = true;
    renew_claim(shard);
    renew_replicas(shard);
  });
  if (!loss.shards.empty())
    actions_.emplace_back(std::move(loss));
  if (forked_.any())
    actions_.emplace_back(
        entity_action::report_loss{shards_in(std::exchange(forked_, {})), loss_cause::split_brain});
}

/// All members know of this owner now. If it crashes, they know that states are missing.
void shard_placement::start_running(shard_id shard) {
  phases_.unconfirmed.reset(shard);
  phases_.prioritized.reset(shard);
  phases_.running[shard] = !phases_.draining[shard];
  update_replication(shard);
  advanced_.push_back(shard);
  is_dirty_ = true;
}

bool shard_placement::announce_use(shard_id shard, time_point now) {
  assert(is_running(shard));
  if (!phases_.used[shard] && !config_.is_write_through()) {
    phases_.used.set(shard);
    shards_[shard].is_newest_unused = false;
    if (!peers_.empty()) {
      phases_.announcing.set(shard);
      announcements_.emplace_back(now + announce_limit, shard);
      renew_claim(shard);
      is_dirty_ = true;
    }
  }
  return !phases_.announcing[shard];
}

void shard_placement::finish_announcement(shard_id shard) {
  phases_.announcing.reset(shard);
  advanced_.push_back(shard);
}

// -- giving shards up -----------------------------------------------------------------------------

void shard_placement::drain(shard_id shard) {
  if (phases_.running[shard]) {
    phases_.running.reset(shard);
    phases_.draining.set(shard);
    advanced_.push_back(shard);
  } else if (!phases_.draining[shard]) {
    disown(shard);
  }
}

void shard_placement::revoke(shard_id shard) {
  drain(shard);
  disown(shard);
  advanced_.push_back(shard);
}

void shard_placement::drained(shard_id shard) {
  assert(is_draining(shard));
  phases_.draining.reset(shard);
  disown(shard);
  if (shards_[shard].held_as == role::obsolete)
    drop_content(shard);
}

void shard_placement::disown(shard_id shard) {
  phases_.owned.reset(shard);
  phases_.unreplicated.reset(shard);
  phases_.unconfirmed.reset(shard);
  phases_.announcing.reset(shard);
  renew_replicas(shard);
  is_dirty_ = true;
}

void shard_placement::drop_content(shard_id shard) {
  shards_[shard].held_as = phases_.draining[shard] ? role::obsolete : role::none;
  if (!phases_.draining[shard])
    shards_[shard].content = {shard, {}, {}, {}};
}

// -- messages that arrive too early, or never -----------------------------------------------------

void shard_placement::receive(const member_ref& from, shard_message message) {
  detail::unpack_tombstones(message);
  if (auto* sender = find_peer(from); sender != nullptr && view_.self)
    return std::visit([&](auto& alternative) { on(*sender, alternative); }, message);
  if (early_.size() >= early_max)
    early_.pop_front();
  early_.emplace_back(from, std::move(message));
}

void shard_placement::tick(time_point now) {
  for (; !announcements_.empty() && announcements_.front().first <= now; announcements_.pop_front())
    finish_announcement(announcements_.front().second);
  is_dirty_ |= now >= batch_due_;
  if (now < next_echo_)
    return;
  next_echo_ = never;
  for (auto& [id, other] : peers_) {
    if (!view_.self
        || (other.lagging.none() && other.granted_bytes < window_batches * batch_bytes
            && ungranted_by(other).none()))
      continue;
    if (other.echo == 0 || now >= other.echo_due) {
      other.echo_interval =
          std::clamp<duration>(2 * other.echo_interval, echo_after, echo_interval_max);
      other.echo_due = now + other.echo_interval;
      send_echo(other);
    }
    next_echo_ = std::min(next_echo_, other.echo_due);
  }
}

time_point shard_placement::next_deadline() const {
  return std::min(
      {next_echo_, batch_due_, announcements_.empty() ? never : announcements_.front().first});
}

void shard_placement::send_echo(peer& to) {
  if (to.echo == 0) {
    to.echo = ++last_number_;
    to.unanswered = ungranted_by(to);
    to.stalled = to.lagging;
  }
  send(to, shard_echo{to.echo, false});
  expects_response_ = true;
}

void shard_placement::on(peer& from, const shard_echo& echo) {
  if (!echo.is_response)
    return send(from, shard_echo{echo.number, true});
  if (echo.number != from.echo)
    return;
  from.asked &= ~from.unanswered;
  from.needs_snapshot |= from.stalled;
  std::erase_if(from.snapshots_in_transit, [&](std::uint32_t sent) { return sent < from.echo; });
  from.granted_bytes = 0;
  from.echo = 0;
  from.echo_interval = {};
  expects_response_ = true;
  is_dirty_ = true;
}

// -- queries --------------------------------------------------------------------------------------

entity_state* shard_placement::find_state(shard_id shard, const std::string& key) {
  auto& states = shards_[shard].content.states;
  const auto found = states.find(key);
  return found == states.end() ? nullptr : &found->second;
}

bool shard_placement::is_redundant() const {
  const auto unsettled = (phases_.wanted ^ phases_.running) | phases_.unreplicated
                         | phases_.unconfirmed | phases_.draining;
  return host_count() > 1 && unsettled.none() && orphans_.empty()
         && std::ranges::all_of(shards_, [this](const shard_entry& entry) {
              const auto shard = entry.content.shard;
              return entry.held_as == role::none || phases_.owned[shard]
                     || (entry.held_as == role::replica && is_owned_by_peer(shard));
            });
}

bool shard_placement::is_empty() const {
  if ((phases_.claimed | phases_.owned | phases_.draining).any())
    return false;
  const auto is_needed = [](const shard_entry& entry) { return entry.held_as != role::none; };
  return !view_.may_run || !has_hosts()
         || (orphans_.empty() && std::ranges::none_of(shards_, is_needed));
}

std::vector<const entity_states*> shard_placement::states_not_handed_over() const {
  std::vector<const entity_states*> result;
  for (const auto& entry : shards_)
    if (entry.held_as == role::source
        || (entry.held_as == role::replica && view_.may_run
            && !is_owned_by_peer(entry.content.shard)))
      result.push_back(&entry.content.states);
  for (const auto& [shard, orphaned] : orphans_)
    result.push_back(&orphaned.states);
  return result;
}

void shard_placement::add_to(entity_stats& stats) const {
  stats.slots = phases_.running.count();
  stats.coming = shards_in(phases_.wanted & ~phases_.running);
  stats.going = shards_in((phases_.owned | phases_.draining) & ~phases_.wanted);
}

} // namespace caf_gossip
