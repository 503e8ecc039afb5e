#include "caf_gossip/membership/suspicion/suspicion.hpp"

#include <string>
#include <utility>

#include "caf_gossip/base/back_off.hpp"
#include "caf_gossip/membership/detection/heartbeats.hpp"

namespace caf_gossip {

namespace {

cause_kind kind_of(evidence found) {
  switch (found) {
    case evidence::silent:
      return cause_kind::silence;
    case evidence::unresponsive:
      return cause_kind::unresponsive;
    case evidence::refused:
      return cause_kind::refused;
  }
  return cause_kind::silence;
}

} // namespace

suspicion::suspicion(node_context& node, const dissemination& updates, const heartbeats& watched,
                     self_check& health)
    : node_(node),
      updates_(updates),
      watched_(watched),
      health_(health),
      policy_(std::make_unique<suspicion_timeout>(node.cfg)),
      damping_(node.cfg) {}

void suspicion::settings_changed() {
  policy_ = std::make_unique<suspicion_timeout>(node_.cfg);
  reassess();
}

void suspicion::clear() {
  cancel();
  evidence_.clear();
  damping_.clear();
}

/// A suspicion outlasts a rejoin of this node, so the evidence that lengthens it must too.
void suspicion::cancel() {
  evidence_.keep_only(evidence::unresponsive);
  claims_.clear();
  deadlines_.clear();
}

// -- inputs -------------------------------------------------------------------------------------

void suspicion::changed(const member_change& what) {
  if (what.is_new_run() && what.is)
    damping_.returned(*what.is, node_.now);
  // It has come back from a suspicion that several observers shared.
  if (what.before && what.to == member_status::up && is_shared(*what.before))
    damping_.came_back(what.id, node_.now);
  if (what.where)
    schedule(node_.members.table().at(*what.where));
  else
    deadlines_.erase(what.id);
  if (what.is_new_run())
    claims_.erase(what.id);
  // The member has refuted a suspicion, so this node's own conclusion from it is void.
  if (const auto own = claims_.find(what.id);
      what.to == member_status::up && own != claims_.end() && own->second.why.informant.empty())
    own->second.said.reset();
  if (!what.is && what.id != node_.self.id)
    evidence_.close(what.id);
  else if (what.where)
    evidence_.refuted(what.id, node_.members.table().at(*what.where).rec->version);
}

void suspicion::probe_failed(const probe& item) {
  if (item.is_self_check)
    return;
  const auto found = item.found.value_or(evidence::unresponsive);
  const auto* entry = node_.members.table().find(item.subject.id);
  const bool is_member = entry != nullptr && entry->rec->incarnation == item.subject.incarnation
                         && is_active(entry->rec->status);
  node_.counted.probes_failed += is_member ? 1 : 0;
  // Clients probe only to check what members say.
  if ((is_member && confirm_claim(item.subject.id)) || node_.is<life::client>())
    return;
  // Lifeguard 4.1: when the helpers are silent too, the fault may be this node's own.
  if (item.asked > 0 && item.answered == 0 && found != evidence::refused)
    health_.went_wrong();
  if (!is_member)
    return;
  if (health_.distrusts_itself() && found != evidence::refused)
    return;
  suspect(*entry, found);
  report(*node_.members.table().find(item.subject.id), found);
}

void suspicion::suspect(const member_entry& entry, evidence found) {
  if (entry.status() == member_status::suspect)
    return;
  const auto silence = watched_.silence_of(entry.rec->id);
  const cause why{
      kind_of(found), {}, 1.0, std::chrono::duration_cast<std::chrono::milliseconds>(silence)};
  if (!node_.members.mark_heard(entry.rec->id, false, why))
    (void)node_.members.transition(entry, member_status::suspect, why);
}

/// Tells the suspect first, so that it refutes for everybody (Lifeguard 4.3: buddy system), and
/// then those that can confirm the suspicion.
void suspicion::report(const member_entry& entry, evidence found) {
  const auto subject = ref_of(*entry.rec);
  evidence_.add(subject, entry.rec->version, node_.self.id, found);
  schedule(entry);
  node_.send(subject, delta{0, {entry.rec}});
  // Every report says so when anybody has found the host alive. A single lost packet must not hide
  // that.
  const bool is_alive = found == evidence::silent && evidence_about(*entry.rec).host_alive;
  const suspicion_report said{subject, entry.rec->version,
                              is_alive ? evidence::unresponsive : found};
  const auto others = node_.probes_in_turn()
                          ? helpers_for(node_, updates_, subject.id, 0, node_.cfg.probe_helpers)
                          : other_observers_of(node_, subject.id);
  // A death needs the reports of two observers, and the network may drop all datagrams.
  const bool is_overdue = entry.status() == member_status::suspect
                          && node_.now >= entry.how->since + node_.cfg.suspicion_timeout;
  for (const auto& other : others)
    node_.send(other, said, is_overdue ? channel::stream : channel::datagram);
}

expected<const member_entry*> suspicion::handle(const envelope& head,
                                                const suspicion_report& what) {
  const auto* entry = node_.members.table().find(what.subject.id);
  if (entry != nullptr && what.subject == node_.self) {
    if (what.version > entry->rec->version)
      return fail(errc::invalid_argument, "this node has never had the version "
                                              + std::to_string(what.version) + " of its record");
    auto said = with_status(*entry->rec, member_status::suspect);
    said.version = what.version;
    answers(said, head.sender.id);
    return nullptr;
  }
  if (entry == nullptr || ref_of(*entry->rec) != what.subject || !is_active(entry->rec->status))
    return fail(errc::unknown_authority, to_string(what.subject) + " is not a known member");
  const bool is_refuted = what.version < entry->rec->version;
  if (is_refuted || !evidence_.add(what.subject, what.version, head.sender.id, what.found))
    return nullptr;
  schedule(*entry);
  return entry;
}

bool suspicion::answers(const record& said, const node_id& informant) {
  const auto* entry = node_.members.table().find(node_.self.id);
  // Of two processes with one name and one incarnation, that with the lower address gives way.
  if (node_.is<life::client>() || entry == nullptr || !is_active(said.status)
      || said.incarnation != node_.self.incarnation || said.address > node_.self.address)
    return false;
  if (compare(said, *entry->rec) <= 0)
    return true;
  auto own = *entry->rec;
  if (said.version == own.version && said.status == member_status::up && !in_conflict(said, own)) {
    node_.members.apply(said, cause{cause_kind::gossip, informant}, informant);
    return true;
  }
  health_.went_wrong(); // Lifeguard 4.1
  ++node_.counted.refuted;
  own.version = said.version + 1;
  own.status = member_status::up;
  node_.members.apply_own(std::move(own), informant);
  return true;
}

bool suspicion::holds_back(const shared_record& said, const cause& why) {
  const auto* ended = ended_by(said);
  if (ended == nullptr || has_failed_here(*ended->rec))
    return false;
  check(ended->rec->id, said, why);
  return true;
}

void suspicion::heard(const member_entry& entry, bool was_reached) {
  refuse_claim(entry, was_reached);
  if (is_shared(entry))
    damping_.came_back(entry.rec->id, node_.now);
  evidence_.close(entry.rec->id);
  if (entry.status() != member_status::suspect)
    return;
  node_.members.mark_heard(entry.rec->id, true, cause{cause_kind::heard});
  schedule(entry);
}

void suspicion::grant(duration paused) {
  for (const auto& id : deadlines_.names())
    node_.members.grant(id, paused);
}

void suspicion::reassess() {
  for (const auto& id : deadlines_.names())
    schedule(*node_.members.table().find(id));
}

// -- the declaration ----------------------------------------------------------------------------

/// Only members declare others dead, and only those that could have heard a refutation.
void suspicion::schedule(const member_entry& entry) {
  const auto& id = entry.rec->id;
  deadlines_.erase(id);
  if (id != node_.self.id && entry.status() == member_status::suspect && !node_.is<life::client>()
      && !node_.is_declared_dead())
    deadlines_.set(id, policy_->down_at(*entry.rec, entry.how->since, evidence_about(*entry.rec),
                                        context_of(id)));
}

void suspicion::tick() {
  for (const auto& id : deadlines_.take_due_by_name(node_.now))
    declare_dead(id);
}

/// A node that may be at fault itself waits for proof.
void suspicion::declare_dead(const node_id& who) {
  const auto& entry = *node_.members.table().find(who);
  const auto& rec = *entry.rec;
  constexpr int starved_timeouts_max = 10;
  const auto reports = evidence_.about(who, rec.incarnation, rec.version);
  const bool waits_longer =
      (health_.is_starved()
       || ((reports.host_alive || reports.reporters == 0) && health_.was_starved_recently()))
      && node_.now < entry.how->since + starved_timeouts_max * node_.cfg.suspicion_timeout;
  const bool awaits_reconnection = health_.is_reconnecting() && reports.reporters < 2;
  const bool is_postponed = health_.holds_declarations() || waits_longer || awaits_reconnection;
  if (is_postponed && reports.refusals == 0) {
    deadlines_.set(who, node_.now + node_.cfg.detector_poll_interval);
    return;
  }
  const shared_record dead{with_status(rec, member_status::dead)};
  const cause why{cause_of_death(entry)};
  if (!holds_back(dead, why))
    node_.members.apply(dead, why, {});
}

// -- whose reports count ------------------------------------------------------------------------

bool suspicion::has_failed_here(const record& rec) const {
  const auto is_own = [this](const node_id& reporter) { return reporter == node_.self.id; };
  return evidence_.about(rec.id, rec.incarnation, rec.version, is_own).reporters > 0;
}

/// A member that is suspect itself, or flapping, is not believed.
bool suspicion::is_believed(const node_id& reporter) const {
  if (reporter == node_.self.id || node_.probes_in_turn())
    return true;
  const auto* entry = node_.members.table().find(reporter);
  return entry != nullptr && entry->status() == member_status::up
         && !damping_.is_flapping(reporter, node_.now);
}

evidence_summary suspicion::evidence_about(const record& rec) const {
  return evidence_.about(rec.id, rec.incarnation, rec.version,
                         [this](const node_id& reporter) { return is_believed(reporter); });
}

suspicion_context suspicion::context_of(const node_id& subject) const {
  suspicion_context result;
  result.observers = observer_count(node_);
  result.flapping = damping_.is_flapping(subject, node_.now);
  // A node that hears nobody can only rely on itself. It holds its declarations anyway.
  if (node_.probes_in_turn() || health_.hears_nobody())
    return result;
  for (const auto& other : other_observers_of(node_, subject))
    result.confirmers += is_believed(other.id) ? 1 : 0;
  return result;
}

/// Have several observers found the suspect silent, and nobody its host alive?
bool suspicion::is_shared(const member_entry& entry) const {
  if (entry.status() != member_status::suspect)
    return false;
  const auto found = evidence_about(*entry.rec);
  return found.reporters > 1 && !found.host_alive;
}

cause_kind suspicion::cause_of_death(const member_entry& entry) const {
  const auto found = evidence_about(*entry.rec);
  const auto context = context_of(entry.rec->id);
  // One refusal among many reports is no proof. What ended this member is that it was flapping.
  if (context.flapping && !is_proven(found, context))
    return cause_kind::flapping;
  return found.refusals > 0 ? cause_kind::refused : cause_kind::suspicion_timeout;
}

// -- what others claim ---------------------------------------------------------------------------

const member_entry* suspicion::ended_by(const shared_record& said) const {
  const bool can_probe = !node_.is<life::leaving>() && !node_.is_declared_dead();
  if (node_.trust.is_enough(1) || !can_probe)
    return nullptr;
  const auto& table = node_.members.table();
  if (const auto* other = table.displaced_by(said))
    return other;
  const auto* same = table.find(said->id);
  const bool ends = said->status == member_status::dead && same != nullptr
                    && is_active(same->rec->status) && same->rec->incarnation <= said->incarnation;
  return ends ? same : nullptr;
}

void suspicion::check(const node_id& who, const shared_record& said, const cause& why) {
  auto& known = claims_.try_emplace(who, claim{{}, {}, node_.now, {}}).first->second;
  known.said = said;
  known.why = why;
  if (who == node_.self.id)
    refuse_claim(*node_.members.table().find(who), true);
}

bool suspicion::confirm_claim(const node_id& who) {
  const auto found = claims_.find(who);
  if (found == claims_.end() || !found->second.said)
    return false;
  const auto confirmed = std::move(found->second);
  claims_.erase(found);
  // Meanwhile its name may belong to somebody else.
  if (!node_.trust.is_authentic(**confirmed.said))
    return false;
  node_.members.apply(*confirmed.said, confirmed.why, confirmed.why.informant);
  return true;
}

bool suspicion::is_address_claimed(const node_id& who) const {
  const auto found = claims_.find(who);
  return found != claims_.end() && found->second.said && (*found->second.said)->id != who;
}

void suspicion::refuse_claim(const member_entry& entry, bool was_reached) {
  const auto found = claims_.find(entry.rec->id);
  if (found == claims_.end() || !found->second.said
      || (!was_reached && is_address_claimed(entry.rec->id)))
    return;
  const auto to =
      (*found->second.said)->id == entry.rec->id ? member_status::dead : member_status::removed;
  found->second.said.reset();
  node_.members.refuse(ref_of(*entry.rec), entry.status(), to, found->second.why.informant);
}

void suspicion::drop_claims_of(const node_id& id, const authority& where) {
  std::erase_if(claims_, [&](const auto& one) {
    const auto& said = one.second.said;
    return said && ((*said)->id == id || (*said)->address == where);
  });
}

std::vector<node_id> suspicion::take_unconfirmed() {
  std::vector<node_id> result;
  for (auto& [who, known] : claims_)
    if (known.said && known.next_probe <= node_.now) {
      // At first the two steps of a probe, and some time for it to begin while there are many.
      const back_off pauses{2 * widened_probe_time(node_.cfg.probe_timeout), claim_pause_max};
      known.pause = pauses.after(known.pause);
      known.next_probe = node_.now + known.pause;
      result.push_back(who);
    }
  std::erase_if(claims_, [this](const auto& one) {
    return !one.second.said && one.second.next_probe <= node_.now;
  });
  return result;
}

} // namespace caf_gossip
