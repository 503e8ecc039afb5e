#include "caf_gossip/membership/admission/admission.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "caf_gossip/base/highest_version.hpp"
#include "caf_gossip/base/outdated_peer.hpp"
#include "caf_gossip/base/text/rough_time.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

namespace {

std::string name_is_taken(const node_id& name, const authority& by) {
  return "'" + name + "' is already the node id of the member at " + to_string(by)
         + "; each node needs a unique gossip.node-id or its own gossip.state-dir";
}

/// Does not repeat the name, which may be no text.
std::string has_no_name(const authority& where) {
  return "the node at " + to_string(where)
         + " has an invalid gossip.node-id; expected UTF-8 other than '.' and '..'";
}

} // namespace

// -- who is refused -----------------------------------------------------------------------------

std::optional<refusal> admission::reason_to_refuse(const record& newcomer) const {
  // A node that is joining names no time, so the newcomer can tell them apart.
  if (node_.is<life::client>() || node_.is<life::leaving>() || node_.is_declared_dead())
    return refusal{errc::invalid_state, "this node is not accepting join requests", 0,
                   milliseconds{1}};
  if (!is_valid(newcomer) || is_unspecified(newcomer.address.host)
      || newcomer.incarnation > highest_version(node_.clock.at(node_.now)))
    return refusal{errc::invalid_config, to_string(newcomer) + " is out of bounds"};
  // Of several namesakes that start together one may form the cluster.
  if (newcomer.id == node_.self.id)
    return refusal{node_.has_roster ? errc::authority_conflict : errc::invalid_state,
                   name_is_taken(newcomer.id, node_.self.address)};
  if (newcomer.address == node_.self.address)
    return refusal{errc::authority_conflict, to_string(newcomer) + " has the address of this node"};
  if (!node_.trust.is_authentic(newcomer))
    return refusal{errc::not_authentic,
                   "'" + newcomer.id + "' has not signed its record, or its key is not trusted"
                       + " for this node id; see gossip.security-trust"};
  if (!node_.has_roster)
    return refusal{errc::invalid_state, "the seed itself is still joining"};
  const auto& table = node_.members.table();
  const auto* known = table.find(newcomer.id);
  const bool is_member = known != nullptr && is_active(known->rec->status);
  const bool has_place = known != nullptr && !is_final(known->rec->status);
  // It gets no incarnation to exceed: a node that uses the name of a member must not replace it.
  if (is_member && known->rec->incarnation >= newcomer.incarnation
      && known->rec->address != newcomer.address)
    return refusal{errc::authority_conflict, name_is_taken(newcomer.id, known->rec->address)};
  if (is_admitted(newcomer))
    return std::nullopt;
  if (!is_usable_node_id(newcomer.id))
    return refusal{errc::invalid_config, has_no_name(newcomer.address)};
  const auto who = ref_of(newcomer);
  if (const auto* entry = quarantine_.find(who, node_.now)) {
    const auto left = std::chrono::ceil<milliseconds>(quarantine::end_for(who, *entry) - node_.now);
    return refusal{errc::quarantined,
                   to_string(entry->address) + " is quarantined for another " + rough(left) + ": "
                       + entry->reason,
                   known == nullptr ? 0 : known->rec->incarnation, left};
  }
  if (auto conflict = conflict_of(newcomer))
    return conflict;
  if (table.present_count() >= node_.cfg.members_max && !has_place
      && table.find(newcomer.address) == nullptr)
    return refusal{errc::limit_reached,
                   "the cluster is full: " + std::to_string(node_.cfg.members_max) + " members"};
  return std::nullopt;
}

/// A name, and an address, belongs to its newest incarnation.
std::optional<refusal> admission::conflict_of(const record& newcomer) const {
  const auto* known = node_.members.table().find(newcomer.id);
  if (known != nullptr && known->rec->incarnation > newcomer.incarnation)
    return refusal{errc::stale_incarnation, "a newer incarnation is known",
                   known->rec->incarnation};
  if (known != nullptr && known->rec->incarnation == newcomer.incarnation)
    return refusal{errc::invalid_transition,
                   to_string(newcomer.address) + ": " + std::string{to_string(known->status())}
                       + " to joining needs a higher incarnation",
                   known->rec->incarnation};
  return address_conflict_of(newcomer);
}

