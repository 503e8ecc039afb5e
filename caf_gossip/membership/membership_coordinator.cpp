#include "caf_gossip/membership/membership_coordinator.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>
#include <variant>

#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/base/highest_version.hpp"
#include "caf_gossip/base/outdated_peer.hpp"
#include "caf_gossip/membership/admission/admission.hpp"
#include "caf_gossip/membership/admission/joining.hpp"
#include "caf_gossip/membership/admission/seed_beacons.hpp"
#include "caf_gossip/membership/detection/heartbeats.hpp"
#include "caf_gossip/membership/detection/process_watch.hpp"
#include "caf_gossip/membership/dissemination/dissemination.hpp"
#include "caf_gossip/membership/following/following.hpp"
#include "caf_gossip/membership/healing/partition_healing.hpp"
#include "caf_gossip/membership/healing/rejoin.hpp"
#include "caf_gossip/membership/leaving/leaving.hpp"
#include "caf_gossip/membership/probes/probe_relay.hpp"
#include "caf_gossip/membership/probes/probing.hpp"
#include "caf_gossip/membership/reconciliation/reconciliation.hpp"
#include "caf_gossip/membership/self_check/clock_check.hpp"
#include "caf_gossip/membership/self_check/self_check.hpp"
#include "caf_gossip/membership/suspicion/suspicion.hpp"
#include "caf_gossip/membership/topology/topology_window.hpp"
#include "caf_gossip/membership/voting/voting.hpp"

namespace caf_gossip {

namespace {

/// A newcomer whose own messages arrive may not know that nobody reaches it.
std::string reason_of(cause_kind death) {
  const auto text = "declared dead: " + std::string{to_string(death)};
  return death == cause_kind::refused ? text + ", port closed" : text;
}

/// Returns how to probe a member that another member cannot reach. Behind a broken link that
/// happens several times a second, and a TLS handshake for each probe would delay the heartbeats.
probe_mode confirmation_mode(const config& cfg) {
  return cfg.security_certificate_file.empty() ? probe_mode::at_once : probe_mode::ping_first;
}

/// An outdated topology must neither remove a member that it does not know, nor bring back one that
/// has a tombstone.
expected<void> check_against(const member_table& table, const member_ref& self,
                             const topology& update) {
  const auto refuse = [](const member_ref& member, const char* reason) {
    return fail(errc::invalid_topology, to_string(member) + reason);
  };
  std::set<member_ref> named{update.members.begin(), update.members.end()};
  if (!named.contains(self))
    return refuse(self, " is this node, and must be in members");
  for (const auto& member : update.members) {
    const auto* known = table.find(member.id);
    if (known == nullptr || known->rec->incarnation < member.incarnation)
      continue;
    if (ref_of(*known->rec) != member || !is_active(known->rec->status))
      return refuse(member, " is in members, but has left, died or been replaced");
  }
  named.insert(update.left.begin(), update.left.end());
  named.insert(update.dead.begin(), update.dead.end());
  for (const auto& member : table.members())
    if (!named.contains(member))
      return refuse(member, " is a member, and must be in members, left or dead");
  return {};
}

} // namespace

/// docs/internals/protocol.md names them; each is a class in the folder of its name.
struct membership_coordinator::protocol_set {
  protocol_set(node_context& shared, std::uint64_t token_seed) : node(shared), seed(token_seed) {}

  node_context& node;
  const std::uint64_t seed;
  caf_gossip::dissemination dissemination{node};
  caf_gossip::reconciliation reconciliation{node};
  caf_gossip::self_check self_check{node, dissemination};
  caf_gossip::clock_check clock_check{node};
  caf_gossip::heartbeats heartbeats{node, dissemination};
  caf_gossip::probing probing{node, dissemination, self_check};
  caf_gossip::probe_relay probe_relay{node};
  caf_gossip::process_watch process_watch{node};
  caf_gossip::suspicion suspicion{node, dissemination, heartbeats, self_check};
  caf_gossip::admission admission{node, suspicion};
  caf_gossip::joining joining{node, dissemination};
  caf_gossip::leaving leaving{node, dissemination};
  caf_gossip::partition_healing partition_healing{node};
  caf_gossip::rejoin rejoin{node, dissemination, joining};
  caf_gossip::following following{node, suspicion};
  detail::seed_beacons seed_beacons{node, joining};
  detail::bootstrap bootstrap{node, joining, seed_beacons};
  caf_gossip::voting voting{node, bootstrap, seed};
  caf_gossip::topology_window topology_window{node.cfg.topology_emit_interval};

