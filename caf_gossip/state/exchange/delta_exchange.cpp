#include "caf_gossip/state/exchange/delta_exchange.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "caf_gossip/base/back_off.hpp"
#include "caf_gossip/state/exchange/owner_digest.hpp"

namespace caf_gossip {

namespace {

constexpr duration try_pause_max = std::chrono::seconds{10};

bool carries_delta(delta_exchange::question asked) {
  return asked == delta_exchange::question::nothing || asked == delta_exchange::question::page;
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
  for (auto& [id, one] : peers_)
    one.watermark = one.own_watermark = one.equal_at = one.token = 0;
}

void delta_exchange::clear() {
  pending_.clear();
  peers_.clear();
  remote_count_ = 0;
}

delta_exchange::peer* delta_exchange::find(const node_id& id) {
  const auto found = peers_.find(id);
  return found == peers_.end() ? nullptr : &found->second;
}

bool delta_exchange::hash_received(const node_id& id, std::uint64_t state_hash) {
  auto* from = find(id);
  if (from == nullptr)
    return false;
  if (state_hash == node_.store.wire_hash())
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
          omits_host_entries() && !target.needs_host_entries,
          confirms_host_entries_ ? std::string_view{node_.store.self()} : std::string_view{},
          true};
}

state_delta delta_exchange::delta_for(const peer& target) {
  has_omitted_host_entries_ |= omits_host_entries();
  return node_.store.delta_for(target_of(target), message_limits(node_.cfg), heartbeat_cursor_);
}

/// Returns false when the peer lacks nothing.
bool delta_exchange::send_delta(peer& target, bool may_ask_first) {
  auto delta = delta_for(target);
  if (delta.entries == 0) {
    // All that is new is its own, or came from it.
    (target.gets_own_only() ? target.own_watermark : target.watermark) = delta.up_to;
    return false;
  }
  if (!may_ask_first || !detail::is_worth_a_digest(delta.state)) {
    send(target, {{}, std::move(delta.state)}, delta.up_to, question::nothing);
    return true;
  }
  auto digest = detail::owner_digest(node_.store, delta.state);
  std::erase_if(delta.state.members, [&](const auto& item) { return item.first != node_.self.id; });
  send(target, {{}, std::move(delta.state), state_question{digest, {detail::round_scope}, {}}}, 0,
       question::offer);
  pending_.at(target.token).digest = std::move(digest);
  return true;
}

void delta_exchange::send_unconfirmed(const ended_request& ended,
                                      const std::optional<state_findings>& findings) {
  auto* to = find(ended.to.peer.id);
  if (to == nullptr || to->token != 0)
    return;
  if (!findings) { // Its release compares no ranges.
    (void)send_delta(*to, false);
    return;
  }
  auto delta = delta_for(*to);
  detail::remove_confirmed(delta.state, node_.store, ended.digest, *findings);
  if (!delta.state.members.empty())
    return send(*to, {{}, std::move(delta.state), state_question{{}, {detail::round_scope}, {}}},
                delta.up_to, question::nothing);
  if (delta.up_to > to->watermark) {
    to->watermark = delta.up_to;
    send_more(to->ref.id);
  }
}

void delta_exchange::send(peer& target, gossip_request what, std::uint64_t up_to, question asked) {
  what.from_member_id = node_.self.id;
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
  for (auto& [id, one] : peers_)
    if (!one.remote_zone && one.token == 0 && one.watermark < node_.store.revision()
        && one.next_try <= node_.now)
      candidates.push_back(&one);
  while (count > 0 && !candidates.empty()) {
    std::swap(candidates[random_.below(candidates.size())], candidates.back());
    if (send_delta(*candidates.back(), true))
      --count;
    candidates.pop_back();
  }
}

bool delta_exchange::send_rest(const node_id& id) {
  auto* to = find(id);
  if (to == nullptr)
    return false;
  return to->token != 0
         || (to->has_own_up_to() < node_.store.last_own_arrival() && send_delta(*to, false));
}

void delta_exchange::send_more(const node_id& id) {
  if (auto* to = find(id);
      to != nullptr && to->token == 0 && (has_heartbeat() || to->gets_own_only()))
    (void)send_delta(*to, !to->remote_zone);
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

void delta_exchange::include_host_entries(const node_id& id) {
  if (auto* to = find(id); to != nullptr && !std::exchange(to->needs_host_entries, true))
    to->watermark = to->own_watermark = 0;
}

void delta_exchange::confirm_host_entries() {
  if (std::exchange(confirms_host_entries_, true) || !has_omitted_host_entries_)
    return;
  for (auto& [id, target] : peers_)
    if (target.equal_at < last_host_revision_) {
      target.watermark = target.own_watermark = std::min(target.watermark, target.equal_at);
      if (target.token != 0)
        pending_.at(target.token).up_to = 0;
    }
}

void delta_exchange::ask_for_page(const node_id& id, state_position after) {
  auto* to = find(id);
  if (to == nullptr)
    return;
  auto delta = has_heartbeat() ? delta_for(*to) : state_delta{{}, to->watermark};
  send(*to, {{}, std::move(delta.state), {}, std::move(after)}, delta.up_to, question::page);
}

/// Before its first round a node could pass on entries of others without any of its own.
bool delta_exchange::has_heartbeat() const {
  return node_.store.find(node_.store.self(), heartbeat_key) != nullptr;
}

gossip_response delta_exchange::answer(const node_id& id) {
  auto* to = find(id);
  if (to == nullptr || to->remote_zone)
    return {};
  auto delta = delta_for(*to);
  if (delta.entries > 0)
    return {errc::none, std::move(delta.state)};
  to->watermark = delta.up_to;
  return {};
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
    if (sent->asked == question::page)
      return ended_request{{from.ref, from.source}, sent->asked, true};
    postpone(from);
    return fail(*sent, {rejected, "rejected by the receiver"});
  }
  ++node_.counted.requests_answered;
  accepted(from);
  if (carries_delta(sent->asked))
    from.others_turn = !from.others_turn;
  auto& watermark = sent->is_own_only ? from.own_watermark : from.watermark;
  watermark = std::max(watermark, sent->up_to);
  return ended_request{{from.ref, from.source}, sent->asked, false, sent->has_rest, sent->digest};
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
  const auto& to = *find(what.to);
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
    return item.second.has_own_up_to() >= node_.store.last_own_arrival();
  };
  return {static_cast<std::uint64_t>(std::count_if(peers_.begin(), peers_.end(), holds)),
          peers_.size()};
}

} // namespace caf_gossip
