#include "caf_gossip/entities/entity_core.hpp"

#include <algorithm>
#include <chrono>

namespace caf_gossip {

namespace {

/// No event says that a node has joined, or that it is isolated.
constexpr std::chrono::milliseconds look_while_joining{10};
constexpr std::chrono::milliseconds look_for_isolation{250};

} // namespace

std::vector<placement_member> entity_view::living() const {
  std::set<member_ref> active;
  for (const auto& one : roster->members)
    if (is_active(one.rec.status))
      active.insert({one.rec.id, one.rec.incarnation, {}});
  auto result = reached;
  std::erase_if(result, [&](const auto& one) { return !active.contains(one.who); });
  return result;
}

entity_core::entity_core(const entity_config& cfg, partition_policy in_partition,
                         std::uint64_t seed)
    : cfg_(cfg),
      places_(cfg_, out_),
      table_(cfg_, places_, out_),
      mail_(seed, cfg_, places_, table_, out_),
      side_(in_partition) {}

void entity_core::follow(const entity_view& view, time_point now) {
  const auto& roster = *view.roster;
  const member_ref self{roster.self.id, roster.self.incarnation, {}};
  standing next{std::nullopt, view.living(), {}, known_.may_run};
  for (const auto& one : roster.members)
    next.present.insert({one.rec.id, one.rec.incarnation, {}});
  const auto is_self = [&](const placement_member& one) { return one.who == self; };
  // Whoever comes, or comes back, does not know yet who else is there.
  if (!view.is_joined && known_.me != self)
    std::erase_if(next.living, is_self);
  if (std::any_of(next.living.begin(), next.living.end(), is_self))
    next.me = self;
  const bool do_others_go_on = std::ranges::any_of(
      view.hosts, [&](const entity_census& one) { return one.member != self.id && one.has_run; });
  if (next.me || roster.mode == node_mode::stopped)
    next.may_run = side_.may_go_on(roster, now, do_others_go_on);
  has_run_ = next.may_run && (has_run_ || places_.runs_any());
  next_look_ = never;
  if (roster.mode == node_mode::member && !next.me)
    next_look_ = now + look_while_joining;
  else if (next.me && side_.policy() != partition_policy::everybody)
    next_look_ = now + look_for_isolation;
  if (next == known_)
    return;
  const auto before = std::exchange(known_, std::move(next));
  if (before.me != known_.me)
    table_.hurry_at(never);
  if (before.may_run != known_.may_run)
    out_.emplace_back(entity_step::side{known_.may_run});
  if (before.may_run != known_.may_run || before.living != known_.living)
    places_.set_members(known_.living, known_.me, known_.may_run);
  mail_.follow(known_.me, known_.present, now);
  settle(now);
}

void entity_core::receive(const member_ref& from, slot_message what, time_point now) {
  places_.receive(from, std::move(what));
  settle(now);
}

void entity_core::send(std::string key, std::unique_ptr<parcel> what, time_point now) {
  if (!known_.may_run)
    return table_.refuse({{std::move(key), 0, 0, 0}, std::move(what)}, stopped());
  mail_.send(std::move(key), std::move(what), now);
  settle(now);
}

void entity_core::receive(entity_letter what, time_point now) {
  if (mail_.is_own(what.head))
    mail_.came_back(std::move(what), now);
  else if (known_.may_run)
    table_.receive(std::move(what), now);
  else
    table_.refuse(std::move(what), stopped());
  settle(now);
}

void entity_core::recalled(std::uint64_t number, time_point now) {
  mail_.recalled(number, now);
  settle(now);
}

void entity_core::changed(const std::string& key, std::string state, time_point now) {
  table_.changed(key, std::move(state), now);
  settle(now);
}

void entity_core::answer(const std::string& key, std::unique_ptr<parcel> what, time_point now) {
  table_.answer(key, std::move(what), now);
  settle(now);
}

void entity_core::ended(const std::string& key, std::vector<entity_letter> unread, time_point now) {
  table_.ended(key, std::move(unread), now);
  settle(now);
}

bool entity_core::shall_load(const std::string& key, time_point now) {
  const bool result = table_.shall_load(key, now);
  settle(now);
  return result;
}

void entity_core::loaded(const std::string& key, expected<std::string> state, time_point now) {
  table_.loaded(key, std::move(state), now);
  settle(now);
}

void entity_core::saved(bool is_done, time_point now) {
  table_.saved(is_done, now);
  settle(now);
}

void entity_core::tick(time_point now) {
  places_.tick(now);
  table_.tick(now);
  mail_.tick(now);
  settle(now);
}

void entity_core::settle(time_point now) {
  for (auto slots = places_.proceed(now); !slots.empty(); slots = places_.proceed(now))
    for (const auto slot : slots)
      table_.follow(slot, now);
}

time_point entity_core::next_deadline() const {
  return std::min(
      {places_.next_deadline(), table_.next_deadline(), mail_.next_deadline(), next_look_});
}

error entity_core::stopped() const {
  return {errc::invalid_state, "no entities run on this side of a partition: "
                                   + std::string{why_stopped(side_.policy())}};
}

bool entity_core::is_empty() const {
  return places_.is_empty() && table_.waiting() == 0 && (mail_.is_empty() || !places_.has_hosts());
}

entity_census entity_core::census() const {
  entity_census result;
  result.waiting = mail_.waiting();
  places_.add_to(result);
  table_.add_to(result);
  result.has_run = known_.may_run && (has_run_ || places_.runs_any());
  if (!known_.may_run)
    result.problem = stopped().text;
  return result;
}

} // namespace caf_gossip
