/// Decides which shards of one entity type this member owns, and keeps their states and replicas.
///
/// All members compute the same owner from the same membership view. Views differ for moments, so a
/// new owner starts only when every living member that it or they know has granted its claim. An
/// owner hands a shard over only when its own view names the claimant. So two members with a living
/// member in common never run the same shard. With write-through, the owner's one *deputy* asks
/// only the members that could run the shard without asking it. Rules:
/// docs/internals/protocol/entities.md.
///
/// A shard goes through these phases on its owner:
///
///     wanted -> claimed -> owned: unreplicated -> unconfirmed -> running -> draining
///
/// A change of replicas makes a running shard unreplicated and unconfirmed again. A claimed shard
/// is *lost* while it was used and no member has its newest states (shard_losses.cpp).
///
/// Invariants (see `holds_invariants`):
/// * A shard is at most one of claimed and owned, and at most one of running and draining.
/// * Running, unreplicated, unconfirmed and announcing shards are owned.
/// * Lost shards are claimed, and so have no owner.
/// * Only claimed and owned shards await grants, and `missing_grants` counts them.
/// * A draining shard that is not owned is *revoked*: another member may already run it.
/// * The last owner keeps its states until a successor is confirmed to have started from them.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/placement/host_listing.hpp"
#include "caf_gossip/entities/placement/member_hashes.hpp"
#include "caf_gossip/entities/placement/placement_member.hpp"
#include "caf_gossip/entities/placement/placement_pace.hpp"
#include "caf_gossip/entities/placement/shard_ancestry.hpp"
#include "caf_gossip/entities/placement/shard_list.hpp"
#include "caf_gossip/entities/placement/shard_owners.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/shard_message.hpp"
#include "caf_gossip/entities/state_lineage.hpp"

namespace caf_gossip {

class shard_placement {
public:
  /// Shards that a rebalance migrates to one member at a time, so that most entities keep running.
  /// The last wave takes up to twice as many. The shards of a host that leaves or is gone are all
  /// claimed at once.
  static constexpr std::size_t migrating_max = 128;
  /// In one `replica_ack`.
  static constexpr std::size_t acknowledged_changes_max = 256;
  /// A message with states is sent when it has this many bytes. A shard is never split.
  static constexpr std::size_t batch_bytes = std::size_t{1} << 20U;
  /// Batches of states in transit to one member.
  static constexpr std::size_t window_batches = 8;
  /// Messages from members that this node does not know yet. Older ones are dropped and resent.
  static constexpr std::size_t early_max = 64;
  /// The length of `shard_content::history`.
  static constexpr std::size_t history_max = 4;
  /// The first activation in a shard waits at most this long until the witnesses know of the use.
  /// After half of this time, all members are told. Where a use must never go unnoticed, the
  /// activation then waits for all members.
  static constexpr std::chrono::milliseconds announce_limit{250};
  /// An owner announces its shards together. A shard with a request waits at most this long for the
  /// others' replicas.
  static constexpr std::chrono::milliseconds batch_delay_max{10};

  /// `config` and `actions` must outlive this object. `runs_one_side`: at most one side of a
  /// partition runs, so the owners of a shard form one chain.
  shard_placement(const entity_config& config, entity_actions& actions, bool runs_one_side = false);

  /// Keeps what this member has learned before it became a host. It may be a shard's only witness.
  void take_over(const shard_placement& sender);

  // -- inputs; call `proceed` after them ----------------------------------------------------------

