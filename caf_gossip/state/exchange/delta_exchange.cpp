#include "caf_gossip/state/exchange/delta_exchange.hpp"

#include <algorithm>
#include <cassert>
#include <string_view>
#include <utility>

#include "caf_gossip/base/back_off.hpp"

namespace caf_gossip {

namespace {

constexpr duration try_pause_max = std::chrono::seconds{10};

bool carries_delta(delta_exchange::question asked) {
  return asked == delta_exchange::question::nothing || asked == delta_exchange::question::page
         || asked == delta_exchange::question::held;
}

} // namespace

// -- peers ----------------------------------------------------------------------------------------

void delta_exchange::changed(const peer_change& what) {
  auto& one = peers_[what.who.id];
  one.ref = what.who;
  if (what.how == peer_change::added) {
    one.source = ++last_source_;
    const auto zone = node_.remote_zones.find(what.who.id);
    if (zone != node_.remote_zones.end() && !std::exchange(one.remote_zone, zone->second))
      ++remote_count_;
  } else if (what.how == peer_change::removed) {
    pending_.erase(one.token);
    remote_count_ -= one.remote_zone ? 1 : 0;
    peers_.erase(what.who.id);
  }
}

void delta_exchange::restart() {
  pending_.clear();
  for (auto& [id, one] : peers_) {
    one.watermark = one.own_watermark = one.equal_at = one.token = 0;
    one.own_held.clear();
    one.refusal_poll = never;
    one.has_reported = one.is_push_due = one.is_round_due = false;
  }
}

void delta_exchange::clear() {
  pending_.clear();
  peers_.clear();
  remote_count_ = 0;
  has_unpushed_ = false;
}

/// A request may overtake a response, so it cannot end a refusal.
void delta_exchange::request_merged(const node_id& id, const state_summary& summary) {
  auto* from = find(id);
  if (from == nullptr)
    return;
  node_.store.add_held(node_.store.owner_hash(id), summary.completed);
  node_.store.adopt_held(summary.held);
  if (summary.has_refused)
    from->refusal_poll = std::min(from->refusal_poll, node_.now + try_pause_max);
  else if (from->refusal_poll != never)
    from->refusal_poll = node_.now;
}

void delta_exchange::response_merged(const node_id& id, const state_summary& summary) {
  auto* from = find(id);
  if (from == nullptr)
    return;
  node_.store.adopt_held(summary.held);
  const auto* own = find_owner(summary.held, node_.store.owner_hash(node_.self.id));
  const auto before = prefix_of(from->own_held);
  from->own_held = own == nullptr ? sequence_ranges{} : own->ranges;
  if (prefix_of(from->own_held) < before) // It has deleted the entries of this node.
    from->watermark = from->own_watermark = 0;
  from->has_reported = !summary.is_loading;
  from->refusal_poll = summary.has_refused ? node_.now + try_pause_max : never;
}

delta_exchange::peer* delta_exchange::find(const node_id& id) {
  const auto found = peers_.find(id);
  return found == peers_.end() ? nullptr : &found->second;
}

bool delta_exchange::hash_received(const node_id& id, std::uint64_t state_hash) {
  auto* from = find(id);
  if (from == nullptr)
    return false;
  // A refusing peer needs the tombstones of refused entries, to see that it should try again.
  if (state_hash == node_.store.wire_hash() && from->refusal_poll == never)
    from->watermark = from->equal_at = node_.store.revision();
  return from->watermark >= node_.store.revision();
}

std::uint32_t delta_exchange::request_received(const node_id& id) {
  auto* from = find(id);
  if (from == nullptr)
    return 0;
  accepted(*from);
  return from->source;
}

void delta_exchange::acknowledged(const node_id& id, std::uint64_t revision) {
  if (auto* by = find(id); by != nullptr)
    by->watermark = std::max(by->watermark, std::min(revision, node_.store.revision()));
}

void delta_exchange::acknowledged_own(const node_id& id, std::uint64_t revision) {
  if (auto* by = find(id); by != nullptr)
    by->own_watermark = std::max(by->own_watermark, std::min(revision, node_.store.revision()));
}

void delta_exchange::require_all(const node_id& id, std::uint64_t revision) {
  if (auto* of = find(id); of != nullptr)
    of->required = std::max(of->required, revision);
}

// -- requests -------------------------------------------------------------------------------------

delta_target delta_exchange::target_of(const peer& target) const {
  const bool is_own_only = target.gets_own_only();
  return {target.ref.id,
          target.source,
          is_own_only ? target.has_own_up_to() : target.watermark,
          target.others_turn,
          is_own_only,
          omits_host_entries(),
          confirms_host_entries_ ? std::string_view{node_.store.self()} : std::string_view{},
          true};
}

state_delta delta_exchange::delta_for(const delta_target& target) {
  has_omitted_host_entries_ |= omits_host_entries();
  return node_.store.delta_for(target, message_limits(node_.cfg), heartbeat_cursor_);
}

/// Sends all entries above the watermark without asking first: to a remote peer, or before this
/// node leaves. Returns false when the peer lacks nothing.
bool delta_exchange::send_delta(peer& target) {
  auto delta = delta_for(target_of(target));
  if (delta.entries == 0) {
    // All that is new is its own, or came from it.
    (target.gets_own_only() ? target.own_watermark : target.watermark) = delta.up_to;
    return false;
  }
  send(target, {{}, std::move(delta.state)}, delta.up_to, question::nothing);
  return true;
}

// -- rounds and pushes ----------------------------------------------------------------------------

/// Adds to `held` what the peer has reported of this node. Until it has, the peer gets only as many
/// of this node's entries as a request for its report would cost.
delta_target delta_exchange::target_with_own(const peer& target,
                                             std::vector<held_writes>& held) const {
  set_owner(held, {node_.store.owner_hash(node_.self.id), 0, target.own_held});
  auto result = target_of(target);
  result.held = &held;
  // Only `own_watermark` is backed by the peer's ranges, so `completed` has to start there.
  const bool has_all = target.has_own_up_to() >= node_.store.last_own_arrival();
  result.own_watermark = has_all ? node_.store.revision() : target.own_watermark;
  if (!target.has_reported)
    result.own_bytes_max = broadcast_limits(node_.cfg).bytes;
  return result;
}

delta_exchange::request& delta_exchange::send_own(peer& target, state_delta delta,
                                                  state_summary summary, question asked) {
  if (const auto prefix = prefix_of(target.own_held); prefix < delta.own_last)
    summary.completed = {prefix, delta.own_last};
  for (auto& [id, member] : delta.state.members)
    for (auto& [key, entry] : member.entries)
      entry.local_timestamp_unix_milliseconds = 0; // The receiver would ignore it.
  send(target, {{}, std::move(delta.state), {}, {}, std::move(summary)},
       asked == question::push ? 0 : delta.up_to, asked);
  auto& sent = pending_.at(target.token);
  sent.own_up_to = delta.own_last == 0 && asked != question::push ? 0 : delta.own_up_to;
  sent.was_full = delta.is_full;
  return sent;
}

/// Where no node pushes, a peer often lacks an entry. A small delta then goes without a question.
bool delta_exchange::start_round(peer& target) {
  assert(!target.remote_zone);
  std::vector<held_writes> known;
  if (!can_push()) {
    node_id no_heartbeats;
    const delta_limits limits{state_summary::owners_max, broadcast_limits(node_.cfg).bytes, 0};
    if (const auto delta = node_.store.delta_for(target_of(target), limits, no_heartbeats);
        !delta.is_full)
      for (const auto& [id, state] : delta.state.members)
        set_owner(known, {node_.store.owner_hash(id)});
  }
  return send_step(target, std::move(known), node_.store.revision(), true);
}

/// Sends what the peer lacks according to `known`, and asks about the owners of later entries.
/// Returns false when the peer lacks nothing.
bool delta_exchange::send_step(peer& target, std::vector<held_writes> known, std::uint64_t began_at,
                               bool is_first) {
  const auto self = node_.store.owner_hash(node_.self.id);
  auto lacking = target_with_own(target, known);
  lacking.held_at = began_at;
  if (leaves_own_to_push(target))
    std::erase_if(known, [self](const held_writes& held) { return held.owner == self; });
  auto delta = delta_for(lacking);
  lacking.watermark = std::max(target.watermark, delta.up_to);
  state_summary summary{node_.store.held_of_lacking(lacking, state_summary::owners_max - 2)};
  if (delta.entries == 0 && !delta.is_full && summary.held.empty()) {
    target.watermark = lacking.watermark;
    return false;
  }
  std::vector<std::uint64_t> owners;
  owners.reserve(summary.held.size());
  for (const auto& held : summary.held)
    owners.push_back(held.owner);
  if (is_first) {
    set_owner(summary.held, node_.store.held_of(self));
    set_owner(summary.held, node_.store.held_of(node_.store.owner_hash(target.ref.id)));
  }
  // A first request may bring what this node wrote before it had peers.
  summary.is_direct = can_push() && target.has_reported;
  const bool is_progress = !leaves_own_to_push(target)
                           && (delta.up_to > target.watermark
                               || (delta.own_last > 0 && delta.own_up_to > target.own_watermark));
  auto& sent = send_own(target, std::move(delta), std::move(summary), question::held);
  sent.owners = std::move(owners);
  sent.began_at = is_first || is_progress ? began_at : 0;
  sent.was_full = sent.was_full && target.has_reported;
  return true;
}

void delta_exchange::send_next_step(const ended_request& ended, const gossip_response& response) {
  auto* to = find(ended.to.peer.id);
  if (to == nullptr || to->token != 0 || to->watermark >= ended.began_at)
    return;
  const state_summary nothing_held;
  const auto& summary = response.summary ? *response.summary : nothing_held;
  if (summary.is_loading || (ended.was_full && !response.wants_more))
    return;
  std::vector<held_writes> known;
  known.reserve(ended.owners.size());
  for (const auto owner : ended.owners) {
    const auto* held = find_owner(summary.held, owner);
    known.push_back(held == nullptr ? held_writes{owner} : *held);
  }
  (void)send_step(*to, std::move(known), ended.began_at, false);
}

bool delta_exchange::push() {
  has_unpushed_ = false;
  bool is_any_behind = false;
  for (auto& [id, target] : peers_) {
    if (target.remote_zone || target.has_own_up_to() >= node_.store.last_own_arrival())
      continue;
    is_any_behind = true;
    target.is_push_due = target.token != 0;
    if (target.token == 0 && target.next_try <= node_.now)
      send_push(target);
  }
  return is_any_behind;
}

void delta_exchange::send_push(peer& target) {
  std::vector<held_writes> held;
  auto lacking = target_with_own(target, held);
  lacking.is_own_only = true;
  auto delta = delta_for(lacking);
  if (delta.entries > 0 || delta.is_full)
    (void)send_own(target, std::move(delta), {.is_direct = true}, question::push);
  else if (target.has_own_up_to() < node_.store.last_own_arrival())
    target.own_watermark = delta.own_up_to;
}

void delta_exchange::send_waiting(const ended_request& ended) {
  auto* to = find(ended.to.peer.id);
  if (to == nullptr)
    return;
  if (ended.asked == question::push && ended.was_full && to->has_reported)
    to->is_push_due = true;
  if (to->token == 0 && std::exchange(to->is_round_due, false))
    (void)start_round(*to);
  if (to->token == 0 && std::exchange(to->is_push_due, false))
    send_push(*to);
}

void delta_exchange::send_summary(const node_id& id) {
  if (auto* to = find(id); to != nullptr)
    send(*to, {}, 0, question::push);
}

void delta_exchange::send_fetch(const node_id& id, state_position after, state_summary summary,
                                question asked) {
  if (auto* to = find(id); to != nullptr)
    send(*to, {{}, {}, {}, std::move(after), std::move(summary)}, 0, asked);
}

void delta_exchange::stamp(const peer& target, state_summary& summary) const {
  summary.is_loading = node_.is_paging || node_.is_resuming;
  summary.has_refused = node_.store.refusals().contains(target.ref.id);
}

void delta_exchange::summarize(const node_id& id, gossip_response& response) const {
  auto& summary = response.summary ? *response.summary : response.summary.emplace();
  const auto& requester = peers_.at(id);
  stamp(requester, summary);
  // A remote peer sends offers instead of asking.
  if (auto held = node_.store.held_of(node_.store.owner_hash(id));
      !requester.remote_zone && !held.ranges.empty())
    set_owner(summary.held, std::move(held));
  assert(is_valid(summary));
}

// -- sending --------------------------------------------------------------------------------------

void delta_exchange::send(peer& target, gossip_request what, std::uint64_t up_to, question asked) {
  assert(target.token == 0);
  what.from_member_id = node_.self.id;
  stamp(target, what.summary ? *what.summary : what.summary.emplace());
  assert(is_valid(*what.summary));
  const bool has_rest = carries_delta(asked) && up_to < node_.store.revision();
  target.token = ++last_token_;
  pending_.emplace(target.token,
                   request{target.ref.id, up_to, asked, has_rest, target.gets_own_only()});
  ++node_.counted.requests_sent;
  node_.outcome.requests.push_back(
      {target.ref, target.token, head_for(target.ref, target.token), std::move(what)});
}

void delta_exchange::send_broadcast(const member_ref& target, gossip_state entries) {
  ++node_.counted.broadcasts_sent;
  node_.outcome.broadcasts.push_back(
      {target, head_for(target, 0), {node_.self.id, std::move(entries)}});
}

envelope delta_exchange::head_for(const member_ref& target, std::uint64_t correlation) const {
  const auto hash = node_.store.wire_hash();
  return {node_.cfg.cluster_name, node_.self, target.incarnation, correlation, 0, hash};
}

void delta_exchange::send_round(std::uint32_t count) {
  if (count == 0)
    return;
  const auto is_repair = [](const auto& item) {
    return item.second.asked == question::host_repair;
  };
  if (count > 1 && std::ranges::any_of(pending_, is_repair))
    --count;
  std::vector<peer*> candidates;
  for (auto& [id, one] : peers_) {
    if (one.next_try > node_.now)
      continue;
    if (one.refusal_poll <= node_.now && one.token == 0 && count > 0) {
      one.refusal_poll = node_.now + try_pause_max;
      send_summary(id);
      --count;
    } else if (!one.remote_zone && one.watermark < node_.store.revision()
               && (one.token == 0 || pending_.at(one.token).asked == question::push)) {
      candidates.push_back(&one); // Pushes can follow each other without a pause.
    }
  }
  while (count > 0 && !candidates.empty()) {
    std::swap(candidates[random_.below(candidates.size())], candidates.back());
    auto& target = *candidates.back();
    target.is_round_due = target.token != 0;
    if (target.is_round_due || start_round(target))
      --count;
    candidates.pop_back();
  }
}

bool delta_exchange::send_rest(const node_id& id) {
  auto* to = find(id);
  if (to == nullptr)
    return false;
  return to->token != 0
         || (to->has_own_up_to() < node_.store.last_own_arrival() && send_delta(*to));
}

void delta_exchange::send_more(const node_id& id) {
  if (auto* to = find(id);
      to != nullptr && to->token == 0 && (has_heartbeat() || to->gets_own_only()))
    (void)(to->remote_zone ? send_delta(*to) : start_round(*to));
}

void delta_exchange::send_comparison(const node_id& id, gossip_request what) {
  if (auto* to = find(id); to != nullptr)
    send(*to, std::move(what), 0, question::comparison);
}

void delta_exchange::send_offer(const node_id& id, gossip_request offer) {
  if (auto* to = find(id); to != nullptr)
    send(*to, std::move(offer), 0, question::offer);
}

void delta_exchange::send_host_repair(const node_id& id, gossip_request body) {
  if (auto* to = find(id); to != nullptr)
    send(*to, std::move(body), 0, question::host_repair);
}

void delta_exchange::confirm_host_entries() {
  if (std::exchange(confirms_host_entries_, true) || !has_omitted_host_entries_)
    return;
  for (auto& [id, target] : peers_)
    if (target.equal_at < last_host_revision_) {
      target.watermark = std::min(target.watermark, target.equal_at);
      target.own_watermark = std::min(target.own_watermark, target.watermark);
      if (target.token != 0)
        pending_.at(target.token).up_to = pending_.at(target.token).own_up_to = 0;
    }
}

void delta_exchange::ask_for_page(const node_id& id, state_position after) {
  auto* to = find(id);
  if (to == nullptr)
    return;
  state_summary summary;
  for (const auto& [owner, member] : peers_)
    if (owner >= after.owner && summary.held.size() < state_summary::owners_max) {
      const auto hash = node_.store.owner_hash(owner);
      if (const auto prefix = prefix_of(node_.store.held_of(hash).ranges); prefix > 0)
        set_owner(summary.held, {hash, 0, ranges_up_to(prefix)});
    }
  std::vector<held_writes> held;
  has_omitted_host_entries_ |= omits_host_entries();
  auto target = to->remote_zone ? target_of(*to) : target_with_own(*to, held);
  if (!to->remote_zone)
    target.own_bytes_max = broadcast_limits(node_.cfg).bytes;
  auto delta = has_heartbeat() ? delta_for(target) : state_delta{{}, to->watermark};
  send(*to, {{}, std::move(delta.state), {}, std::move(after), std::move(summary)}, delta.up_to,
       question::page);
}

/// Before its first round a node could pass on entries of others without any of its own.
bool delta_exchange::has_heartbeat() const {
  return node_.store.find(node_.store.self(), heartbeat_key) != nullptr;
}

gossip_response delta_exchange::answer(const node_id& id, const state_summary& summary) {
  auto* to = find(id);
  gossip_response result;
  if (to == nullptr || to->remote_zone || summary.held.empty())
    return result;
  auto& own_summary = result.summary.emplace();
  for (const auto& asked : summary.held) // One place stays free for the requester.
    if (asked.owner != node_.store.owner_hash(id)
        && own_summary.held.size() + 1 < state_summary::owners_max)
      own_summary.held.push_back(node_.store.held_of(asked.owner));
  own_summary.is_direct = can_push();
  if (summary.is_loading)
    return result;
  auto known = summary.held;
  if (leaves_own_to_push(*to) || (to->token != 0 && !to->has_failed))
    std::erase_if(known, [self = node_.store.owner_hash(node_.self.id)](const auto& held) {
      return held.owner == self;
    });
  auto target = target_of(*to);
  target.held = &known;
  target.own_watermark = to->has_own_up_to();
  auto delta = delta_for(target);
  if (delta.entries > 0)
    result.state = std::move(delta.state);
  else
    to->watermark = std::max(to->watermark, delta.up_to);
  return result;
}

// -- answers --------------------------------------------------------------------------------------

std::optional<delta_exchange::request> delta_exchange::take_pending(std::uint64_t token) {
  const auto found = pending_.extract(token);
  if (!found) {
    ++node_.counted.answers_unexpected;
    return std::nullopt;
  }
  find(found.mapped().to)->token = 0;
  return found.mapped();
}

std::optional<delta_exchange::ended_request> delta_exchange::answered(std::uint64_t token,
                                                                      errc rejected) {
  const auto sent = take_pending(token);
  if (!sent)
    return std::nullopt;
  auto& from = *find(sent->to);
  if (rejected != errc::none) {
    ++node_.counted.requests_rejected;
    // A newcomer asks members that may not know it yet, and has its own pauses.
    if (sent->asked == question::page || sent->asked == question::resume)
      return ended_request{{from.ref, from.source}, sent->asked, true};
    postpone(from);
    return fail(*sent, {rejected, "rejected by the receiver"});
  }
  ++node_.counted.requests_answered;
  accepted(from);
  from.has_failed = false;
  if (carries_delta(sent->asked))
    from.others_turn = !from.others_turn;
  auto& watermark = sent->is_own_only ? from.own_watermark : from.watermark;
  watermark = std::max(watermark, sent->up_to);
  from.own_watermark = std::max(from.own_watermark, sent->own_up_to);
  return ended_request{{from.ref, from.source}, sent->asked,   false, sent->has_rest, sent->owners,
                       sent->began_at,          sent->was_full};
}

std::optional<delta_exchange::ended_request> delta_exchange::failed(std::uint64_t token,
                                                                    const error& why) {
  const auto sent = take_pending(token);
  if (!sent)
    return std::nullopt;
  ++(why.code == errc::timeout ? node_.counted.requests_timed_out : node_.counted.requests_failed);
  return fail(*sent, why);
}

delta_exchange::ended_request delta_exchange::fail(const request& what, const error& why) {
  auto& to = *find(what.to);
  to.has_failed = true;
  to.is_push_due = to.is_round_due = false;
  node_.emit(gossip_request_failed{{}, to.ref, why.code, why.text});
  return {{to.ref, to.source}, what.asked, true};
}

/// The next request has to wait for one interval, then for two, and so on up to ten seconds.
void delta_exchange::postpone(peer& from) const {
  from.next_try = node_.now + from.try_pause;
  from.try_pause = back_off{node_.cfg.gossip_interval, try_pause_max}.after(from.try_pause);
}

void delta_exchange::accepted(peer& by) {
  by.next_try = {};
  by.try_pause = {};
}

// -- choices --------------------------------------------------------------------------------------

std::set<node_id> delta_exchange::sample_peers() {
  auto all = peers();
  random_.sample(all, node_.cfg.gossip_fan_out);
  return {all.begin(), all.end()};
}

std::vector<peer_source> delta_exchange::sample_behind() {
  std::vector<const peer*> behind;
  for (const auto& [id, one] : peers_)
    if (!one.remote_zone && one.watermark < node_.store.revision())
      behind.push_back(&one);
  random_.sample(behind, node_.cfg.gossip_fan_out);
  std::vector<peer_source> result;
  result.reserve(behind.size());
  for (const auto* one : behind)
    result.push_back({one->ref, one->source, one->watermark});
  return result;
}

std::vector<peer_source> delta_exchange::sample_each_zone(std::size_t count) {
  std::map<std::string_view, std::vector<const peer*>> zones;
  for (const auto& [id, member] : peers_)
    if (member.remote_zone)
      zones[*member.remote_zone].push_back(&member);
  std::vector<peer_source> result;
  for (auto& [name, members] : zones) {
    random_.sample(members, count);
    for (const auto* member : members)
      result.push_back({member->ref, member->source, member->has_own_up_to()});
  }
  return result;
}

// -- queries --------------------------------------------------------------------------------------

std::optional<peer_source> delta_exchange::find_ready(const node_id& id) const {
  const auto found = peers_.find(id);
  if (found == peers_.end() || found->second.token != 0 || node_.now < found->second.next_try)
    return std::nullopt;
  return peer_source{found->second.ref, found->second.source};
}

peer_source delta_exchange::source_of(const node_id& id) const {
  const auto found = peers_.find(id);
  return found == peers_.end() ? peer_source{}
                               : peer_source{found->second.ref, found->second.source};
}

std::vector<node_id> delta_exchange::peers() const {
  std::vector<node_id> result;
  result.reserve(peers_.size());
  for (const auto& [id, one] : peers_)
    result.push_back(id);
  return result;
}

bool delta_exchange::is_free(const node_id& id) const {
  const auto found = peers_.find(id);
  return found != peers_.end() && found->second.token == 0;
}

std::uint64_t delta_exchange::acknowledged_by_all() const {
  auto result = node_.store.revision();
  for (const auto& [id, one] : peers_)
    result = std::min(result, one.watermark);
  return result;
}

state_holders delta_exchange::holders() const {
  const auto holds = [this](const auto& item) {
    return item.second.has_own_up_to() >= node_.store.last_own_arrival()
           && item.second.refusal_poll == never;
  };
  return {static_cast<std::uint64_t>(std::count_if(peers_.begin(), peers_.end(), holds)),
          peers_.size()};
}

std::vector<node_id> delta_exchange::refusing_peers() const {
  std::vector<node_id> result;
  for (const auto& [id, member] : peers_)
    if (member.refusal_poll != never)
      result.push_back(id);
  return result;
}

} // namespace caf_gossip
