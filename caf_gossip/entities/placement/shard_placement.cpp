#include "caf_gossip/entities/placement/shard_placement.hpp"

#include <algorithm>
#include <cassert>
#include <variant>

#include "caf_gossip/entities/placement/tombstones.hpp"

namespace caf_gossip {

shard_placement::shard_placement(const entity_config& config, entity_actions& actions,
                                 bool runs_one_side)
    : config_(config),
      actions_(actions),
      runs_one_side_(runs_one_side),
      owners_(config.shards),
      pace_(config.small_cluster),
      shards_(config.shards) {
  assert(config.shards <= shard_count);
  assert(!config.is_write_through()
         || (config.replicas == 0 && config.store == store_kind::conditional));
  for (std::size_t shard = 0; shard < shards_.size(); ++shard)
    shards_[shard].content.shard = static_cast<shard_id>(shard);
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
         && (need_ownership & ~phases_.owned).none()
         && ((phases_.lost | phases_.loss_accepted) & ~phases_.claimed).none()
         && (phases_.awaiting & ~(phases_.claimed | phases_.owned)).none();
}

// -- the membership view --------------------------------------------------------------------------

bool shard_placement::update_peers(const std::vector<placement_member>& members,
                                   bool has_other_members) {
  auto previous = std::exchange(peers_, {});
  for (const auto& entry : members) {
    if (entry.member == view_.self) {
      view_.own_zone = entry.zone;
      view_.own_machine = entry.machine;
      continue;
    }
    const auto known = previous.find(entry.member.id);
    const bool is_new = known == previous.end() || known->second.member != entry.member;
    auto& other = is_new ? peers_[entry.member.id]
                         : peers_.insert(peers_.end(), previous.extract(known))->second;
    other.is_host = entry.is_host;
    other.has_hosted |= entry.is_host;
    if (is_new) {
      other.member = entry.member;
      other.hash = detail::member_hash(entry.member);
      for_each_shard(phases_.claimed | phases_.owned,
                     [&](shard_id shard) { await_grant(other, shard); });
    } else if (has_other_members) { // The claims in transit name the previous view.
      other.unasked = other.ungranted;
      other.unanswered = {};
      other.needs_member_list = false;
    }
  }
  for (auto& [id, gone] : previous)
    for (const auto shard : detail::shard_list{gone.ungranted})
      stop_awaiting(gone, shard);
  return !previous.empty();
}

void shard_placement::set_members(const std::vector<placement_member>& members,
                                  const std::optional<member_ref>& self, bool may_run,
                                  time_point now) {
  const bool was_dead = view_.self && view_.self != self;
  const auto previous =
      std::exchange(view_, {self, self && may_run, detail::member_hashes::of(members)});
  const bool has_lost_peer = update_peers(members, !previous.hashes.equals(view_.hashes));
  const auto abandoned = owners_.set_members(members);
  pace_.set_view(members.size(), members.size() + host_count(),
                 was_dead || has_lost_peer || abandoned.any(),
                 self ? detail::member_hash(*self) : 0, now);
  phases_.abandoned |= abandoned;
  phases_.wanted = self && may_run ? owners_.owned_by(*self) : shard_set{};
  phases_.abandoned &= phases_.wanted;
  if (!peers_.empty() && !std::exchange(has_had_peers_, true) && !config_.has_store())
    forget_unused_shards();
  if (was_dead || !view_.may_run) {
    for_each_shard(phases_.owned, [this](shard_id shard) { revoke(shard); });
    phases_.deputized.reset();
    phases_.heard.reset();
    for (auto& [id, other] : peers_)
      other.knows_self = false;
  }
  // The owners have announced their first uses to other witnesses meanwhile.
  if (was_dead && config_.refuses_lost_shards())
    for (auto& entry : shards_)
      if (entry.announced_use == shard_use::unused)
        entry.announced_use = shard_use::unknown;
  // Nothing would keep these states from replacing what a successor has saved.
  if (was_dead && config_.store == store_kind::unconditional)
    for (const auto& entry : shards_)
      drop_content(entry.content.shard);
  if (!has_hosts())
    for_each_shard(phases_.owned, [this](shard_id shard) { drain(shard); });
  // An owner that is gone may have replicated more to members that have already granted.
  const auto kept = was_dead || has_lost_peer ? shard_set{} : phases_.wanted & ~phases_.as_deputy;
  for_each_shard(phases_.claimed & ~kept, [this](shard_id shard) { withdraw_claim(shard); });
  if (std::ranges::any_of(
          members, [&](const auto& entry) { return entry.member == self && !entry.is_host; }))
    wake_successors();
  choose_witnesses();
  review_deputies();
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

void shard_placement::forget_old_states() {
  orphans_.clear();
  for (auto& entry : shards_) {
    const auto shard = entry.content.shard;
    if (is_owned_by_peer(shard) || phases_.owned[shard])
      continue;
    drop_content(shard);
    entry.newest = {};
    entry.announced_use = shard_use::unknown;
    entry.refused_by = 0;
  }
}

const member_ref* shard_placement::owner(shard_id shard) const {
  return owners_.owner(shard);
}

const member_ref* shard_placement::heir(shard_id shard) const {
  return is_revoked(shard) ? nullptr : owner(shard);
}

bool shard_placement::has_staying_peers() const {
  return std::ranges::any_of(
      peers_, [](const auto& item) { return item.second.is_host || !item.second.has_hosted; });
}

bool shard_placement::can_inherit(const member_ref& member) const {
  const auto other = peers_.find(member.id);
  return other != peers_.end() && other->second.member == member;
}

std::vector<member_ref> shard_placement::living_members() const {
  std::vector<member_ref> members;
  if (view_.self)
    members.push_back(*view_.self);
  for (const auto& [id, other] : peers_)
    members.push_back(other.member);
  return members;
}

const member_ref* shard_placement::awaited_member(shard_id shard) const {
  if (phases_.claimed[shard])
    for (const auto& [id, other] : peers_)
      if (other.ungranted.contains(shard))
        return &other.member;
  return nullptr;
}

shard_placement::peer* shard_placement::find_peer(const member_ref& member) {
  const auto found = peers_.find(member.id);
  return found != peers_.end() && found->second.member == member ? &found->second : nullptr;
}

void shard_placement::send(const peer& to, shard_message message) {
  assert(view_.self);
  detail::pack_tombstones(message);
  actions_.emplace_back(entity_action::send_control{*view_.self, to.member, std::move(message),
                                                    pace_.bundle_delay()});
}

std::vector<shard_id> shard_placement::proceed(time_point now) {
  while (std::exchange(is_dirty_, false)) {
    for (auto& [id, other] : peers_)
      send_grants(other);
    if (!is_dormant())
      claim_more();
    if (gate_.may_own)
      take_ownership(refuse_lost_shards(phases_.claimed & ~phases_.awaiting));
    if (gate_.may_confirm) {
      for_each_shard(phases_.unconfirmed & ~phases_.awaiting,
                     [this](shard_id shard) { start_running(shard); });
      for_each_shard(phases_.announcing & ~phases_.awaiting,
                     [this](shard_id shard) { finish_announcement(shard); });
    }
    appoint_deputies();
    if (!is_dirty_)
      send_to_peers(now);
    assert(holds_invariants());
  }
  while (!announcements_.empty() && !phases_.announcing[announcements_.front().shard])
    announcements_.pop_front();
  if (std::exchange(expects_response_, false))
    next_echo_ = std::min(next_echo_, now + pace_.echo_after());
  return std::exchange(advanced_, {});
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
  if (phases_.owned[shard])
    cancel_round(shard);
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

// -- messages and time ----------------------------------------------------------------------------

void shard_placement::receive(const member_ref& from, shard_message message) {
  detail::unpack_tombstones(message);
  if (auto* sender = find_peer(from); sender != nullptr && view_.self) {
    sender->knows_self = true;
    return std::visit([&](auto& alternative) { on(*sender, alternative); }, message);
  }
  if (early_.size() >= early_max)
    early_.pop_front();
  early_.emplace_back(from, std::move(message));
}

void shard_placement::tick(time_point now) {
  expire_announcements(now);
  is_dirty_ |= now >= batch_due_;
  if (now >= next_echo_)
    send_echoes(now);
  if (pace_.tick(now)) {
    settled_view_ = view_number();
    on_settled();
  }
}

void shard_placement::follow_settled_view(std::uint64_t number) {
  if (!pace_.is_settling() || number != view_number())
    return;
  pace_.finish_settling();
  on_settled();
}

void shard_placement::on_settled() {
  for_each_shard(phases_.owned, [this](shard_id shard) { renew_replicas(shard); });
  is_dirty_ = true;
}

time_point shard_placement::next_deadline() const {
  return std::min({next_echo_, batch_due_, pace_.next_deadline(),
                   announcements_.empty() ? never : announcements_.front().deadline});
}

// -- queries --------------------------------------------------------------------------------------

entity_state* shard_placement::find_state(shard_id shard, const std::string& key) {
  auto& states = shards_[shard].content.states;
  const auto found = states.find(key);
  return found == states.end() ? nullptr : &found->second;
}

bool shard_placement::is_redundant() const {
  const auto unsettled = (phases_.wanted ^ (phases_.running | phases_.lost)) | phases_.unreplicated
                         | phases_.unconfirmed | phases_.draining;
  return host_count() > 1 && unsettled.none() && orphans_.empty()
         && std::ranges::all_of(shards_, [this](const shard_entry& entry) {
              const auto shard = entry.content.shard;
              return entry.held_as == role::none || phases_.owned[shard] || entry.refused_by != 0
                     || (entry.held_as == role::replica && is_owned_by_peer(shard));
            });
}

bool shard_placement::is_empty() const {
  if ((phases_.claimed | phases_.owned | phases_.draining).any())
    return false;
  const auto is_needed = [this](const auto& entry) { return is_needed_for(entry.content.shard); };
  return !view_.may_run || !has_hosts() || std::ranges::none_of(shards_, is_needed);
}

std::size_t shard_placement::shards_held() const {
  const auto unheld = std::ranges::count(shards_, role::none, &shard_entry::held_as);
  return shards_.size() - static_cast<std::size_t>(unheld) + orphans_.size();
}

std::vector<const entity_states*> shard_placement::states_not_handed_over() const {
  std::vector<const entity_states*> result;
  for (const auto& entry : shards_)
    if (const auto shard = entry.content.shard;
        (entry.held_as == role::source
         || (entry.held_as == role::replica && view_.may_run && !is_owned_by_peer(shard)))
        && !is_refused_by_peer(shard))
      result.push_back(&entry.content.states);
  for (const auto& [shard, orphaned] : orphans_)
    if (!is_refused_by_peer(shard))
      result.push_back(&orphaned.states);
  return result;
}

void shard_placement::add_to(entity_census& stats) const {
  stats.slots = phases_.running.count();
  stats.coming = shards_in(phases_.wanted & ~phases_.running & ~phases_.lost);
  stats.lost_shards = phases_.lost.count();
  stats.going = shards_in((phases_.owned | phases_.draining) & ~phases_.wanted);
}

} // namespace caf_gossip
