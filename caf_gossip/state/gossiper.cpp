#include "caf_gossip/state/gossiper.hpp"

#include <algorithm>
#include <iterator>

namespace caf_gossip {

namespace {

using question = delta_exchange::question;

/// A process whose round comes so many intervals late was asleep.
constexpr int late_intervals_max = 5;

/// States that wait for the membership may take this part of the store.
constexpr std::size_t pending_share = 16;

} // namespace

gossiper::gossiper(const config& cfg, std::uint64_t seed, unix_clock clock,
                   std::shared_ptr<const node_signatures> signatures)
    : interval_(cfg.gossip_interval),
      is_client_(caf_gossip::is_client(cfg)),
      sink_(cfg.cluster_name, clock),
      store_(store_limits(cfg), clock, std::move(signatures)),
      liveness_(cfg, sink_),
      exchange_(cfg, seed, store_, sink_),
      broadcasts_(cfg, store_, exchange_, sink_),
      transfer_(cfg, seed + 1, store_, exchange_, sink_),
      repair_(cfg, store_, exchange_, sink_),
      mirror_(cfg, store_, sink_),
      pending_(cfg.state_bytes_max / pending_share) {}

// -- lifecycle ------------------------------------------------------------------------------------

expected<void> gossiper::start(const node_id& self, time_point now) {
  if (is_active())
    return fail(errc::already_started, "the gossiper is " + std::string{to_string(state_)});
  state_ = gossiper_state::running;
  sink_.set_self({self, 0, {}});
  store_.open(self);
  next_round_ = now + interval_;
  return {};
}

void gossiper::set_self(const member_ref& self, time_point now) {
  if (!is_running())
    return;
  const bool is_new_run = self.incarnation != this->self().incarnation;
  sink_.set_self(self);
  if (!is_new_run)
    return;
  // What the old incarnation has received may have been removed meanwhile: it is received again.
  std::vector<gossip_update> had;
  for (const auto& who : peers()) {
    std::ranges::move(store_.forget(who.id), std::back_inserter(had));
    store_.admit(who.id, who.incarnation);
  }
  store_.set_incarnation(self.incarnation);
  exchange_.restart();
  broadcasts_.restart();
  transfer_.restart(std::move(had), now);
  repair_.restart();
  pending_.expire(now);
  if (exchange_.size() > 0) // the peers stay, so no other topology may come
    transfer_.members_known(now);
}

expected<void> gossiper::begin_stop(time_point now) {
  if (auto running = require_running(); !running)
    return running;
  (void)store_.set_own(gracefully_left_key, {}, now);
  broadcasts_.entry_changed(self().id, std::string{gracefully_left_key}, now);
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
  store_.clear();
  liveness_.clear();
  exchange_.clear();
  broadcasts_.clear();
  transfer_.clear();
  repair_.clear();
  mirror_.clear();
  pending_.clear();
  expiries_.clear();
  sink_.clear();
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
  for (const auto& stored : expiries_.take_due(now))
    remove_own(stored, now);
  broadcasts_.tick(now);
  if (is_round_due(now)) {
    run_round(now);
    transfer_.round_sent(now);
  }
  transfer_.tick(now);
}

void gossiper::run_round(time_point now) {
  const auto late = now - next_round_;
  next_round_ += interval_ * (late / interval_ + 1);
  ++rounds_;
  // Lifeguard 3: a process that was asleep cannot have heard the others.
  if (late > late_intervals_max * interval_)
    liveness_.was_asleep(late, now);
  sink_.request_round();
  if (!is_running())
    return;
  if (is_client_)
    return store_.collect(store_.revision(), now);
  apply(liveness_.block_absent(now), now);
  (void)store_.set_own(heartbeat_key, liveness_.own_heartbeat(), now);
  broadcasts_.run_round(now);
  if (store_.tombstones() > 0)
    store_.collect(exchange_.acknowledged_by_all(), now);
  pending_.expire(now);
  apply(liveness_.expire_blocks(now), now);
}

time_point gossiper::next_deadline() const {
  return std::min(
      {next_round_, broadcasts_.next_deadline(), expiries_.next(), transfer_.next_deadline()});
}

// -- members --------------------------------------------------------------------------------------

void gossiper::set_topology(const std::vector<member_ref>& members, time_point now) {
  if (!is_active() || is_client_)
    return;
  const bool was_alone = exchange_.size() == 0;
  apply(liveness_.set_members(members, now), now);
  if (!is_running())
    return;
  transfer_.members_known(now);
  if (was_alone)
    broadcasts_.run_round(now);
}

void gossiper::formed_cluster(bool is_founder, time_point now) {
  if (is_running())
    transfer_.formed_cluster(is_founder, now);
}

void gossiper::apply(const peer_changes& changes, time_point now) {
  for (const auto& id : changes.removed) {
    exchange_.remove(id);
    repair_.peer_removed(id);
    transfer_.peer_removed(id, now);
    for (auto& gone : store_.forget(id))
      sink_.emit(std::move(gone), now);
  }
  for (const auto& who : changes.moved)
    exchange_.move(who);
  for (const auto& who : changes.added) {
    store_.admit(who.id, who.incarnation);
    const auto source = exchange_.add(who);
    if (const auto early = pending_.take(who.id, who.incarnation))
      merge_member(who.id, early->entries, source, now, true);
  }
}

void gossiper::confirm_alive(const member_ref& who, time_point now) {
  if (liveness_.has_expired(who))
    (void)unblock_member(who.id, now);
  (void)liveness_.heard(who, now);
}

expected<void> gossiper::block_members(const std::vector<node_id>& ids, time_point now) {
  return require_running()
      .and_then([&] { return liveness_.block(ids, now); })
      .map([&](const peer_changes& changes) { apply(changes, now); });
}

expected<void> gossiper::unblock_member(const node_id& id, time_point now) {
  return require_running()
      .and_then([&] { return liveness_.unblock(id, now); })
      .map([&](const peer_changes& changes) {
        store_.bump();
        apply(changes, now);
      });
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
  if (is_client_)
    return not_for_clients("write state");
  if (auto running = require_running(); !running)
    return running;
  if (!excluded_.empty())
    return fail(errc::authority_conflict, excluded_);
  return {};
}

expected<void> gossiper::set_entry(const expected<std::string>& stored, byte_buffer value,
                                   time_point now, std::optional<milliseconds> ttl) {
  if (auto writable = require_writable(); !writable)
    return writable;
  if (!stored)
    return tl::unexpected<error>{stored.error()};
  if (ttl && (*ttl < milliseconds{1} || *ttl > state_ttl_max))
    return fail(errc::invalid_argument, "a time to live of " + std::to_string(ttl->count())
                                            + "ms; allowed are 1ms to "
                                            + std::to_string(state_ttl_max.count()) + "h");
  return store_.set_own(*stored, std::move(value), now).map([&] {
    broadcasts_.entry_changed(self().id, *stored, now);
    expire_at(*stored, ttl ? now + *ttl : never);
  });
}

expected<void> gossiper::remove_entry(const expected<std::string>& stored, time_point now) {
  if (auto writable = require_writable(); !writable)
    return writable;
  return stored.map([&](const std::string& key) { remove_own(key, now); });
}

void gossiper::remove_own(const std::string& stored, time_point now) {
  if (store_.remove_own(stored, now))
    broadcasts_.entry_changed(self().id, stored, now);
  expire_at(stored, never);
}

/// A write to a plain key has ended the map under it.
void gossiper::expire_at(const std::string& stored, time_point deadline) {
  expiries_.set(stored, deadline);
  expiries_.drop_all(map_entry_key(stored, {}));
}

void gossiper::report(std::string what, std::string reason, time_point now) {
  sink_.emit(gossip_input_refused{{}, {}, std::move(what), std::move(reason)}, now);
}

// -- reads ----------------------------------------------------------------------------------------

expected<gossip_values> gossiper::get_state(std::string_view key) const {
  return require_running().map([&] { return store_.get(key); });
}

expected<gossip_key_value> gossiper::get_state(const node_id& member, std::string_view key) const {
  if (auto running = require_running(); !running)
    return tl::unexpected<error>{running.error()};
  if (!store_.has_member(member))
    return fail(errc::unknown_authority, "no member has the id \"" + member + "\"");
  if (auto found = store_.get(member, key))
    return std::move(*found);
  return fail(errc::state_not_found,
              "the member \"" + member + "\" has no key \"" + std::string{key} + "\"");
}

expected<std::optional<byte_buffer>> gossiper::get_map_state(std::string_view key,
                                                             std::string_view map_key) const {
  return require_running().map([&] { return store_.get_map_entry(store_.self(), key, map_key); });
}

expected<std::vector<std::string>> gossiper::get_map_keys(std::string_view key) const {
  return require_running().map([&] {
    std::vector<std::string> result;
    for (const auto& [map_key, value] : store_.get_map(store_.self(), key))
      result.push_back(map_key);
    return result;
  });
}

expected<merged_map> gossiper::get_merged_map(std::string_view key) const {
  return require_running().map([&] {
    merged_map result;
    for (const auto& id : store_.members())
      for (auto& [map_key, value] : store_.get_map(id, key))
        result[map_key].emplace(id, std::move(value));
    return result;
  });
}

std::vector<member_values> gossiper::values_of_active(const std::vector<std::string>& keys) const {
  std::vector<member_values> result;
  for (const auto& id : store_.members()) {
    if (is_client_ && id == self().id)
      continue;
    auto& one = result.emplace_back(member_values{id, {}});
    for (const auto& key : keys) {
      auto found = store_.get(id, key);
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
      || (what.question && !is_valid(*what.question)))
    return errc::invalid_argument;
  return liveness_.refusal_of(from.id, from.incarnation);
}

void gossiper::receive_broadcast(const envelope& head, const gossip_request& what, time_point now) {
  sink_.count(&state_metrics::broadcasts_received);
  if (const auto refusal = refusal_of(head, what); refusal != errc::none)
    return sink_.count_refused_request(refusal);
  (void)merge_request(head, what, now);
}

gossip_response gossiper::receive(const envelope& head, const gossip_request& what,
                                  time_point now) {
  sink_.count(&state_metrics::requests_received);
  auto refusal = refusal_of(head, what);
  if (refusal == errc::none && !requests_.allow(head.sender.id, now))
    refusal = errc::limit_reached;
  if (refusal != errc::none) {
    sink_.count_refused_request(refusal);
    return {refusal, std::nullopt};
  }
  const bool has_brought_news = merge_request(head, what, now);
  auto result = answer(head, what);
  result.wants_more = has_brought_news;
  return result;
}

/// Returns whether it has brought something new.
bool gossiper::merge_request(const envelope& head, const gossip_request& what, time_point now) {
  const auto source = exchange_.request_received(head.sender.id);
  const auto accepted = merge(what.state, source, now);
  if (what.question) {
    sink_.count(&state_metrics::entries_repaired, accepted);
    repair_.comparison_received(head.sender.id, now);
  }
  heard(head.sender, head.state_hash, now);
  return accepted > 0;
}

gossip_response gossiper::answer(const envelope& head, const gossip_request& what) {
  const auto& from = head.sender.id;
  if (what.question)
    return repair_.answer(exchange_.source_of(from), what);
  if (what.page_after)
    return transfer_.answer(exchange_.source_of(from), *what.page_after, head.state_hash);
  return exchange_.answer(from);
}

void gossiper::heard(const member_ref& who, std::uint64_t state_hash, time_point now) {
  if (!liveness_.heard(who, now) || state_hash == 0)
    return;
  const bool has_acknowledged_all = exchange_.hash_received(who.id, state_hash);
  if (is_running())
    repair_.hash_received(who, state_hash, has_acknowledged_all, now);
}

// -- answers to this node -------------------------------------------------------------------------

void gossiper::answered(std::uint64_t token, const gossip_response& what, time_point now) {
  const auto request = exchange_.answered(token, what.rejected, now);
  if (!request)
    return;
  (void)liveness_.heard(request->to.peer, now);
  if (request->has_failed)
    return request_failed(*request, now);
  const bool is_news = request->asked != question::page;
  const auto accepted = what.state ? merge(*what.state, request->to.source, now, is_news) : 0;
  if (request->asked == question::comparison)
    sink_.count(&state_metrics::entries_repaired, accepted);
  if (is_running())
    go_on(*request, what, now);
  continue_leave();
}

/// Whoever has more to ask or to send does so at once.
void gossiper::go_on(const delta_exchange::ended_request& after, const gossip_response& what,
                     time_point now) {
  if (after.asked == question::comparison)
    repair_.answered(after.to, what, now);
  else if (after.asked == question::page)
    transfer_.answered(after.to, what, now);
  if (after.has_rest && what.wants_more)
    exchange_.send_more(after.to.peer.id);
}

void gossiper::failed(std::uint64_t token, const error& why, time_point now) {
  if (const auto request = exchange_.failed(token, why, now))
    request_failed(*request, now);
}

void gossiper::request_failed(const delta_exchange::ended_request& which, time_point now) {
  const auto& whom = which.to.peer.id;
  if (which.asked == question::comparison)
    repair_.failed(which.to, now);
  else if (which.asked == question::page)
    transfer_.failed(whom, now);
  unreached_.erase(whom);
  continue_leave();
}

// -- what others have published -------------------------------------------------------------------

/// Merges the states of members that a peer has sent. `source` is the peer's mark. Returns how many
/// entries were accepted. States of blocked and replaced incarnations are refused and counted;
/// those that the membership has not announced yet are kept for up to 30 s. `is_news`: other
/// members may lack them too, so they are sent on.
std::uint64_t gossiper::merge(const gossip_state& remote, std::uint32_t source, time_point now,
                              bool is_news) {
  const auto before = store_.counts().accepted;
  for (const auto& [id, state] : remote.members) {
    if (id == self().id && state.incarnation == self().incarnation) {
      sink_.count(&state_metrics::own_conflicts, store_.resolve_own(state.entries, now));
      continue;
    }
    const auto refusal =
        id == self().id ? errc::stale_incarnation : liveness_.refusal_of(id, state.incarnation);
    if (refusal == errc::none)
      merge_member(id, state.entries, source, now, is_news);
    else if (refusal == errc::unknown_authority)
      pending_.add(id, state, now);
    else
      sink_.count(&state_metrics::members_refused);
  }
  return store_.counts().accepted - before;
}

void gossiper::merge_member(const node_id& id, const gossip_member_state& remote,
                            std::uint32_t source, time_point now, bool is_news) {
  broadcasts_.entries_received(id, remote);
  std::vector<gossip_update> updates;
  const auto* last = store_.find(id, heartbeat_key);
  const auto heartbeat = last == nullptr ? std::nullopt : std::optional{last->value};
  store_.merge(id, remote, source, now, updates);
  for (auto& update : updates) {
    liveness_.entry_changed(update, now);
    if (update.key == heartbeat_key && update.value == heartbeat)
      continue; // it only says that its member lives
    if (is_news)
      broadcasts_.entry_changed(id, stored_key_of(update), now);
    sink_.emit(std::move(update), now);
  }
}

// -- queries --------------------------------------------------------------------------------------

state_metrics gossiper::metrics() const {
  auto result = sink_.counted();
  store_.add_to(result);
  liveness_.add_to(result);
  exchange_.add_to(result);
  broadcasts_.add_to(result);
  result.waiting = pending_.size();
  result.waiting_dropped = pending_.dropped();
  return result;
}

} // namespace caf_gossip
