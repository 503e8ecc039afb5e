/// The membership core: who is in the cluster, who is suspect, who is gone.
///
/// It is a state machine without clock, thread or socket. Every input takes the current time. Its
/// effects collect in one outcome, which the caller takes, sends and publishes. `next_deadline` is
/// the moment at which the core wants `tick`; ticking earlier does no harm.
///
/// This class checks commands, decides who is listened to and what is believed, passes each message
/// to its protocol, and runs the protocols in order.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/rate_limit.hpp"
#include "caf_gossip/base/seat_view.hpp"
#include "caf_gossip/base/signatures/node_signatures.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/admission/quarantine.hpp"
#include "caf_gossip/membership/admission/seed_list.hpp"
#include "caf_gossip/membership/members/member_table.hpp"
#include "caf_gossip/membership/message.hpp"
#include "caf_gossip/membership/node/node_context.hpp"
#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip {

class dissemination;

class membership_coordinator : private member_listener {
public:
  /// `cfg` must be valid. Equal configurations, seeds and inputs give equal outcomes. With
  /// `signatures` the members sign what they say of themselves, and nobody else can say it.
  membership_coordinator(config cfg, std::uint64_t seed, unix_clock clock = {},
                         std::shared_ptr<node_signatures> signatures = nullptr);
  virtual ~membership_coordinator();
  membership_coordinator(const membership_coordinator&) = delete;
  membership_coordinator& operator=(const membership_coordinator&) = delete;

  // -- lifecycle ------------------------------------------------------------------------------

  /// Becomes a member: joins through `seeds`, or forms the cluster alone when there are none or
  /// the first one is `self`. Also asks `members`, those that this node knew when it ran last, as
  /// far as they are still at their addresses; one without a name is asked like a seed. `answers`
  /// is what is known of the seeds that have to be looked up; while some are missing, no cluster is
  /// formed alone (seed_list.hpp). Errors: already_started; invalid_config for an invalid `self`.
  expected<void> start_member(const member_ref& self, std::vector<authority> seeds, time_point now,
                              const std::vector<member_ref>& members = {},
                              seed_answers answers = {});

  /// Sees the cluster without being in it. Errors as above, and invalid_config without seeds.
  expected<void> start_client(const member_ref& self, std::vector<authority> seeds, time_point now,
                              seed_answers answers = {});

  /// A member tells this client of all changes, and has these members now. With an empty `upstream`
  /// nobody does, and the client asks for the roster in each round. Errors: not_started,
  /// invalid_state (member).
  expected<void> follow(const node_id& upstream, const std::vector<record>& members,
                        time_point now);

  /// Stops at once without telling anybody, and forgets everything. Errors: not_started.
  expected<void> shut_down(time_point now);

  // -- commands -------------------------------------------------------------------------------

  /// Admits a newcomer. Errors: not_started, invalid_state (client), invalid_config (out of
  /// bounds), quarantined, stale_incarnation, authority_conflict, invalid_transition (this
  /// incarnation is gone), limit_reached. Admitting an active member again changes nothing.
  expected<void> join(const record& newcomer, time_point now);

  /// Makes a member leave. Errors: not_started, invalid_state (client), unknown_authority,
  /// invalid_transition, not_authentic (only the member itself may say that it leaves).
  expected<void> leave(const authority& who, time_point now);

  /// Announces that this node leaves. A leave_finished follows when enough members know it, at the
  /// latest after the leave timeout. Errors: not_started, invalid_state (client).
  expected<void> leave_cluster(time_point now);

  /// Declares a member dead, and lets the next voter set omit its seat, also if it was dead before.
  /// Errors: not_started, invalid_state (client, or this node itself), unknown_authority,
  /// invalid_transition.
  expected<void> down(const authority& who, time_point now);

  /// Removes the seat of a member that is gone from the voter set. Errors: not_started,
  /// invalid_state (client, active member, or incomplete voter set), unknown_authority.
  expected<void> remove_voter(const authority& address, time_point now);

  /// Makes the members agree on who counts for the majority, as `in-partition=majority` does.
  void enable_voting(time_point now);
  /// For a shell that publishes actors, before the first start: makes this node's votes say so.
  void announce_actors();
  /// Adds `tables_attribute` to this node's record, from now on and in later incarnations. Enables
  /// the voting.
  void announce_tables(time_point now);
  /// Asks for a change of the holders in the next voter set. Nothing withdraws the wish, and so
  /// does the end of this incarnation.
  void wish_table(const std::string& table, std::optional<detail::table_wish> wish, time_point now);
  void wish_type(const std::string& type, std::optional<detail::type_wish> wish, time_point now);
  /// While any singleton wants it, this node keeps `seat_view::has_majority_lease` up to date.
  void want_lease(const std::string& singleton, bool is_wanted, time_point now);
  /// This node has begun to stop. It should not announce its leave while it `awaits_release`.
  void begin_departure(time_point now);
  [[nodiscard]] bool awaits_release() const;

