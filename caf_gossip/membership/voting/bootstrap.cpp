#include "caf_gossip/membership/voting/bootstrap.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <variant>

#include "caf_gossip/membership/members/bootstrap_stage.hpp"
#include "caf_gossip/membership/members/vote.hpp"

namespace caf_gossip::detail {

void bootstrap::clear() {
  has_enough_members_ = false;
  up_since_ = never;
  held_until_ = {};
}

void bootstrap::changed(const member_change& change) {
  if (change.id == node_.self.id && change.to == member_status::up)
    up_since_ = std::min(up_since_, node_.now);
}

void bootstrap::observe(const membership_message& message) {
  if (message.head.is_for(node_.self)
      || node_.members.table().find(message.head.sender.id) != nullptr)
    return;
  // Pings with a tombstone go on for days, also if this address is no seed of their sender.
  const auto is_tombstone = [](const auto& rec) { return is_final(rec->status); };
  const auto* probe = std::get_if<ping>(&message.payload);
  if (std::holds_alternative<heartbeat>(message.payload)
      || (probe != nullptr && std::ranges::none_of(probe->updates, is_tombstone)))
    survivor_heard();
}

duration bootstrap::survivor_wait() const {
  const auto& cfg = node_.cfg;
  // No survivor knows a port that the kernel has just chosen.
  const bool is_unknown = cfg.port == 0 && cfg.advertise.empty() && !joins_.has_seeds();
  if (is_unknown || cfg.bootstrap_expect == 1)
    return {};
  const duration two_beacons = cfg.join_retry_min * 5 / 2;
  // On a network, the first packet to a new host can wait a second for the next ARP request.
  return is_loopback(node_.self.address.host)
             ? two_beacons
             : std::max<duration>(two_beacons, cfg.reconnect_interval * 5 / 4);
}

time_point bootstrap::survivor_deadline(std::uint64_t oldest_incarnation) const {
  // Survivors could reach the oldest member before this node came. Incarnations count microseconds.
  const auto wait = std::chrono::duration_cast<std::chrono::microseconds>(survivor_wait());
  const std::chrono::microseconds elapsed(std::min(node_.self.incarnation - oldest_incarnation,
                                                   static_cast<std::uint64_t>(wait.count())));
  return std::max<time_point>(up_since_ + wait - elapsed, held_until_);
}

bootstrap::progress bootstrap::resume() const {
  assert(up_since_ != never);
  bool is_vote_present = false;
  auto oldest = node_.self.incarnation;
  node_.members.table().visit([&](const member_entry& entry) {
    if (!is_active(entry.rec->status))
      return;
    is_vote_present |= vote_of(*entry.rec).has_value();
    oldest = std::min(oldest, entry.rec->incarnation);
  });
  const auto deadline = survivor_deadline(oldest);
  if (is_vote_present || node_.now >= deadline)
    return {bootstrap_stage::done};
  return {bootstrap_stage::resumes, deadline};
}

bootstrap::progress bootstrap::advance(bool wants_to_vote) {
  const auto result = next_stage(wants_to_vote);
  if (result.stage == bootstrap_stage::awaits_members || result.stage == bootstrap_stage::done)
    beacons_.set_founding(false);
  return result;
}

bootstrap::progress bootstrap::next_stage(bool wants_to_vote) {
  using namespace bootstrap_stage;
  assert(up_since_ != never);
  if (has_enough_members_ && !wants_to_vote)
    return {done};
  std::size_t members = 0;
  bool is_vote_present = false;
  bool does_older_wait = false;
  auto oldest = node_.self.incarnation;
  node_.members.table().visit([&](const member_entry& entry) {
    const auto& member = *entry.rec;
    if (!is_active(member.status))
      return;
    const auto stage = of(member);
    members += member.status == member_status::up ? 1 : 0;
    is_vote_present |= vote_of(member).has_value();
    has_enough_members_ |= stage == done;
    does_older_wait |=
        member.incarnation < node_.self.incarnation && !stage.empty() && stage != done;
    does_older_wait |= stage == resumes; // Its voter set is older than any member.
    oldest = std::min(oldest, member.incarnation);
  });
  has_enough_members_ |= is_vote_present || members >= node_.cfg.bootstrap_expect;
  if (!has_enough_members_)
    return {awaits_members};
  if (is_vote_present || !wants_to_vote)
    return {done};
  beacons_.set_founding(node_.cfg.bootstrap_expect != 1 && !does_older_wait);
  if (does_older_wait)
    return {awaits_survivors};
  const auto deadline = survivor_deadline(oldest);
  if (node_.now < deadline)
    return {awaits_survivors, deadline};
  if (!beacons_.silent_seeds().empty())
    return {awaits_seeds, node_.now + node_.cfg.join_retry_min};
  // On loopback no other process runs elsewhere, but the disks of the other seeds may have tables.
  const bool needs_partner =
      !is_loopback(node_.self.address.host) || (node_.has_tables && node_.cfg.seeds.size() > 1);
  if (members < 2 && node_.cfg.bootstrap_expect != 1 && needs_partner)
    return {awaits_partner};
  return {done};
}

} // namespace caf_gossip::detail