  /// In the order in which they learn of changes, because the same seed has to give the same
  /// outcome.
  const std::array<protocol*, 18> all{
      &heartbeats,    &reconciliation, &probing,   &dissemination,     &suspicion, &self_check,
      &leaving,       &admission,      &joining,   &partition_healing, &rejoin,    &probe_relay,
      &process_watch, &clock_check,    &following, &seed_beacons,      &bootstrap, &voting};
};

membership_coordinator::membership_coordinator(config cfg, std::uint64_t seed, unix_clock clock,
                                               std::shared_ptr<node_signatures> signatures)
    : node_(std::move(cfg), seed, clock, *this, std::move(signatures)),
      parts_(std::make_unique<protocol_set>(node_, seed)) {}

membership_coordinator::~membership_coordinator() = default;

// -- lifecycle ----------------------------------------------------------------------------------

expected<void> membership_coordinator::start_member(const member_ref& self,
                                                    std::vector<authority> seeds, time_point now,
                                                    const std::vector<member_ref>& members,
                                                    seed_answers answers) {
  if (auto begun = begin(life::joining{}, self, now); !begun)
    return begun;
  parts_->joining.use_seeds(std::move(seeds), std::move(answers), members);
  node_.members.apply_own(node_.new_record());
  parts_->joining.begin();
  return {};
}

expected<void> membership_coordinator::start_client(const member_ref& self,
                                                    std::vector<authority> seeds, time_point now,
                                                    seed_answers answers) {
  if (seeds.empty() && answers == seed_answers{})
    return fail(errc::invalid_config, "seeds = []; a client needs at least one seed");
  if (auto begun = begin(life::client{}, self, now); !begun)
    return begun;
  parts_->joining.use_seeds(std::move(seeds), std::move(answers));
  parts_->joining.poll_roster();
  return {};
}

expected<void> membership_coordinator::follow(const node_id& upstream,
                                              const std::vector<record>& members, time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  if (!node_.is<life::client>())
    return fail(errc::invalid_state, "this node is a member, not a client");
  if (upstream.empty())
    parts_->following.lose_upstream();
  else
    parts_->following.follow(upstream, members);
  return {};
}

expected<void> membership_coordinator::begin(node_life life, const member_ref& self,
                                             time_point now) {
  if (!node_.is<life::stopped>())
    return fail(errc::already_started,
                "membership is already running as " + std::string{to_string(mode())});
  if (!is_usable_node_id(self.id) || !is_reachable(self.address)
      || is_unspecified(self.address.host) || self.incarnation == 0)
    return fail(errc::invalid_config,
                to_string(self)
                    + " is not a valid node; expected an id of 1 to 128 bytes of UTF-8, a host, "
                      "and a nonzero port and incarnation");
  advance(now);
  node_.become(std::move(life));
  node_.self = self;
  node_.members.start();
  if (!node_.is<life::client>())
    for (auto* one : parts_->all)
      one->start();
  node_.emit(startup{{}, self.address, mode()});
  return {};
}

expected<void> membership_coordinator::shut_down(time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  node_.become(life::stopped{});
  node_.clear();
  parts_->topology_window.clear();
  for (auto* one : parts_->all)
    one->clear();
  node_.emit(shutdown{});
  return {};
}

// -- commands -----------------------------------------------------------------------------------

expected<void> membership_coordinator::join(const record& newcomer, time_point now) {
  if (auto member = proceed_as_member(now); !member)
    return member;
  auto admitted = parts_->admission.admit(newcomer);
  if (!admitted)
    return fail(admitted.error().code, admitted.error().text);
  return {};
}

expected<void> membership_coordinator::leave(const authority& who, time_point now) {
  if (auto member = proceed_as_member(now); !member)
    return member;
  if (who == node_.self.address)
    return leave_cluster(now);
  return require_entry(who).and_then([&](const member_entry* entry) -> expected<void> {
    if (!node_.trust.is_authentic(with_status(*entry->rec, member_status::leaving)))
      return fail(errc::not_authentic,
                  "only '" + entry->rec->id + "' itself can announce its leave");
    return node_.members.transition(*entry, member_status::leaving, cause{cause_kind::leave});
  });
}

expected<void> membership_coordinator::leave_cluster(time_point now) {
  if (auto member = proceed_as_member(now); !member)
    return member;
  begin_leave();
  return {};
}

expected<void> membership_coordinator::down(const authority& who, time_point now) {
  if (auto member = proceed_as_member(now); !member)
    return member;
  if (who == node_.self.address)
    return fail(errc::invalid_state, "this node cannot declare itself dead; use leave");
  if (const auto* known = table().find_newest(who);
      (known == nullptr || !is_active(known->rec->status)) && parts_->voting.dismiss(who))
    return {};
  return require_entry(who).and_then([&](const member_entry* entry) {
    return node_.members.transition(*entry, member_status::dead, cause{cause_kind::downed});
  });
}

expected<void> membership_coordinator::remove_voter(const authority& address, time_point now) {
  if (auto member = proceed_as_member(now); !member)
    return member;
  const auto* known = table().find_newest(address);
  const bool is_member =
      address == node_.self.address || (known != nullptr && is_active(known->rec->status));
  // A member may have moved to the address of an absent seat.
  const auto& seats = parts_->voting.seats();
  if (is_member
      && (!seats || std::ranges::count(seats->absent, address, &member_ref::address) == 0))
    return fail(errc::invalid_state, to_string(address)
                                         + " is an active member; only a member that is gone can "
                                           "be removed from the voter set");
  if (parts_->seed_beacons.write_off(address))
    return {};
  return parts_->voting.write_off(address);
}

void membership_coordinator::persist_voters(detail::saved_voters last) {
  parts_->voting.persist(std::move(last));
}

void membership_coordinator::voters_saved(const detail::saved_voters& voters, time_point now) {
  if (proceed(now))
    parts_->voting.saved(voters);
}

void membership_coordinator::enable_voting(time_point now) {
  (void)proceed(now);
  parts_->voting.enable();
}

void membership_coordinator::announce_actors() {
  parts_->voting.announce_actors();
}

void membership_coordinator::wish_table(const std::string& table,
                                        std::optional<detail::table_wish> wish, time_point now) {
  if (proceed(now))
    parts_->voting.wish_table(table, std::move(wish));
}

void membership_coordinator::wish_type(const std::string& type,
                                       std::optional<detail::type_wish> wish, time_point now) {
  if (proceed(now))
    parts_->voting.wish_type(type, wish);
}

void membership_coordinator::want_lease(const std::string& singleton, bool is_wanted,
                                        time_point now) {
  (void)proceed(now);
  parts_->voting.want_lease(singleton, is_wanted);
}

void membership_coordinator::begin_departure(time_point now) {
  if (proceed(now))
    parts_->voting.begin_departure();
}

bool membership_coordinator::awaits_release() const {
  return parts_->voting.awaits_release();
}

void membership_coordinator::flush_topology(time_point now) {
  if (!proceed(now))
    return;
  parts_->topology_window.shorten(node_.now);
  publish_topology();
}

expected<void> membership_coordinator::join_through(const authority& who, time_point now) {
  if (auto member = proceed_as_member(now); !member)
    return member;
  if (who == node_.self.address)
    return fail(errc::invalid_state, "this node cannot join through itself");
  return parts_->joining.join_as_ordered(who);
}

expected<void> membership_coordinator::looked_up(seed_answers answers, time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  parts_->joining.looked_up(std::move(answers));
  parts_->seed_beacons.schedule();
  return {};
}

expected<void> membership_coordinator::heard(const authority& who, time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  return require_entry(who).and_then([&](const member_entry* entry) -> expected<void> {
    const auto& rec = *entry->rec;
    if (!is_active(rec.status)) {
      node_.members.refuse(ref_of(rec), rec.status, member_status::up, {});
      return fail(errc::invalid_transition, transition_text(who, rec.status, member_status::up));
    }
    heard_from(*entry, false);
    return {};
  });
}

expected<void> membership_coordinator::quarantine_authority(const authority& who,
                                                            std::string reason, milliseconds ttl,
                                                            time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  if (node_.cfg.quarantine_ttl.count() == 0)
    return fail(errc::disabled, "quarantine is disabled by quarantine-ttl = 0");
  if (who == node_.self.address)
    return fail(errc::invalid_state, "this node cannot quarantine itself");
  parts_->admission.quarantine_authority(who, std::move(reason), ttl);
  if (const auto* entry = table().find(who))
    return node_.members.transition(*entry, member_status::dead, cause{cause_kind::downed});
  return {};
}

expected<void> membership_coordinator::clear_quarantine(const authority& who, time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  if (!parts_->admission.release(who))
    return fail(errc::unknown_authority, to_string(who) + " is not quarantined");
  return {};
}

expected<void> membership_coordinator::change_labels(const label_map& set,
                                                     const std::vector<std::string>& remove,
                                                     time_point now) {
  if (is_client(node_.cfg))
    return not_for_clients("have labels");
  if (node_.is<life::leaving>())
    return fail(errc::invalid_state, "this node is leaving, so its labels cannot change");
  auto labels = detail::parse_labels(node_.cfg.labels);
  for (const auto& key : remove)
    labels.erase(key);
  for (const auto& [key, value] : set)
    labels[key] = value;
  return detail::format_labels(labels).map([&](std::vector<std::string>&& texts) {
    node_.cfg.labels = std::move(texts);
    has_unpublished_attributes_ = true;
    if (proceed(now))
      publish_attributes();
  });
}

void membership_coordinator::announce_tables(time_point now) {
  node_.has_tables = true;
  has_unpublished_attributes_ = true;
  if (proceed(now))
    publish_attributes();
  parts_->voting.enable();
}

/// Waits until this node is up, because the record of its admission replaces each version of a
/// joining record.
void membership_coordinator::publish_attributes() {
  const auto* own = has_unpublished_attributes_ ? table().find(node_.self.id) : nullptr;
  if (own == nullptr || own->rec->status != member_status::up || node_.is_declared_dead())
    return;
  has_unpublished_attributes_ = false;
  auto next = *own->rec;
  detail::write_labels(next, node_.cfg.labels);
  if (node_.has_tables)
    next.attrs.try_emplace(tables_attribute, detail::tables_follow_seats);
  if (next.attrs == own->rec->attrs)
    return;
  ++next.version;
  node_.members.apply_own(std::move(next));
}

expected<void> membership_coordinator::apply(const topology& update, time_point now) {
  auto result = proceed_as_member(now).and_then([&] { return validate(update); }).and_then([&] {
    return check_against(table(), node_.self, update);
  });
  const auto is_member = [this](const member_ref& member) {
    const auto* entry = table().find(member.address);
    return entry != nullptr && ref_of(*entry->rec) == member;
  };
  for (const auto& member : update.left)
    if (result && is_member(member))
      result = leave(member.address, now);
  for (const auto& member : update.dead)
    if (result && is_member(member))
      result = down(member.address, now);
  for (const auto& member : update.members)
    if (result && !is_member(member))
      result =
          join({member.id, member.address, member.incarnation, 0, member_status::joining, {}}, now);
  flush_topology(now);
  return result;
}

expected<void> membership_coordinator::change_settings(const config& wanted, time_point now) {
  advance(now);
  return allow_change(node_.cfg, wanted).map([&] {
    node_.cfg = wanted;
    for (auto* one : parts_->all)
      one->settings_changed();
  });
}

expected<void> membership_coordinator::proceed(time_point now) {
  if (node_.is<life::stopped>())
    return fail(errc::not_started, "membership is not started");
  advance(now);
  return {};
}

expected<void> membership_coordinator::proceed_as_member(time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  if (node_.is<life::client>())
    return fail(errc::invalid_state, "this node is a client, not a member");
  return {};
}

expected<const member_entry*> membership_coordinator::require_entry(const authority& who) const {
  if (const auto* newest = table().find_newest(who))
    return newest;
  return fail(errc::unknown_authority, "no member is known at " + to_string(who));
}

// -- network ------------------------------------------------------------------------------------

expected<void> membership_coordinator::receive(const membership_message& what, time_point now) {
  if (auto running = proceed(now); !running)
    return running;
  auto result = route(what);
  if (!result)
    ignored(result.error().code);
  publish_progress();
  return result;
}

void membership_coordinator::stream_ended(const authority& where, time_point now) {
  if (proceed(now))
    look_at(parts_->process_watch.ended(where));
}

void membership_coordinator::overloaded(time_point now) {
  if (proceed(now))
    parts_->self_check.network_failed();
}

void membership_coordinator::ignored(errc reason) {
  ++node_.counted.messages_refused[static_cast<std::size_t>(reason)];
}

// -- whose messages count ------------------------------------------------------------------------

expected<void> membership_coordinator::route(const membership_message& what) {
  const auto& head = what.head;
  if (head.cluster != node_.cfg.cluster_name)
    return fail(errc::wrong_cluster,
                "cluster '" + head.cluster + "' is not '" + node_.cfg.cluster_name + "'");
  if (head.sender == node_.self)
    return on_echo(what);
  if (parts_->seed_beacons.handle(what)) {
    if (table().find(head.sender.id) == nullptr)
      parts_->bootstrap.survivor_heard();
    return {};
  }
  parts_->bootstrap.observe(what);
  // A seed that has declared this node dead responds with the tombstone.
  if (parts_->seed_beacons.responded(head) && std::holds_alternative<ping_ack>(what.payload)
      && table().find(head.sender.id) == nullptr)
    return {};
  if (const auto* asked = std::get_if<ping>(&what.payload)) {
    heed_stranger(head, asked->updates);
    if (head.receiver_incarnation == node_.self.incarnation)
      parts_->joining.probed_by(head.sender);
  }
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
    return fail(errc::limit_reached, to_string(head.sender) + " requests anti-entropy too often");
  return std::visit([&](const auto& payload) { return on(head, payload); }, what.payload);
}

/// A seed's name, or a load balancer, can lead to this node itself.
expected<void> membership_coordinator::on_echo(const membership_message& echo) {
  const auto correlation = echo.head.correlation;
  if (std::holds_alternative<join_request>(echo.payload) && parts_->joining.is_open(correlation))
    parts_->joining.reached_itself(correlation);
  else if (!parts_->seed_beacons.responded(echo.head))
    return fail(errc::invalid_state, "this node received its own message");
  return {};
}

expected<void> membership_coordinator::require_sender(const envelope& head, bool proves_receiving) {
  if (node_.is_declared_dead())
    return fail(errc::invalid_state, "this node was declared dead and has not rejoined yet");
  const auto& sender = head.sender;
  const auto* entry = table().find(sender.id);
  if (entry == nullptr || entry->rec->incarnation < sender.incarnation)
    return fail(errc::unknown_authority, to_string(sender) + " is not a member");
  if (entry->rec->incarnation > sender.incarnation || is_final(entry->rec->status)) {
    node_.send_newer(sender, *entry, head.correlation);
    return fail(errc::stale_incarnation, to_string(sender) + " is gone");
  }
  if (entry->rec->address != sender.address || sender.id == node_.self.id)
    return fail(errc::authority_conflict,
                to_string(sender) + " uses the node id of " + to_string(ref_of(*entry->rec)));
  if (!head.is_proven)
    return fail(errc::not_authentic, to_string(sender) + " did not authenticate this message");
  if (!head.is_for(node_.self)) {
    parts_->joining.is_unknown_to(sender);
    return fail(errc::stale_incarnation, "the message is for an earlier incarnation of this node");
  }
  if (!is_active(entry->rec->status))
    return {};
  parts_->joining.is_known_to(sender.id);
  parts_->self_check.received_from(sender.id);
  if (proves_receiving) {
    parts_->probing.note_channel(head.correlation);
    heard_from(*entry, parts_->probing.is_answer(head.correlation));
  }
  if (head.roster_hash != 0 && parts_->dissemination.is_peer(sender.id)
      && parts_->reconciliation.reported(sender.id, head.roster_hash))
    parts_->dissemination.confirm(sender.id);
  return {};
}

// -- records -------------------------------------------------------------------------------------

void membership_coordinator::merge(const envelope& head, const shared_records& records,
                                   cause_kind kind) {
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
    if (is_new && !parts_->admission.accepts(*rec)) {
      end_quarantined(*rec);
      continue;
    }
    // When two clusters meet, there may be as many as this node knows already.
    const auto at_once = std::max(sender_limit::at_once_min, table().active_count());
    if (is_new && !is_new_here()
        && !newcomers_.allow(head.sender.id, node_.now, sender_limit::at_first(at_once))) {
      ++node_.counted.messages_refused[static_cast<std::size_t>(errc::limit_reached)];
      continue;
    }
    if (!has_seen_life_of(*rec, why) || parts_->suspicion.holds_back(rec, why))
      continue;
    const auto result = node_.members.apply(rec, why, head.sender.id);
    if (result != merge_kind::stale && result != merge_kind::forbidden)
      continue;
    // Roster hashes do not cover tombstones, so the sender might never learn of this one.
    if (const auto* newer = table().find(rec->id); is_final(newer->rec->status))
      node_.send_newer(head.sender, *newer);
  }
}