  /// For a shell with durable storage, before the first start: continues with the voters that were
  /// saved last, and reports each change in `membership_outcome::voters_to_save`.
  void persist_voters(detail::saved_voters last);
  /// These voters of an outcome are durable. Only now does this node agree to their proposals.
  void voters_saved(const detail::saved_voters& voters, time_point now);

  /// Publishes a pending topology update now, without waiting for `topology-emit-interval`.
  void flush_topology(time_point now);

  /// Asks the node at this authority to let this node in, and joins the two clusters that way if
  /// they never knew each other. A `join_refused` tells when that node refuses or does not answer.
  /// Errors: not_started, limit_reached, invalid_state (client, this node itself, or this node is
  /// leaving or declared dead).
  expected<void> join_through(const authority& who, time_point now);

  /// More is known of the seeds that have to be looked up. Errors: not_started.
  expected<void> looked_up(seed_answers answers, time_point now);

  /// There is a sign of life from a member. Errors: not_started, unknown_authority,
  /// invalid_transition (it is leaving or gone).
  expected<void> heard(const authority& who, time_point now);

  /// Keeps an authority out for `ttl`, 0 = for `quarantine-ttl-max`; an active member there is
  /// declared dead. This node also declares those dead whom others admit there. Errors:
  /// not_started, disabled (`quarantine-ttl` is 0), invalid_state for this node itself.
  expected<void> quarantine_authority(const authority& who, std::string reason, milliseconds ttl,
                                      time_point now);

  /// Errors: not_started, unknown_authority when nothing is quarantined there.
  expected<void> clear_quarantine(const authority& who, time_point now);

  /// Removes labels of this node, and then sets others, also while the node is stopped. Errors:
  /// those of `format_labels`; invalid_state (client, or leaving). Nothing has changed then.
  expected<void> change_labels(const label_map& set, const std::vector<std::string>& remove,
                               time_point now);

  /// Admits the new members of a topology, and removes those that it lists as left or dead. Errors:
  /// invalid_topology, which changes nothing; those of `join`, `leave` and `down`, which keep the
  /// changes before.
  expected<void> apply(const topology& update, time_point now);

  /// Changes settings while the node runs or is stopped. Errors are those of `allow_change`.
  expected<void> change_settings(const config& wanted, time_point now);

  // -- network --------------------------------------------------------------------------------

  /// Handles a well-formed message. Errors say why nothing was merged. They are counted, and the
  /// caller need not do anything about them.
  expected<void> receive(const membership_message& what, time_point now);

  /// A peer's transport refused our message with this correlation id.
  void rejected(std::uint64_t correlation, const authority& by, const refusal& why, time_point now);

  /// A message with this correlation id could not be delivered.
  void delivery_failed(std::uint64_t correlation, const authority& target, const error& why,
                       time_point now);

  /// The stream to a peer in `membership_outcome::watched` has ended.
  void stream_ended(const authority& where, time_point now);

  /// Messages were dropped because this node did not read them fast enough.
  void overloaded(time_point now);

  /// Counts a message that this node has no use for.
  void ignored(errc reason);

  // -- time -----------------------------------------------------------------------------------

  /// Runs one gossip round. Called once per gossip interval.
  void disseminate(time_point now);

  /// A caller waits for the phase `confirmed`, so the next rounds ask the remaining peers.
  void request_confirmations();

  /// Runs everything that is due. Early and repeated calls do no harm.
  void tick(time_point now);

  /// The clock of the host may have jumped. Only comparisons with other hosts use it.
  void set_host_clock(const unix_clock& now) { node_.host_clock = now; }

  [[nodiscard]] time_point next_deadline() const;

  /// Returns the effects of all inputs since the last call.
  [[nodiscard]] membership_outcome take_outcome();

  // -- queries --------------------------------------------------------------------------------

  [[nodiscard]] const config& settings() const { return node_.cfg; }
  [[nodiscard]] node_mode mode() const;
  [[nodiscard]] const node_life& life() const { return node_.life; }
  [[nodiscard]] const member_ref& self() const { return node_.self; }
  [[nodiscard]] const member_table& table() const { return node_.members.table(); }
  [[nodiscard]] const dissemination& updates() const;
  [[nodiscard]] gossip_phase phase() const;
  /// Has this node received the roster, and do others know it? A client: does it follow a member?
  [[nodiscard]] bool is_joined() const;
  /// Has this node formed its cluster alone, and joined no other one since?
  [[nodiscard]] bool has_formed() const;
  /// Returns the snapshot without its members.
  [[nodiscard]] membership_snapshot summary() const;
  [[nodiscard]] membership_snapshot snapshot() const;
  [[nodiscard]] std::vector<quarantine_entry> quarantined(time_point now) const;
  /// Returns the members that respond to probes over TCP, but not over UDP.
  [[nodiscard]] std::vector<node_id> stream_only_members() const;
  /// Returns the last refused changes of status, oldest first.
  [[nodiscard]] const std::deque<transition_refused>& refusals() const {
    return node_.members.refusals();
  }
  /// Errors: disabled.
  [[nodiscard]] expected<membership_metrics> metrics() const;

private:
  struct protocol_set;