  /// `members` are all living members, and include `self` once this node has joined. `may_run` is
  /// false on a side of a partition that has to stop.
  void set_members(const std::vector<placement_member>& members,
                   const std::optional<member_ref>& self, bool may_run, time_point now);
  /// Call it before `set_members` if both change.
  void set_gate(detail::listing_gate gate) { is_dirty_ |= std::exchange(gate_, gate) != gate; }
  /// The type has started over while this member was away. It keeps only what living owners have
  /// sent since.
  void forget_old_states();
  void receive(const member_ref& from, shard_message message);
  /// A message or response waits for this shard, so it goes before other shards.
  void prioritize(shard_id shard);
  /// Entities are in use, so claims no longer wait for a growing cluster to settle.
  void note_demand() { is_dirty_ |= !std::exchange(has_demand_, true); }
  /// Tells the witnesses that a crash of this member can lose changes of a running shard from now
  /// on. Returns false until they know.
  bool announce_use(shard_id shard, time_point now);
  /// Sets and replicates a state of a running or draining shard.
  void set_state(shard_id shard, const std::string& key, std::string bytes, state_lineage lineage);
  void erase_state(shard_id shard, const std::string& key);
  /// Replicates a change without effect. Its acknowledgment proves that the replicas know of no
  /// later owner.
  void probe_replicas(shard_id shard);
  /// A draining shard has no activations and no buffered responses left.
  void drained(shard_id shard);
  /// A draining shard has unread messages, at this owner or at its heir.
  void note_inherited(shard_id shard) { phases_.with_inherited.set(shard); }
  /// The lost shards start without their newest states. Returns how many there were.
  std::size_t accept_loss();
  /// The same for each shard that its next claim finds lost.
  void accept_coming_losses() { phases_.loss_foreseen.set(); }
  void tick(time_point now);
  void expect_growth(time_point now) { pace_.expect_growth(now); }
  /// Returns a number for the view once, after `tick` has found that view settled.
  [[nodiscard]] std::optional<std::uint64_t> take_settled_view() {
    return std::exchange(settled_view_, std::nullopt);
  }
  /// Another entity type of this process has settled. With the same view this one follows, so that
  /// their claims share bundles.
  void follow_settled_view(std::uint64_t number);

  /// Sends what follows from the inputs. Returns the shards whose phase or replicas have advanced.
  [[nodiscard]] std::vector<shard_id> proceed(time_point now);
  [[nodiscard]] time_point next_deadline() const;

  // -- queries ------------------------------------------------------------------------------------

  /// Returns the member that should own the shard; nullptr without hosts.
  [[nodiscard]] const member_ref* owner(shard_id shard) const;
  /// Returns that owner, which takes the inherited messages; nullptr for a revoked shard.
  [[nodiscard]] const member_ref* heir(shard_id shard) const;
  [[nodiscard]] bool can_inherit(const member_ref& member) const;
  /// Returns a member that has not granted this member's claim yet; otherwise nullptr.
  [[nodiscard]] const member_ref* awaited_member(shard_id shard) const;
  [[nodiscard]] const member_ref* own_member() const { return view_.self ? &*view_.self : nullptr; }
  /// All living members, including this one.
  [[nodiscard]] std::vector<member_ref> living_members() const;
  /// Should this member own the shard?
  [[nodiscard]] bool is_wanted(shard_id shard) const { return phases_.wanted[shard]; }
  /// Has this member heard of each shard since it was last stopped or declared dead?
  [[nodiscard]] bool knows_all_owners() const {
    return (phases_.heard | phases_.owned | phases_.lost).count() == shards_.size();
  }
  [[nodiscard]] bool runs_any() const { return phases_.running.any(); }
  [[nodiscard]] bool has_hosts() const { return host_count() > 0; }
  /// A peer that has hosted the type, and no longer does, is leaving.
  [[nodiscard]] bool has_staying_peers() const;
  [[nodiscard]] bool is_running(shard_id shard) const { return phases_.running[shard]; }
  [[nodiscard]] bool is_draining(shard_id shard) const { return phases_.draining[shard]; }
  [[nodiscard]] bool is_lost(shard_id shard) const { return phases_.lost[shard]; }
  /// Says what lets a lost shard run again.
  [[nodiscard]] std::string loss_remedy() const;
  [[nodiscard]] bool is_revoked(shard_id shard) const {
    return phases_.draining[shard] && !phases_.owned[shard];
  }
  [[nodiscard]] const shard_content& content(shard_id shard) const {
    return shards_[shard].content;
  }
  /// Returns nullptr if there is none. Changes through the pointer are not replicated.
  [[nodiscard]] entity_state* find_state(shard_id shard, const std::string& key);
  /// Do all replicas have this many changes, and do all members know the replicas?
  [[nodiscard]] bool is_replicated(shard_id shard, std::uint64_t changes) const;
  /// Would all states survive a crash of this member now, without a store?
  [[nodiscard]] bool is_redundant() const;
  [[nodiscard]] std::size_t host_count() const { return owners_.host_count(); }
  [[nodiscard]] bool runs_one_side() const { return runs_one_side_; }
  /// This member owns no shards, and keeps no states that another host can still take over.
  [[nodiscard]] bool is_empty() const;
  /// Counts the shards of which this member keeps states for others, or as their owner.
  [[nodiscard]] std::size_t shards_held() const;
  /// Returns the states that no successor is known to have, and no living owner.
  [[nodiscard]] std::vector<const entity_states*> states_not_handed_over() const;
  /// About the bytes that these states take in a message.
  [[nodiscard]] static std::size_t byte_size(const entity_states& states);
  void add_to(entity_census& stats) const;
  /// Counts the tombstones that newer ones have displaced.
  [[nodiscard]] std::uint64_t tombstones_dropped() const { return tombstones_dropped_; }

private:
  struct replica {
    member_ref member;
    /// The first change that it lacks; 0 = it needs a snapshot.
    std::uint64_t next = 0;
  };