void membership_coordinator::merge_page(const envelope& head, const roster_page& page) {
  node_.members.expect(page.records.size());
  merge(head, page.records, cause_kind::roster);
  parts_->joining.received_page(head, page);
}

void membership_coordinator::handle_own_record(const record& own, const node_id& informant) {
  if (parts_->suspicion.answers(own, informant))
    return;
  using enum rejoin::reaction;
  switch (parts_->rejoin.reaction_to(own)) {
    case none:
      break;
    case leave:
      begin_leave();
      break;
    case declared_dead:
      fall_silent(informant, own.incarnation, true);
      break;
    case replaced:
      parts_->rejoin.lost_name_to(own.address);
      fall_silent(informant, 0, false);
      break;
  }
}

void membership_coordinator::heed_stranger(const envelope& head, const shared_records& records) {
  const auto own = std::find_if(records.begin(), records.end(), [this](const auto& rec) {
    return rec->id == node_.self.id
           && (is_final(rec->status) || rec->incarnation != node_.self.incarnation);
  });
  if (own == records.end() || flaw_of(head, **own) != errc::none)
    return;
  const auto reaction = parts_->partition_healing.reaction_to(head, **own);
  if (reaction == partition_healing::reaction::give_way)
    handle_own_record(**own, head.sender.id);
  else if (reaction == partition_healing::reaction::join_sender)
    parts_->joining.join_through(head.sender);
}