std::optional<refusal> admission::address_conflict_of(const record& newcomer) const {
  const auto* holder = node_.members.table().find_newest(newcomer.address);
  if (holder == nullptr || holder->rec->id == newcomer.id
      || holder->rec->incarnation < newcomer.incarnation)
    return std::nullopt;
  return refusal{is_active(holder->rec->status) ? errc::authority_conflict
                                                : errc::stale_incarnation,
                 to_string(newcomer.address) + " was taken by the newer " + holder->rec->id,
                 holder->rec->incarnation};
}

void admission::add_to(membership_metrics& result) const {
  result.quarantined = quarantine_.size();
  result.quarantine_dropped = quarantine_.dropped();
}

// -- who is admitted ----------------------------------------------------------------------------

tl::expected<void, refusal> admission::admit(const record& newcomer) {
  const shared_record joining{with_status(newcomer, member_status::joining)};
  const cause why{cause_kind::join_accepted};
  auto refused = reason_to_refuse(newcomer);
  if (!refused && suspects_.holds_back(joining, why))
    refused =
        refusal{errc::authority_conflict,
                to_string(newcomer.address) + " belongs to another member, which is being probed"};
  if (refused)
    return tl::unexpected<refusal>{publish(newcomer, std::move(*refused))};
  release(newcomer);
  node_.members.apply(joining, why, newcomer.id);
  return {};
}

refusal admission::publish(const record& newcomer, refusal why) {
  if (why.code == errc::invalid_transition)
    node_.members.refuse(ref_of(newcomer), node_.members.table().find(newcomer.id)->status(),
                         member_status::joining, {});
  node_.emit(rejoin_refused{{}, ref_of(newcomer), why.code, why.text});
  return why;
}

bool admission::is_admitted(const record& who) const {
  const auto* known = node_.members.table().find(who.id);
  return known != nullptr && is_active(known->rec->status)
         && known->rec->incarnation == who.incarnation;
}

expected<void> admission::handle(const envelope& head, const join_request& what) {
  const address_validation::candidate who{head, what.self};
  if (!what.is_for(node_.self.id))
    return refuse(who, {errc::unknown_authority,
                        "'" + what.receiver + "' is no longer at " + to_string(node_.self.address)
                            + "; that address now belongs to '" + node_.self.id + "'"});
  if (head.is_outdated) {
    const auto reason = detail::outdated_peer(head.sender.id);
    return refuse(who, {reason.code, reason.text});
  }
  if (ref_of(what.self) != head.sender)
    return refuse(who, {errc::invalid_config, "the record does not belong to the sender"});
  if (auto why = reason_to_refuse(what.self))
    return refuse(who, std::move(*why));
  if (is_admitted(what.self)) // The answer to an earlier request was lost.
    return reply(head, std::nullopt);
  if (!candidates_.add(who))
    return refuse(who, {errc::limit_reached, "too many nodes are joining"});
  ask_next();
  return {};
}

/// Over a stream of its own: an older one may lead to the process that was there before.
void admission::ask_next() {
  const auto correlation = node_.new_correlation();
  // The newcomer waits for its own answer for `gossip_request_timeout`.
  const auto patience =
      std::max<duration>(node_.cfg.gossip_request_timeout / 2, 4 * node_.cfg.probe_timeout);
  if (const auto* next = candidates_.next(correlation, node_.now + patience))
    node_.send(next->head.sender, roster_request::for_no_record(node_.members.newest()),
               channel::new_stream, correlation, true);
}

expected<void> admission::answered(const envelope& head, const roster_page& page) {
  auto who = candidates_.end(head.correlation);
  ask_next();
  if (!who)
    return fail(errc::invalid_state, "unexpected response: no matching request");
  if (page.records.size() == 1)
    who->renumber(head.sender, *page.records.front());
  if (head.sender != who->head.sender)
    return refuse(*who, {errc::authority_conflict, to_string(head.sender)
                                                       + " responded at the address of "
                                                       + to_string(who->head.sender)});
  auto admitted = admit(who->newcomer);
  return reply(who->head, admitted ? std::nullopt : std::optional{std::move(admitted.error())});
}

void admission::unreachable(std::uint64_t correlation, const error& why) {
  const auto who = candidates_.end(correlation);
  if (who && !is_admitted(who->newcomer)) // unless another member has reached it
    (void)refuse(*who, {why.code, to_string(node_.self.address) + " cannot reach "
                                      + to_string(who->newcomer.address) + ": " + why.text});
  ask_next();
}

