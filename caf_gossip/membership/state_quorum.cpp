#include "caf_gossip/membership/state_quorum.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "caf_gossip/membership/members/vote.hpp"

namespace caf_gossip::detail {

namespace {

/// A member without actors takes no part in claims, so its seat counts for neither side.
bool is_narrow_without(const membership_snapshot& membership, const std::set<node_id>& excluded) {
  vote newest;
  for (const auto& member : membership.members)
    if (const auto cast = vote_of(member.rec); cast && cast->generation > newest.generation)
      newest = *cast;
  std::vector<vote> known_votes;
  std::uint64_t known_members = 0;
  for (const auto& member : membership.members) {
    if (!is_active(member.rec.status) || excluded.contains(member.rec.id))
      continue;
    const auto cast = vote_of(member.rec);
    if (announced_actors(member.rec).value_or(true)) {
      ++known_members;
      if (cast)
        known_votes.push_back(*cast);
    } else if (cast && cast->generation == newest.generation && cast->is_voter
               && newest.seats > 0) {
      --newest.seats;
    }
  }
  return is_narrow(newest, known_votes, known_members);
}

} // namespace

bool state_quorum::is_lacking(const membership_snapshot& membership,
                              const std::set<node_id>& with_actors, const state_gaps& gaps,
                              time_point now) {
  std::size_t active = 0;
  std::set<node_id> unknown;
  for (const auto& member : membership.members) {
    const auto& id = member.rec.id;
    if (!is_active(member.rec.status) || id == membership.self.id)
      continue;
    ++active;
    auto& history = histories_[id];
    if (history.last_active != last_call_) // The time of its absence does not count.
      history = {history.incarnation_with_actors};
    if (with_actors.contains(id)) {
      history = {member.rec.incarnation};
    } else if (gaps.departing.contains(id)) {
      history = {};
    } else if (gaps.missing.contains(id)
               || history.incarnation_with_actors == member.rec.incarnation
               || (history.incarnation_with_actors && gaps.unannounced.contains(id))) {
      history.missing_since = std::min(history.missing_since, now);
      history.incomplete_until = never;
    } else if (const auto since = std::exchange(history.missing_since, never); since != never) {
      history.incomplete_until = now + std::min<duration>(now - since, actors_delay_max);
    }
    history.last_active = now;
    if (now < history.incomplete_until)
      unknown.insert(id);
  }
  last_call_ = now;
  forget_beyond(active + inactive_max);
  if (unknown.empty())
    return false;
  unknown.insert(gaps.departing.begin(), gaps.departing.end());
  return is_narrow_without(membership, unknown);
}

void state_quorum::forget_beyond(std::size_t count) {
  while (histories_.size() > count)
    histories_.erase(std::ranges::min_element(
        histories_, {}, [](const auto& entry) { return entry.second.last_active; }));
}

} // namespace caf_gossip::detail