// -- what is believed ----------------------------------------------------------------------------

errc membership_coordinator::flaw_of(const envelope& head, const record& rec) {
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

bool membership_coordinator::is_newcomer(const record& rec) const {
  const auto* known = table().find(rec.id);
  return known == nullptr || known->rec->incarnation < rec.incarnation;
}

bool membership_coordinator::has_moved(const record& rec) const {
  const auto* known = table().find(rec.id);
  return known != nullptr && known->rec->address != rec.address;
}

bool membership_coordinator::is_new_here() const {
  return node_.is<life::joining>() || !node_.has_roster;
}

bool membership_coordinator::has_seen_life_of(const record& rec, const cause& why) {
  if (node_.trust.is_enough(1) || is_new_here() || is_active(rec.status) || !is_newcomer(rec))
    return true;
  const auto* before = table().find(rec.id);
  if (before == nullptr || !is_active(before->rec->status))
    return false;
  if (rec.status != member_status::dead)
    return true; // It has said itself that it left.
  const shared_record alive{with_status(rec, member_status::up)};
  if (!parts_->admission.accepts(*alive)) {
    end_quarantined(*alive);
    return false;
  }
  if (parts_->suspicion.holds_back(alive, why))
    return false;
  node_.members.apply(alive, why, why.informant);
  return true;
}

void membership_coordinator::end_quarantined(const record& newcomer) {
  ++node_.counted.messages_refused[static_cast<std::size_t>(errc::quarantined)];
  const shared_record gone{with_status(newcomer, member_status::dead)};
  const cause why{cause_kind::downed};
  if (!parts_->suspicion.holds_back(gone, why)) // it may claim the address of another member
    node_.members.apply(gone, why, {});
}

// -- updates -------------------------------------------------------------------------------------

expected<void> membership_coordinator::on(const envelope& head, const delta& what) {
  merge(head, what.records);
  if (what.to != 0)
    node_.send(head.sender, ack{what.to});
  return {};
}

/// The roster hash in its envelope says more than its number.
expected<void> membership_coordinator::on(const envelope&, const ack&) {
  return {};
}

expected<void> membership_coordinator::on(const envelope& head, const range_request& what) {
  parts_->reconciliation.handle(head, what);
  return {};
}

expected<void> membership_coordinator::on(const envelope& head, const range_response& what) {
  return parts_->reconciliation.handle(head, what);
}

expected<void> membership_coordinator::on(const envelope& head, const sync_request& what) {
  parts_->reconciliation.handle(head, what);
  return {};
}

expected<void> membership_coordinator::on(const envelope& head, const sync_response& what) {
  if (auto awaited = parts_->reconciliation.awaits(head); !awaited)
    return awaited;
  merge(head, what.records, cause_kind::roster);
  parts_->reconciliation.finish(head, what);
  return {};
}

expected<void> membership_coordinator::on(const envelope& head, const voters_request& request) {
  parts_->voting.handle(head, request);
  return {};
}

expected<void> membership_coordinator::on(const envelope& head, const voters_response& response) {
  parts_->voting.handle(head, response);
  return {};
}

// -- failure detection --------------------------------------------------------------------------

expected<void> membership_coordinator::on(const envelope& head, const heartbeat& what) {
  const auto& sender = head.sender;
  parts_->heartbeats.heartbeat_from(sender.id);
  parts_->probing.datagram_received(sender.id);
  if (parts_->heartbeats.watches(sender.id))
    parts_->self_check.went_well(); // A heartbeat in time is what an acknowledged ping is to SWIM.
  // Lifeguard 4.3: the suspect is told first, so that it refutes for everybody.
  const auto& entry = *table().find(sender.id);
  if (entry.rec->status == member_status::suspect && what.version <= entry.rec->version)
    node_.send_newer(sender, entry);
  merge(head, what.updates);
  return {};
}

expected<void> membership_coordinator::on(const envelope& head, const ping& what) {
  merge(head, what.updates);
  auto updates = node_.is<life::isolated>() ? shared_records{}
                                            : parts_->dissemination.take_updates(head.sender.id);
  node_.reply(
      head, ping_ack{node_.own_version(), std::move(updates), parts_->clock_check.time_to_tell()});
  return {};
}

expected<void> membership_coordinator::on(const envelope& head, const ping_ack& what) {
  merge(head, what.updates);
  parts_->clock_check.answered(head, what);
  parts_->probe_relay.handle(head, what);
  parts_->leaving.acknowledged(head);
  parts_->voting.handle(head, what);
  return {};
}

expected<void> membership_coordinator::on(const envelope& head, const probe_request& what) {
  if (node_.is<life::client>())
    return fail(errc::invalid_state, "a client does not take part in probing");
  const auto pings = parts_->probe_relay.handle(head, what);
  if (!pings)
    return fail(pings.error().code, pings.error().text);
  // An observer of the member will want to know for itself.
  if (*pings && parts_->heartbeats.watches(what.subject.id))
    parts_->probing.begin(*table().find(what.subject.id), confirmation_mode(node_.cfg));
  return {};
}

expected<void> membership_coordinator::on(const envelope& head, const probe_report& what) {
  if (parts_->probing.handle(head, what))
    parts_->heartbeats.heard(what.subject.id);
  return {};
}

expected<void> membership_coordinator::on(const envelope& head, const suspicion_report& what) {
  if (node_.is<life::client>())
    return fail(errc::invalid_state, "a client neither suspects others nor is suspected");
  const auto suspect = parts_->suspicion.handle(head, what);
  if (!suspect)
    return fail(suspect.error().code, suspect.error().text);
  // A refused connection costs no handshake.
  const auto mode =
      what.found == evidence::refused ? probe_mode::at_once : confirmation_mode(node_.cfg);
  if (*suspect != nullptr)
    parts_->probing.begin(**suspect, mode);
  return {};
}

// -- joining ------------------------------------------------------------------------------------

expected<void> membership_coordinator::on(const envelope& head, const join_request& what) {
  parts_->self_check.reached_by_stranger();
  if (what.is_for(node_.self.id) && !head.is_outdated)
    parts_->joining.asked_by(head.sender);
  return parts_->admission.handle(head, what);
}

expected<void> membership_coordinator::on(const envelope& head, const join_response& what) {
  if (auto awaited = parts_->joining.awaits(head); !awaited)
    return awaited;
  auto refused = what.refused;
  // A node that has only taken the address of a former member is no seed, whatever its release.
  if (head.is_outdated && !(refused && refused->code == errc::unknown_authority)) {
    const auto reason = detail::outdated_peer(head.sender.id);
    refused = refusal{reason.code, reason.text};
  }
  if (refused) {
    refused_by_seed(head.correlation, head.sender.address, head.sender.id, *refused);
    return {};
  }
  if (!head.is_for(node_.self))
    return fail(errc::stale_incarnation, "this node's incarnation changed during admission");
  const auto* seed = table().find(head.sender.id);
  const bool was_seed_active = seed != nullptr && is_active(seed->rec->status);
  parts_->joining.admitted(head);
  merge_page(head, what.page);
  // The merge drops an untrusted record silently, and the seed cannot know that.
  for (const auto& rec : what.page.records)
    if (rec->id == head.sender.id && table().find(rec->id) == nullptr
        && !node_.trust.is_authentic(*rec))
      node_.emit(join_refused{{},
                              head.sender.address,
                              errc::not_authentic,
                              "this node does not trust the key of the seed '" + rec->id
                                  + "'; check gossip.security-trust on both nodes, and that this "
                                    "node's gossip.security-nodes-file lists the seed"});
  // The seed waits for a sign of life, and need not be an observer of this node.
  node_.send(head.sender, heartbeat{node_.own_version(), {}});
  // A node asks again while it is not up. The network may drop datagrams, and if all members are
  // joining, none of them probes this node over TCP.
  if (was_seed_active && node_.is<life::joining>())
    node_.send(head.sender, heartbeat{node_.own_version(), {}}, channel::stream);
  return {};
}

expected<void> membership_coordinator::on(const envelope& head, const roster_request& what) {
  auto page = page_after(table(), what.after);
  if (parts_->joining.is_asking()) { // Whoever was asked wants to know whether it can be reached.
    parts_->self_check.reached_by_stranger();
    parts_->rejoin.come_after(what.newest);
    if (const auto* own = table().find(node_.self.id); own && what.newest != 0)
      page.records = {own->rec};
  }
  node_.reply(head, roster_response{std::move(page)}, channel::same_stream);
  return {};
}

expected<void> membership_coordinator::on(const envelope& head, const roster_response& what) {
  if (parts_->probing.owns(head.correlation)) {
    const auto* entry = table().find(head.sender.id);
    if (entry != nullptr && parts_->probing.has_asked_as_client(head.sender.id, head.correlation))
      heard_from(*entry, true);
    return {};
  }
  if (parts_->admission.has_asked(head.correlation))
    return parts_->admission.answered(head, what.page);
  if (auto awaited = parts_->joining.take_page(head); !awaited)
    return awaited;
  if (head.is_outdated && node_.is<life::client>()) {
    const auto reason = detail::outdated_peer(head.sender.id);
    node_.emit(join_refused{{}, head.sender.address, reason.code, reason.text});
  } else {
    merge_page(head, what.page);
  }
  return {};
}

void membership_coordinator::rejected(std::uint64_t correlation, const authority& by,
                                      const refusal& why, time_point now) {
  if (!proceed(now) || parts_->seed_beacons.failed(correlation, why.code))
    return;
  if (parts_->joining.is_open(correlation))
    refused_by_seed(correlation, by, {}, why);
  else if (parts_->admission.has_asked(correlation))
    parts_->admission.unreachable(correlation, {errc::authority_conflict, why.text});
  else if (node_.is<life::client>()) {
    node_.emit(join_refused{{}, by, why.code, why.text});
    parts_->joining.failed(correlation, why.text);
  }
}

void membership_coordinator::refused_by_seed(std::uint64_t correlation, const authority& seed,
                                             const node_id& by, const refusal& why) {
  parts_->joining.refused(correlation, seed, by, why);
  // This incarnation is dead there, or an earlier run of this node had a clock that was ahead.
  const bool is_possible = why.known_incarnation >= node_.self.incarnation
                           && why.known_incarnation < highest_version(node_.clock.at(node_.now));
  if (is_possible && node_.cfg.rejoin_when_declared_dead && !parts_->rejoin.has_just_come_back()
      && !parts_->partition_healing.contradicts(by))
    begin_incarnation(why.known_incarnation, seed);
}

// -- messages that did not arrive ---------------------------------------------------------------

void membership_coordinator::delivery_failed(std::uint64_t correlation, const authority& target,
                                             const error& why, time_point now) {
  if (!proceed(now) || parts_->seed_beacons.failed(correlation, why.code))
    return;
  if (parts_->partition_healing.failed(correlation))
    return;
  // What this node could not even send shows nothing about others.
  const bool is_own_fault = why.code == errc::limit_reached || why.code == errc::network_error;
  if (is_own_fault)
    parts_->self_check.network_failed();
  if (parts_->probing.owns(correlation)) {
    if (const auto failed = parts_->probing.failed(correlation, why.code, is_own_fault))
      parts_->suspicion.probe_failed(*failed);
    return;
  }
  if (parts_->voting.failed(correlation, why.code))
    return;
  if (parts_->admission.has_asked(correlation))
    return parts_->admission.unreachable(correlation, why);
  const auto unopened = parts_->process_watch.failed(correlation);
  if (!is_own_fault)
    look_at(unopened);
  ++node_.counted.send_failures;
  node_.emit(gossip_send_failed{{}, target, why.code, why.text});
  if (why.code == errc::send_failed)
    parts_->leaving.unreachable(target);
  if (node_.is<life::client>() && !is_own_fault)
    parts_->following.unreachable(target);
  parts_->joining.failed(correlation, why.text);
  parts_->reconciliation.failed(correlation);
}

// -- changes ------------------------------------------------------------------------------------

/// Tells every protocol what has become of a member.
void membership_coordinator::changed(const member_change& what) {
  if (what.is_new_run() && what.where)
    parts_->topology_window.touch(*what.where, what.was, node_.now);
  else if (what.is_new_run())
    parts_->topology_window.lost(*what.was, node_.now);
  for (auto* one : parts_->all)
    one->changed(what);
  const bool is_self = what.id == node_.self.id;
  if (is_self && what.to == member_status::up && node_.is<life::joining>())
    node_.become(life::member{});
  if (is_self && what.to == member_status::up)
    parts_->rejoin.is_up();
  if (is_self || !what.where || !what.from || what.from == what.to
      || what.to != member_status::dead)
    return;
  const auto& gone = table().at(*what.where);
  const auto who = ref_of(*gone.rec);
  if (table().find(who.address) != nullptr)
    return;
  parts_->partition_healing.tell(gone);
  // A death that shows in a roster may have happened long ago.
  if (what.why.kind != cause_kind::roster)
    parts_->admission.quarantine_dead(who, reason_of(what.why.kind),
                                      parts_->suspicion.removed(*gone.rec));
}

void membership_coordinator::received_again(member_slot what) {
  parts_->dissemination.received_again(what);
}

void membership_coordinator::conflicting(const node_id& informant) {
  if (parts_->dissemination.is_peer(informant))
    parts_->reconciliation.conflicting(informant);
}

void membership_coordinator::heard_from(const member_entry& entry, bool was_reached) {
  const auto& id = entry.rec->id;
  parts_->heartbeats.heard(id);
  if (was_reached || !parts_->suspicion.is_address_claimed(id))
    parts_->probing.answered(id);
  parts_->suspicion.heard(entry, was_reached);
  if (entry.rec->status == member_status::joining)
    (void)node_.members.transition(entry, member_status::up, cause{cause_kind::heard});
}

void membership_coordinator::look_at(const std::optional<node_id>& who) {
  if (const auto* entry = who ? table().find(*who) : nullptr)
    parts_->probing.begin(*entry, probe_mode::at_once);
}

void membership_coordinator::begin_leave() {
  const auto seeds = parts_->joining.foreign_seeds();
  parts_->joining.stop();
  parts_->probing.cancel();
  parts_->leaving.begin(seeds, other_observers_of(node_, node_.self.id));
}

void membership_coordinator::fall_silent(const node_id& informant, std::uint64_t exceed,
                                         bool may_rejoin) {
  parts_->joining.stop();
  parts_->suspicion.cancel();
  parts_->probing.cancel();
  parts_->probe_relay.clear();
  parts_->self_check.reset_checks();
  parts_->rejoin.fall_silent(informant, exceed, may_rejoin);
}

void membership_coordinator::begin_incarnation(std::uint64_t exceed, const authority& contact) {
  parts_->suspicion.forget_histories();
  parts_->rejoin.begin_incarnation(exceed, contact);
}

// -- time ---------------------------------------------------------------------------------------

void membership_coordinator::advance(time_point now) {
  const bool was_away = now > node_.now + parts_->self_check.pause_min();
  const auto due = was_away ? next_deadline() : never;
  node_.advance(now);
  if (now > due) {
    parts_->self_check.woke_up_late(now - due);
    parts_->voting.woke_up_late(now - due);
  }
  parts_->admission.tick();
}

void membership_coordinator::disseminate(time_point now) {
  if (node_.is<life::stopped>() || node_.is<life::isolated>() || node_.is_declared_dead())
    return;
  advance(now);
  if (node_.is<life::client>()) {
    parts_->following.round();
    if (!parts_->following.has_upstream())
      parts_->joining.poll_roster();
    return;
  }
  if (const auto asked = parts_->dissemination.round()) {
    parts_->self_check.asked_in_round(*asked);
    parts_->clock_check.asked(*asked);
  }
  publish_progress();
}

void membership_coordinator::request_confirmations() {
  parts_->dissemination.request_confirmations();
}

void membership_coordinator::tick(time_point now) {
  if (!proceed(now))
    return;
  if (node_.is<life::client>())
    tick_probes();
  else
    tick_member();
  parts_->suspicion.tick();
  for (const auto& id : parts_->suspicion.take_unconfirmed())
    look_at(id);
  parts_->leaving.remove_due();
  node_.members.tick();
  if (node_.may_gossip()) {
    parts_->dissemination.tick();
    parts_->reconciliation.tick();
  }
  publish_topology();
  publish_progress();
  parts_->self_check.plan_poll(parts_->heartbeats.first_failure(),
                               parts_->suspicion.has_suspects());
}

/// A node that still waits for the roster would show itself as the whole cluster, so it publishes
/// nothing yet.
void membership_coordinator::publish_topology() {
  if (!knows_cluster())
    return;
  if (auto update =
          parts_->topology_window.close(table(), parts_->admission.quarantined_ids(), node_.now))
    node_.emit(topology_updated{{}, std::move(*update)});
}

void membership_coordinator::publish_progress() {
  parts_->dissemination.publish_progress(parts_->reconciliation.is_active());
}

void membership_coordinator::tick_member() {
  if (const auto before = parts_->rejoin.due())
    begin_incarnation(before->incarnation_to_exceed, before->rejoin_through);
  parts_->joining.tick();
  parts_->admission.give_up_silent();
  poll();
  tick_probes();
  parts_->probe_relay.tick();
  parts_->process_watch.tick();
  if (const auto turn = parts_->probing.tick_turn())
    parts_->clock_check.asked(*turn);
  for (const auto& id : parts_->self_check.tick()) {
    parts_->probing.begin(*table().find(id), parts_->heartbeats.watches(id)
                                                 ? probe_mode::in_steps
                                                 : probe_mode::self_check);
    parts_->clock_check.asked(id);
  }
  parts_->heartbeats.tick();
  parts_->partition_healing.tick();
  parts_->leaving.tick();
  parts_->seed_beacons.tick();
  parts_->voting.tick();
  publish_attributes();
}

void membership_coordinator::tick_probes() {
  for (const auto& id : parts_->probing.due())
    if (const auto failed = parts_->probing.advance(id))
      parts_->suspicion.probe_failed(*failed);
}

/// Looks at the failure detectors of the watched members.
void membership_coordinator::poll() {
  if (const auto watched = parts_->heartbeats.update_watched())
    parts_->process_watch.watch(*watched);
  if (node_.now < parts_->self_check.next_poll())
    return;
  if (const auto paused = parts_->self_check.begin_poll()) {
    parts_->heartbeats.forgive();
    parts_->probing.cancel();
    parts_->suspicion.grant(*paused);
  }
  parts_->self_check.assess(parts_->heartbeats.hears_nobody());
  parts_->suspicion.reassess();
  for (const auto& id : parts_->heartbeats.overdue())
    if (const auto* entry = table().find(id))
      parts_->probing.begin(*entry, probe_mode::in_steps);
}

time_point membership_coordinator::next_deadline() const {
  if (node_.is<life::stopped>())
    return never;
  auto next = std::min(node_.members.next_deadline(),
                       knows_cluster() ? parts_->topology_window.next_deadline() : never);
  for (const auto* one : parts_->all)
    next = std::min(next, one->next_deadline());
  return next;
}

// -- queries ------------------------------------------------------------------------------------

const dissemination& membership_coordinator::updates() const {
  return parts_->dissemination;
}

gossip_phase membership_coordinator::phase() const {
  return node_.is<life::client>() ? gossip_phase::confirmed
                                  : parts_->dissemination.phase(parts_->reconciliation.is_active());
}

node_mode membership_coordinator::mode() const {
  if (node_.is<life::stopped>())
    return node_mode::stopped;
  return node_.is<life::client>() ? node_mode::client : node_mode::member;
}

bool membership_coordinator::is_joined() const {
  if (node_.is<life::client>())
    return parts_->following.is_informed();
  const auto* own = table().find(node_.self.id);
  return node_.has_roster && own != nullptr && own->status() == member_status::up;
}

std::vector<quarantine_entry> membership_coordinator::quarantined(time_point now) const {
  return parts_->admission.quarantined().list(std::max(now, node_.now));
}

std::vector<node_id> membership_coordinator::stream_only_members() const {
  return parts_->probing.stream_only_members();
}

bool membership_coordinator::has_formed() const {
  return parts_->joining.has_formed();
}

membership_snapshot membership_coordinator::summary() const {
  membership_snapshot result;
  result.mode = mode();
  if (node_.is<life::stopped>())
    return result;
  result.self = node_.self;
  result.joined = is_joined();
  result.seeds_missing = parts_->joining.why_seeds_missing();
  result.is_isolated = node_.is<life::isolated>();
  result.is_cut_off = !node_.cfg.ready_when_cut_off && parts_->self_check.is_cut_off();
  result.has_formed = has_formed();
  result.silent_seeds = parts_->seed_beacons.silent_seeds();
  result.lost_voters = parts_->voting.lost_voters();
  result.seats = parts_->voting.seats();
  result.version = table().version();
  result.roster_hash = table().roster_hash();
  result.phase = phase();
  result.confirmed_peers = updates().confirmed_count();
  result.peers = updates().peer_count();
  result.clocks_off = parts_->clock_check.off();
  return result;
}

membership_snapshot membership_coordinator::snapshot() const {
  auto result = summary();
  result.members = node_.members.views();
  return result;
}

expected<membership_metrics> membership_coordinator::metrics() const {
  if (!node_.cfg.metrics_enabled)
    return fail(errc::disabled, "metrics-enabled = false");
  auto result = node_.counted;
  node_.members.add_to(result);
  for (const auto* one : parts_->all)
    one->add_to(result);
  return result;
}

membership_outcome membership_coordinator::take_outcome() {
  return std::exchange(node_.outcome, {});
}

} // namespace caf_gossip
