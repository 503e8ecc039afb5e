#include "caf_gossip/state/gossiper.hpp"

#include <algorithm>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip {

namespace {

using question = delta_exchange::question;

/// A process whose round comes so many intervals late was asleep.
constexpr int late_intervals_max = 5;

} // namespace

gossiper::gossiper(const config& cfg, std::uint64_t seed, unix_clock clock,
                   std::shared_ptr<const node_signatures> signatures)
    : node_(cfg, clock, std::move(signatures)),
      liveness_(node_, *this),
      exchange_(node_, seed),
      broadcasts_(node_, exchange_),
      transfer_(node_, exchange_, seed + 1),
      resume_(node_, exchange_),
      removal_(node_, resume_, transfer_),
      retry_(node_, exchange_),
      repair_(node_, exchange_),
      host_repair_(node_, exchange_),
      zones_(node_, exchange_, seed + 2),
      mirror_(node_),
      pending_(node_) {}

/// No call is virtual, because each write of a user asks for the next deadline.
template <class Self, class Call>
void gossiper::each_protocol(Self& of, const Call& call) {
  const auto each = [&call](auto&... all) { (call(all), ...); };
  each(of.liveness_, of.exchange_, of.broadcasts_, of.transfer_, of.resume_, of.removal_, of.retry_,
       of.repair_, of.host_repair_, of.zones_, of.mirror_, of.pending_);
}

// -- lifecycle ------------------------------------------------------------------------------------

expected<void> gossiper::start(const node_id& self, time_point now) {
  node_.advance(now);
  if (is_active())
    return fail(errc::already_started, "the gossiper is " + std::string{to_string(state_)});
  state_ = gossiper_state::running;
  node_.self = {self, 0, {}};
  node_.store.open(self);
  next_round_ = node_.now + node_.cfg.gossip_interval;
  return {};
}

void gossiper::set_self(const member_ref& self, time_point now) {
  node_.advance(now);
  if (!is_running())
    return;
  const bool is_new_run = self.incarnation != this->self().incarnation;
  node_.self = self;
  if (!is_new_run)
    return;
  // What the old incarnation has received may have been removed meanwhile: it is received again.
  for (const auto& who : peers()) {
    removal_.remove(who.id, member_removal::reason::rejoin);
    node_.store.admit(who.id, who.incarnation);
  }
  node_.store.set_incarnation(self.incarnation);
  each_protocol(*this, [](auto& one) { one.restart(); });
  if (exchange_.size() > 0) // the peers stay, so no other topology may come
    transfer_.members_known();
}

expected<void> gossiper::begin_stop(time_point now) {
  node_.advance(now);
  if (auto running = require_running(); !running)
    return running;
  (void)node_.store.set_own(gracefully_left_key, {}, node_.now);
  broadcasts_.entry_changed(self().id, std::string{gracefully_left_key});
  expiries_.clear(); // what this node has published stays until the end
  state_ = gossiper_state::stopping;
  unreached_ = exchange_.sample_peers();
  continue_leave();
  return {};
}

/// Sends the peers of the leave announcement what they lack, until they have everything or a
/// request to them has failed.
void gossiper::continue_leave() {
  std::erase_if(unreached_, [this](const node_id& id) { return !exchange_.send_rest(id); });
}

expected<void> gossiper::finish_stop() {
  if (state_ != gossiper_state::stopping)
    return fail(errc::invalid_state,
                "the gossiper is " + std::string{to_string(state_)} + ", not stopping");
  abandon_start();
  return {};
}

void gossiper::abandon_start() {
  state_ = gossiper_state::stopped;
  unreached_.clear();
  next_round_ = never;
  node_.store.clear();
  each_protocol(*this, [](auto& one) { one.clear(); });
  expiries_.clear();
  node_.self = {};
  node_.outcome = {};
}

expected<void> gossiper::require_running() const {
  if (is_running())
    return {};
  if (state_ == gossiper_state::created)
    return fail(errc::not_started, "the gossiper was not started");
  return fail(errc::already_stopped, "the gossiper is " + std::string{to_string(state_)});
}

// -- time -----------------------------------------------------------------------------------------

void gossiper::tick(time_point now) {
  node_.advance(now);
  for (const auto& stored : expiries_.take_due(node_.now))
    remove_own(stored);
  zones_.send_round(broadcasts_.tick());
  if (is_round_due(node_.now)) {
    run_round();
    transfer_.round_sent();
    if (is_running() && !is_client())
      retry_.round_sent();
  }
  removal_.tick();
  resume_.tick();
  merge_resumed();
  retry_.tick();
  transfer_.tick();
}

