#include "caf_gossip/membership/singleton_rule.hpp"

#include <algorithm>
#include <utility>

#include "caf_gossip/base/seat_view.hpp"

namespace caf_gossip {

void singleton_rule::came(singleton_part what, const member_ref& who, time_point now) {
  if (what == singleton_part::offers)
    offering_.insert_or_assign(who.id, who);
  else
    running_.insert(who.id);
  changed_at_ = now;
}

/// A member that leaves withdraws its offer when its actor has ended, so the next one need not
/// wait.
void singleton_rule::went(singleton_part what, const node_id& who, bool is_lost, time_point now) {
  if (what == singleton_part::offers)
    offering_.erase(who);
  else
    running_.erase(who);
  if (is_lost)
    changed_at_ = now;
}

void singleton_rule::joined_as(std::uint64_t incarnation, time_point now) {
  if (std::exchange(joined_as_, incarnation) != incarnation)
    changed_at_ = now;
}

bool singleton_rule::may_run(const membership_snapshot& now, time_point at) {
  is_on_right_side_ = side_.may_go_on(now, at, runs_elsewhere(now.self.id));
  must_wait_ = side_.awaits_recount(now) || side_.awaits_bootstrap(now);
  const bool is_member = std::any_of(now.members.begin(), now.members.end(), [&](const auto& one) {
    return one.rec.id == now.self.id && is_active(one.rec.status);
  });
  is_candidate_ = is_member && now.self.incarnation != leaving_ && is_on_right_side_;
  if (!is_candidate_)
    return false;
  // This node may be a new incarnation since it has offered the actor.
  if (const auto own = offering_.find(now.self.id); own != offering_.end())
    own->second = now.self;
  const auto is_older = [](const auto& one, const auto& other) {
    return std::pair{one.second.incarnation, one.first}
           < std::pair{other.second.incarnation, other.first};
  };
  const auto oldest = std::min_element(offering_.begin(), offering_.end(), is_older);
  return oldest != offering_.end() && oldest->first == now.self.id;
}

void singleton_rule::set_state_gaps(const membership_snapshot& membership,
                                    const detail::state_gaps& gaps, time_point now) {
  std::set<node_id> with_actors;
  for (const auto& member : membership.members)
    if (const auto offer = offering_.find(member.rec.id);
        offer != offering_.end() && offer->second.incarnation == member.rec.incarnation)
      with_actors.insert(member.rec.id);
  must_wait_ |= state_quorum_.is_lacking(membership, with_actors, gaps, now);
}

/// Without a store, the majority's responses are the lease.
bool singleton_rule::holds_majority(const membership_snapshot& membership) {
  const auto& seats = membership.seats;
  const bool is_counted = seats && seats->incarnation == membership.self.incarnation;
  must_wait_ |= !is_counted || seats->may_rival_run;
  return is_counted && seats->has_majority_lease;
}

bool singleton_rule::should_start(const node_id& self, time_point now) const {
  const bool is_due = now >= changed_at_ + settle_ && !restarts_.is_paused(now);
  return is_due && !must_wait_ && !runs_elsewhere(self) && joined_as_ != 0U;
}

bool singleton_rule::wants_lease(const membership_snapshot& roster, bool is_running,
                                 duration patience, time_point now) {
  const auto& self = roster.self.id;
  const bool is_oldest = may_run(roster, now);
  const bool is_vacant =
      is_candidate_ && !is_running && offering_.contains(self) && should_start(self, now);
  vacant_since_ = is_vacant ? std::min(vacant_since_, now) : never;
  if (is_running) // A node without the store may run the actor too, during a rolling upgrade.
    return is_candidate_ && (is_oldest || !runs_elsewhere(self));
  return is_vacant && (is_oldest || now >= vacant_since_ + patience);
}

bool singleton_rule::runs_elsewhere(const node_id& self) const {
  return std::any_of(running_.begin(), running_.end(), [&](const auto& id) { return id != self; });
}

} // namespace caf_gossip
