#include "caf_gossip/membership/healing/rejoin.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "caf_gossip/base/highest_version.hpp"
#include "caf_gossip/base/incarnation.hpp"
#include "caf_gossip/membership/members/seat_claim.hpp"
#include "caf_gossip/membership/members/vote.hpp"

namespace caf_gossip {

rejoin::reaction rejoin::reaction_to(const record& claim) const {
  const auto* entry = node_.members.table().find(node_.self.id);
  if (node_.is<life::client>() || entry == nullptr || claim.incarnation < node_.self.incarnation)
    return reaction::none;
  // At the same address it can only be an earlier run whose clock was ahead. A process elsewhere
  // that is gone has left the name free.
  if (claim.incarnation > node_.self.incarnation)
    return claim.address == node_.self.address || is_final(claim.status) ? reaction::declared_dead
                                                                         : reaction::replaced;
  // Two nodes were started with one name and one incarnation. They would outbid each other's
  // version for ever, so the one with the lower address gives way.
  if (claim.address > node_.self.address)
    return reaction::replaced;
  if (compare(claim, *entry->rec) <= 0)
    return reaction::none;
  if (is_final(claim.status))
    return node_.is<life::leaving>() || has_just_come_back() ? reaction::none
                                                             : reaction::declared_dead;
  return claim.status == member_status::leaving ? reaction::leave : reaction::none;
}

void rejoin::lost_name_to(const authority& other) {
  if (!std::exchange(name_is_lost_, true))
    node_.emit(conflict_detected{{}, node_.self.id, other, node_.self.address});
}

void rejoin::fall_silent(const node_id& informant, std::uint64_t exceed, bool may_rejoin) {
  if (auto* before = std::get_if<life::declared_dead>(&node_.life)) {
    before->incarnation_to_exceed = std::max(before->incarnation_to_exceed, exceed);
    return;
  }
  const auto& table = node_.members.table();
  std::optional<unix_time> returns;
  if (auto* leaves = std::get_if<life::leaving>(&node_.life)) {
    leaves->is_declared_dead = true;
  } else {
    life::declared_dead state;
    state.incarnation_to_exceed = exceed;
    if (const auto* contact = table.find(informant))
      state.rejoin_through = contact->rec->address;
    if (node_.cfg.rejoin_when_declared_dead && (may_rejoin || name_is_lost_)) {
      state.rejoin_at = may_rejoin ? node_.now : node_.now + node_.cfg.join_retry_max;
      returns = node_.clock.at(state.rejoin_at);
    }
    node_.become(std::move(state));
  }
  // It asks again and again whether the other process is gone, which is no new death.
  if (may_rejoin || !name_is_lost_ || !std::exchange(name_loss_is_told_, true))
    node_.emit(self_declared_dead{{}, node_.self, informant, returns});
  node_.members.apply(with_status(*table.find(node_.self.id)->rec, member_status::dead),
                      cause{cause_kind::gossip, informant}, informant);
}

/// This node comes after all that it knows. But of two processes with one name the one that was
/// started later must win.
std::uint64_t rejoin::next_incarnation(std::uint64_t exceed) const {
  const auto own = node_.self.incarnation;
  const auto highest = name_is_lost_ ? exceed : std::max(exceed, node_.members.newest());
  return was_up_ || highest <= own ? incarnation::of_returning_process(own, highest)
                                   : incarnation::of_new_process(own, highest);
}

/// A member that has this very number is another one.
void rejoin::come_after(std::uint64_t newest) {
  const auto& table = node_.members.table();
  const bool is_alone = node_.is<life::member>() && table.active_count() == 1;
  if (newest < node_.self.incarnation || newest > highest_to_exceed(node_.clock.at(node_.now))
      || !(node_.is<life::joining>() || is_alone) || !joins_.take_turn_to_renumber())
    return;
  auto own = *table.find(node_.self.id)->rec;
  own.incarnation = node_.self.incarnation = next_incarnation(newest);
  node_.members.apply_own(std::move(own));
}

void rejoin::begin_incarnation(std::uint64_t exceed, const authority& contact) {
  const auto* previous = node_.members.table().find(node_.self.id);
  auto cast = previous != nullptr ? vote_of(*previous->rec) : std::nullopt;
  const bool has_actors = cast && detail::announced_actors(*previous->rec).value_or(false);
  auto claim = cast ? detail::seat_claim_of(*previous->rec) : std::nullopt;
  node_.self.incarnation = next_incarnation(exceed);
  node_.become(life::joining{});
  rests_until_ = node_.now + node_.trust.rest_after_return();
  // The other members must not learn whom this node declared dead while it was cut off.
  node_.members.forget_all_tombstones();
  auto own = node_.new_record();
  // The side that admits this node must learn its voter set together with its arrival. The last
  // count was that of another side.
  if (cast) {
    if (cast->count == vote_count::majority)
      cast->count = vote_count::minority;
    cast->proposal_digest = 0;
    own.attrs.emplace(vote_attribute, detail::vote_text(*cast, has_actors));
  }
  if (claim) {
    claim->proposal_content = claim->wishes = 0;
    own.attrs.emplace(detail::seat_attribute, detail::seat_text(*claim));
  }
  node_.members.apply_own(std::move(own));
  auto contacts = joins_.seeds();
  // The members that declared this node dead are those that it has to come back to.
  if (!contact.host.empty()) {
    std::erase(contacts, contact);
    contacts.insert(contacts.begin(), contact);
  }
  for (const auto& peer : updates_.sample(node_.cfg.gossip_fan_out)) {
    joins_.look_for(peer);
    if (std::find(contacts.begin(), contacts.end(), peer.address) == contacts.end())
      contacts.push_back(peer.address);
  }
  const bool knows_nobody = contacts.empty();
  joins_.begin(std::move(contacts), knows_nobody);
  if (!name_is_lost_)
    joins_.ask_every(node_.cfg.reconnect_interval);
}

time_point rejoin::next_deadline() const {
  const auto* state = std::get_if<life::declared_dead>(&node_.life);
  return state == nullptr ? never : state->rejoin_at;
}

} // namespace caf_gossip