  expected<void> begin(node_life life, const member_ref& self, time_point now);
  /// Lets time pass before a command or a message. Errors: not_started.
  expected<void> proceed(time_point now);
  /// The same for what only members can do. Errors: not_started, invalid_state (client).
  expected<void> proceed_as_member(time_point now);
  [[nodiscard]] expected<const member_entry*> require_entry(const authority& who) const;

  // -- messages ----------------------------------------------------------------------------------

  expected<void> route(const membership_message& what);
  expected<void> on_echo(const membership_message& echo);
  /// Only active members are listened to, and only in the incarnation that is known of them.
  expected<void> require_sender(const envelope& head, bool proves_receiving);

  expected<void> on(const envelope& head, const heartbeat& what);
  expected<void> on(const envelope& head, const delta& what);
  expected<void> on(const envelope& head, const ack& what);
  expected<void> on(const envelope& head, const join_request& what);
  expected<void> on(const envelope& head, const join_response& what);
  expected<void> on(const envelope& head, const roster_request& what);
  expected<void> on(const envelope& head, const roster_response& what);
  expected<void> on(const envelope& head, const sync_request& what);
  expected<void> on(const envelope& head, const sync_response& what);
  expected<void> on(const envelope& head, const ping& what);
  expected<void> on(const envelope& head, const ping_ack& what);
  expected<void> on(const envelope& head, const probe_request& what);
  expected<void> on(const envelope& head, const probe_report& what);
  expected<void> on(const envelope& head, const suspicion_report& what);
  expected<void> on(const envelope& head, const range_request& what);
  expected<void> on(const envelope& head, const range_response& what);
  expected<void> on(const envelope& head, const voters_request& request);
  expected<void> on(const envelope& head, const voters_response& response);

  /// A seed refused the join request with this number. `by` is empty if it is unknown.
  void refused_by_seed(std::uint64_t correlation, const authority& seed, const node_id& by,
                       const refusal& why);

  // -- records ----------------------------------------------------------------------------------

  /// Keeps what is new of the records, and refuses and counts what cannot be true.
  void merge(const envelope& head, const shared_records& records,
             cause_kind kind = cause_kind::gossip);
  void merge_page(const envelope& head, const roster_page& page);
  /// Reacts to a record of this node that another member has sent.
  void handle_own_record(const record& own, const node_id& informant);
  /// A sender that is no member here knows this node: as dead, or as an earlier run. Its other
  /// records are not believed.
  void heed_stranger(const envelope& head, const shared_records& records);

  /// Returns why a record does not count; errc::none if it does.
  [[nodiscard]] errc flaw_of(const envelope& head, const record& rec);
  [[nodiscard]] bool is_newcomer(const record& rec) const;
  /// Names the record another address than is known? Two processes may run with one name.
  [[nodiscard]] bool has_moved(const record& rec) const;
  /// Is this node still getting to know the cluster? It has to believe the roster that it gets.
  [[nodiscard]] bool is_new_here() const;
  /// One member alone cannot say of others how an incarnation ended that this node has never seen.
  /// Returns false if the record does not count therefore. If the member has only begun a new one,
  /// notes that first.
  bool has_seen_life_of(const record& rec, const cause& why);
  /// An operator has quarantined it here, so the others must not keep it either.
  void end_quarantined(const record& newcomer);

  // -- changes -----------------------------------------------------------------------------------

  void changed(const member_change& what) override;
  void received_again(member_slot what) override;
  void conflicting(const node_id& informant) override;
  void self_displaced(const node_id& informant) override { fall_silent(informant, 0, false); }
  /// There is a sign of life from an active member.
  void heard_from(const member_entry& entry, bool was_reached);
  /// Probes a member whose process may have died.
  void look_at(const std::optional<node_id>& who);
  void begin_leave();
  /// Others have declared this incarnation dead; see rejoin::fall_silent.
  void fall_silent(const node_id& informant, std::uint64_t exceed, bool may_rejoin);
  /// This node becomes a new incarnation above `exceed`, and joins through `contact` first.
  void begin_incarnation(std::uint64_t exceed, const authority& contact);

  // -- time --------------------------------------------------------------------------------------

  void advance(time_point now);
  void tick_member();
  void tick_probes();
  void publish_attributes();
  void poll();
  /// Has this node received the roster, or formed a cluster? Clients know what they have polled.
  [[nodiscard]] bool knows_cluster() const { return node_.is<life::client>() || node_.has_roster; }
  void publish_topology();
  /// Publishes whether all peers have caught up.
  void publish_progress();

  node_context node_;
  /// Behind a pointer, so that users of this header do not get the names of all protocols.
  std::unique_ptr<protocol_set> parts_;
  /// Made-up members disappear when nobody reaches them. A single member must not make them up
  /// faster, and fill all tables.
  sender_limit newcomers_;
  /// Of the questions that begin or continue one.
  sender_limit comparisons_;
  bool has_unpublished_attributes_ = false;
};

} // namespace caf_gossip
