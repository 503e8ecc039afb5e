#include "caf_gossip/membership/protocol_set.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace caf_gossip {

namespace {

/// A newcomer whose own messages arrive may not know that nobody reaches it.
std::string reason_of(cause_kind death) {
  const auto text = "declared dead: " + std::string{to_string(death)};
  return death == cause_kind::refused ? text + ", nobody listens there" : text;
}

} // namespace

protocol_set::protocol_set(config cfg, std::uint64_t seed, unix_clock clock,
                           std::shared_ptr<node_signatures> signatures)
    : node(std::move(cfg), seed, clock, *this, std::move(signatures)),
      dissemination(node),
      reconciliation(node),
      self_check(node, dissemination),
      clock_check(node),
      heartbeats(node, dissemination),
      probing(node, dissemination, self_check),
      probe_relay(node),
      process_watch(node),
      suspicion(node, dissemination, heartbeats, self_check),
      admission(node, suspicion),
      joining(node, dissemination),
      leaving(node, dissemination),
      partition_healing(node),
      rejoin(node, dissemination, joining),
      following(node, suspicion),
      topology_window(node.cfg.topology_emit_interval) {}

void protocol_set::start() {
  node.members.start();
  if (!node.is<life::client>())
    for (auto* one : all_)
      one->start();
}

void protocol_set::clear() {
  node.members.clear();
  node.out.clear();
  topology_window.clear();
  for (auto* one : all_)
    one->clear();
}

void protocol_set::use(const config& changed) {
  node.cfg = changed;
  for (auto* one : all_)
    one->settings_changed();
}

// -- changes ------------------------------------------------------------------------------------

/// Tells every protocol what has become of a member.
void protocol_set::changed(const member_change& what) {
  if (what.is_new_run() && what.where)
    topology_window.touch(*what.where, what.was, node.now);
  else if (what.is_new_run())
    topology_window.lost(*what.was, node.now);
  for (auto* one : all_)
    one->changed(what);
  const bool is_self = what.id == node.self.id;
  if (is_self && what.to == member_status::up && node.is<life::joining>())
    node.become(life::member{});
  if (is_self && what.to == member_status::up)
    rejoin.is_up();
  if (is_self || !what.where || !what.from || what.from == what.to
      || what.to != member_status::dead)
    return;
  const auto& gone = node.members.table().at(*what.where);
  const auto who = ref_of(*gone.rec);
  if (node.members.table().find(who.address) != nullptr)
    return;
  partition_healing.tell(gone);
  // A death that shows in a roster may have happened long ago.
  if (what.why.kind != cause_kind::roster)
    admission.quarantine_dead(who, reason_of(what.why.kind), suspicion.removed(*gone.rec));
}

void protocol_set::conflicting(const node_id& informant) {
  if (dissemination.is_peer(informant))
    reconciliation.conflicting(informant);
}

void protocol_set::heard_from(const member_entry& entry, bool was_reached) {
  const auto& id = entry.rec->id;
  heartbeats.heard(id);
  if (was_reached || !suspicion.is_address_claimed(id))
    probing.answered(id);
  suspicion.heard(entry, was_reached);
  if (entry.rec->status == member_status::joining)
    (void)node.members.transition(entry, member_status::up, cause{cause_kind::heard});
}

void protocol_set::look_at(const std::optional<node_id>& who) {
  if (const auto* entry = who ? node.members.table().find(*who) : nullptr)
    probing.begin(*entry, probe_mode::at_once);
}

void protocol_set::leave() {
  joining.stop();
  probing.cancel();
  leaving.begin(joining.seeds());
}

void protocol_set::declared_dead(const node_id& informant, std::uint64_t exceed, bool may_rejoin) {
  joining.stop();
  suspicion.cancel();
  probing.cancel();
  probe_relay.clear();
  self_check.reset_checks();
  rejoin.fall_silent(informant, exceed, may_rejoin);
}

void protocol_set::begin_incarnation(std::uint64_t exceed, const authority& contact) {
  suspicion.forget_histories();
  rejoin.begin_incarnation(exceed, contact);
}

// -- time ---------------------------------------------------------------------------------------

void protocol_set::advance(time_point now) {
  const bool was_away = now > node.now + self_check.pause_min();
  const auto due = was_away ? next_deadline() : never;
  node.advance(now);
  if (now > due)
    self_check.woke_up_late(now - due);
  admission.tick();
}

void protocol_set::round() {
  if (node.is<life::client>()) {
    following.round();
    if (!following.has_guide())
      joining.poll_roster();
    return;
  }
  if (const auto asked = dissemination.round()) {
    self_check.asked_in_round(*asked);
    clock_check.asked(*asked);
  }
  publish_progress();
}

void protocol_set::tick() {
  if (node.is<life::client>())
    tick_probes();
  else
    tick_member();
  suspicion.tick();
  for (const auto& id : suspicion.take_unconfirmed())
    look_at(id);
  leaving.remove_due();
  node.members.tick();
  if (node.may_gossip()) {
    dissemination.tick();
    reconciliation.tick();
  }
  publish_topology();
  publish_progress();
  self_check.plan_poll(heartbeats.first_failure(), suspicion.has_suspects());
}

/// A node that still waits for the roster would show itself as the whole cluster, so it publishes
/// nothing yet.
void protocol_set::publish_topology() {
  if (!knows_cluster())
    return;
  if (auto update =
          topology_window.close(node.members.table(), admission.quarantined_ids(), node.now))
    node.emit(topology_updated{{}, std::move(*update)});
}

void protocol_set::tick_member() {
  if (const auto before = rejoin.due())
    begin_incarnation(before->incarnation_to_exceed, before->rejoin_through);
  joining.tick();
  admission.give_up_silent();
  poll();
  tick_probes();
  probe_relay.tick();
  process_watch.tick();
  if (const auto turn = probing.tick_turn())
    clock_check.asked(*turn);
  for (const auto& id : self_check.tick()) {
    probing.begin(*node.members.table().find(id),
                  heartbeats.watches(id) ? probe_mode::in_steps : probe_mode::self_check);
    clock_check.asked(id);
  }
  heartbeats.tick();
  partition_healing.tick();
  leaving.tick();
}

void protocol_set::tick_probes() {
  for (const auto& id : probing.due())
    if (const auto failed = probing.advance(id))
      suspicion.probe_failed(*failed);
}

/// Looks at the failure detectors of the watched members.
void protocol_set::poll() {
  if (const auto watched = heartbeats.update_watched())
    process_watch.watch(*watched);
  if (node.now < self_check.next_poll())
    return;
  if (const auto paused = self_check.begin_poll()) {
    heartbeats.forgive();
    probing.cancel();
    suspicion.grant(*paused);
  }
  self_check.assess(heartbeats.hears_nobody());
  suspicion.reassess();
  for (const auto& id : heartbeats.overdue())
    if (const auto* entry = node.members.table().find(id))
      probing.begin(*entry, probe_mode::in_steps);
}

time_point protocol_set::next_deadline() const {
  auto next = std::min(node.members.next_deadline(),
                       knows_cluster() ? topology_window.next_deadline() : never);
  for (const auto* one : all_)
    next = std::min(next, one->next_deadline());
  return next;
}

membership_metrics protocol_set::metrics() const {
  auto result = node.counted;
  node.members.add_to(result);
  for (const auto* one : all_)
    one->add_to(result);
  return result;
}

} // namespace caf_gossip