void gossiper::run_round() {
  const auto late = node_.now - next_round_;
  next_round_ = next_beat(next_round_, node_.cfg.gossip_interval, node_.now);
  ++rounds_;
  // Lifeguard 3: a process that was asleep cannot have heard the others.
  if (late > late_intervals_max * node_.cfg.gossip_interval)
    liveness_.was_asleep(late);
  node_.outcome.rounds = 1;
  if (!is_running())
    return;
  if (is_client())
    return node_.store.collect(node_.store.revision(), node_.now);
  liveness_.block_absent();
  (void)node_.store.set_own(heartbeat_key, liveness_.own_heartbeat(), node_.now);
  zones_.send_round(broadcasts_.run_round());
  if (node_.store.tombstones() > 0)
    node_.store.collect(exchange_.acknowledged_by_all(), node_.now);
  pending_.expire();
  liveness_.expire_blocks();
}

time_point gossiper::next_deadline() const {
  auto next = std::min(next_round_, expiries_.next());
  each_protocol(*this, [&](const auto& one) { next = std::min(next, one.next_deadline()); });
  return next;
}

// -- members --------------------------------------------------------------------------------------

void gossiper::set_topology(const std::vector<member_ref>& members, time_point now) {
  node_.advance(now);
  if (!is_active() || is_client())
    return;
  const bool was_alone = exchange_.size() == 0;
  liveness_.set_members(members);
  if (!is_running())
    return;
  transfer_.members_known();
  broadcasts_.members_known();
  if (!was_alone)
    return;
  zones_.send_round(broadcasts_.run_round());
  broadcasts_.first_peers_known();
}

void gossiper::formed_cluster(bool is_founder, time_point now) {
  node_.advance(now);
  if (is_running())
    transfer_.formed_cluster(is_founder);
}

void gossiper::changed(const peer_change& what) {
  each_protocol(*this, [&](auto& one) { one.changed(what); });
  const auto& [id, incarnation, address] = what.who;
  if (what.how == peer_change::removed) {
    removal_.remove(id, member_removal::reason::member_gone);
  } else if (what.how == peer_change::added) {
    node_.store.admit(id, incarnation);
    if (const auto early = pending_.take(id, incarnation))
      merge_member(id, early->entries, exchange_.source_of(id).source, forwarding::all);
  }
}

void gossiper::confirm_alive(const member_ref& who, time_point now) {
  node_.advance(now);
  if (liveness_.has_expired(who))
    (void)unblock_member(who.id, node_.now);
  (void)liveness_.heard(who);
}

expected<void> gossiper::block_members(const std::vector<node_id>& ids, time_point now) {
  node_.advance(now);
  return require_running().and_then([&] { return liveness_.block(ids); });
}

expected<void> gossiper::unblock_member(const node_id& id, time_point now) {
  node_.advance(now);
  return require_running().and_then([&] { return liveness_.unblock(id); });
}

expected<std::vector<node_id>> gossiper::blocked_members() const {
  return require_running().map([&] {
    std::vector<node_id> result;
    for (const auto& one : blocks())
      result.push_back(one.id);
    return result;
  });
}

// -- writes ---------------------------------------------------------------------------------------

expected<void> gossiper::require_writable() const {
  if (is_client())
    return not_for_clients("write state");
  if (auto running = require_running(); !running)
    return running;
  if (!excluded_.empty())
    return fail(errc::authority_conflict, excluded_);
  return {};
}

expected<void> gossiper::set_entry(const expected<std::string>& stored, byte_buffer value,
                                   time_point now, std::optional<milliseconds> ttl) {
  node_.advance(now);
  if (auto writable = require_writable(); !writable)
    return writable;
  if (!stored)
    return tl::unexpected<error>{stored.error()};
  if (ttl && (*ttl < milliseconds{1} || *ttl > state_ttl_max))
    return fail(errc::invalid_argument, "a time to live of " + std::to_string(ttl->count())
                                            + "ms; expected 1ms to "
                                            + std::to_string(state_ttl_max.count()) + "h");
  return node_.store.set_own(*stored, std::move(value), node_.now).map([&] {
    broadcasts_.entry_changed(self().id, *stored);
    host_repair_.entry_changed(*stored);
    if (detail::is_host_entry(*stored))
      exchange_.own_host_entry_changed();
    expire_at(*stored, ttl ? node_.now + *ttl : never);
  });
}

