#include "caf_gossip/membership/voting/voter_set.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip {

namespace {

std::uint64_t digest_of_view(const voter_set::view& members) {
  content_hash hash;
  for (const auto& [address, peer] : members)
    hash.add(address.host).add(std::uint64_t{address.port});
  return std::max<std::uint64_t>(hash.finish(), 1);
}

std::vector<vote> votes_in(const voter_set::view& members) {
  std::vector<vote> votes;
  for (const auto& [address, peer] : members)
    if (peer.published)
      votes.push_back(*peer.published);
  return votes;
}

// -- counting -----------------------------------------------------------------------------------

bool is_counted(const detail::voter_seat& seat) {
  return seat.state == detail::seat_state::voting || seat.state == detail::seat_state::crashed;
}

bool reaches_majority(const detail::voter_configuration& set, const voter_set::view& members) {
  std::uint64_t reachable = 0;
  std::uint64_t counted = set.seats;
  const node_id* lowest = nullptr;
  bool reaches_lowest = false;
  for (const auto& [address, holder] : set.voters) {
    if (!is_counted(holder)) {
      --counted;
      continue;
    }
    const bool is_reachable = members.contains(address);
    reachable += is_reachable ? 1 : 0;
    if (lowest == nullptr || holder.id < *lowest) {
      lowest = &holder.id;
      reaches_lowest = is_reachable;
    }
  }
  return counted == 0 || 2 * reachable > counted
         || (2 * reachable == counted && set.is_complete && reaches_lowest);
}

bool reaches_all(const detail::voter_configuration& set, const voter_set::view& members) {
  return (set.is_complete || set.voters.size() == set.seats)
         && std::ranges::all_of(set.voters, [&](const auto& entry) {
              return !is_counted(entry.second) || members.contains(entry.first);
            });
}

std::uint64_t seats_that_stay(const detail::voter_configuration& set) {
  const auto is_gone = [](const auto& entry) {
    return entry.second.state != detail::seat_state::voting;
  };
  return set.seats - static_cast<std::uint64_t>(std::ranges::count_if(set.voters, is_gone));
}

/// Moves each seat to the present address of its node. Two seats swap if that address has one.
void follow_node_ids(detail::voter_configuration& set, const voter_set::view& members) {
  for (const auto& [address, peer] : members) {
    const auto here = set.voters.find(address);
    if (here != set.voters.end() && here->second.id == peer.id)
      continue;
    const auto former =
        std::ranges::find(set.voters, peer.id, [](const auto& entry) { return entry.second.id; });
    if (former == set.voters.end())
      continue;
    if (here != set.voters.end())
      std::swap(here->second, former->second);
    else
      set.voters.emplace(address, std::move(set.voters.extract(former).mapped()));
  }
}

/// A process with port 0 restarts at a new address. The seat keeps its node id, so that all sides
/// break a tie alike.
void take_refused_seats(detail::voter_configuration& set, const voter_set::view& members) {
  for (const auto& member : members) {
    const auto& address = member.first;
    if (set.voters.contains(address))
      continue;
    const auto refused = std::ranges::find_if(set.voters, [&](const auto& entry) {
      return entry.second.state == detail::seat_state::crashed && !members.contains(entry.first)
             && is_same_machine(entry.first, address);
    });
    if (refused != set.voters.end())
      set.voters.emplace(address, std::move(set.voters.extract(refused).mapped()));
  }
}

/// No member has agreed to the first set, so the others know only its digest. They need its voters
/// if the founder fails before the second set commits. The voters are the oldest members.
void recognize_first_voters(detail::voter_configuration& set, const voter_set::view& members) {
  if (set.generation != 1 || set.voters.size() == set.seats || members.size() < set.seats)
    return;
  std::vector<std::pair<authority, voter_set::member>> by_age{members.begin(), members.end()};
  std::ranges::stable_sort(by_age, {}, [](const auto& entry) { return entry.second.incarnation; });
  by_age.resize(set.seats);
  const voter_set::view oldest{by_age.begin(), by_age.end()};
  if (digest_of_view(oldest) != set.digest)
    return;
  for (const auto& [address, peer] : oldest)
    if (set.voters.size() < set.seats)
      set.voters.emplace(address, detail::voter_seat{peer.id});
}

} // namespace

bool is_same_machine(const authority& lhs, const authority& rhs) {
  return lhs.host == rhs.host || (is_loopback(lhs.host) && is_loopback(rhs.host));
}