  /// Why this member has the content of a shard.
  enum class role : std::uint8_t {
    /// Another member is responsible for the content.
    none,
    replica,
    /// It owns or owned the shard, and no successor is known to have started from the content.
    source,
    /// The content is obsolete, and is dropped when the shard has drained.
    obsolete,
  };

  /// Has an owner activated an entity in a shard? Of two reports, the greater one holds.
  enum class shard_use : std::uint8_t { unknown, unused, used };

  struct shard_entry {
    shard_content content;
    role held_as = role::none;
    /// The number of the pending claim, and of the claim that made this member the owner.
    std::uint32_t claim = 0;
    std::uint32_t won_by = 0;
    std::uint32_t missing_grants = 0;
    /// Claims that this member has granted since it last learned of an owner.
    std::uint32_t open_grants = 0;
    /// The newest version that any member has reported.
    shard_version newest;
    /// What the owner of that version has said, and what the grants of the pending claim say. That
    /// owner corrects only its own words, so only these are passed on.
    shard_use announced_use = shard_use::unknown;
    shard_use granted_use = shard_use::unknown;
    /// Of an owned shard: the hash of the only member that may act as its deputy; 0 = none.
    std::uint64_t deputy = 0;
    /// The hash of the last member that has found the shard lost, until it has an owner; 0 = none.
    std::uint64_t refused_by = 0;
    /// The first version that only the present replicas have.
    shard_version replicated_since;
    /// The changes of the own epoch that all replicas had. No later change was acknowledged.
    std::uint64_t replicated_changes = 0;
    std::vector<replica> replicas;
  };

  /// States that the newest owner did not start from, and the claim that they were last sent for.
  struct orphans {
    entity_states states;
    entity_states tombstones;
    member_ref sent_to;
    std::uint32_t claim = 0;
  };

  struct peer {
    member_ref member;
    std::uint64_t hash = 0;
    bool is_host = false;
    bool has_hosted = false;
    /// It learns of the first use of each own shard, and gets the claims of a deputy.
    bool is_witness = false;
    /// It has sent a message, so its own claims go to this member too.
    bool knows_self = false;
    /// By `wake_successors`.
    bool is_woken = false;
    /// The own claims and announcements that it has not granted, and those of them to send.
    detail::shard_list ungranted;
    detail::shard_list unasked;
    /// With write-through: it has this member's grant, or has made this member its deputy.
    detail::shard_list may_own;
    /// Its replicas that lack changes, and those of them that need a snapshot.
    detail::shard_list lagging;
    detail::shard_list needs_snapshot;
    /// The numbers of the snapshot batches in transit, and the bytes granted since the last echo.
    std::vector<std::uint32_t> snapshots_in_transit;
    std::size_t granted_bytes = 0;
    /// The pending echo (0 = none), and the claims and replicas without progress since then.
    std::uint32_t echo = 0;
    detail::shard_list unanswered;
    detail::shard_list stalled;
    /// The earliest next echo. The interval doubles, so that a slow member can catch up.
    time_point echo_due{};
    duration echo_interval{};
    /// The digest of the own view has not been enough, so its view may be a subset.
    bool needs_member_list = false;
    /// Its claims that are not granted yet, and the members that it knows.
    std::vector<claimed_shard> pending_claims; // Sorted by shard.
    detail::member_hashes known_members;
  };

  struct view {
    std::optional<member_ref> self;
    bool may_run = false;
    detail::member_hashes hashes;
    std::string own_zone{};
    std::string own_machine{};
  };

