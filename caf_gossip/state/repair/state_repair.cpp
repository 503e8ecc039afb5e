#include "caf_gossip/state/repair/state_repair.hpp"

#include <bit>

#include "caf_gossip/base/back_off.hpp"

namespace caf_gossip {

namespace {

constexpr duration pause_max = std::chrono::minutes{10};

void add_all(std::vector<hash_range>& to, const std::vector<hash_range>& what) {
  to.insert(to.end(), what.begin(), what.end());
}

void sort(std::vector<hash_range>& what) {
  std::ranges::sort(what, {}, &hash_range::first);
}

} // namespace

// -- when -----------------------------------------------------------------------------------------

void repair_schedule::timing::finished(time_point now) {
  *this = {never, now + pause, back_off{.most = pause_max}.after(pause)};
}

bool repair_schedule::is_different(const node_id& peer, bool has_acknowledged_all,
                                   duration tolerance, time_point now) {
  auto& one = peers_[peer];
  if (has_acknowledged_all)
    one.different(now);
  anybody_.different(now);
  // If there is one peer only, both would begin.
  const bool are_several = peers_.size() > 1;
  return (has_acknowledged_all && one.is_due(tolerance, now))
         || (are_several && anybody_.is_due(tolerance, now) && now >= one.next);
}

void repair_schedule::is_equal(const node_id& peer, time_point now) {
  anybody_ = {};
  const auto found = peers_.find(peer);
  if (found == peers_.end())
    return;
  if (found->second.next <= now)
    peers_.erase(found);
  else
    found->second = {never, found->second.next};
}

void repair_schedule::changed(time_point now) {
  if (anybody_.different_since != never)
    anybody_.different_since = now;
}

void repair_schedule::compared_by(const node_id& peer, time_point now) {
  changed(now);
  const auto found = peers_.find(peer);
  if (found != peers_.end() && found->second.different_since != never)
    found->second.different_since = now;
}

void repair_schedule::finished(const node_id& peer, time_point now) {
  peers_[peer].finished(now);
  anybody_.finished(now);
}

void repair_schedule::failed(const node_id& peer, duration pause, time_point now) {
  peers_[peer].next = now + pause;
}

void repair_schedule::restart() {
  anybody_.different_since = never;
  for (auto& [id, one] : peers_)
    one.different_since = never;
}

void repair_schedule::clear() {
  peers_.clear();
  anybody_ = {};
}

// -- one comparison -------------------------------------------------------------------------------

state_question comparison::ask(const state_ranges& mine) {
  const auto content_of = [&mine](const hash_range& range) { return mine.content_of(range); };
  auto next = take_range_step(
      pending_, content_of, {listed_max, state_question::ranges_max, state_question::entries_max});
  listed_ = next.elements;
  auto entries = mine.list(next.listed);
  return {std::move(next.parts), std::move(next.listed), std::move(entries)};
}

std::optional<comparison::step>
comparison::next(const state_store& store, const delta_target& target, const delta_limits& limits) {
  if (steps_ == steps_max)
    return {};
  ++steps_;
  add_all(pending_, asked_);
  const state_ranges mine{store};
  delta_builder state{target, limits, store.revision()};
  left_ = mine.add(owed_, state);
  step result;
  listed_ = 0;
  result.state = std::move(state.delta().state);
  if (left_.empty())
    result.question = ask(mine);
  asked_ = result.question.ranges;
  add_all(asked_, result.question.scope);
  sort(asked_);
  if (result.state.members.empty() && asked_.empty())
    return {};
  return result;
}

bool comparison::take(const state_findings& what, const gossip_state& came,
                      const state_store& store) {
  const auto same = [](const hash_range& lhs, const hash_range& rhs) {
    return lhs.first == rhs.first && lhs.last == rhs.last;
  };
  const bool is_asked = std::ranges::all_of(what.different, [&](const hash_range& one) {
    const auto found = std::ranges::lower_bound(asked_, one.first, {}, &hash_range::first);
    return found != asked_.end() && same(*found, one);
  });
  if (!is_asked || !is_valid(what) || what.wanted.size() > listed_)
    return false;
  asked_.clear();
  owed_ = std::exchange(left_, {});
  add_all(pending_, what.different);
  const auto newer = state_ranges{store}.newer_than(came);
  owed_.insert(owed_.end(), what.wanted.begin(), what.wanted.end());
  owed_.insert(owed_.end(), newer.begin(), newer.end());
  return true;
}

// -- the comparisons of this node -----------------------------------------------------------------

// -- notices --------------------------------------------------------------------------------------

void state_repair::hash_received(const member_ref& peer, std::uint64_t state_hash,
                                 bool has_acknowledged_all) {
  if (state_hash == node_.store.wire_hash()) {
    if (comparison_ && comparison_->with() == peer && !is_pending_)
      comparison_.reset(); // the rest is not needed any more
    return schedule_.is_equal(peer.id, node_.now);
  }
  if (std::exchange(last_hash_, node_.store.wire_hash()) != node_.store.wire_hash())
    schedule_.changed(node_.now);
  // A change takes a number of rounds that grows with the logarithm of the members to reach all.
  const auto rounds = static_cast<int>(4 + 2 * std::bit_width(exchange_.size()));
  if (!schedule_.is_different(peer.id, has_acknowledged_all, rounds * node_.cfg.gossip_interval,
                              node_.now))
    return;
  if (const auto ready = exchange_.find_ready(peer.id); ready && !is_pending_)
    begin(*ready);
}

void state_repair::comparison_received(const node_id& peer) {
  schedule_.compared_by(peer, node_.now);
}

void state_repair::changed(const peer_change& what) {
  if (what.how != peer_change::removed)
    return;
  schedule_.remove(what.who.id);
  if (comparison_ && comparison_->with().id == what.who.id)
    is_pending_ = false;
}

void state_repair::restart() {
  schedule_.restart();
  is_pending_ = false;
}

void state_repair::clear() {
  schedule_.clear();
  comparison_.reset();
  is_pending_ = false;
}

/// Takes up the last comparison if it was with the same peer: its request has failed.
void state_repair::begin(const peer_source& with) {
  if (!comparison_ || comparison_->with() != with.peer) {
    ++node_.counted.repairs;
    // This node would only refuse the entries of the other places again.
    comparison_.emplace(with.peer, node_.store.unrefused_places());
  }
  send_next(with);
}

void state_repair::send_next(const peer_source& to) {
  auto next = comparison_->next(node_.store, {to.peer.id, to.source}, message_limits(node_.cfg));
  if (!next)
    return finish();
  is_pending_ = true;
  node_.counted.ranges_compared += next->question.ranges.size() + next->question.scope.size();
  exchange_.send_comparison(to.peer.id, {{}, std::move(next->state), std::move(next->question)});
}

void state_repair::finish() {
  schedule_.finished(comparison_->with().id, node_.now);
  comparison_.reset();
}

void state_repair::answered(const peer_source& from, const gossip_response& what) {
  is_pending_ = false;
  if (what.findings
      && comparison_->take(*what.findings, what.state.value_or(gossip_state{}), node_.store))
    return send_next(from);
  ++node_.counted.repairs_refused;
  node_.emit(gossip_request_failed{
      {}, from.peer, errc::invalid_argument, "the response does not match the request"});
  finish();
}

void state_repair::failed(const peer_source& to) {
  is_pending_ = false;
  schedule_.failed(to.peer.id, node_.cfg.gossip_interval, node_.now);
}

// -- comparisons of others ------------------------------------------------------------------------

gossip_response state_repair::answer(const peer_source& from, const gossip_request& what) {
  const delta_target target{from.peer.id, from.source};
  delta_builder state{target, message_limits(node_.cfg), node_.store.revision()};
  const state_ranges mine{node_.store};
  (void)mine.add(mine.newer_than(what.state), state);
  gossip_response result{errc::none, std::nullopt, mine.compare(*what.question, state)};
  // This node would only refuse these entries again.
  std::erase_if(result.findings->different,
                [this](const hash_range& range) { return node_.store.is_refused(range); });
  std::erase_if(result.findings->wanted, [this](std::uint64_t place) {
    return node_.store.is_refused({place, place, 0});
  });
  if (!state.delta().state.members.empty())
    result.state = std::move(state.delta().state);
  if (!is_offer(*what.question))
    node_.counted.ranges_compared += what.question->ranges.size() + what.question->scope.size();
  return result;
}

} // namespace caf_gossip
