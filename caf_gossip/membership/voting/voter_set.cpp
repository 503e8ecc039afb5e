// How the members of a `voter_set` agree on the next set.
#include "caf_gossip/membership/voting/voter_set.hpp"

#include <algorithm>
#include <cassert>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/membership/voting/address_sets.hpp"

namespace caf_gossip {

namespace {

/// Rival proposals of one generation, and the committed set.
constexpr std::size_t received_sets_max = 4;

std::vector<vote> votes_in(const voter_set::view& members, const vote& own) {
  std::vector<vote> votes{own};
  for (const auto& [address, peer] : members)
    if (peer.published)
      votes.push_back(*peer.published);
  return votes;
}

/// Returns the generation and the content digest of a member's committed set.
std::pair<std::uint64_t, std::uint64_t> committed_by(const voter_set::member& peer) {
  return {peer.published ? peer.published->generation : 0, peer.claim ? peer.claim->content : 0};
}

std::pair<std::uint64_t, std::uint64_t> id_of(const voter_set::configuration& set) {
  return {set.generation, set.content};
}

} // namespace

// -- inputs ---------------------------------------------------------------------------------------

void voter_set::restore(detail::saved_voters state) {
  saved(state);
  committed_ = std::move(state.committed);
  proposals_ = std::move(state.proposals);
  own_.has_disk = true;
  own_.has_left = state.has_left;
  if (state.memory != 0)
    own_.memory = state.memory;
  is_restored_ = !empty();
  for (const auto& [address, seat] : committed_.voters)
    if (seat.marks.is_dismissed)
      note_end(address, detail::holder_fate::presumed_ended);
  assert(holds_invariants());
}

void voter_set::saved(const detail::saved_voters& state) {
  saved_committed_ = state.committed.is_complete ? id_of(state.committed) : set_id{};
  saved_proposal_ = state.proposals.empty() ? set_id{} : id_of(state.proposals.back());
}

const voter_set::configuration* voter_set::find(std::uint64_t content) const {
  const auto has_content = [content](const configuration& set) {
    return content != 0 && set.content == content && set.is_complete;
  };
  if (has_content(committed_))
    return &committed_;
  if (const auto found = std::ranges::find_if(proposals_, has_content); found != proposals_.end())
    return &*found;
  const auto found = std::ranges::find_if(received_, has_content);
  return found == received_.end() ? nullptr : &*found;
}

void voter_set::received(configuration set) {
  if (received_.size() >= received_sets_max)
    received_.pop_front();
  received_.push_back(std::move(set));
}

void voter_set::wish_table(const std::string& table, std::optional<detail::table_wish> wish) {
  wishes_.tables.erase(table);
  if (wish)
    wishes_.tables.emplace(table, std::move(*wish));
  ++inputs_;
}

void voter_set::wish_type(const std::string& type, std::optional<detail::type_wish> wish) {
  wishes_.types.erase(type);
  if (wish)
    wishes_.types.emplace(type, *wish);
  ++inputs_;
}

void voter_set::forget_wishes() {
  wishes_ = {};
  ++inputs_;
}

voter_set::ballot voter_set::update(view& members, const authority& self, time_point now) {
  has_old_voter_ = std::ranges::any_of(
      members, [](const auto& entry) { return entry.second.runs_old_release(); });
  own_.is_departing = is_departing_ && !has_old_voter_; // 0.8.0 releases every seat at its leave.
  own_.wishes = wishes_.digest_of_types();
  auto& own_claim = members.at(self).claim;
  own_claim = own_;
  wanted_ = 0;
  deadline_ = never;
  catch_up(members);
  if (empty()) { // No member has voted yet.
    committed_ = detail::address_set_of(members, {});
    committed_.generation = 1;
  }
  own_claim = own_;
  follow_members(members, now);
  if (has_majority(votes_in(members, own_ballot(members, self).cast))) {
    if (has_old_voter_)
      propose_addresses(members, now);
    else if (std::ranges::all_of(members, [](const auto& one) { return !!one.second.claim; }))
      propose(members, now);
    commit_if_agreed(members);
  }
  if (const auto seat = committed_.voters.find(self); seat != committed_.voters.end())
    own_.has_left &= seat->second.incarnation != members.at(self).incarnation;
  const auto result = own_ballot(members, self);
  own_claim = result.claim;
  review(members, result);
  assert(holds_invariants());
  return result;
}

bool voter_set::holds_invariants() const {
  auto previous = committed_.generation;
  return committed_.voters.size() <= committed_.seats
         && established_.generation <= committed_.generation
         && std::ranges::all_of(proposals_, [&](const configuration& set) {
              return set.is_complete && set.voters.size() <= set.seats
                     && std::exchange(previous, set.generation) < set.generation;
            });
}

// -- counting -------------------------------------------------------------------------------------

bool voter_set::is_majority(const view& members) const {
  const auto has_majority_of = [&](const configuration& set) {
    return attendance_of(set, members).has_majority();
  };
  return has_majority_of(committed_) && std::ranges::all_of(proposals_, has_majority_of);
}

voter_set::ballot voter_set::own_ballot(const view& members, const authority& self) const {
  const auto present = attendance_of(committed_, members);
  const bool has_seat = std::ranges::any_of(present.places(), [&](const auto& one) {
    return one.has_witness() && one.occupant->first == self;
  });
  ballot own{{committed_.generation, committed_.digest, committed_.seats,
              committed_.is_complete && (committed_.content == 0 || has_seat)},
             own_};
  // After this node's leave the others may have left one by one, until any of them ran alone.
  const bool needs_all = own_.has_left && committed_.content == 0;
  if (needs_all ? present.reaches_all() : present.has_majority())
    own.cast.count = vote_count::majority;
  if (detail::is_narrow(own.cast, votes_in(members, own.cast), members.size()))
    own.cast.narrow_count = members.size();
  for (const auto& proposal : proposals_) {
    if (!attendance_of(proposal, members).has_majority())
      own.cast.count = vote_count::blocked;
    own.cast.proposal = proposal.generation;
  }
  // The others would outbid a proposal that they see before this node has agreed to it.
  if (own_.has_disk && own.cast.proposal > saved_proposal_.first)
    own.cast.proposal = saved_proposal_.first > committed_.generation ? saved_proposal_.first : 0;
  if (has_agreed(members)) {
    own.cast.proposal_digest = view_digest_;
    own.cast.proposal_seats = proposals_.back().seats;
    own.claim.proposal_content = proposals_.back().content;
  }
  own.claim.content = committed_.content;
  own.claim.has_content = committed_.is_complete && committed_.content != 0;
  own.claim.is_settled = own.claim.has_content
                         && (!own_.has_disk || saved_committed_ == id_of(committed_))
                         && std::ranges::all_of(proposals_, [this](const configuration& set) {
                              return set.base == committed_.generation;
                            });
  return own;
}

/// Decides whether the committed set is established, and whether this node may leave.
void voter_set::review(const view& members, const ballot& own) {
  is_stopped_ = !has_majority(votes_in(members, own.cast));
  const auto is_at = [&](const member& peer, const auto& compare) {
    return peer.published ? compare(committed_by(peer), id_of(committed_)) : !!peer.claim;
  };
  const auto all_members_are = [&](const auto& compare) {
    return std::ranges::all_of(members, [&](const auto& one) {
      return !one.second.published || is_at(one.second, compare);
    });
  };
  const auto is_settled = [&](const member& peer) {
    return peer.claim && peer.claim->is_settled && is_at(peer, std::equal_to{});
  };
  const auto present = attendance_of(committed_, members);
  if (is_stopped_ || has_old_voter_ || !all_members_are(std::less_equal{})) {
    is_current_ = false;
  } else if (own.claim.is_settled && present.has_witness_majority(is_settled)) {
    if (id_of(established_) != id_of(committed_))
      established_ = committed_;
    is_current_ = true;
  }
  const bool has_stayer =
      !std::ranges::all_of(members, [](const auto& one) { return one.second.is_departing(); });
  const bool must_give_up_seat =
      own_.has_disk || std::ranges::any_of(present.places(), &detail::attendance::place::is_absent);
  awaits_release_ =
      own_.is_departing && has_stayer && !is_stopped_
      && (own.cast.is_voter ? must_give_up_seat : !all_members_are(std::greater_equal{}));
}

// -- following the others -------------------------------------------------------------------------

void voter_set::commit(configuration next) {
  copy_marks(next);
  committed_ = std::move(next);
  if (committed_.content == 0) {
    established_ = {};
    is_current_ = own_.has_left = false;
  }
  is_restored_ = false;
  std::erase_if(proposals_, [this](const configuration& proposal) {
    return proposal.generation <= committed_.generation;
  });
}

/// Adopts a newer set that another member has committed. Of two clusters that meet at the same
/// generation, the higher digest wins.
void voter_set::catch_up(const view& members) {
  set_id missing;
  for (const auto& [address, peer] : members) {
    const auto newer = committed_by(peer);
    const auto& [generation, content] = newer;
    if (!peer.published || newer < id_of(committed_)
        || (newer == id_of(committed_) && !awaits_content()))
      continue;
    const auto& cast = *peer.published;
    const auto agreed = std::ranges::find_if(proposals_, [&](const configuration& set) {
      return set.content == newer.second && set.digest == cast.digest;
    });
    const auto* known = agreed != proposals_.end() ? &*agreed : find(content);
    if (agreed == proposals_.end()) {
      is_current_ = false;
      ends_.clear(); // Other processes may have run at these addresses meanwhile.
    }
    if (known == nullptr && content != 0) {
      if (peer.claim->has_content)
        missing = std::max(missing, newer);
      // Its sender may fail, and then a complete set is of more use than a newer digest.
      if ((!empty() && committed_.is_complete) || newer == id_of(committed_))
        continue;
    }
    auto next = known != nullptr ? *known : configuration{.is_complete = false, .content = content};
    next.generation = generation;
    next.digest = cast.digest;
    next.seats = std::max<std::uint64_t>({cast.seats, next.voters.size(), 1});
    next.is_legacy = content == 0 && has_old_voter_;
    commit(std::move(next));
  }
  if (missing > id_of(committed_) || (missing == id_of(committed_) && awaits_content()))
    wanted_ = missing.second;
  if (!committed_.is_complete && committed_.content == 0)
    detail::name_known_voters(committed_, members);
}

// -- changing the set -----------------------------------------------------------------------------

/// Is it a proposal for these very members, derived from the committed set?
bool voter_set::fits(const configuration& proposal, const view& members) const {
  if (proposal.digest != view_digest_ || (proposal.content == 0) != has_old_voter_)
    return false;
  const auto is_named = [&](const auto& entry) {
    const auto& peer = entry.second;
    const auto seat = proposal.voters.find(entry.first);
    return peer.is_departing()
           || (seat != proposal.voters.end() && seat->second.incarnation == peer.incarnation);
  };
  return has_old_voter_
         || (proposal.base == committed_.generation && std::ranges::all_of(members, is_named));
}

bool voter_set::has_proposed(const view& members) const {
  return !proposals_.empty() && fits(proposals_.back(), members);
}

bool voter_set::has_agreed(const view& members) const {
  return has_proposed(members) && (!own_.has_disk || saved_proposal_ == id_of(proposals_.back()));
}

/// An open proposal gives way only to the same set, or to a rival of its generation.
void voter_set::agree_to(configuration next, std::uint64_t generation) {
  copy_marks(next);
  next.generation = generation;
  std::erase_if(proposals_, [&](const configuration& set) {
    return set.generation == generation
           || (set.digest == next.digest && set.content == next.content);
  });
  if (proposals_.size() < proposals_max)
    proposals_.push_back(std::move(next));
}

bool voter_set::has_waited(const view& members, duration extra, time_point now) {
  const auto due =
      view_since_ + extra + settle_per_member * static_cast<std::int64_t>(members.size() - 1);
  deadline_ = now < due ? due : never;
  return now >= due;
}

/// Agrees to the highest proposal of this view, or makes a new one. A member never agrees to two
/// views under one generation.
void voter_set::propose_addresses(const view& members, time_point now) {
  if (!is_restored_ && proposals_.empty() && !detail::is_address_set_outdated(committed_, members))
    return;
  const auto last = proposals_.empty() ? committed_.generation : proposals_.back().generation;
  auto highest = last;
  auto next = detail::address_set_of(members, committed_);
  for (const auto& cast : votes_in(members, {})) {
    highest = std::max(highest, cast.proposal);
    if (cast.proposal_digest != view_digest_ || cast.proposal <= committed_.generation)
      continue;
    next.generation = std::max(next.generation, cast.proposal);
    // The other member may know of more crashes.
    next.seats = std::clamp<std::uint64_t>(cast.proposal_seats, members.size(), next.seats);
  }
  // The vote that reported a majority is out of date. Such a proposal would block for ever.
  if (!attendance_of(next, members).has_majority())
    return;
  if (const auto generation = next.generation; generation > last || has_proposed(members))
    agree_to(std::move(next), std::max(generation, last));
  else if (has_waited(members, settle, now))
    agree_to(std::move(next), highest + 1);
}

/// Agrees to the highest proposal for these members, or makes a new one. Within a generation a
/// member only moves to a higher digest. The author of that digest has agreed to no lower one, so
/// only one set of a generation can commit.
void voter_set::propose(const view& members, time_point now) {
  const auto last = proposals_.empty() ? committed_.generation : proposals_.back().generation;
  const auto own = has_proposed(members) ? id_of(proposals_.back()) : set_id{};
  auto best = own;
  auto highest = last;
  for (const auto& [address, peer] : members) {
    if (!peer.published)
      continue;
    highest = std::max(highest, peer.published->proposal);
    if (peer.published->proposal_digest == view_digest_ && peer.claim->proposal_content != 0
        && committed_by(peer) == id_of(committed_))
      best = std::max(best, {peer.published->proposal, peer.claim->proposal_content});
  }
  if (best == own && own != set_id{})
    return;
  const auto* drafted = draft(members);
  if (best == set_id{}) {
    const bool is_needed = is_draft_new_ || highest > committed_.generation;
    if (drafted != nullptr && is_needed
        && has_waited(members, drafted->may_wait ? settle : duration{}, now))
      agree_to(drafted->set, highest + 1);
    return;
  }
  const auto* content =
      drafted != nullptr && drafted->set.content == best.second ? &drafted->set : find(best.second);
  const bool is_generation_free = best.first > last || (best.first == last && own != set_id{});
  if (content == nullptr && wanted_ == 0)
    wanted_ = best.second;
  else if (content != nullptr && fits(*content, members))
    agree_to(*content, is_generation_free ? best.first : highest + 1);
}

/// Returns null unless this node counts a majority itself, because only then it knows why.
const detail::set_draft* voter_set::draft(const view& members) {
  const auto present = attendance_of(committed_, members);
  const bool needs_all = own_.has_left && committed_.content == 0;
  if (!committed_.is_complete || !(needs_all ? present.reaches_all() : present.has_majority()))
    return nullptr;
  auto inputs = revision();
  for (const auto& [address, peer] : members)
    inputs = mix(inputs, peer.claim->wishes == own_.wishes ? 1 : 0);
  if (std::exchange(draft_inputs_, inputs) != inputs) {
    draft_ =
        detail::draft_next_set(committed_, present, members, {members, committed_, ends_}, wishes_);
    auto& next = draft_.set;
    next.digest = view_digest_;
    next.content = content_digest(next);
    is_draft_new_ = committed_.content == 0 || body_digest(next) != body_digest(committed_);
  }
  return &draft_;
}

/// Beside 0.8.0, a member without a vote has only just joined, and need not agree.
void voter_set::commit_if_agreed(const view& members) {
  if (!has_agreed(members))
    return;
  const auto& proposal = proposals_.back();
  const auto agrees = [&](const auto& entry) {
    const auto& [id, cast, incarnation, claim] = entry.second;
    if (!cast)
      return has_old_voter_ || claim.has_value(); // Only this node has a claim without a vote.
    return cast->proposal == proposal.generation && cast->proposal_digest == view_digest_
           && (!claim || claim->proposal_content == proposal.content);
  };
  if (std::ranges::all_of(members, agrees))
    commit(proposal);
}

} // namespace caf_gossip