  struct phases {
    shard_set wanted;
    /// Wanted shards whose last owner is no host any more.
    shard_set abandoned;
    shard_set prioritized;
    shard_set claimed;
    shard_set owned;
    shard_set unreplicated;
    shard_set unconfirmed;
    shard_set running;
    shard_set draining;
    /// Shards whose current claim or announcement has gone to no member yet.
    shard_set unsent;
    /// Shards with `missing_grants`.
    shard_set awaiting;
    /// Shards whose owner has made this member its deputy.
    shard_set deputized;
    /// Claimed or owned shards whose claim has skipped members.
    shard_set as_deputy;
    /// Shards with inherited messages. Only the next epoch can deliver those, so its owner
    /// announces itself to all members, and runs the shard before it grants a claim.
    shard_set with_inherited;
    /// Owned shards that may need another deputy.
    shard_set deputy_due;
    /// Owned shards that were announced as used, and those whose announcement is not confirmed.
    shard_set used;
    shard_set announcing;
    /// Claimed shards that refuse requests, and those that an operator has allowed to start.
    shard_set lost;
    shard_set loss_accepted;
    /// Shards that may start without their states, until they next have an owner.
    shard_set loss_foreseen;
    /// Shards whose owner, or whose loss, this member has learned of in its present run.
    shard_set heard;
  };

  [[nodiscard]] bool holds_invariants() const;
  /// Returns whether a peer is gone.
  bool update_peers(const std::vector<placement_member>& members, bool has_other_members);
  void forget_unused_shards();
  [[nodiscard]] peer* find_peer(const member_ref& member);
  void send(const peer& to, shard_message message);
  void drain(shard_id shard);
  void revoke(shard_id shard);
  void disown(shard_id shard);
  void drop_content(shard_id shard);

  // shard_claims.cpp: own claims and announcements
  /// While the cluster grows and no entity needs this member, it starts no round of messages.
  [[nodiscard]] bool is_dormant() const;
  /// A leaving host has a deadline, so it ends the dormancy of the other hosts.
  void wake_successors();
  void on_settled();
  [[nodiscard]] std::uint64_t view_number() const { return view_.hashes.digest + host_count(); }
  void claim_more();
  void withdraw_claim(shard_id shard);
  /// Starts a round with a new number, for the selected peers and those that still owe a grant.
  void renew_claim(shard_id shard, const std::function<bool(const peer&)>& selects);
  void renew_claim(shard_id shard);
  void await_grant(peer& from, shard_id shard);
  void stop_awaiting(peer& from, shard_id shard);
  void cancel_round(shard_id shard);
  /// Returns the shards whose announcement waits for the rest of its batch.
  [[nodiscard]] shard_set hold_announcements(time_point now);
  [[nodiscard]] bool withholds_from_replicas(shard_id shard);
  void send_to_peers(time_point now);
  void send_claims(peer& to, const shard_set& shards);
  void on(peer& from, shard_grant& grant);
  void note_version(shard_id shard, shard_version version);
  [[nodiscard]] std::uint64_t next_epoch(const shard_entry& entry) const;
  void take_ownership(const shard_set& shards);
  void start_running(shard_id shard);

  // shard_losses.cpp: used shards without a copy
  /// Has an owner perhaps acknowledged changes that this member's copy lacks?
  [[nodiscard]] bool lacks_used_states(shard_id shard) const;
  /// Takes the shards whose claims are granted, and returns those that may start.
  [[nodiscard]] shard_set refuse_lost_shards(shard_set granted);
  void note_loss(const peer& claimant, const claimed_shard& claim);
  /// Another member refuses the shard, and has what this member has of it.
  [[nodiscard]] bool is_refused_by_peer(shard_id shard) const;
  /// Would a copy of the shard, or the knowledge of its loss, leave with this member?
  [[nodiscard]] bool is_needed_for(shard_id shard) const;

  // shard_retransmission.cpp
  void send_echoes(time_point now);
  void send_echo(peer& to);
  void on(peer& from, const shard_echo& echo);
  [[nodiscard]] detail::shard_list sent_and_ungranted(const peer& other) const;

  // shard_witnesses.cpp: the members that learn of a first use
  void choose_witnesses();
  void expire_announcements(time_point now);
  void finish_announcement(shard_id shard);
  [[nodiscard]] static shard_use use_in(const auto& entry) {
    return entry.is_use_unknown ? shard_use::unknown
           : entry.is_unused    ? shard_use::unused
                                : shard_use::used;
  }