vote voter_set::own_vote(const view& members) const {
  vote own{committed_.generation, committed_.digest, committed_.seats, committed_.is_complete};
  // After this node's leave the others may have left one by one, until any of them ran alone.
  if (reaches_majority(committed_, members) && (!has_left_ || reaches_all(committed_, members)))
    own.count = vote_count::majority;
  auto votes = votes_in(members);
  votes.push_back(own);
  if (detail::is_narrow(own, votes, members.size()))
    own.narrow_count = members.size();
  for (const auto& proposal : proposals_) {
    if (!reaches_majority(proposal, members))
      own.count = vote_count::blocked;
    own.proposal = proposal.generation;
  }
  if (has_agreed_to_view()) {
    own.proposal_digest = view_digest_;
    own.proposal_seats = proposals_.back().seats;
  }
  return own;
}

std::map<authority, voter_set::seat> voter_set::lost_seats(const view& members) const {
  std::map<authority, seat> result;
  const auto add = [&](const configuration& set) {
    for (const auto& [address, holder] : set.voters)
      if (is_counted(holder) && !members.contains(address))
        result.emplace(address, holder);
  };
  add(committed_);
  std::ranges::for_each(proposals_, add);
  return result;
}

std::vector<member_ref> voter_set::lost(const view& members, std::size_t limit) const {
  std::vector<member_ref> result;
  for (const auto& [address, holder] : lost_seats(members))
    if (result.size() < limit)
      result.push_back({holder.id, 0, address});
  return result;
}

std::set<authority> voter_set::worth_checking(const view& members) const {
  std::set<authority> result;
  if (is_restored_) // The saved voters may run at new addresses.
    return result;
  for (const auto& entry : lost_seats(members))
    if (entry.second.state == seat_state::voting
        && std::ranges::any_of(
            members, [&](const auto& peer) { return is_same_machine(peer.first, entry.first); }))
      result.insert(entry.first);
  return result;
}

// -- inputs -------------------------------------------------------------------------------------

template <class Visitor>
void voter_set::for_each_set(const Visitor& visit) {
  visit(committed_);
  for (auto& proposal : proposals_)
    visit(proposal);
}

void voter_set::set_state(const authority& address, seat_state state) {
  for_each_set([&](configuration& set) {
    const auto found = set.voters.find(address);
    if (found == set.voters.end() || found->second.state == seat_state::written_off)
      return;
    if (state != seat_state::crashed || found->second.state == seat_state::voting)
      found->second.state = state;
  });
}

void voter_set::restore(detail::saved_voters state) {
  saved(state);
  committed_ = std::move(state.committed);
  proposals_ = std::move(state.proposals);
  has_left_ = state.has_left;
  is_restored_ = !empty();
  assert(holds_invariants());
}

void voter_set::saved(const detail::saved_voters& state) {
  saved_proposal_ = state.proposals.empty() ? 0 : state.proposals.back().generation;
}

bool voter_set::holds_invariants() const {
  auto previous = committed_.generation;
  return committed_.voters.size() <= committed_.seats
         && std::ranges::all_of(proposals_, [&](const configuration& set) {
              return set.voters.size() <= set.seats
                     && std::exchange(previous, set.generation) < set.generation;
            });
}

bool voter_set::is_voter(const authority& address) const {
  return committed_.voters.contains(address);
}

void voter_set::crashed(const authority& address) {
  set_state(address, seat_state::crashed);
}

void voter_set::left(const authority& address) {
  set_state(address, seat_state::released);
}

expected<void> voter_set::write_off(const authority& address) {
  bool is_known = false;
  for_each_set([&](const auto& set) { is_known = is_known || set.voters.contains(address); });
  // The unnamed seats of an incomplete set may belong to voters that run on another side.
  if (!is_known && !committed_.is_complete)
    return fail(errc::invalid_state,
                "this node knows only a part of the voter set, and " + to_string(address)
                    + " is not in that part; run the command on a member that has the complete "
                      "set, which is one that was a member before the side stopped");
  bool has_changed = false;
  for_each_set([&](configuration& set) {
    const auto found = set.voters.find(address);
    if (found == set.voters.end()) {
      if (set.is_complete && set.voters.size() < set.seats)
        has_changed = set.voters.emplace(address, seat{{}, seat_state::written_off}).second;
    } else if (auto& state = found->second.state;
               state == seat_state::voting || state == seat_state::crashed) {
      state = seat_state::released;
      has_changed = true;
    }
  });
  if (!has_changed)
    return fail(errc::unknown_authority,
                to_string(address) + " is not in the voter set, or was already removed");
  return {};
}

vote voter_set::update(const view& members, time_point now) {
  if (const auto digest = digest_of_view(members); std::exchange(view_digest_, digest) != digest)
    view_since_ = now;
  if (is_restored_) // All members may have restarted at new addresses.
    for_each_set([&](configuration& set) { follow_node_ids(set, members); });
  for_each_set([&](configuration& set) { take_refused_seats(set, members); });
  for (const auto& [address, peer] : members)
    set_state(address, seat_state::voting);
  catch_up(members);
  if (empty()) // No member has voted yet.
    committed_ = from_view(members, 1);
  deadline_ = never;
  auto votes = votes_in(members);
  votes.push_back(own_vote(members));
  if (has_majority(votes) && is_outdated(members)) {
    propose(members, now);
    commit_if_agreed(members);
  }
  assert(holds_invariants());
  return own_vote(members);
}