expected<void> gossiper::remove_entry(const expected<std::string>& stored, time_point now) {
  node_.advance(now);
  if (auto writable = require_writable(); !writable)
    return writable;
  return stored.map([&](const std::string& key) { remove_own(key); });
}

void gossiper::remove_own(const std::string& stored) {
  if (node_.store.remove_own(stored, node_.now))
    broadcasts_.entry_changed(self().id, stored);
  expire_at(stored, never);
}

/// A write to a plain key has ended the map under it.
void gossiper::expire_at(const std::string& stored, time_point deadline) {
  if (!expiries_.empty()) {
    expiries_.erase(stored);
    expiries_.erase_all(map_entry_key(stored, {}));
  }
  if (deadline != never)
    expiries_.set(stored, deadline);
}

void gossiper::report(std::string what, std::string reason, time_point now) {
  node_.advance(now);
  node_.emit(gossip_input_refused{{}, {}, std::move(what), std::move(reason)});
}

// -- reads ----------------------------------------------------------------------------------------

expected<gossip_values> gossiper::get_state(std::string_view key) const {
  return require_running().map([&] {
    auto values = node_.store.get(key);
    if (is_client() && key == heartbeat_key) // The store implies one for this node too.
      values.erase(node_.store.self());
    return values;
  });
}

expected<gossip_key_value> gossiper::get_state(const node_id& member, std::string_view key) const {
  if (auto running = require_running(); !running)
    return tl::unexpected<error>{running.error()};
  if (!node_.store.has_member(member))
    return fail(errc::unknown_authority, "no member has the id \"" + member + "\"");
  if (auto found = node_.store.get(member, key))
    return std::move(*found);
  return fail(errc::state_not_found,
              "the member \"" + member + "\" has no key \"" + std::string{key} + "\"");
}

expected<std::optional<byte_buffer>> gossiper::get_map_state(std::string_view key,
                                                             std::string_view map_key) const {
  return require_running().map(
      [&] { return node_.store.get_map_entry(node_.store.self(), key, map_key); });
}

expected<std::vector<std::string>> gossiper::get_map_keys(std::string_view key) const {
  return require_running().map([&] {
    std::vector<std::string> result;
    for (const auto& [map_key, value] : node_.store.get_map(node_.store.self(), key))
      result.push_back(map_key);
    return result;
  });
}

expected<merged_map> gossiper::get_merged_map(std::string_view key) const {
  return require_running().map([&] {
    merged_map result;
    for (const auto& id : node_.store.members())
      for (auto& [map_key, value] : node_.store.get_map(id, key))
        result[map_key].emplace(id, std::move(value));
    return result;
  });
}

expected<merged_map> gossiper::get_merged_map(std::string_view key,
                                              std::string_view map_key) const {
  return require_running().map([&] {
    merged_map result;
    for (const auto& id : node_.store.members())
      if (auto value = node_.store.get_map_entry(id, key, map_key))
        result[std::string{map_key}].emplace(id, std::move(*value));
    return result;
  });
}

std::vector<member_values> gossiper::values_of_active(const std::vector<std::string>& keys) const {
  std::vector<member_values> result;
  for (const auto& id : node_.store.members()) {
    if (is_client() && id == self().id)
      continue;
    auto& one = result.emplace_back(member_values{id, {}});
    for (const auto& key : keys) {
      auto found = node_.store.get(id, key);
      one.values.push_back(found ? std::optional{std::move(found->value)} : std::nullopt);
    }
  }
  return result;
}

// -- messages of others ---------------------------------------------------------------------------

errc gossiper::refusal_of(const envelope& head, const gossip_request& what) const {
  if (const auto running = require_running(); !running)
    return running.error().code;
  const auto& from = head.sender;
  if (!head.is_proven)
    return errc::not_authentic;
  if (!head.is_for(self()))
    return errc::stale_incarnation;
  if (what.from_member_id != from.id || from.id == self().id
      || (what.question && !is_valid(*what.question)) || (what.summary && !is_valid(*what.summary)))
    return errc::invalid_argument;
  return liveness_.refusal_of(from.id, from.incarnation);
}

bool gossiper::accepts_sender(const envelope& head) const {
  return refusal_of(head, {head.sender.id, {}}) == errc::none;
}

