#include "simulator/seats/seat_singleton.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace caf_gossip::test {

namespace {

constexpr std::chrono::milliseconds singleton_look_interval{100};

} // namespace

void seat_singleton::start(host number) {
  managers_.try_emplace(number);
  look(number);
}

void seat_singleton::follow(host number, const snapshot_ptr& membership) {
  managers_.at(number).membership = membership;
}

bool seat_singleton::hand_over(host number) {
  auto& self = managers_.at(number);
  self.rule.leave(world_.node(number).membership->self().incarnation);
  self.is_running = false;
  return self.is_leaving = true;
}

bool seat_singleton::is_running() const {
  return std::ranges::any_of(managers_, [](const auto& item) { return item.second.is_running; });
}

/// A node learns at once what the members that it reaches offer and run, and otherwise keeps what
/// it has known.
void seat_singleton::read_directory(host number, manager& self) {
  const auto now = world_.now();
  std::set<node_id> members;
  const auto set_part = [&](singleton_part part, const member_ref& who, bool was, bool is) {
    if (is && !was)
      self.rule.came(part, who, now);
    else if (was && !is)
      self.rule.went(part, who.id, !members.contains(who.id), now);
  };
  const auto update = [&](const member_ref& who, bool offers, bool runs) {
    const auto known = self.offers.find(who.id);
    set_part(singleton_part::offers, who,
             known != self.offers.end() && (!offers || known->second == who), offers);
    set_part(singleton_part::runs, who, self.runners.erase(who.id) > 0, runs);
    self.offers.erase(who.id);
    if (offers)
      self.offers.emplace(who.id, who);
    if (runs)
      self.runners.insert(who.id);
  };
  for (const auto& member : self.membership->members) {
    if (!is_active(member.rec.status))
      continue;
    members.insert(member.rec.id);
    const auto other = managers_.find(world_.number_of(member.rec.id));
    if (other != managers_.end() && wires_.reaches(number, other->first))
      update(ref_of(member.rec), !other->second.is_leaving, other->second.is_running);
  }
  for (const auto& [id, who] : std::map{self.offers})
    if (!members.contains(id))
      update(who, false, false);
}

void seat_singleton::look(host number) {
  wires_.later(number, singleton_look_interval, [=, this] { look(number); });
  auto& self = managers_.at(number);
  const auto now = world_.now();
  // Its first look after a pause may come before that of the membership.
  const bool has_woken = now > std::exchange(self.last_look, now) + 2 * singleton_look_interval;
  if (!self.membership)
    return;
  if (has_woken) {
    self.last_look = now - singleton_look_interval;
    return;
  }
  read_directory(number, self);
  const auto& membership = *self.membership;
  self.rule.joined_as(membership.joined ? membership.self.incarnation : 0, now);
  const bool is_next = self.rule.may_run(membership, now);
  if (std::exchange(self.wants_lease, is_next) != is_next)
    tell_membership(number, [is_next](membership_coordinator& core, time_point at) {
      core.want_lease("singleton", is_next, at);
    });
  const bool may_run = is_next && self.rule.holds_majority(membership);
  if (self.is_running && !may_run) {
    self.is_running = false;
    self.rule.ended(now);
  } else if (!self.is_running && may_run && self.rule.should_start(membership.self.id, now)
             && !are_tables_catching_up(number)) {
    self.is_running = true;
    ++starts;
    for (const auto& [rival, other] : managers_) {
      const bool is_frozen = now > other.last_look + singleton_look_interval
                             || world_.node(rival).process == process_state::paused;
      if (rival != number && other.is_running && !is_frozen && !excuses_.has_amnesia)
        report(number, "the singleton also runs on node " + std::to_string(rival));
    }
  }
}

} // namespace caf_gossip::test