  // shard_deputies.cpp: claims that skip most members
  void appoint_deputies();
  void claim_as_deputy(shard_id shard);
  /// Starts the claim or the announcement of a deputy.
  void renew_as_deputy(shard_id shard);
  void lose_deputy_role(shard_id shard);
  /// After a change of the view.
  void review_deputies();

  // shard_orphans.cpp: older copies
  /// Keeps the changes that the owner of `epoch` may lack as orphans.
  void supersede(shard_id shard, std::uint64_t epoch, const detail::shard_ancestry& successor);
  void add_orphans(shard_id shard, entity_states states, entity_states tombstones);
  /// Merges the orphans of a shard into its content.
  void adopt_orphans(shard_id shard);
  void merge_orphans(shard_id shard, orphans source, entity_states& states,
                     entity_states& tombstones);
  void adopt_if_newer(shard_content&& incoming);

  // shard_grants.cpp: the claims of others
  void on(peer& from, shard_claim& claim);
  void send_grants(peer& to);
  /// Both return whether this member agrees now: to a claimant, and to an owner.
  bool release_to(const peer& claimant, shard_id shard);
  bool confirm_owner(const peer& sender, const claimed_shard& claim);
  [[nodiscard]] bool is_owned_by_peer(shard_id shard) const;
  /// Adds what this member has of a shard. Returns about how many bytes that is.
  std::size_t add_content(const peer& claimant, const claimed_shard& claim, shard_grant& grant);

  // shard_replication.cpp
  [[nodiscard]] replica* replica_at(const peer& holder, shard_id shard);
  void renew_replicas(shard_id shard);
  void update_replication(shard_id shard);
  void send_snapshots(peer& to);
  void replicate(shard_change change);
  [[nodiscard]] std::optional<shard_change> as_delta(const shard_change& change);
  /// Returns false if the delta does not fit the own state.
  [[nodiscard]] bool expand_delta(shard_change& change);
  void apply_change(shard_change change);
  [[nodiscard]] replicated_shard version_held(shard_id shard) const;
  void on(peer& from, shard_snapshots& snapshots);
  void on(peer& from, shard_change& change);
  void on(peer& from, const replica_ack& ack);
  /// Joins the acknowledgment that the driver has not taken yet, if that is the last action.
  void acknowledge_change(const peer& owner, shard_id shard);

  /// The low bits of an epoch are those of `member_hash` of its owner.
  static constexpr std::uint64_t epoch_step = std::uint64_t{1} << 24U;

  const entity_config& config_;
  entity_actions& actions_;
  const bool runs_one_side_;
  view view_;
  detail::listing_gate gate_;
  detail::shard_owners owners_;
  detail::placement_pace pace_;
  std::optional<std::uint64_t> settled_view_;
  bool has_demand_ = false;
  bool has_had_peers_ = false;
  std::uint64_t tombstones_dropped_ = 0;
  phases phases_;
  std::vector<shard_entry> shards_;
  std::map<shard_id, orphans> orphans_;
  /// Shards in which a merge has dropped acknowledged changes, until that is reported.
  shard_set forked_;
  std::map<node_id, peer> peers_;
  std::deque<std::pair<member_ref, shard_message>> early_;
  struct use_announcement {
    time_point deadline;
    shard_id shard = 0;
    bool is_to_all = false;
  };
  /// Ordered by deadline.
  std::deque<use_announcement> announcements_;
  /// What `proceed` returns next.
  std::vector<shard_id> advanced_;
  /// Any peer may need claims or snapshots. That is the slowest path of `proceed`.
  bool is_dirty_ = false;
  /// A grant has arrived since the last round of echoes, and the rounds that were skipped for that.
  bool has_progress_ = false;
  int skipped_echo_rounds_ = 0;
  /// A message was sent that needs a response.
  bool expects_response_ = false;
  /// Shards share it, so that it compresses. It rises when a shard needs a second round.
  std::uint32_t claim_number_ = 1;
  /// Of snapshots and echoes.
  std::uint32_t last_number_ = 0;
  time_point next_echo_ = never;
  /// When the held announcements leave.
  time_point batch_due_ = never;
};

} // namespace caf_gossip
