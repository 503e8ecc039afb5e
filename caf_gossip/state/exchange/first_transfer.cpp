#include "caf_gossip/state/exchange/first_transfer.hpp"

#include <algorithm>
#include <tuple>

#include "caf_gossip/base/back_off.hpp"
#include "caf_gossip/state/store/key.hpp"

namespace caf_gossip {

namespace {

/// The first pause before the next member is asked. It doubles while members reject, because they
/// learn of a newcomer within about `topology-emit-interval`.
constexpr duration pause_min = std::chrono::milliseconds{2};

/// A peer sends its entries in the first rounds. What comes later is told as a new value.
constexpr std::chrono::seconds time_to_come_again{10};

/// More than there are members, which is the number of pages with `max-send` = 1.
constexpr std::uint32_t pages_max = 1U << 16U;

bool is_behind(const state_position& what, const state_position& other) {
  return std::tie(what.owner, what.key) > std::tie(other.owner, other.key);
}

} // namespace

// -- notices --------------------------------------------------------------------------------------

void first_transfer::formed_cluster(bool is_founder) {
  if (std::exchange(is_founder_, is_founder) == is_founder)
    return;
  if (!is_founder)
    begin();
  else if (!is_whole_)
    finish({});
}

void first_transfer::members_known() {
  if (!is_whole_ && !is_running() && !awaits_room_)
    begin();
}

void first_transfer::changed(const peer_change& what) {
  if (what.how != peer_change::removed)
    return;
  asked_.erase(what.who.id);
  if (partial_end_.owner == what.who.id)
    partial_ = {};
  if (source_ != what.who.id)
    return;
  source_.clear();
  next_ = node_.now;
}

void first_transfer::restart() {
  stop();
  is_founder_ = is_whole_ = false;
}

void first_transfer::await_again(std::vector<gossip_update> had) {
  if (had.empty())
    return;
  for (auto& what : had)
    had_.insert_or_assign({what.member_id, stored_key_of(what)}, std::move(what));
  missing_at_ = node_.now + time_to_come_again;
}

void first_transfer::clear() {
  restart();
  had_.clear();
  missing_at_ = never;
}

void first_transfer::round_sent() {
  if (next_ < node_.now + pause_ && !std::exchange(is_postponed_, true))
    next_ = node_.now + pause_;
}

void first_transfer::begin() {
  stop();
  begun_ = next_ = node_.now;
  node_.is_paging = true;
  tick();
}

void first_transfer::stop() {
  asked_.clear();
  source_.clear();
  position_ = {};
  partial_ = {};
  node_.is_paging = awaits_room_ = false;
  expected_ = 0;
  pause_ = pause_min;
  begun_ = next_ = never;
}

void first_transfer::finish(const node_id& source) {
  const auto took =
      std::chrono::floor<milliseconds>(is_running() ? node_.now - begun_ : duration{});
  stop();
  awaits_room_ = !is_whole_ && !node_.store.refusals().empty();
  if (!awaits_room_ && !std::exchange(is_whole_, true))
    node_.emit(state_received{{}, source, node_.store.entries(), took, node_.self.incarnation});
}

// -- questions of this node -----------------------------------------------------------------------

bool first_transfer::is_over(const asked_member& who) const {
  return who.has_given_its_own
         || node_.now - who.silent_since >= 3 * node_.cfg.gossip_request_timeout;
}

void first_transfer::tick() {
  if (node_.now >= missing_at_)
    report_missing();
  if (awaits_room_)
    finish({});
  if (node_.now < next_)
    return;
  is_postponed_ = false;
  next_ = node_.now + pause_; // if all are busy
  if (node_.is_resuming)      // The pages will leave out what that brings.
    return;
  bool is_everybody_over = true;
  std::vector<node_id> candidates;
  for (const auto& id : exchange_.peers()) {
    const auto known = asked_.find(id);
    if (known != asked_.end() && is_over(known->second))
      continue;
    is_everybody_over = false;
    if (exchange_.is_free(id))
      candidates.push_back(id);
  }
  if (is_everybody_over)
    return all_were_asked();
  random_.sample(candidates, 1);
  if (candidates.empty())
    return;
  asked_.try_emplace(candidates.front(), asked_member{node_.now});
  ask(candidates.front(), position_);
}

/// Nobody has everything, but each member has sent what it has published. Members that do not
/// answer for long are left out, but not all of them.
void first_transfer::all_were_asked() {
  const auto has_answered = [](const auto& one) { return one.second.has_answered; };
  if (asked_.empty() || std::ranges::any_of(asked_, has_answered))
    return finish({});
  asked_.clear();
  next_ = node_.now + node_.cfg.gossip_interval;
}

void first_transfer::ask(const node_id& whom, state_position after) {
  source_ = whom;
  next_ = never;
  asked_after_ = after;
  exchange_.ask_for_page(whom, std::move(after));
}

void first_transfer::answered(const peer_source& from, const gossip_response& what) {
  if (source_ != from.peer.id)
    return;
  if (!what.page)
    return failed(from.peer.id);
  source_.clear();
  auto& who = asked_[from.peer.id];
  who.has_answered = true;
  pause_ = pause_min;
  next_ = node_.now + pause_;
  node_.is_paging = expected_ > 0 || what.page->is_whole;
  who.silent_since = node_.now;
  note_held(what);
  const auto& [next, is_whole, entries] = *what.page;
  if (is_whole)
    expected_ = entries;
  if (!next) {
    who.has_given_its_own = true;
    return is_whole ? finish(from.peer.id) : void();
  }
  if (++who.pages > pages_max || (!next->is_own && !is_behind(*next, position_))) {
    who.has_given_its_own = true; // it would go on for ever
    return;
  }
  if (!next->is_own)
    position_ = *next;
  ask(from.peer.id, *next);
}

void first_transfer::note_held(const gossip_response& response) {
  const auto earlier = std::exchange(partial_, {});
  const bool is_continued =
      partial_end_.owner == asked_after_.owner && partial_end_.key == asked_after_.key;
  if (!response.summary || !response.state)
    return;
  const auto& next = response.page->next;
  for (const auto& [id, state] : response.state->members) {
    if (node_.store.incarnation_of(id) != state.incarnation || !node_.store.has_member(id))
      continue;
    const auto owner = node_.store.owner_hash(id);
    auto prefix = prefix_of(response.summary->held, owner);
    if (id == asked_after_.owner && !asked_after_.key.empty())
      prefix =
          is_continued && earlier.owner == owner ? std::min(prefix, prefix_of(earlier.ranges)) : 0;
    if (next && next->owner == id) {
      partial_ = {owner, 0, ranges_up_to(prefix)};
      partial_end_ = *next;
    } else {
      node_.store.add_held(owner, {0, prefix});
    }
  }
}

void first_transfer::failed(const node_id& whom) {
  if (source_ != whom)
    return;
  source_.clear();
  next_ = node_.now + pause_;
  // A round postpones the next question by this.
  pause_ = back_off{.most = duration{node_.cfg.gossip_interval} / 2}.after(pause_);
}

// -- what the incarnation before had received -----------------------------------------------------

void first_transfer::report_missing() {
  std::erase_if(had_, [this](const auto& one) { return is_there_again(one.second); });
  missing_at_ = is_running() ? node_.now + time_to_come_again : never;
  if (is_running()) // The rest may be on its way.
    return;
  for (auto& [key, what] : std::exchange(had_, {})) {
    what.revision = node_.store.revision();
    ++what.sequence_number; // the owner has written at least that
    node_.emit(std::move(what));
  }
}

/// A tombstone was told when it came, and a map under the same key is another value of that key.
bool first_transfer::is_there_again(const gossip_update& what) const {
  return node_.store.find(what.member_id, stored_key_of(what)) != nullptr
         || (!what.map_key && node_.store.get(what.member_id, what.key));
}

// -- questions of others --------------------------------------------------------------------------

gossip_response first_transfer::answer(const peer_source& from, const gossip_request& request,
                                       std::uint64_t state_hash) {
  auto after = *request.page_after;
  const bool is_whole = is_whole_ && !is_running() && node_.store.refusals().empty();
  gossip_response result;
  auto& page = result.page.emplace(state_page{{}, is_whole, node_.store.entries()});
  if (state_hash == node_.store.wire_hash())
    return result;
  if (!is_whole && !after.is_own)
    after = {{}, {}, true};
  page.is_whole = !after.is_own;
  delta_target target{from.peer.id, from.source};
  const std::vector<held_writes> nothing_held;
  target.held = request.summary ? &request.summary->held : &nothing_held;
  delta_builder state{target, message_limits(node_.cfg), node_.store.revision()};
  page.next = node_.store.add_page(after, state);
  // A page moves no watermark, because the peer may refuse entries. The next round asks the peer.
  auto& held = result.summary.emplace().held;
  for (const auto& [id, entries] : state.delta().state.members)
    if (const auto owner = node_.store.owner_hash(id); held.size() + 1 < state_summary::owners_max)
      set_owner(held, {owner, 0, ranges_up_to(prefix_of(node_.store.held_of(owner).ranges))});
  if (!state.delta().state.members.empty())
    result.state = std::move(state.delta().state);
  return result;
}

} // namespace caf_gossip