void gossiper::receive_broadcast(const envelope& head, const gossip_request& what, time_point now) {
  node_.advance(now);
  ++node_.counted.broadcasts_received;
  const auto refusal = refusal_of(head, what);
  if (refusal == errc::none) {
    (void)merge_request(head, what);
    return;
  }
  ++node_.counted.requests_refused[static_cast<std::size_t>(refusal)];
  // A direct broadcast is not repeated, and may overtake the news of its sender's join.
  const auto is_direct = [](const auto& entry) { return detail::is_host_entry(entry.first); };
  if (const auto own = what.state.members.find(head.sender.id);
      refusal == errc::unknown_authority && own != what.state.members.end()
      && std::ranges::all_of(own->second.entries, is_direct))
    pending_.add(own->first, own->second);
}

gossip_response gossiper::receive(const envelope& head, const gossip_request& what,
                                  time_point now) {
  node_.advance(now);
  ++node_.counted.requests_received;
  auto refusal = refusal_of(head, what);
  if (refusal == errc::none && !requests_.allow(head.sender.id, node_.now))
    refusal = errc::limit_reached;
  if (refusal != errc::none) {
    ++node_.counted.requests_refused[static_cast<std::size_t>(refusal)];
    return {refusal, std::nullopt};
  }
  const bool has_brought_news = merge_request(head, what);
  auto result = answer(head, what);
  result.wants_more = has_brought_news;
  exchange_.summarize(head.sender.id, result);
  return result;
}

/// Returns whether it has brought something new.
bool gossiper::merge_request(const envelope& head, const gossip_request& what) {
  const auto source = exchange_.request_received(head.sender.id);
  const auto forwarded = what.summary ? forwarding_for(*what.summary) : forwarding_for({});
  const auto accepted = merge(what.state, source, forwarded);
  if (what.summary)
    exchange_.request_merged(head.sender.id, *what.summary);
  if (what.question && !is_offer(*what.question)) {
    node_.counted.entries_repaired += accepted;
    repair_.comparison_received(head.sender.id);
  }
  heard(head.sender, head.state_hash, node_.now);
  return accepted > 0;
}

gossip_response gossiper::answer(const envelope& head, const gossip_request& what) {
  const auto& from = head.sender.id;
  if (what.question)
    return repair_.answer(exchange_.source_of(from), what);
  const state_summary nothing_held;
  const auto& summary = what.summary ? *what.summary : nothing_held;
  if (what.page_after && summary.retained_incarnation != 0)
    return resume_.answer(from, what);
  if (what.page_after)
    return transfer_.answer(exchange_.source_of(from), what, head.state_hash);
  return exchange_.answer(from, summary);
}

void gossiper::heard(const member_ref& who, std::uint64_t state_hash, time_point now) {
  node_.advance(now);
  if (!liveness_.heard(who) || state_hash == 0)
    return;
  zones_.hash_received(who.id, state_hash);
  const bool has_acknowledged_all = exchange_.hash_received(who.id, state_hash);
  if (is_running())
    repair_.hash_received(who, state_hash, has_acknowledged_all);
  if (is_running() && transfer_.is_whole())
    host_repair_.hash_received(who.id, state_hash);
}

// -- answers to this node -------------------------------------------------------------------------

void gossiper::answered(std::uint64_t token, const gossip_response& what, time_point now) {
  node_.advance(now);
  const auto request = exchange_.answered(token, what.rejected);
  if (!request)
    return;
  (void)liveness_.heard(request->to.peer);
  if (request->has_failed)
    return request_failed(*request);
  merge_response(*request, what);
  if (is_running())
    go_on(*request, what);
  continue_leave();
}

void gossiper::merge_resumed() {
  if (const auto slice = resume_.take_slice()) {
    const auto& [owner, entries, prefix] = *slice;
    merge_member(owner, entries, exchange_.source_of(owner).source, forwarding::none);
    if (prefix > 0)
      node_.store.add_held(node_.store.owner_hash(owner), {0, prefix});
  }
}

void gossiper::merge_response(const delta_exchange::ended_request& ended,
                              const gossip_response& response) {
  const auto& [peer, source, watermark] = ended.to;
  const state_summary nothing_held;
  const auto& summary = response.summary ? *response.summary : nothing_held;
  if (ended.asked == question::resume) {
    resume_.answered(peer.id, response);
    merge_resumed();
  } else if (response.state) {
    const bool is_page = ended.asked == question::page || ended.asked == question::retry;
    const auto accepted =
        merge(*response.state, source, is_page ? forwarding::none : forwarding_for(summary));
    if (ended.asked == question::comparison)
      node_.counted.entries_repaired += accepted;
  }
  exchange_.response_merged(peer.id, summary);
}

