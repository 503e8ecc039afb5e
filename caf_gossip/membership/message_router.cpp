#include "caf_gossip/membership/message_router.hpp"

#include <algorithm>
#include <variant>

#include "caf_gossip/base/highest_version.hpp"
#include "caf_gossip/membership/message.hpp"

namespace caf_gossip {

expected<void> message_router::receive(const membership_message& what) {
  const auto& head = what.head;
  if (head.cluster != node_.cfg.cluster_name)
    return fail(errc::wrong_cluster,
                "cluster '" + head.cluster + "' is not '" + node_.cfg.cluster_name + "'");
  if (head.sender == node_.self) {
    if (std::holds_alternative<join_request>(what.payload))
      to_.joining.reached_itself(head.correlation);
    return fail(errc::invalid_state, "a message of this node came back to it");
  }
  if (const auto* asked = std::get_if<ping>(&what.payload))
    heed_stranger(head, asked->updates);
  if (const auto* updates = std::get_if<delta>(&what.payload))
    heed_stranger(head, updates->records);
  // The signature of its record is all that it needs.
  if (!head.is_proven && is_leave_announcement(what.payload, head.sender.id)) {
    merge(head, std::get<delta>(what.payload).records);
    return {};
  }
  const auto& kind = kind_of(what.payload);
  if (!kind.is_for_joining)
    if (auto known = require_sender(head, kind.proves_receiving); !known)
      return known;
  if (kind.is_comparison && !comparisons_.allow(head.sender.id, node_.now))
    return fail(errc::limit_reached, to_string(head.sender) + " compares rosters too often");
  return std::visit([&](const auto& payload) { return on(head, payload); }, what.payload);
}

expected<void> message_router::require_sender(const envelope& head, bool proves_receiving) {
  if (node_.is_declared_dead())
    return fail(errc::invalid_state, "this node was declared dead and has not returned yet");
  const auto& sender = head.sender;
  const auto* entry = node_.members.table().find(sender.id);
  if (entry == nullptr || entry->rec->incarnation < sender.incarnation)
    return fail(errc::unknown_authority, to_string(sender) + " is not a member");
  if (entry->rec->incarnation > sender.incarnation || is_final(entry->rec->status)) {
    node_.out.send_newer(sender, *entry);
    return fail(errc::stale_incarnation, to_string(sender) + " is gone");
  }
  if (entry->rec->address != sender.address || sender.id == node_.self.id)
    return fail(errc::authority_conflict,
                to_string(sender) + " uses the name of " + to_string(ref_of(*entry->rec)));
  if (!head.is_proven)
    return fail(errc::not_authentic, to_string(sender) + " has not proved that it has sent this");
  if (!head.is_for(node_.self)) {
    to_.joining.is_unknown_to(sender);
    return fail(errc::stale_incarnation, "the message is for an earlier run of this node");
  }
  if (!is_active(entry->rec->status))
    return {};
  to_.joining.is_known_to(sender.id);
  to_.self_check.received_from(sender.id);
  if (proves_receiving)
    to_.heard_from(*entry, to_.probing.is_answer(head.correlation));
  if (head.roster_hash != 0 && to_.dissemination.is_peer(sender.id)
      && to_.reconciliation.reported(sender.id, head.roster_hash))
    to_.dissemination.confirm(sender.id);
  return {};
}

// -- records -------------------------------------------------------------------------------------

void message_router::merge(const envelope& head, const shared_records& records, cause_kind kind) {
  const cause why{kind, head.sender.id};
  for (const auto& rec : records) {
    if (const auto flaw = flaw_of(head, *rec); flaw != errc::none) {
      ++node_.counted.messages_refused[static_cast<std::size_t>(flaw)];
      continue;
    }
    if (rec->id == node_.self.id) {
      handle_own_record(*rec, head.sender.id);
      continue;
    }
    const bool is_new = is_active(rec->status) && (is_newcomer(*rec) || has_moved(*rec));
    if (is_new && !to_.admission.accepts(*rec)) {
      end_quarantined(*rec);
      continue;
    }
    // When two clusters meet, there may be as many as this node knows already.
    const auto at_once = std::max(sender_limit::at_once_min, node_.members.table().active_count());
    if (is_new && !is_new_here()
        && !newcomers_.allow(head.sender.id, node_.now, sender_limit::at_first(at_once))) {
      ++node_.counted.messages_refused[static_cast<std::size_t>(errc::limit_reached)];
      continue;
    }
    if (!has_seen_life_of(*rec, why) || to_.suspicion.holds_back(rec, why))
      continue;
    const auto result = node_.members.apply(rec, why, head.sender.id);
    if (result != merge_kind::stale && result != merge_kind::forbidden)
      continue;
    // Roster hashes do not cover tombstones, so the sender might never learn of this one.
    if (const auto* newer = node_.members.table().find(rec->id); is_final(newer->rec->status))
      node_.out.send_newer(head.sender, *newer);
  }
}

void message_router::merge_page(const envelope& head, const roster_page& page) {
  node_.members.expect(page.records.size());
  merge(head, page.records, cause_kind::roster);
  to_.joining.received_page(head, page);
}

void message_router::handle_own_record(const record& own, const node_id& informant) {
  using enum rejoin::reaction;
  switch (to_.rejoin.reaction_to(own)) {
    case none:
      break;
    case agree:
      node_.members.apply(own, cause{cause_kind::gossip, informant}, informant);
      break;
    case refute:
      to_.self_check.went_wrong(); // Lifeguard 4.1
      to_.rejoin.refute(own, informant);
      break;
    case leave:
      to_.leave();
      break;
    case declared_dead:
      to_.declared_dead(informant, own.incarnation, true);
      break;
    case replaced:
      to_.rejoin.lost_name_to(own.address);
      to_.declared_dead(informant, 0, false);
      break;
  }
}

void message_router::heed_stranger(const envelope& head, const shared_records& records) {
  const auto own = std::find_if(records.begin(), records.end(), [this](const auto& rec) {
    return rec->id == node_.self.id
           && (is_final(rec->status) || rec->incarnation != node_.self.incarnation);
  });
  if (own == records.end() || flaw_of(head, **own) != errc::none)
    return;
  const auto reaction = to_.partition_healing.reaction_to(head, **own);
  if (reaction == partition_healing::reaction::give_way)
    handle_own_record(**own, head.sender.id);
  else if (reaction == partition_healing::reaction::join_sender)
    to_.joining.join_through(head.sender);
}

// -- what is believed ----------------------------------------------------------------------------

errc message_router::flaw_of(const envelope& head, const record& rec) {
  const auto highest = highest_version(node_.clock.at(node_.now));
  if (rec.incarnation > highest || rec.version > highest)
    return errc::invalid_argument;
  // That this node is gone is for everybody to say: it comes back.
  const bool is_own_end = rec.id == node_.self.id && rec.status == member_status::removed;
  if (is_own_end)
    return node_.trust.flaw_of(with_status(rec, member_status::dead), head, node_.now);
  if (const auto flaw = node_.trust.flaw_of(rec, head, node_.now); flaw != errc::none)
    return flaw;
  const bool is_unreachable =
      is_unspecified(rec.address.host) && rec.id != node_.self.id && is_newcomer(rec);
  return is_unreachable ? errc::invalid_config : errc::none;
}

bool message_router::is_newcomer(const record& rec) const {
  const auto* known = node_.members.table().find(rec.id);
  return known == nullptr || known->rec->incarnation < rec.incarnation;
}

bool message_router::has_moved(const record& rec) const {
  const auto* known = node_.members.table().find(rec.id);
  return known != nullptr && known->rec->address != rec.address;
}

bool message_router::is_new_here() const {
  return node_.is<life::joining>() || !node_.has_roster;
}

bool message_router::has_seen_life_of(const record& rec, const cause& why) {
  if (node_.trust.is_enough(1) || is_new_here() || is_active(rec.status) || !is_newcomer(rec))
    return true;
  const auto* before = node_.members.table().find(rec.id);
  if (before == nullptr || !is_active(before->rec->status))
    return false;
  if (rec.status != member_status::dead)
    return true; // It has said itself that it left.
  const shared_record alive{with_status(rec, member_status::up)};
  if (!to_.admission.accepts(*alive)) {
    end_quarantined(*alive);
    return false;
  }
  if (to_.suspicion.holds_back(alive, why))
    return false;
  node_.members.apply(alive, why, why.informant);
  return true;
}

void message_router::end_quarantined(const record& newcomer) {
  ++node_.counted.messages_refused[static_cast<std::size_t>(errc::quarantined)];
  const shared_record gone{with_status(newcomer, member_status::dead)};
  const cause why{cause_kind::downed};
  if (!to_.suspicion.holds_back(gone, why)) // it may claim the address of another member
    node_.members.apply(gone, why, {});
}

// -- updates -------------------------------------------------------------------------------------

expected<void> message_router::on(const envelope& head, const delta& what) {
  merge(head, what.records);
  if (what.to != 0)
    node_.out.send(head.sender, ack{what.to});
  return {};
}

/// The roster hash in its envelope says more than its number.
expected<void> message_router::on(const envelope&, const ack&) {
  return {};
}

expected<void> message_router::on(const envelope& head, const range_request& what) {
  to_.reconciliation.handle(head, what);
  return {};
}

expected<void> message_router::on(const envelope& head, const range_response& what) {
  return to_.reconciliation.handle(head, what);
}

expected<void> message_router::on(const envelope& head, const sync_request& what) {
  to_.reconciliation.handle(head, what);
  return {};
}

expected<void> message_router::on(const envelope& head, const sync_response& what) {
  if (auto awaited = to_.reconciliation.awaits(head); !awaited)
    return awaited;
  merge(head, what.records, cause_kind::roster);
  to_.reconciliation.finish(head, what);
  return {};
}

// -- failure detection --------------------------------------------------------------------------

expected<void> message_router::on(const envelope& head, const heartbeat& what) {
  const auto& sender = head.sender;
  to_.heartbeats.heartbeat_from(sender.id);
  if (to_.heartbeats.watches(sender.id))
    to_.self_check.went_well(); // A heartbeat in time is what an acknowledged ping is to SWIM.
  // Lifeguard 4.3: the suspect is told first, so that it refutes for everybody.
  const auto& entry = *node_.members.table().find(sender.id);
  if (entry.rec->status == member_status::suspect && what.version <= entry.rec->version)
    node_.out.send_newer(sender, entry);
  merge(head, what.updates);
  return {};
}

expected<void> message_router::on(const envelope& head, const ping& what) {
  merge(head, what.updates);
  auto updates = node_.is<life::isolated>() ? shared_records{}
                                            : to_.dissemination.take_updates(head.sender.id);
  node_.out.reply(
      head, ping_ack{node_.own_version(), std::move(updates), to_.clock_check.time_to_tell()});
  return {};
}

expected<void> message_router::on(const envelope& head, const ping_ack& what) {
  merge(head, what.updates);
  to_.clock_check.answered(head, what);
  to_.probe_relay.handle(head, what);
  to_.leaving.acknowledged(head);
  return {};
}

expected<void> message_router::on(const envelope& head, const probe_request& what) {
  if (node_.is<life::client>())
    return fail(errc::invalid_state, "a client probes nobody");
  const auto pings = to_.probe_relay.handle(head, what);
  if (!pings)
    return fail(pings.error().code, pings.error().text);
  // An observer of the member will want to know for itself.
  if (*pings && to_.heartbeats.watches(what.subject.id))
    to_.probing.begin(*node_.members.table().find(what.subject.id), probe_mode::at_once);
  return {};
}

expected<void> message_router::on(const envelope& head, const probe_report& what) {
  if (to_.probing.handle(head, what))
    to_.heartbeats.heard(what.subject.id);
  return {};
}

expected<void> message_router::on(const envelope& head, const suspicion_report& what) {
  if (node_.is<life::client>())
    return fail(errc::invalid_state, "a client neither suspects others nor is suspected");
  if (what.subject == node_.self) {
    const auto* own = node_.members.table().find(node_.self.id);
    if (what.version > own->rec->version)
      return fail(errc::invalid_argument, "this node has never had the version "
                                              + std::to_string(what.version) + " of its record");
    auto claim = with_status(*own->rec, member_status::suspect);
    claim.version = what.version;
    handle_own_record(claim, head.sender.id);
    return {};
  }
  const auto suspect = to_.suspicion.handle(head, what);
  if (!suspect)
    return fail(suspect.error().code, suspect.error().text);
  if (*suspect != nullptr)
    to_.probing.begin(**suspect, probe_mode::at_once);
  return {};
}

// -- joining ------------------------------------------------------------------------------------

expected<void> message_router::on(const envelope& head, const join_request& what) {
  to_.self_check.reached_by_stranger();
  if (what.is_for(node_.self.id))
    to_.joining.asked_by(head.sender.id);
  return to_.admission.handle(head, what);
}

expected<void> message_router::on(const envelope& head, const join_response& what) {
  if (auto awaited = to_.joining.awaits(head); !awaited)
    return awaited;
  if (what.refused) {
    refused_by_seed(head.correlation, head.sender.address, head.sender.id, *what.refused);
    return {};
  }
  if (!head.is_for(node_.self))
    return fail(errc::stale_incarnation, "this node was renumbered while it was admitted");
  to_.joining.admitted(head);
  merge_page(head, what.page);
  // The seed waits for a sign of life, and need not be an observer of this node.
  node_.out.send(head.sender, heartbeat{node_.own_version(), {}});
  return {};
}

expected<void> message_router::on(const envelope& head, const roster_request& what) {
  auto page = page_after(node_.members.table(), what.after);
  if (to_.joining.is_asking()) { // Whoever was asked wants to know whether it can be reached.
    to_.self_check.reached_by_stranger();
    to_.rejoin.come_after(what.newest);
    if (const auto* own = node_.members.table().find(node_.self.id); own && what.newest != 0)
      page.records = {own->rec};
  }
  node_.out.reply(head, roster_response{std::move(page)}, channel::same_stream);
  return {};
}

expected<void> message_router::on(const envelope& head, const roster_response& what) {
  if (to_.probing.owns(head.correlation)) {
    const auto* entry = node_.members.table().find(head.sender.id);
    if (entry != nullptr && to_.probing.has_asked_as_client(head.sender.id, head.correlation))
      to_.heard_from(*entry, true);
    return {};
  }
  if (to_.admission.has_asked(head.correlation))
    return to_.admission.answered(head, what.page);
  auto awaited = to_.joining.take_page(head);
  if (awaited)
    merge_page(head, what.page);
  return awaited;
}

void message_router::rejected(std::uint64_t correlation, const authority& by, const refusal& why) {
  if (to_.joining.is_open(correlation))
    refused_by_seed(correlation, by, {}, why);
  else if (to_.admission.has_asked(correlation))
    to_.admission.unreachable(correlation, {errc::authority_conflict, why.text});
  else if (node_.is<life::client>()) {
    node_.emit(join_refused{{}, by, why.code, why.text});
    to_.joining.failed(correlation, why.text);
  }
}

void message_router::refused_by_seed(std::uint64_t correlation, const authority& seed,
                                     const node_id& by, const refusal& why) {
  to_.joining.refused(correlation, seed, by, why);
  // The incarnation was too low: an earlier run of this node had a clock that was ahead.
  const bool is_possible = why.known_incarnation >= node_.self.incarnation
                           && why.known_incarnation < highest_version(node_.clock.at(node_.now));
  if (is_possible && node_.cfg.rejoin_when_declared_dead && !to_.rejoin.has_just_come_back())
    to_.begin_incarnation(why.known_incarnation, seed);
}

// -- messages that did not arrive ---------------------------------------------------------------

void message_router::delivery_failed(std::uint64_t correlation, const authority& target,
                                     const error& why) {
  // What this node could not even send shows nothing about others.
  const bool is_own_fault = why.code == errc::limit_reached || why.code == errc::network_error;
  if (is_own_fault)
    to_.self_check.network_failed();
  if (to_.probing.owns(correlation)) {
    if (const auto failed = to_.probing.failed(correlation, why.code, is_own_fault))
      to_.suspicion.probe_failed(*failed);
    return;
  }
  if (to_.admission.has_asked(correlation))
    return to_.admission.unreachable(correlation, why);
  const auto unopened = to_.process_watch.failed(correlation);
  if (!is_own_fault)
    to_.look_at(unopened);
  ++node_.counted.send_failures;
  node_.emit(gossip_send_failed{{}, target, why.code, why.text});
  if (why.code == errc::send_failed)
    to_.leaving.unreachable(target);
  if (node_.is<life::client>() && !is_own_fault)
    to_.following.unreachable(target);
  to_.joining.failed(correlation, why.text);
  to_.reconciliation.failed(correlation);
}

} // namespace caf_gossip