// -- changing the set ---------------------------------------------------------------------------

voter_set::configuration voter_set::from_view(const view& members, std::uint64_t generation) const {
  // Each member without a seat fills a vacant one before the set grows.
  configuration set{generation, view_digest_,
                    std::max<std::uint64_t>(members.size(), seats_that_stay(committed_))};
  for (const auto& [address, peer] : members)
    set.voters.emplace(address, seat{peer.id});
  return set;
}

void voter_set::commit(configuration next) {
  committed_ = std::move(next);
  is_restored_ = has_left_ = false;
  std::erase_if(proposals_, [this](const configuration& proposal) {
    return proposal.generation <= committed_.generation;
  });
}

/// Adopts a newer set that another member has committed.
void voter_set::catch_up(const view& members) {
  for (const auto& cast : votes_in(members)) {
    if (cast.generation <= committed_.generation)
      continue;
    const auto agreed = std::find_if(proposals_.begin(), proposals_.end(),
                                     [&](const auto& set) { return set.digest == cast.digest; });
    auto next = agreed != proposals_.end() ? *agreed : configuration{.is_complete = false};
    next.generation = cast.generation;
    next.digest = cast.digest;
    next.seats = std::max<std::uint64_t>({cast.seats, next.voters.size(), 1});
    commit(std::move(next));
  }
  if (committed_.is_complete)
    return;
  recognize_first_voters(committed_, members);
  for (const auto& [address, peer] : members)
    if (const auto& cast = peer.published;
        cast && cast->is_voter && cast->generation == committed_.generation
        && cast->digest == committed_.digest && committed_.voters.size() < committed_.seats)
      committed_.voters.emplace(address, seat{peer.id});
}

/// An unreachable voter alone changes nothing, so it can still vote on another side.
bool voter_set::is_outdated(const view& members) const {
  if (is_restored_ || !proposals_.empty() || !committed_.is_complete
      || seats_that_stay(committed_) != committed_.seats)
    return true;
  return std::any_of(members.begin(), members.end(), [this](const auto& entry) {
    const auto& cast = entry.second.published;
    return !is_voter(entry.first)
           || (cast
               && (cast->proposal > committed_.generation
                   || (cast->generation == committed_.generation
                       && cast->digest != committed_.digest)));
  });
}

bool voter_set::has_proposed_view() const {
  return !proposals_.empty() && proposals_.back().digest == view_digest_;
}

bool voter_set::has_agreed_to_view() const {
  return has_proposed_view()
         && (!saved_proposal_ || proposals_.back().generation <= *saved_proposal_);
}

/// Agrees to the highest proposal of this view, or makes a new one. A member never agrees to two
/// views under one generation.
void voter_set::propose(const view& members, time_point now) {
  const auto last = proposals_.empty() ? committed_.generation : proposals_.back().generation;
  auto highest = last;
  auto next = from_view(members, 0);
  for (const auto& cast : votes_in(members)) {
    highest = std::max(highest, cast.proposal);
    if (cast.proposal_digest != view_digest_ || cast.proposal <= committed_.generation)
      continue;
    next.generation = std::max(next.generation, cast.proposal);
    // The other member may know of more crashes.
    next.seats = std::clamp<std::uint64_t>(cast.proposal_seats, members.size(), next.seats);
  }
  // The vote that reported a majority is out of date. Such a proposal would block for ever.
  if (!reaches_majority(next, members))
    return;
  if (next.generation <= last && has_proposed_view()) {
    next.generation = last;
  } else if (next.generation <= last) {
    const auto due =
        view_since_ + settle + settle_per_member * static_cast<std::int64_t>(members.size());
    if (now < due) {
      deadline_ = due;
      return;
    }
    next.generation = highest + 1;
  }
  std::erase_if(proposals_, [&](const auto& set) { return set.digest == next.digest; });
  if (proposals_.size() < proposals_max)
    proposals_.push_back(std::move(next));
}

/// A member without a vote has only just joined.
void voter_set::commit_if_agreed(const view& members) {
  if (!has_agreed_to_view())
    return;
  const auto votes = votes_in(members);
  const auto agrees = [this](const vote& cast) {
    return cast.proposal == proposals_.back().generation && cast.proposal_digest == view_digest_;
  };
  if (std::all_of(votes.begin(), votes.end(), agrees))
    commit(proposals_.back());
}

} // namespace caf_gossip