/// Whoever has more to ask or to send does so at once.
void gossiper::go_on(const delta_exchange::ended_request& after, const gossip_response& what) {
  if (after.asked == question::comparison)
    repair_.answered(after.to, what);
  else if (after.asked == question::page)
    transfer_.answered(after.to, what);
  else if (after.asked == question::host_repair)
    host_repair_.answered(what);
  else if (after.asked == question::retry)
    retry_.answered(after.to.peer.id, what);
  else if (after.asked == question::held)
    exchange_.send_next_step(after, what);
  else if (after.asked == question::offer)
    zones_.answered(after.to.peer.id, what);
  if (after.has_rest && what.wants_more && after.asked != question::held)
    exchange_.send_more(after.to.peer.id);
  exchange_.send_waiting(after);
}

void gossiper::failed(std::uint64_t token, const error& why, time_point now) {
  node_.advance(now);
  if (const auto request = exchange_.failed(token, why))
    request_failed(*request);
}

void gossiper::request_failed(const delta_exchange::ended_request& which) {
  const auto& whom = which.to.peer.id;
  if (which.asked == question::comparison)
    repair_.failed(which.to);
  else if (which.asked == question::page)
    transfer_.failed(whom);
  else if (which.asked == question::host_repair)
    host_repair_.finish();
  else if (which.asked == question::retry)
    retry_.failed(whom);
  else if (which.asked == question::resume)
    resume_.failed(whom);
  unreached_.erase(whom);
  continue_leave();
}

// -- what others have published -------------------------------------------------------------------

/// Merges the states of members that a peer has sent. `source` is the peer's mark. Returns how many
/// entries were accepted. States of blocked and replaced incarnations are refused and counted;
/// those that the membership has not announced yet are kept for up to 30 s.
std::uint64_t gossiper::merge(const gossip_state& remote, std::uint32_t source,
                              forwarding forwarded) {
  const auto before = node_.store.counts().accepted;
  for (const auto& [id, state] : remote.members) {
    if (id == self().id && state.incarnation == self().incarnation) {
      node_.counted.own_conflicts += node_.store.resolve_own(state.entries, node_.now);
      continue;
    }
    const auto refusal =
        id == self().id ? errc::stale_incarnation : liveness_.refusal_of(id, state.incarnation);
    if (refusal == errc::none)
      merge_member(id, state.entries, source, forwarded);
    else if (refusal == errc::unknown_authority)
      pending_.add(id, state);
    else
      ++node_.counted.members_refused;
  }
  return node_.store.counts().accepted - before;
}

void gossiper::merge_member(const node_id& id, const gossip_member_state& remote,
                            std::uint32_t source, forwarding forwarded) {
  removal_.entries_received(id, remote);
  broadcasts_.entries_received(id, remote);
  std::vector<gossip_update> updates;
  const auto* last = node_.store.find(id, heartbeat_key);
  const auto heartbeat = last == nullptr ? std::nullopt : std::optional{last->value};
  node_.store.merge(id, remote, source, node_.now, updates);
  for (auto& update : updates) {
    liveness_.entry_changed(update);
    if (update.key == heartbeat_key && update.value == heartbeat)
      continue; // it only says that its member lives
    const auto stored = stored_key_of(update);
    if (transfer_.entry_accepted(id, stored)) // No update has reported its removal.
      update.was_absent = false;
    host_repair_.entry_changed(stored);
    if (forwarded == forwarding::of_library && is_user_entry(stored))
      broadcasts_.direct_entry_received();
    else if (forwarded != forwarding::none)
      broadcasts_.entry_changed(id, stored);
    node_.emit(std::move(update));
  }
}

// -- queries --------------------------------------------------------------------------------------

std::uint64_t gossiper::fingerprint(const std::vector<std::string>& keys) const {
  std::uint64_t result = 0;
  for (const auto& key : keys)
    result = mix(result, node_.store.fingerprint(key));
  return result;
}

state_metrics gossiper::metrics() const {
  auto result = node_.counted;
  node_.store.add_to(result);
  each_protocol(*this, [&](const auto& one) { one.add_to(result); });
  return result;
}

} // namespace caf_gossip
