#include "caf_gossip/membership/voting/bootstrap.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>

#include "caf_gossip/membership/members/bootstrap_stage.hpp"
#include "caf_gossip/membership/members/vote.hpp"

namespace caf_gossip::detail {

void bootstrap::clear() {
  has_voted_ = has_enough_members_ = false;
  up_since_ = next_beacon_ = never;
  held_until_ = {};
}

void bootstrap::changed(const member_change& change) {
  if (!change.where)
    return;
  const auto& member = *node_.members.table().at(*change.where).rec;
  if (member.id != node_.self.id || member.status != member_status::up)
    return;
  up_since_ = std::min(up_since_, node_.now);
  if (member.attrs.contains(vote_attribute)) {
    has_voted_ = true;
    next_beacon_ = std::min(next_beacon_, node_.now + node_.cfg.reconnect_interval);
  }
}

// -- as a survivor ------------------------------------------------------------------------------

bool bootstrap::is_beacon_sender() const {
  // The youngest voters, because a rolling upgrade makes them the first that can.
  std::size_t younger = 0;
  node_.members.table().visit([&](const member_entry& entry) {
    if (entry.status() == member_status::up && entry.rec->incarnation > node_.self.incarnation
        && entry.rec->attrs.contains(vote_attribute))
      ++younger;
  });
  return younger < beacon_senders;
}

void bootstrap::tick() {
  if (node_.now < next_beacon_)
    return;
  next_beacon_ = node_.now + node_.cfg.reconnect_interval;
  const auto seeds = joins_.absent_seeds();
  if (seeds.empty() || node_.is_declared_dead() || node_.is<life::leaving>() || !is_beacon_sender())
    return;
  if (beacon_correlation_ == 0)
    beacon_correlation_ = node_.new_correlation();
  const auto& own = node_.members.table().find(node_.self.id)->rec;
  for (const auto& seed : seeds)
    node_.send(seed, ping{.updates = {own}}, channel::datagram, beacon_correlation_);
}

// -- as a founder -------------------------------------------------------------------------------

void bootstrap::on_ping(const envelope& head, const shared_records& updates) {
  const auto is_senders_vote = [&](const auto& rec) {
    return rec->id == head.sender.id && vote_of(*rec);
  };
  if (has_voted_ || node_.members.table().find(head.sender.id) != nullptr
      || std::none_of(updates.begin(), updates.end(), is_senders_vote))
    return;
  held_until_ = node_.now + survivor_wait();
  joins_.join_through(head.sender);
}

duration bootstrap::survivor_wait() const {
  const auto& cfg = node_.cfg;
  // No survivor knows a port that the kernel has just chosen.
  const bool is_unknown = cfg.port == 0 && cfg.advertise.empty() && !joins_.has_seeds();
  return is_unknown || cfg.bootstrap_expect == 1 ? duration{}
                                                 : beacon_rounds * cfg.reconnect_interval;
}

bootstrap::progress bootstrap::advance(bool wants_to_vote) {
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
    oldest = std::min(oldest, member.incarnation);
  });
  has_enough_members_ |= is_vote_present || members >= node_.cfg.bootstrap_expect;
  if (!has_enough_members_)
    return {awaits_members};
  if (is_vote_present || !wants_to_vote)
    return {done};
  if (does_older_wait)
    return {awaits_survivors};
  // Survivors could reach the oldest member before this node came. Incarnations count microseconds.
  const auto wait = std::chrono::duration_cast<std::chrono::microseconds>(survivor_wait());
  const std::chrono::microseconds elapsed(
      std::min(node_.self.incarnation - oldest, static_cast<std::uint64_t>(wait.count())));
  const auto deadline = std::max<time_point>(up_since_ + wait - elapsed, held_until_);
  return node_.now < deadline ? progress{awaits_survivors, deadline} : progress{done};
}

} // namespace caf_gossip::detail