expected<void> admission::refuse(const address_validation::candidate& who, refusal why) {
  return reply(who.head, publish(who.newcomer, std::move(why)));
}

/// Sends the refusal, or the first page of the roster if there is none.
expected<void> admission::reply(const envelope& head, std::optional<refusal> refused) {
  auto result = expected<void>{};
  auto page = roster_page{};
  if (refused)
    result = fail(refused->code, refused->text);
  else
    page = first_page();
  node_.reply(head, join_response{std::move(refused), std::move(page)}, channel::same_stream);
  return result;
}

/// The newcomer needs this node's key at once, to prove that its first heartbeat is its own.
roster_page admission::first_page() const {
  const auto& table = node_.members.table();
  auto page = page_after(table, {});
  const auto& own = table.find(node_.self.id)->rec;
  if (std::find(page.records.begin(), page.records.end(), own) == page.records.end())
    page.records.insert(page.records.begin(), own);
  return page;
}

bool admission::accepts(const record& newcomer) {
  const auto is_ordered = [this](const quarantine_entry& entry) {
    return entry.is_ordered && entry.expires_at > node_.now;
  };
  if (quarantine_.find(newcomer.address, newcomer.id, is_ordered) != nullptr)
    return false;
  release(newcomer);
  return true;
}

// -- who is kept out ----------------------------------------------------------------------------

void admission::quarantine_dead(const member_ref& who, std::string reason,
                                const time_outside& span) {
  const auto now = node_.now;
  if (node_.cfg.quarantine_ttl.count() > 0)
    add({who.id, who.address, std::move(reason), now, now + span.rejoin, now + span.restart,
         who.incarnation, false});
}

void admission::quarantine_authority(const authority& where, std::string reason, milliseconds ttl) {
  const auto end = node_.now + (ttl.count() == 0 ? node_.cfg.quarantine_ttl_max : clamp_limit(ttl));
  const auto* newest = node_.members.table().find_newest(where);
  const auto who = newest == nullptr ? member_ref{{}, 0, where} : ref_of(*newest->rec);
  // It replaces whatever has kept the node out so far.
  (void)quarantine_.clear(where, node_.now);
  add({who.id, where, std::move(reason), node_.now, end, end, who.incarnation, true});
}

void admission::add(const quarantine_entry& entry) {
  suspects_.drop_claims_of(entry.id, entry.address);
  if (quarantine_.add(entry))
    node_.emit(member_quarantined{
        {}, entry.id, entry.address, entry.reason, node_.clock.at(entry.expires_at)});
}

/// The newcomer is let in, so nothing keeps it out any more.
void admission::release(const record& newcomer) {
  const auto counts = [this](const quarantine_entry& entry) {
    return entry.expires_at > node_.now;
  };
  while (const auto* entry = quarantine_.find(newcomer.address, newcomer.id, counts))
    release(authority{entry->address});
}

bool admission::release(const authority& who) {
  const auto cleared = quarantine_.clear(who, node_.now);
  if (cleared)
    node_.emit(quarantine_cleared{{}, cleared->id, cleared->address});
  return cleared.has_value();
}

void admission::give_up_silent() {
  for (const auto correlation : candidates_.due(node_.now))
    unreachable(correlation, {errc::timeout, "no response at that address"});
}

void admission::tick() {
  for (const auto& entry : quarantine_.take_expired(node_.now))
    node_.emit(quarantine_cleared{{}, entry.id, entry.address});
}

std::vector<node_id> admission::quarantined_ids() const {
  std::vector<node_id> ids;
  for (const auto& entry : quarantine_.list(node_.now))
    if (!entry.id.empty())
      ids.push_back(entry.id);
  std::sort(ids.begin(), ids.end());
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  return ids;
}

roster_page page_after(const member_table& table, const node_id& after) {
  roster_page page;
  if (after == roster_request::for_no_record().after)
    return page;
  std::size_t bytes = 0;
  table.visit_behind(after, [&](const member_entry& entry) {
    bytes += estimated_bytes(*entry.rec);
    if (bytes > page_bytes_max && !page.records.empty()) {
      page.next = page.records.back()->id;
      return false;
    }
    page.records.push_back(entry.rec);
    return true;
  });
  return page;
}

} // namespace caf_gossip
